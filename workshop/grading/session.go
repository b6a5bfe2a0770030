package grading

import (
	"context"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Config configures a Session. Folder and Grader are required.
type Config struct {
	Folder *workshop.Folder
	Grader exercises.Grader
	// Interactive makes the session measure the cost of each pass, and read the progress after each verdict.
	Interactive bool
	// Only, if set, makes Watch ignore the saves of all other exercises.
	Only *exercises.Exercise
	// FollowNext makes a cluster change grade the next unfinished exercise while none is open.
	FollowNext bool
	// ClusterChanges replaces workshop.ClusterChanges for the folder. It must close the channel when ctx ends.
	ClusterChanges func(ctx context.Context) <-chan struct{}
}

// maxRunning limits the gradings and measurements that run at once. Switching Git branches can save every exercise.
const maxRunning = 4

// Session grades the exercises of one workshop folder in the background. Its methods are safe for concurrent use. Only
// Settle, Close and those that return an error can block.
type Session struct {
	Config // must not be changed

	ctx     context.Context
	cancel  context.CancelFunc
	workers sync.WaitGroup
	slots   chan struct{}
	ready   chan struct{}

	// folderMu serializes the use of the folder. It is held from reading a version until its grading has started, and
	// from storing a verdict until it is queued. It is acquired before mu.
	folderMu sync.Mutex
	reads    int // how often the progress was read

	mu          sync.Mutex
	attempts    map[*exercises.Exercise]*attempt
	events      []Event
	busy        int // the number of requests, gradings and measurements in progress
	open        *exercises.Exercise
	watch       *watch             // nil unless the folder is watched
	stopPolling context.CancelFunc // nil unless the cluster is polled

	stopCarrying context.CancelFunc // nil until an app has passed
}

// NewSession returns a session that works until ctx ends or Close is called.
func NewSession(ctx context.Context, c Config) *Session {
	if c.ClusterChanges == nil {
		c.ClusterChanges = func(ctx context.Context) <-chan struct{} { return workshop.ClusterChanges(ctx, c.Folder.Dir) }
	}
	s := &Session{
		Config: c, slots: make(chan struct{}, maxRunning), ready: make(chan struct{}, 1),
		attempts: map[*exercises.Exercise]*attempt{},
	}
	s.ctx, s.cancel = context.WithCancel(ctx)
	return s
}

// Close cancels all work and waits for it, so that nothing writes to the folder afterwards.
func (s *Session) Close() {
	s.mu.Lock()
	s.cancel()
	s.mu.Unlock()
	s.workers.Wait()
}

// SetOpen records which exercise the learner has open, or nil. While the folder is watched, the open exercise is also
// graded when a pass replaces its start files and, if it is solved on the cluster, when the cluster changes.
func (s *Session) SetOpen(e *exercises.Exercise) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.open != e {
		s.open = e
		s.restartPolling()
	}
}

// Load grades an exercise, unless its files have been graded already and the verdict cannot depend on the cluster.
func (s *Session) Load(e *exercises.Exercise) { s.request(e, ByLoad) }

// Check grades an exercise even if its files have not changed.
func (s *Session) Check(e *exercises.Exercise) { s.request(e, ByCheck) }

// Edited reports that an editor has exited. If the files have changed, that counts as a save. This covers file systems
// on which Watch notices saves late.
func (s *Session) Edited(e *exercises.Exercise) { s.request(e, BySave) }

// Replace calls change, which replaces the files of an exercise, and then acts like Load. The new files do not count as
// a new save. The note is delivered in a Replaced event, ahead of the verdict.
func (s *Session) Replace(e *exercises.Exercise, change func(*workshop.Folder) (note string, err error)) error {
	s.folderMu.Lock()
	defer s.folderMu.Unlock()
	note, err := change(s.Folder)
	if err != nil {
		return err
	}
	progress, err := s.readLocked()
	if err != nil {
		return err
	}
	s.mu.Lock()
	s.emit(s.attempt(e), Event{Kind: Replaced, Progress: progress, Note: note})
	s.mu.Unlock()
	s.load(e, ByLoad)
	return nil
}

func (s *Session) request(e *exercises.Exercise, cause Cause) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.spawn(func() {
		s.folderMu.Lock()
		defer s.folderMu.Unlock()
		s.load(e, cause)
	})
}

// spawn runs work in the background, unless the session has ended. Settle waits for it. s.mu must be held.
func (s *Session) spawn(work func()) {
	if s.ctx.Err() != nil {
		return
	}
	s.busy++
	s.workers.Go(func() {
		work()
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.busy--; s.busy == 0 {
			s.signal()
		}
	})
}
