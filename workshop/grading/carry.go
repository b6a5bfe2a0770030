package grading

import (
	"context"
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// markSeeded records that a pass of e may have replaced start files. s.folderMu and s.mu must be held.
func (s *Session) markSeeded(e *exercises.Exercise) {
	for _, next := range s.Folder.Catalog.Exercises {
		if workshop.Seeds(e, next) && !s.Folder.Changed(next) {
			seeded := s.attempt(next)
			seeded.answered, seeded.accessed = false, time.Now() // the watcher may have seen only a part of the copy
		}
	}
}

// carry merges a passed app into the later exercises. It takes no slot, and no lock until it writes, so that it delays
// no verdict. s.mu must be held.
func (s *Session) carry(a *attempt) {
	if s.stopCarrying != nil {
		s.stopCarrying()
	}
	ctx, cancel := context.WithCancel(s.ctx)
	s.stopCarrying = cancel
	s.spawn(func() {
		defer s.reportMissing(a) // it names what could not be merged
		install, err := s.Folder.MergeApp(ctx, s.Grader)
		if ctx.Err() != nil || install == nil && err == nil {
			return
		}
		s.folderMu.Lock()
		defer s.folderMu.Unlock()
		if err == nil {
			err = install()
		}
		ev := Event{Kind: Carried}
		if err != nil {
			ev.Note = fmt.Sprintf(workshop.NotCarried, err)
		}
		if s.Interactive {
			ev.Progress, _ = s.readLocked() // the next verdict reports an error
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.markSeeded(a.exercise)
		s.emit(a, ev)
	})
}

// reportMissing reports the code that a graded app lacks, if that has changed since its last verdict.
func (s *Session) reportMissing(a *attempt) {
	s.folderMu.Lock()
	defer s.folderMu.Unlock()
	notice := s.Folder.WriteReadmes()[a.exercise.ID]
	s.mu.Lock()
	defer s.mu.Unlock()
	// The task of an exercise that was only opened already shows the notice.
	if a.Cause == ByLoad || a.Cause == BySeed {
		return
	}
	if notice != "" && notice != a.notice {
		s.emit(a, Event{Kind: Incomplete, Note: workshop.PlainNotice(notice)})
	}
	a.notice = notice
}
