package program_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// patient leaves time on a machine that is busy with other tests.
var patient = exercises.Options{Timeout: 5 * time.Minute}

func grader(t *testing.T) *program.Grader {
	t.Helper()
	g := program.NewGrader()
	t.Cleanup(func() {
		if err := g.Close(); err != nil {
			t.Error(err)
		}
	})
	return g
}

func exercise(t *testing.T, id string) *exercises.Exercise {
	t.Helper()
	e := exercises.All().Find(id)
	if e == nil {
		t.Fatalf("no exercise %s", id)
	}
	return e
}

// The exercises are as their authors say: solutions pass, start files do not, and every wrong answer gets its own
// finding. The default suite grades every start file, and the other answers of a sample; TestNoSlipsInSolutions grades
// every right answer. The long suite grades everything here, right answers with many seeds.
func TestCatalog(t *testing.T) {
	if testing.Short() {
		t.Skip("it grades every exercise: omit -short")
	}
	chapters := map[string]bool{}
	for _, e := range interpreted() {
		opensChapter := !chapters[e.Chapter]
		chapters[e.Chapter] = true
		t.Run(e.ID, func(t *testing.T) {
			if !opensChapter {
				suite.OnlyMedium(t)
			}
			t.Parallel()
			all := suite.Long() || slices.Contains(sample, e.ID)
			p := exercises.Proof{
				IDs: []string{e.ID}, Solutions: all || opensChapter, Starts: true, Wrong: all,
				Report: func(r exercises.ProofResult) {
					if r.Problem != "" {
						t.Errorf("%s, %s: %s", r.Exercise, r.File, r.Problem)
					}
					if n := len(r.Verdict.Checks); r.File == "solution" && n != r.Verdict.SolutionChecks {
						t.Errorf("exercises/checkcounts.txt needs the line \"%s %d\": run go generate ./...", r.Exercise, n)
					}
				},
			}
			p.Options.Timeout = patient.Timeout
			for seed := range suite.Few(t, 1, suite.Size[uint64](2, 6)) {
				p.Options.Seeds = append(p.Options.Seeds, seed+1)
			}
			if _, err := p.Check(t.Context(), grader(t), exercises.All()); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// Each exercise with a topology has a cost report, in which only the wasteful answers get a note. The default suite
// measures a sample.
func TestCostReports(t *testing.T) {
	for _, e := range interpreted() {
		// In these, the topology is given.
		given := []string{
			"predict-tasks", "first-module", "find-the-partition", "find-the-counts", "route-selects", "predict-the-prints",
			"predict-the-branches", "predict-the-places", "who-is-there", "cents", "election", "invariants",
		}
		topology := regexp.MustCompile(`topologies\.(Stream|Microbatch|Query)\(`).Match(e.Solution)
		if topology && e.Workload == nil && !slices.Contains(given, e.ID) {
			t.Errorf("%s has no workload.go", e.ID)
		}
		if e.Workload == nil || !suite.Long() && !slices.Contains([]string{"connections", "cart-total"}, e.ID) {
			continue
		}
		t.Run(e.ID, func(t *testing.T) {
			t.Parallel()
			p := exercises.Proof{IDs: []string{e.ID}, Costs: true, Options: patient, Report: func(r exercises.ProofResult) {
				if r.Problem != "" {
					t.Errorf("%s: %s %v", r.File, r.Problem, r.Verdict.Checks)
				}
			}}
			if _, err := p.Check(t.Context(), grader(t), exercises.All()); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// An answer whose measurement does not finish is reported as too expensive. One that lacks an object gets no report.
func TestCostOfUnusualAnswers(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	e := exercises.All().Find("connections")
	measure := func(old, with string, o exercises.Options) *cost.Report {
		t.Helper()
		r, err := e.Cost(t.Context(), grader(t), bytes.Replace(e.Solution, []byte(old), []byte(with), 2), o)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	if r := measure(`"*closed"`, `"*shut"`, patient); r != nil {
		t.Errorf("a module without *closed has the report %+v", r)
	}
	const hop = `HashPartition("*server"),`
	const large = `LocalTransform("$$open", Key(strings.Repeat("x", 1<<22)), TermVal(1)),`
	r, err := e.Cost(t.Context(), grader(t), []byte(strings.NewReplacer(hop, hop+large, `"fmt"`, `"fmt"; "strings"`).
		Replace(string(e.Solution))), patient)
	if err != nil || r == nil || len(r.Notes) != 1 || r.Notes[0].Code != cost.TooExpensive {
		t.Errorf("got %+v, %v", r, err)
	}
}

// sample are the exercises that stand for all, except in the long suite.
var sample = []string{"first-module", "hash-and-global", "edit-todo"}

// interpreted returns the exercises that need no cluster.
func interpreted() []*exercises.Exercise {
	return slices.DeleteFunc(slices.Clone(exercises.All().Exercises), func(e *exercises.Exercise) bool {
		return e.Commands != ""
	})
}

// sampled returns the sample in the default suite, and all exercises that need no cluster in the long one.
func sampled(t *testing.T) []*exercises.Exercise {
	t.Helper()
	if suite.Long() {
		return interpreted()
	}
	var out []*exercises.Exercise
	for _, id := range sample {
		out = append(out, exercise(t, id))
	}
	return out
}

// A verdict comes with what happened: every entry is there, and no id is left out.
func TestJournal(t *testing.T) {
	e := exercise(t, "mend-the-counts")
	v, err := grader(t).Grade(t.Context(), e, e.Solution, patient)
	if err != nil || v.Status != grade.Passed {
		t.Fatal(err, v)
	}
	kinds := map[journal.Kind]bool{}
	for i, en := range v.Journal {
		if en.ID != int64(i)+1 {
			t.Fatalf("entry %d has the id %d", i+1, en.ID)
		}
		kinds[en.Kind] = true
		if en.Kind == journal.Hop && !strings.HasPrefix(en.At, "main.go:") {
			t.Errorf("a hop at %q", en.At)
		}
	}
	for _, k := range []journal.Kind{journal.Launch, journal.Append, journal.Event, journal.Hop, journal.Write,
		journal.AckReturn, journal.Ack, journal.Select} {
		if !kinds[k] {
			t.Errorf("the journal has no %v", k)
		}
	}
}

// Where prints are predicted, the verdict does not tell them: only the journal does.
func TestQuiet(t *testing.T) {
	e := exercise(t, "predict-the-prints")
	v, err := grader(t).Grade(t.Context(), e, e.Start, patient)
	if err != nil || v.Status != grade.NotYet || v.Output != "" {
		t.Error(err, v)
	}
	printed := slices.ContainsFunc(v.Journal, func(en *journal.Entry) bool { return en.Kind == journal.Print })
	if !printed {
		t.Error("the journal has no prints")
	}
}

// The same seed is the same run, to the letter.
func TestSeeds(t *testing.T) {
	t.Parallel()
	e, g := exercise(t, "mend-the-counts"), grader(t)
	run := func(seed uint64) string {
		v, err := g.Grade(t.Context(), e, e.Start, exercises.Options{Seeds: []uint64{seed}, Timeout: patient.Timeout})
		if err != nil {
			t.Fatal(err)
		}
		var b []byte
		for _, en := range v.Journal {
			b = journal.Encode(b, en)
		}
		return string(b)
	}
	if run(7) != run(7) {
		t.Error("two runs with one seed differ")
	}
	if run(7) == run(8) {
		t.Error("runs with different seeds are the same")
	}
}

// A newer save calls the grading of an older one off.
func TestCancelled(t *testing.T) {
	e, g := exercise(t, "mend-the-counts"), grader(t)
	endless := strings.Replace(string(e.Start), `setup.DeclareDepot("*depot", Random)`, "for {\n}", 1)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error)
	go func() {
		_, err := g.Grade(ctx, e, []byte(endless), patient)
		done <- err
	}()
	cancel()
	if err := <-done; !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	if v, err := g.Grade(t.Context(), e, e.Solution, patient); err != nil || v.Status != grade.Passed {
		t.Error("after it: ", v, err)
	}
}

// An endless loop ends at the deadline, with its place.
func TestDeadline(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	e := exercise(t, "mend-the-counts")
	endless := strings.Replace(string(e.Start), `setup.DeclareDepot("*depot", Random)`, "for {\n}", 1)
	g := grader(t)
	suite.WithLimit(t, 500*time.Millisecond, func(limit time.Duration) error {
		v, err := g.Grade(t.Context(), e, []byte(endless), exercises.Options{Timeout: limit})
		if err != nil {
			t.Fatal(err)
		}
		if c := v.Checks[0]; v.Status != grade.NotYet || c.Code != "deadline" || !strings.HasPrefix(c.At, "main.go:14:") {
			return fmt.Errorf("%+v", v.Result)
		}
		return nil
	})
}

// So does an endless loop of dataflow, which the interpreter does not see: only the grader's line that
// waits for it.
func TestDeadlineInDataflow(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	e := exercise(t, "explode-map")
	endless := strings.Replace(string(e.Solution), ").Out(\"*key\", \"*value\"),\n	Emit(\"*key\", \"*value\"),", ").Out(\"*k\", \"*v\"),", 1)
	endless = strings.Replace(endless, "ops.Next(", "ops.Identity(", 1)
	g := grader(t)
	suite.WithLimit(t, 500*time.Millisecond, func(limit time.Duration) error {
		v, err := g.Grade(t.Context(), e, []byte(endless), exercises.Options{Timeout: limit})
		if err != nil {
			t.Fatal(err)
		}
		c := v.Checks[0]
		if c.Code != "deadline" || !strings.HasPrefix(c.At, "main.go:2") || strings.Contains(c.Finding, "grader.go") {
			return fmt.Errorf("%+v", c)
		}
		return nil
	})
}

// What fails in the grader is our fault.
func TestBrokenGrader(t *testing.T) {
	e := *exercise(t, "mend-the-counts")
	g := grader(t)
	for name, text := range map[string]string{
		"syntax":  "package main\n\nfunc Grade(",
		"panic":   strings.Replace(string(e.Grader), "func Grade(t *grade.T) {", "func Grade(t *grade.T) {\npanic(\"oh\")", 1),
		"nothing": "package main\n\nimport \"github.com/ramaworkshop/ramaworkshop/exercises/grade\"\n\nfunc Grade(t *grade.T) {}\n",
	} {
		e.Grader = []byte(text)
		v, err := g.Grade(t.Context(), &e, e.Solution, patient)
		if err != nil || v.Status != grade.CouldNotJudge || v.Reason == "" {
			t.Errorf("%s: %+v, %v", name, v, err)
		}
	}
}

func TestManyAtOnce(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := grader(t)
	if err := g.Warm(); err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	for _, e := range sampled(t) {
		wg.Go(func() {
			v, err := g.Grade(t.Context(), e, e.Solution, patient) // they share the cores
			if err != nil || v.Status != grade.Passed {
				t.Error(e.ID, v, err)
			}
		})
	}
	wg.Wait()
}

// share is one of so many texts that a long run compiles: each takes the compiler some seconds.
const share = 16

// The compiler comes to the same verdicts. RAMAWORKSHOP_LONG=SEED compiles all start files, and those solutions and
// wrong answers that the seed chooses.
func TestNative(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := grader(t)
	seed := os.Getenv(suite.Variable)
	for _, e := range interpreted() {
		texts := map[string][]byte{"start": e.Start, "solution": e.Solution}
		if seed != "" {
			for _, w := range e.Wrong() {
				texts[w.Name] = w.Text
			}
			maps.DeleteFunc(texts, func(name string, _ []byte) bool {
				return name != "start" && xxhash.Sum64String(seed+e.ID+name)%share != 0
			})
		} else if e.ID != "mend-the-counts" {
			continue
		}
		for name, text := range texts {
			t.Run(e.ID+"/"+name, func(t *testing.T) {
				t.Parallel()
				sameVerdict(t, g, e, name, text)
			})
		}
	}
	e := exercise(t, "mend-the-counts")
	v, err := g.Grade(t.Context(), e, []byte("package main\n\nvar x int = \"\"\n"), exercises.Options{Native: true, Timeout: patient.Timeout})
	if err != nil || len(v.Checks) != 1 || v.Checks[0].Code != "compile" || v.Checks[0].At != "main.go:3:13" ||
		!strings.HasPrefix(v.Checks[0].Finding, "cannot use") {
		t.Error(v, err)
	}
}

func sameVerdict(t *testing.T, g *program.Grader, e *exercises.Exercise, name string, text []byte) {
	t.Helper()
	want, err := g.Grade(t.Context(), e, text, patient)
	if err != nil {
		t.Fatal(err)
	}
	got, err := g.Grade(t.Context(), e, text, exercises.Options{Native: true, Timeout: patient.Timeout})
	if err != nil {
		t.Fatal(err)
	}
	if len(got.Checks) != len(want.Checks) || got.Status != want.Status {
		t.Errorf("%s, %s: compiled %+v, interpreted %+v", e.ID, name, got.Result, want.Result)
		return
	}
	for i, c := range got.Checks {
		w := want.Checks[i]
		if c.Name != w.Name || c.Status != w.Status || c.Code != w.Code || c.Want != w.Want || c.Got != w.Got {
			t.Errorf("%s, %s: compiled %+v, interpreted %+v", e.ID, name, c, w)
		}
	}
}

// What a learner's paths do to the TestPStates of a grader is in the journal; what the grader tries to recognise a
// mistake is not.
func TestJournalHasTheTestPStatesOfAGrader(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := grader(t)
	for id, want := range map[string]int{"build-the-value": 4, "schema-errors": 5, "four-queries": 8, "four-edits": 8} {
		e := exercise(t, id)
		for name, file := range map[string][]byte{"solution": e.Solution, "start": e.Start} {
			v, err := g.Grade(t.Context(), e, file, patient)
			if err != nil {
				t.Fatal(err)
			}
			launched := 0
			for _, entry := range v.Journal {
				if entry.Kind == journal.Launch {
					launched++
				}
			}
			if name == "solution" && launched != want || launched < 1 || launched > want {
				t.Errorf("%s of %s: %d TestPStates are in the journal, not %d", name, id, launched, want)
			}
		}
	}
}
