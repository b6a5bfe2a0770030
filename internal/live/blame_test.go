package live_test

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/answertest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// These tests of findings are here because this package's test binary already contains answertest.

var (
	identifier  = regexp.MustCompile(`(?:ops\.|aggs\.)?\w+`)
	comment     = regexp.MustCompile(`//.*`)
	sentenceEnd = regexp.MustCompile(`[.?]\s+|\n`)
	// blame matches a sentence about the answer or about a cause. A fact such as "MapVals visits values" is neither.
	blame = regexp.MustCompile(`\b([Yy]our|[Tt]his|because|so|after|before|follows)\b`)
	// advice matches the part of a sentence that says what the answer should have.
	advice = regexp.MustCompile(`(^(If|To|Check|Write|End|Pass|Put|Call|Replace|Keep|Hop|Remove|Bind|Merge|Start)|` +
		`\b([Uu]se|[Aa]dd|must|should|needs?|requires|such as|mean|if|[Nn]o|Nothing|is not|put|call|declare))\b.*`)
	// english matches first words that are also names in the DSL.
	english = regexp.MustCompile(`^(All|Do|Make|On|Or|Let|Stop|Set|Loop|First|Each|In|Compare|Faults) `)
)

// absentCulprits returns the names of the DSL that a finding blames although the answer does not contain them.
func absentCulprits(finding string, answer []byte) (absent []string) {
	has := identifier.FindAllString(comment.ReplaceAllString(string(answer), ""), -1)
	for _, sentence := range sentenceEnd.Split(finding, -1) {
		claim := english.ReplaceAllString(advice.ReplaceAllString(sentence, ""), "")
		if !blame.MatchString(claim) {
			continue
		}
		cause, _, _ := strings.Cut(claim, ", so ")
		for _, name := range identifier.FindAllString(cause, -1) {
			// Errors and premises name the classes of values.
			isClass := slices.Contains([]string{"Bool", "Long", "Double", "String", "List", "Map", "Set", "UUID"}, name)
			if lessons.EntryOf(name) != nil && !isClass && !slices.Contains(has, name) {
				absent = append(absent, name+" in: "+sentence)
			}
		}
	}
	return absent
}

func checkBlame(t *testing.T, v *exercises.Verdict, answer []byte) {
	t.Helper()
	for _, c := range v.Checks {
		if absent := absentCulprits(c.Finding, answer); len(absent) > 0 {
			t.Fatalf("the answer has no %s", strings.Join(absent, "\n"))
		}
	}
}

func TestFindingsBlameOnlyWhatTheAnswerHas(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	verdicts := answertest.Open(t)
	for _, e := range exercises.All().Exercises {
		if e.Commands != "" {
			continue
		}
		for _, w := range e.Wrong() {
			t.Run(e.ID+"/"+w.Name, func(t *testing.T) {
				t.Parallel()
				v := verdicts.Of(t, e.ID, w)
				if !slices.ContainsFunc(v.Checks, func(c grade.Check) bool { return c.Code == w.Finding }) {
					t.Errorf("no check has the finding %s", w.Finding)
				}
				checkBlame(t, v, w.Text)
			})
		}
	}
}

// Each answer leaves the state of a well-known mistake, with other statements.
func TestFindingsDoNotInferStatementsFromState(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	if len(absentCulprits("It counts twice, because the statements after AllPartition run on every task.", nil)) != 1 {
		t.Fatal("a blamed statement is not recognized")
	}
	for _, c := range [][3]string{
		{"mend-the-counts", `HashPartition("*k2"),`, `HashPartition("*k2"), ops.Range(0, 10).Out("*i"),`},
		{"mend-the-counts", `HashPartition("*k1"),`, `ops.Range(0, 16).Out("*i"), DirectPartition("*i"),`},
		{"four-edits", `AfterElem, TermVal("z")`, `Nth(1), TermVal("z")`},
		{"subindex", `SortedMapRangeTo(`, `SortedMapRangeTo(1000+`},
		{"subindex", `SortedMapRangeTo(`, `SortedMapRangeTo(1+`},
	} {
		answer := bytes.ReplaceAll(exercises.All().Find(c[0]).Solution, []byte(c[1]), []byte(c[2]))
		v := answertest.Verdicts{}.Of(t, c[0], exercises.Wrong{Name: c[2], Text: answer})
		if v.Checks[0].Code == "compile" {
			t.Fatal(v.Checks[0].Finding)
		}
		checkBlame(t, v, answer)
	}
}
