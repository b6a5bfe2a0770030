package program_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/exercises/mutate"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

var (
	mutantsPerExercise = flag.Int("mutants", suite.Size(1, 20), "the number of mutants to grade for each exercise")
	mutantSeed         = flag.Uint64("mutant-seed", 1, "selects the mutants")
)

// TestVerdictsOnMutants reads the verdicts on answers that no grader was written for. No grader may panic, the parts of
// a failed check must name the same key, and advice must not recommend code that the deciding statement has. With -v,
// the test also prints how many verdicts show the changed line.
func TestVerdictsOnMutants(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	g, counts := grader(t), map[string]int{}
	for _, e := range exercises.All().Exercises {
		if e.Commands != "" {
			continue
		}
		t.Run(e.ID, func(t *testing.T) {
			for _, m := range sampleMutants(t, e) {
				v, err := g.Grade(t.Context(), e, m.Text, exercises.Options{Timeout: 10 * time.Second})
				if err != nil {
					t.Fatal(err)
				}
				counts[string(v.Status)]++
				c := failedCheck(v)
				if showsLine(c, m.Line) {
					counts["shows the changed line"]++
				}
				for _, fault := range faultsOfVerdict(v) {
					counts[fault]++
					title, _, _ := strings.Cut(c.History, "\n")
					t.Errorf("%s\nin %s\n%s\n%s\n%s", fault, m.Key, v.Reason+c.Finding, title,
						strings.Join(traceview.Spoken(stepsOf(c)), "\n"))
				}
			}
		})
	}
	t.Log(counts)
}

// sampleMutants changes the right answers to an exercise. Every third mutant may have its change in the given code.
func sampleMutants(t *testing.T, e *exercises.Exercise) (sample []mutate.Mutant) {
	answers := append(slices.Clone(e.Right()), exercises.Answer{Name: "solution", Text: e.Solution})
	random := rand.New(rand.NewPCG(*mutantSeed, value.Hash(e.ID)))
	for range *mutantsPerExercise {
		answer, given := answers[random.IntN(len(answers))], e.Start
		if random.IntN(3) == 0 {
			given = nil
		}
		all, err := mutate.Mutants(given, answer.Text)
		if err != nil {
			t.Fatal(err)
		}
		if len(all) > 0 {
			m := all[random.IntN(len(all))]
			m.Key = fmt.Sprintf("%s:%d: %s", answer.Name, m.Line, m.Diff)
			sample = append(sample, m)
		}
	}
	return lists.FirstOfEach(sample, 1, func(m mutate.Mutant) string { return m.Key })
}

func failedCheck(v *exercises.Verdict) grade.Check {
	for _, c := range v.Checks {
		if c.Status == grade.NotYet {
			return c
		}
	}
	return grade.Check{}
}

func stepsOf(c grade.Check) grade.Trace {
	if c.Trace == nil {
		return nil
	}
	return *c.Trace
}

func showsLine(c grade.Check, line int) bool {
	isOnLine := func(at string) bool { return strings.HasPrefix(at+":", fmt.Sprintf("main.go:%d:", line)) }
	return isOnLine(c.At) || slices.ContainsFunc(stepsOf(c), func(s traceview.Step) bool { return isOnLine(s.At) })
}

// faultsOfVerdict judges the text of a verdict, as a learner sees it. It shares no code with package history.
func faultsOfVerdict(v *exercises.Verdict) (faults []string) {
	if strings.HasPrefix(v.Reason, "the grader failed") {
		faults = append(faults, "the grader panics")
	}
	c, keys := failedCheck(v), keysOfRun(v)
	sentence, _ := traceview.FirstSentence(c.Finding)
	title, _, _ := strings.Cut(c.History, "\n") // it names the compared value or query
	statement, record := decidingStep(stepsOf(c))
	disagree := func(a, b string) bool {
		inA, inB := keys.in(a), keys.in(b)
		isShared := func(key string) bool { return slices.Contains(inB, key) }
		return len(inA) > 0 && len(inB) > 0 && !slices.ContainsFunc(inA, isShared)
	}
	difference := title + " " + c.Want + " " + c.Got
	if len(keys.in(title)) > 0 && disagree(sentence, difference+" "+record) {
		faults = append(faults, "the sentence is about another key")
	} else if disagree(sentence+" "+difference, record) {
		faults = append(faults, "the statement is about another key")
	}
	if recommends(c.Finding, statement.Source) {
		faults = append(faults, "the advice repeats the statement")
	}
	return faults
}

// keySet has the strings in a run's records, and the names of its IDs.
type keySet map[string]bool

var (
	word        = regexp.MustCompile(`[*$%]*[\pL\pN]+`)
	stringValue = regexp.MustCompile(`"([^"]*)"(:?)`) // a colon follows a field name
)

func keysOfRun(v *exercises.Verdict) keySet {
	keys := keySet{}
	for _, id := range v.Labels.IDs {
		keys[id.Name] = true
	}
	for _, e := range v.Journal {
		if e.Kind != journal.Append {
			continue
		}
		for _, match := range stringValue.FindAllStringSubmatch(value.String(e.New), -1) {
			keys[match[1]] = keys[match[1]] || match[2] == ""
		}
	}
	for _, s := range stepsOf(failedCheck(v)) { // a record can also name a field, as EditTodo does
		for _, match := range stringValue.FindAllStringSubmatch(s.Source, -1) {
			delete(keys, match[1])
		}
	}
	return keys
}

// in returns the keys in a text. A short one, such as "a", counts only in quotes.
func (keys keySet) in(text string) (found []string) {
	const shortestUnquoted = 3
	for _, match := range stringValue.FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	for _, w := range word.FindAllString(text, -1) {
		if len(w) >= shortestUnquoted {
			found = append(found, w, strings.ToLower(w))
		}
	}
	return lists.Filter(found, func(w string) bool { return keys[w] })
}

// decidingStep returns the deciding statement, and the text of its record from the heading on.
func decidingStep(trace grade.Trace) (statement traceview.Step, record string) {
	for _, s := range trace {
		if s.Depth == 0 {
			record = ""
		}
		record += s.Text + "\n"
		if s.Deciding {
			return s, record
		}
	}
	return traceview.Step{}, ""
}

var (
	recommendation = regexp.MustCompile(`(?:^(?:Add|Bind|Put|Write) |\b(?:[Uu]se|with|must|needs?) |: )(.*)`)
	quotedCall     = regexp.MustCompile(`\b[A-Z]\w*\((?:[^()]|\([^()]*\))*\)`)
)

// recommends reports whether a sentence after the first recommends only calls that a statement already has.
func recommends(finding, statement string) bool {
	isMissing := func(call string) bool { return !strings.Contains(statement, strings.TrimSuffix(call, "...)")) }
	_, rest := traceview.FirstSentence(finding)
	for rest != "" {
		var sentence string
		sentence, rest = traceview.FirstSentence(rest)
		calls := quotedCall.FindAllString(recommendation.FindString(sentence), -1)
		if len(calls) > 0 && !slices.ContainsFunc(calls, isMissing) {
			return true
		}
	}
	return false
}
