package program

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// gradeInProcess grades a file in the test's own process. It returns the grader's result and the warnings about the
// file.
func gradeInProcess(t *testing.T, e *exercises.Exercise, file []byte) (grade.Result, []string) {
	t.Helper()
	own := ownFiles([]exercises.File{{Name: ownFile, Text: file}})
	checked, problems := gradeRequest{Own: own, Grader: e.GraderFor(file), IsBrief: e.IsBrief}.check()
	if len(problems) > 0 {
		t.Fatalf("%s: %v", e.ID, problems)
	}
	runenv.ForgetWarnings()
	defer runenv.ForgetWarnings()
	defer runenv.Set(runenv.Set(runenv.Settings{Stdout: io.Discard}))
	p, err := checked.Load(interp.LoadOptions{})
	if err != nil {
		t.Fatalf("%s: %v", e.ID, err)
	}
	v, _ := p.Lookup("Grade")
	reads := runenv.ObserveReads()
	r := grade.Run(context.Background(), v.Interface().(func(*grade.T)), grade.Options{})
	reads.Warn(true)
	var out []string
	for _, w := range runenv.Warnings() {
		if strings.HasPrefix(w.At, ownFile) {
			out = append(out, w.String())
		}
	}
	return r, out
}

// TestNoSlipsInSolutions checks that correct answers produce no warnings about likely mistakes ("slips").
func TestNoSlipsInSolutions(t *testing.T) {
	suite.OnlyMedium(t)
	for i, e := range exercises.All().Exercises {
		// Skip the exercises that need a cluster. The default suite checks every 13th exercise.
		if e.Commands != "" || i%suite.Size(13, 1) != 0 {
			continue
		}
		files := append([]exercises.Answer{{Name: "solution", Text: e.Solution}}, e.Right()...)
		for _, a := range files {
			if r, ws := gradeInProcess(t, e, a.Text); len(ws) > 0 || r.Status != grade.Passed {
				t.Errorf("%s, %s: %s\n%s", e.ID, a.Name, r.Status, strings.Join(ws, "\n"))
			}
		}
	}
}

func TestMisspelledFieldOfTestPState(t *testing.T) {
	p := rama.NewTestPState(rama.MapSchema(rama.String, rama.FixedKeys{"name": rama.String}))
	defer p.Close()
	reads := runenv.ObserveReads()
	_, err := p.Select(rama.Key("alice", "nmae"))
	missing := reads.Stop(false)
	if err != nil || len(missing) != 1 || !strings.Contains(missing[0].Text, `did you mean "name"`) {
		t.Errorf("got %v, %v", missing, err)
	}
}

// TestSlipIsTheFinding grades an answer that omits a variable's asterisk, writing "k1" instead of "*k1". The grader's
// feedback must start with the warning about this typo, and point to main.go.
func TestSlipIsTheFinding(t *testing.T) {
	e := exercises.All().Find("mend-the-counts")
	for _, typo := range []string{`HashPartition("k1")`, `HashPartition("k2")`} {
		mutated := strings.Replace(string(e.Solution), strings.Replace(typo, `"k`, `"*k`, 1), typo, 1)
		if mutated == string(e.Solution) {
			t.Fatalf("the solution has no %s", typo)
		}
		r, _ := gradeInProcess(t, e, []byte(mutated))
		found := false
		for _, c := range r.Checks {
			if c.Status == grade.NotYet {
				found = true
				want := typo[len("HashPartition("):len(typo)-1] + ` is a literal string here; did you mean "*k`
				if !strings.HasPrefix(c.Finding, want) || !strings.HasPrefix(c.At, "main.go:") {
					t.Errorf("%s, %s: at %s: %s", typo, c.Name, c.At, c.Finding)
				}
			}
		}
		if !found {
			t.Errorf("%s passes", typo)
		}
	}
}
