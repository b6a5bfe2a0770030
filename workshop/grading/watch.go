package grading

import (
	"context"
	"errors"
	"io/fs"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// watch holds the goroutines that wait for saves and for cluster changes.
type watch struct {
	ctx   context.Context
	loops sync.WaitGroup
}

// Watch grades saves and cluster changes until stop is called or the session ends. Gradings that have started continue
// after stop. Only one watch may be active.
func (s *Session) Watch() (stop func(), err error) {
	ctx, cancel := context.WithCancel(s.ctx)
	saves, err := s.Folder.Watch(ctx)
	if err != nil {
		cancel()
		return nil, err
	}
	w := &watch{ctx: ctx}
	s.folderMu.Lock()
	defer s.folderMu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	for e, a := range s.attempts { // the files may have changed while nothing watched them
		files, err := read(s.Folder, e)
		a.known = err == nil && a.has(files)
	}
	s.watch = w
	s.loop(func() {
		for save := range saves {
			s.noticed(save)
		}
	})
	s.restartPolling()
	return func() {
		s.mu.Lock()
		cancel()
		s.mu.Unlock()
		w.loops.Wait()
		s.mu.Lock()
		defer s.mu.Unlock()
		s.watch = nil
	}, nil
}

// loop starts a goroutine of the current watch, unless that has ended. s.mu must be held.
func (s *Session) loop(f func()) {
	if s.watch.ctx.Err() != nil {
		return
	}
	s.workers.Add(1)
	s.watch.loops.Go(func() {
		defer s.workers.Done()
		f()
	})
}

// noticed handles a change that the folder's watcher has found.
func (s *Session) noticed(save workshop.Saved) {
	e := save.Exercise
	if s.Only != nil && e != s.Only {
		return
	}
	s.folderMu.Lock()
	defer s.folderMu.Unlock()
	s.mu.Lock()
	a := s.attempt(e)
	outdated := save.At.Before(a.accessed)
	s.mu.Unlock()
	files, err := Files{save.Text, save.Beside, save.Start}, save.Err
	missing := save.Text == nil && errors.Is(err, fs.ErrNotExist)
	if outdated || missing {
		files, err = read(s.Folder, e)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	// Start files count as a save if they replace an answer that this session has seen.
	unsaved := files.Start && !a.answered
	switch {
	case missing && err != nil && (e != s.open && !a.answered || a.Result.Unread != nil): // no news for the learner
	case err != nil:
		s.unreadable(a, BySave, err)
	case unsaved && e != s.open: // it is graded when it is opened
	case unsaved && workshop.IsSeeded(e) && !a.has(files):
		s.start(a, files, BySeed)
	default:
		s.saved(a, files)
	}
}

// restartPolling polls the cluster if the folder is watched and an exercise needs it. s.mu must be held.
func (s *Session) restartPolling() {
	if s.stopPolling != nil {
		s.stopPolling()
		s.stopPolling = nil
	}
	needed := OnCluster(s.open) || s.open == nil && s.FollowNext
	if s.watch == nil || !needed {
		return
	}
	ctx, cancel := context.WithCancel(s.watch.ctx)
	s.stopPolling = cancel
	open := s.open
	s.loop(func() {
		for range s.ClusterChanges(ctx) {
			if ctx.Err() == nil {
				s.clusterChanged(open)
			}
		}
	})
}

// clusterChanged grades e again, or the next unfinished exercise if e is nil. A grading that is in progress finishes
// first, because a busy cluster would otherwise prevent every verdict. A pass stays, so that the learner can keep
// using the cluster.
func (s *Session) clusterChanged(e *exercises.Exercise) {
	s.folderMu.Lock()
	defer s.folderMu.Unlock()
	if e == nil {
		if p, err := s.Folder.Progress(); err == nil {
			e = s.Folder.Next(p)
		}
	}
	if !OnCluster(e) {
		return
	}
	s.mu.Lock()
	a := s.attempt(e)
	s.emit(a, Event{Kind: ClusterChanged})
	known := a.known
	if a.Grading {
		a.stale = true
	} else if known && a.Result.Status() != grade.Passed {
		s.start(a, a.Files, ByCluster)
	} else if known && !a.Measuring {
		s.refreshFailing(a)
	}
	s.mu.Unlock()
	if !known {
		s.load(e, ByCluster)
	}
}
