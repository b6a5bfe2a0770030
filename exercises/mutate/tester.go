package mutate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// Outcome is the result of grading a mutant.
type Outcome string

// The outcomes. Survived and GraderDefect need the author's attention.
const (
	Killed       Outcome = "killed"        // the grader rejected the mutant
	TimedOut     Outcome = "timed-out"     // the mutant did not finish, so it cannot pass
	Invalid      Outcome = "invalid"       // the mutant does not compile or launch, so it does not test the grader
	Equivalent   Outcome = "equivalent"    // the mutant passed, and the EquivalentFile lists it as correct
	Survived     Outcome = "survived"      // the mutant passed, and the EquivalentFile does not list it
	GraderDefect Outcome = "grader-defect" // the grader could not judge the mutant
)

// Result is a mutant and its outcome.
type Result struct {
	Key     string  `json:"key"`
	At      string  `json:"at"` // file:line in the course
	Diff    string  `json:"diff"`
	Outcome Outcome `json:"outcome"`
	// Code identifies the mistake that the grader reported, such as "wrong-total". It may be empty.
	Code string `json:"code,omitempty"`
	// Detail explains the outcome:
	//  - If the grader rejected the mutant, Detail is the grader's message.
	//  - If the mutant is listed as harmless in the EquivalentFile, Detail is the reason given there.
	//  - If the grader itself failed, Detail is the error.
	Detail string `json:"detail,omitempty"`
}

// Report is the result of testing one exercise's grader.
type Report struct {
	ID      string `json:"id"`
	Chapter string `json:"chapter"`
	// Skipped is the reason why the exercise was not tested, or "" if it was tested.
	Skipped string   `json:"skipped,omitempty"`
	Mutants []Result `json:"mutants"`
	// Problems are errors in the exercise itself, such as a stale entry in its EquivalentFile.
	Problems []string `json:"problems,omitempty"`
}

// Failed reports whether the exercise's author has something to fix: an entry in r.Problems, a surviving mutant or a
// grader defect.
func (r *Report) Failed() bool {
	return len(r.Problems) > 0 || slices.ContainsFunc(r.Mutants, func(m Result) bool {
		return m.Outcome == Survived || m.Outcome == GraderDefect
	})
}

// Tester tests the graders of a course.
type Tester struct {
	// Grader grades the mutants. If a mutant fails to launch, Grader must report the finding code "definition", so that
	// the mutant counts as Invalid. program.BulkGrader does this.
	Grader exercises.Grader
	// Files are the course's files.
	Files fs.FS
	// Progress, if not nil, is called before each mutant is graded.
	Progress func(done, total int)
}

// The time limit of a mutant is the solution's running time multiplied by timeoutFactor, plus timeoutMargin.
const (
	timeoutFactor = 5
	timeoutMargin = 2 * time.Second
)

// Test grades the mutants of an exercise, with the same seed that is used for learners. It returns an error only if
// something is wrong with the machine. Flaws in the exercise go into Report.Problems.
func (t *Tester) Test(ctx context.Context, e *exercises.Exercise) (*Report, error) {
	r := &Report{ID: e.ID, Chapter: e.Chapter, Mutants: []Result{}}
	if e.Commands != "" {
		r.Skipped = "it needs a cluster"
		return r, nil
	}
	for _, flaw := range e.Flaws() {
		r.Problems = append(r.Problems, flaw.Error())
	}
	if r.Failed() {
		return r, nil
	}
	solution := path.Join(e.Dir, "solution.go")
	v, err := t.Grader.Grade(ctx, e, e.Solution, exercises.Options{Timeout: time.Minute})
	if err != nil {
		return nil, err
	}
	if v.Status != grade.Passed {
		r.Problems = append(r.Problems, fmt.Sprintf("%s: no mutants were graded, because the solution does not pass: %s",
			solution, classifyVerdict(v).Detail))
		return r, nil
	}
	timeout := timeoutFactor*time.Duration(v.DurationMS)*time.Millisecond + timeoutMargin
	mutants, err := Mutants(e.Start, e.Solution)
	if err != nil {
		return nil, err
	}
	stored, err := fs.ReadFile(t.Files, solution)
	if err != nil {
		return nil, err
	}
	list := path.Join(e.Dir, EquivalentFile)
	text, err := fs.ReadFile(t.Files, list)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var allowed []equivalent
	allowed, r.Problems = parseEquivalents(list, string(text))
	for i, m := range mutants {
		if t.Progress != nil {
			t.Progress(i, len(mutants))
		}
		entry := slices.IndexFunc(allowed, func(a equivalent) bool { return a.key == m.Key })
		o := exercises.Options{Timeout: timeout}
		// If the mutant is expected to pass, give it extra time, so that it does not time out on a busy machine.
		if entry >= 0 {
			o.Timeout += time.Minute
		}
		if v, err = t.Grader.Grade(ctx, e, m.Text, o); err != nil {
			return nil, err
		}
		result := classifyVerdict(v)
		result.Key, result.Diff = m.Key, m.Diff
		result.At = fmt.Sprintf("%s:%d", solution, m.Line+exercises.Above(stored))
		if result.Outcome == Survived && entry >= 0 {
			result.Outcome, result.Detail = Equivalent, allowed[entry].reason
		}
		r.Mutants = append(r.Mutants, result)
	}
	r.reportStaleEntries(list, allowed)
	return r, nil
}

// reportStaleEntries checks the list of mutants that are allowed to pass the grader. It adds a problem to r for each
// listed mutant that no longer exists or no longer passes.
func (r *Report) reportStaleEntries(list string, allowed []equivalent) {
	for _, a := range allowed {
		why := "the solution has no such mutant; remove the entry or update its key"
		if i := slices.IndexFunc(r.Mutants, func(m Result) bool { return m.Key == a.key }); i >= 0 {
			if r.Mutants[i].Outcome == Equivalent {
				continue
			}
			why = fmt.Sprintf("the mutant does not pass (%s); remove the entry, or fix the grader if the task allows "+
				"the mutant", r.Mutants[i].Outcome)
		}
		r.Problems = append(r.Problems, fmt.Sprintf("%s:%d: stale entry: %s", list, a.line, why))
	}
}

// classifyVerdict converts the grader's verdict on a mutant to a Result.
func classifyVerdict(v *exercises.Verdict) Result {
	if v.Status == grade.Passed {
		return Result{Outcome: Survived}
	}
	i := slices.IndexFunc(v.Checks, func(c grade.Check) bool { return c.Status == v.Status })
	var failed grade.Check
	if i >= 0 {
		failed = v.Checks[i]
	}
	r := Result{Outcome: Killed, Code: failed.Code, Detail: cmp.Or(v.Reason, failed.Finding)}
	switch {
	case v.Status == grade.CouldNotJudge || v.Reason != "":
		r.Outcome = GraderDefect
	case failed.Code == "compile" || failed.Code == "definition":
		r.Outcome = Invalid
	case failed.Code == "deadline":
		r.Outcome = TimedOut
	}
	return r
}
