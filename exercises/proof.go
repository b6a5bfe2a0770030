package exercises

import (
	"cmp"
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// Proof checks exercises themselves: that what has to pass passes, and that what is wrong is
// found for the reason that its author gave. It leaves out those that are done on a cluster, which a test of the
// command line goes through with a real one.
type Proof struct {
	// Solutions, and what is right beside them, have to pass with every seed; Starts have to be not yet right;
	// each of Wrong has to get its finding, and no two the same, except in a brief.
	Solutions, Starts, Wrong bool
	// Costs checks the cost reports: correct answers must get one without notes, and each of Costly must get its note.
	Costs bool
	// IDs are the exercises to check; none means all.
	IDs     []string
	Options Options
	Report  func(r ProofResult)
}

// ProofResult is what came of one file.
type ProofResult struct {
	Exercise string
	File     string // "solution", "right/name", "start", "wrong/name" or "costly/name"
	Verdict  *Verdict
	// Problem says what is not as it should be, "" when all is.
	Problem string
}

// Check runs the proof and returns how many files are not as they should be.
func (p Proof) Check(ctx context.Context, g Grader, c *Catalog) (bad int, err error) {
	for _, id := range p.IDs {
		switch e := c.Find(id); {
		case e == nil:
			return 0, fmt.Errorf("unknown exercise %q", id)
		case e.Commands != "":
			return 0, fmt.Errorf(`%s requires a cluster: to test it on a real one, run "RAMAWORKSHOP_LONG=1 go test `+
				`./cmd/ramaworkshop -run ExercisesOnCluster -v"`, id)
		}
	}
	report := func(r ProofResult) {
		if r.Problem != "" {
			bad++
		}
		if p.Report != nil {
			p.Report(r)
		}
	}
	try := func(e *Exercise, file string, text []byte, judge func(v *Verdict) string) error {
		v, err := g.Grade(ctx, e, text, p.Options)
		if err == nil {
			report(ProofResult{Exercise: e.ID, File: file, Verdict: v, Problem: cmp.Or(judge(v), v.Reason)})
		}
		return err
	}
	for _, e := range c.Exercises {
		if len(p.IDs) > 0 && !slices.Contains(p.IDs, e.ID) || e.Commands != "" {
			continue
		}
		if p.Solutions {
			if err := try(e, "solution", e.Solution, isSolution(e)); err != nil {
				return bad, err
			}
			for _, a := range e.Right() {
				if err := try(e, "right/"+a.Name, a.Text, isPassed); err != nil {
					return bad, err
				}
			}
		}
		for _, a := range e.Costly() {
			if !p.Solutions {
				break
			}
			if err := try(e, "costly/"+a.Name, a.Text, isPassed); err != nil {
				return bad, err
			}
		}
		if p.Costs && e.Workload != nil {
			answers := []Wrong{{Name: "solution", Text: e.Solution}}
			for _, a := range e.Right() {
				answers = append(answers, Wrong{Name: "right/" + a.Name, Text: a.Text})
			}
			for _, a := range e.Costly() {
				answers = append(answers, Wrong{Name: "costly/" + a.Name, Text: a.Text, Finding: a.Finding})
			}
			for _, a := range answers {
				v, err := e.measure(ctx, g, a.Text, p.Options)
				if err != nil {
					return bad, err
				}
				report(ProofResult{Exercise: e.ID, File: a.Name, Verdict: v, Problem: hasNote(v.Cost, a.Finding)})
			}
		}
		if p.Starts && e.Start != nil {
			if err := try(e, "start", e.Start, isExplained(e)); err != nil {
				return bad, err
			}
		}
		taken := map[string]string{}
		for _, w := range e.Wrong() {
			if !p.Wrong {
				break
			}
			err := try(e, "wrong/"+w.Name, w.Text, func(v *Verdict) string {
				if other := taken[w.Finding]; other != "" && !e.IsBrief { // a brief sees only symptoms
					return fmt.Sprintf("each wrong answer must have its own finding code, but code %s is already used by "+
						"wrong/%s", w.Finding, other)
				}
				taken[w.Finding] = w.Name
				return hasFinding(v, w.Finding)
			})
			if err != nil {
				return bad, err
			}
		}
	}
	return bad, nil
}

func isPassed(v *Verdict) string {
	if v.Status == grade.CouldNotJudge {
		return "the file could not be graded, so it is not known whether it is correct"
	}
	if v.Status != grade.Passed {
		return "a correct answer must pass"
	}
	return ""
}

// isSolution requires a pass. The solution runs every check, so its verdict also shows whether the hints name checks
// that exist.
func isSolution(e *Exercise) func(v *Verdict) string {
	return func(v *Verdict) string {
		if err := e.CheckHints(v.Checks); err != nil && v.Status == grade.Passed {
			return err.Error()
		}
		return isPassed(v)
	}
}

// isExplained wants a start file that compiles and is not right, and a finding that says why. One in which
// nothing stands yet is told what to define.
func isExplained(e *Exercise) func(v *Verdict) string {
	return func(v *Verdict) string {
		if v.Status != grade.NotYet {
			return `a start file must get the verdict "not yet"`
		}
		if len(v.Checks) > 0 && v.Checks[0].Code == "compile" {
			// An empty file lacks the exercise's declarations, and so may the solution of the previous exercise.
			mayLack := declaresNothing(e.Start) || e.Continues != ""
			if c := v.Checks[0]; !mayLack || c.At != wholeFile {
				return "a start file must compile: " + c.At + ": " + c.Finding
			}
		}
		for _, c := range v.Checks {
			if c.Status == grade.NotYet && c.Finding != "" {
				return ""
			}
		}
		return "the start file does not pass, but the grader gives no message that explains why"
	}
}

// declaresNothing reports whether a file has at most imports.
func declaresNothing(text []byte) bool {
	f, err := parser.ParseFile(token.NewFileSet(), "start.go", text, parser.SkipObjectResolution)
	return err == nil && !slices.ContainsFunc(f.Decls, func(d ast.Decl) bool {
		g, ok := d.(*ast.GenDecl)
		return !ok || g.Tok != token.IMPORT
	})
}

func hasFinding(v *Verdict, code string) string {
	if v.Status != grade.NotYet {
		return `a wrong answer must get the verdict "not yet"`
	}
	var codes []string
	for _, c := range v.Checks {
		if c.Code != "" && !slices.Contains(codes, c.Code) {
			codes = append(codes, c.Code)
		}
	}
	if len(codes) != 1 || codes[0] != code {
		return fmt.Sprintf("this wrong answer must produce exactly one finding code, %s, but the grader reported [%s]",
			code, strings.Join(codes, " "))
	}
	return ""
}

// hasNote requires a cost report whose first note has a code, or that has no notes if code is empty.
func hasNote(r *cost.Report, code string) string {
	switch {
	case r == nil:
		return "there is no cost report, because the workload does not run"
	case code == "" && len(r.Notes) > 0:
		return fmt.Sprintf("this answer gets the note %s, so it belongs in costly/: %s", r.Notes[0].Code, r.Notes[0].Text)
	case code != "" && len(r.Notes) == 0:
		return fmt.Sprintf("this answer must get the note %s, but it gets none", code)
	case code != "" && r.Notes[0].Code != code:
		return fmt.Sprintf("this answer must get the note %s, but it gets %s: %s", code, r.Notes[0].Code, r.Notes[0].Text)
	}
	return ""
}
