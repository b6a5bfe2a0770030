package grading

import (
	"context"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// attempt is the session's record of one exercise. Session.mu guards it.
type attempt struct {
	State
	exercise *exercises.Exercise
	known    bool               // Files is being graded or has been graded
	answered bool               // the files differed from the start files when the session last knew them
	accessed time.Time          // when the session last read or wrote the files
	stale    bool               // the cluster has changed during the current grading
	notice   string             // of the last Incomplete event, while it applies
	cancel   context.CancelFunc // ends the current grading or measurement
}

// OnCluster reports whether e is solved by running commands on a cluster, so that its verdict can change without a
// save. e may be nil.
func OnCluster(e *exercises.Exercise) bool { return e != nil && e.Commands != "" }

func (s *Session) attempt(e *exercises.Exercise) *attempt {
	a := s.attempts[e]
	if a == nil {
		a = &attempt{exercise: e, cancel: func() {}}
		s.attempts[e] = a
	}
	return a
}

func (a *attempt) has(files Files) bool { return a.known && a.Files.equal(files) }

// load reads the files of an exercise and grades them if necessary. s.folderMu must be held.
func (s *Session) load(e *exercises.Exercise, cause Cause) {
	at := time.Now()
	files, err := read(s.Folder, e)
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.attempt(e)
	a.accessed = at
	switch {
	case err != nil && cause == ByCluster: // the error is reported when the learner saves or checks
	case err != nil:
		s.unreadable(a, cause, err)
	case !a.has(files) && cause == BySave:
		s.saved(a, files)
	case !a.has(files), cause == ByCheck && !a.Grading:
		s.start(a, files, cause)
	case cause == ByCheck:
		a.Cause = cause
	case cause == ByLoad && OnCluster(e) && !a.Grading:
		s.start(a, files, ByCluster)
	}
}

// saved handles a save by the learner. s.mu must be held.
func (s *Session) saved(a *attempt, files Files) {
	same := a.has(files)
	a.Files = files
	s.emit(a, Event{Kind: Saved, Same: same})
	if !same {
		s.start(a, files, BySave)
	}
}

// supersede cancels the current grading or measurement, and discards its outcome.
func (a *attempt) supersede(files Files, cause Cause) {
	a.cancel()
	a.Seq++
	a.Files, a.Cause, a.answered = files, cause, !files.Start
	a.known, a.stale, a.Grading, a.Measuring, a.Search = false, false, false, false, ""
}

// unreadable reports that an exercise has no files to grade. s.mu must be held.
func (s *Session) unreadable(a *attempt, cause Cause, err error) {
	a.supersede(Files{}, cause)
	a.Result, a.Cost, a.Comparison = Result{Unread: err}, nil, nil
	s.emit(a, Event{Kind: Verdict})
}

// start starts grading a version. s.mu must be held.
func (s *Session) start(a *attempt, files Files, cause Cause) {
	a.supersede(files, cause)
	a.known, a.Grading = true, true
	s.emit(a, Event{Kind: Started})
	s.run(a, func(ctx context.Context) {
		report := func(text string) {
			s.mu.Lock()
			defer s.mu.Unlock()
			if ctx.Err() == nil && a.Grading {
				a.Search = text
				s.emit(a, Event{Kind: Searching})
			}
		}
		r := runGrader(ctx, s.Folder, s.Grader, a.exercise, files, exercises.Options{Progress: report})
		s.finish(ctx, a, r)
	})
}

// run runs the grading or the measurement of an exercise when a slot is free. s.mu must be held.
func (s *Session) run(a *attempt, work func(context.Context)) {
	ctx, cancel := context.WithCancel(s.ctx)
	a.cancel = cancel
	s.spawn(func() {
		defer cancel()
		select {
		case s.slots <- struct{}{}:
			work(ctx)
			<-s.slots
		case <-ctx.Done():
		}
	})
}

// finish stores and reports a result, unless its grading was canceled.
func (s *Session) finish(ctx context.Context, a *attempt, r Result) {
	s.folderMu.Lock()
	defer s.folderMu.Unlock()
	if ctx.Err() != nil {
		return
	}
	r.store(s.Folder, a.exercise)
	var progress *Progress
	if s.Interactive && r.Verdict != nil && r.Unsaved == nil {
		progress, r.Unsaved = s.readLocked()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	passed, same := r.Status() == grade.Passed, r.sameVerdict(a.Result)
	if passed {
		s.markSeeded(a.exercise)
	}
	a.Grading, a.Search, a.Result, a.Cost, a.Comparison = false, "", r, nil, nil
	if r.Verdict != nil {
		a.Cost = r.Verdict.Cost // of an answer that exceeds its budget
	}
	a.Measuring = s.Interactive && passed && a.exercise.Workload != nil && a.Cost == nil
	s.emit(a, Event{Kind: Verdict, Same: same, Progress: progress})
	if passed && a.exercise.App() == exercises.EditsApp {
		s.carry(a)
	} else if a.exercise.App() != "" {
		s.spawn(func() { s.reportMissing(a) })
	}
	if a.stale && !passed {
		s.start(a, a.Files, ByCluster)
	} else if a.Measuring {
		s.run(a, func(ctx context.Context) { s.measure(ctx, a, r.Files) })
	} else if a.stale {
		s.refreshFailing(a)
	}
}

// refreshFailing updates the failing records of a verdict that has passed, without grading again. s.mu must be held.
func (s *Session) refreshFailing(a *attempt) {
	a.cancel()
	s.run(a, func(ctx context.Context) {
		failing := workshop.FailingRecords(ctx, s.Folder.Dir)
		s.mu.Lock()
		defer s.mu.Unlock()
		if ctx.Err() == nil && !slices.Equal(failing, a.Result.Verdict.Failing) {
			v := *a.Result.Verdict // earlier events still refer to the original
			v.Failing = failing
			a.Result.Verdict, a.Cause = &v, ByCluster
			s.emit(a, Event{Kind: Verdict})
		}
	})
}

func (s *Session) measure(ctx context.Context, a *attempt, files Files) {
	// Ignore the errors, because the cost report is optional and the answer has already passed.
	report, _ := a.exercise.Cost(ctx, s.Grader, files.Text, exercises.Options{Beside: files.Beside})
	comparison, _ := a.exercise.Compare(ctx, s.Grader, report, exercises.Options{})
	s.mu.Lock()
	defer s.mu.Unlock()
	if ctx.Err() == nil {
		a.Measuring, a.Cost, a.Comparison = false, report, comparison
		s.emit(a, Event{Kind: Cost})
	}
}
