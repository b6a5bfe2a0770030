package grading

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Files is one version of a learner's answer.
type Files struct {
	Text   []byte           // main.go
	Beside []exercises.File // the other files of the package
	Start  bool             // the files are those that the exercise begins with
}

func (f Files) equal(g Files) bool {
	return bytes.Equal(f.Text, g.Text) && slices.EqualFunc(f.Beside, g.Beside, exercises.File.Equal)
}

func read(folder *workshop.Folder, e *exercises.Exercise) (Files, error) {
	text, err := folder.Read(e)
	if err != nil {
		return Files{}, err
	}
	beside, err := folder.Beside(e)
	return Files{text, beside, !folder.Changed(e)}, err
}

// Result is the outcome of one grading. Exactly one of Verdict, Unread and Err is set, except in the zero Result.
type Result struct {
	Files
	Verdict *exercises.Verdict
	Unread  error // why the files could not be read
	Err     error // why the grader failed, which is not the learner's fault
	Unsaved error // why the verdict could not be stored
}

// Status returns the status of the result, or "" for the zero Result.
func (r Result) Status() grade.Status {
	switch {
	case r.Unread != nil:
		return grade.NotYet
	case r.Err != nil:
		return grade.CouldNotJudge
	case r.Verdict == nil:
		return ""
	}
	return r.Verdict.Status
}

func (r Result) sameVerdict(other Result) bool {
	v, w := r.Verdict, other.Verdict
	return v != nil && w != nil && v.Status == w.Status && slices.EqualFunc(v.Checks, w.Checks, sameCheck) &&
		slices.Equal(v.Failing, w.Failing)
}

// sameCheck compares two checks without their explanations, which are not part of the verdict.
func sameCheck(a, b grade.Check) bool {
	a.Trace, a.Suspects, a.History = b.Trace, b.Suspects, b.History
	return a == b
}

// Grade grades an exercise once and stores the verdict. It is for commands that need no Session.
func Grade(
	ctx context.Context, folder *workshop.Folder, g exercises.Grader, e *exercises.Exercise, o exercises.Options,
) Result {
	files, err := read(folder, e)
	if err != nil {
		return Result{Unread: err}
	}
	r := runGrader(ctx, folder, g, e, files, o)
	r.store(folder, e)
	return r
}

// runGrader turns a panic of the grader into an error, so that a bug in one grader does not end the workshop.
func runGrader(
	ctx context.Context, folder *workshop.Folder, g exercises.Grader, e *exercises.Exercise, files Files,
	o exercises.Options,
) (r Result) {
	defer func() {
		if p := recover(); p != nil {
			r = Result{Files: files, Err: fmt.Errorf("the grader failed: %v", p)}
		}
	}()
	o.Beside, o.Folder, o.Chapters = files.Beside, folder.Dir, folder.Chapters
	v, err := g.Grade(ctx, e, files.Text, o)
	switch {
	case err != nil:
		return Result{Files: files, Err: err}
	case v == nil:
		return Result{Files: files, Err: errors.New("the grader returned no verdict")}
	}
	if OnCluster(e) {
		v.Failing = workshop.FailingRecords(ctx, folder.Dir)
	}
	return Result{Files: files, Verdict: v}
}

func (r *Result) store(folder *workshop.Folder, e *exercises.Exercise) {
	if r.Verdict != nil {
		r.Unsaved = folder.SaveResult(e, r.Text, r.Verdict.Result, r.Beside...)
	}
}
