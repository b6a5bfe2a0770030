package program

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

// gradeHere grades a file in this process and also returns its warnings.
func gradeHere(t *testing.T, e *exercises.Exercise, file []byte) (grade.Result, []string) {
	t.Helper()
	own := ownFiles([]exercises.File{{Name: ownFile, Text: file}})
	files, options := gradeRequest{Own: own, Grader: e.GraderFor(file)}.files()
	checked, problems := interp.Check(files, options)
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
	r := grade.Run(context.Background(), v.Interface().(func(*grade.T)), grade.Options{})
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
	for _, e := range exercises.All().Exercises {
		// Skip the exercises that need a cluster.
		if e.Commands != "" {
			continue
		}
		files := append([]exercises.Answer{{Name: "solution", Text: e.Solution}}, e.Right()...)
		for _, a := range files {
			if r, ws := gradeHere(t, e, a.Text); len(ws) > 0 || r.Status != grade.Passed {
				t.Errorf("%s, %s: %s\n%s", e.ID, a.Name, r.Status, strings.Join(ws, "\n"))
			}
		}
	}
}

// TestSlipIsTheFinding checks the report of a likely typo ("slip"): a variable name without its *. The typo causes a
// warning. The grader's finding must start with that warning and point to main.go.
func TestSlipIsTheFinding(t *testing.T) {
	e := exercises.All().Find("mend-the-counts")
	for _, with := range []string{`HashPartition("k1")`, `HashPartition("k2")`} {
		wrong := strings.Replace(string(e.Solution), strings.Replace(with, `"k`, `"*k`, 1), with, 1)
		if wrong == string(e.Solution) {
			t.Fatalf("the solution has no %s", with)
		}
		r, _ := gradeHere(t, e, []byte(wrong))
		found := false
		for _, c := range r.Checks {
			if c.Status == grade.NotYet {
				found = true
				if !strings.HasPrefix(c.Finding, with[len("HashPartition("):len(with)-1]+` is a literal string here; did you mean "*k`) || !strings.HasPrefix(c.At, "main.go:") {
					t.Errorf("%s, %s: at %s: %s", with, c.Name, c.At, c.Finding)
				}
			}
		}
		if !found {
			t.Errorf("%s passes", with)
		}
	}
}
