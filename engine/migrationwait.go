package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file lets an update wait for the migrations that it would abandon. The wait has no time limit, because a slow
// migration cannot be told from one that hangs.

// abandonedPrefix and a migration's ID form the Change.Name of the refusal to abandon it. The prefix must not change,
// because modules pass it to ConfirmTypeChange.
const abandonedPrefix = "unfinished migration "

// AbandonsMigration reports whether c is the refusal to replace an unfinished or failed migration.
func (c Change) AbandonsMigration() bool {
	return c.Action == ActionRefuse && strings.HasPrefix(c.Name, abandonedPrefix)
}

// ErrMigrationStopped means that an awaited migration cannot finish until the module is repaired.
var ErrMigrationStopped = errors.New("cannot finish")

const (
	maxPollPause   = 500 * time.Millisecond
	reportInterval = 5 * time.Second
)

// AwaitMigrations waits until the migrations of some depots and PStates have finished, or one of them cannot. report
// may be nil. It receives a line of progress every few seconds, from another goroutine.
func (c *Router) AwaitMigrations(ctx context.Context, module string, objects []string, report func(string)) error {
	var progress atomic.Value
	progress.Store(strings.Join(objects, ", ") + ": the tasks have not answered yet")
	if report != nil && c.sched.RealTime() {
		defer repeat(reportInterval, func() { report(progress.Load().(string)) })()
	}
	var last []Migrating
	for pause := time.Duration(0); ; pause = min(2*pause+time.Millisecond, maxPollPause) {
		if sim, ok := c.sched.(*sched.Sim); ok {
			sim.Advance(pause.Milliseconds())
		} else {
			time.Sleep(pause)
		}
		all, err := c.migrations(ctx, module, currentError)
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case errors.Is(err, ErrModuleNotFound), errors.Is(err, task.ErrClosed):
			return err
		case err != nil: // a worker may be restarting
			progress.Store(fmt.Sprintf("%s: the progress is unknown: %v", strings.Join(objects, ", "), err))
			continue
		}
		idle := pause == maxPollPause && slices.Equal(all, last)
		last = all
		var running []string
		for _, object := range objects {
			i := slices.IndexFunc(all, func(m Migrating) bool { return m.Object == object })
			if i < 0 {
				return fmt.Errorf("the migration of %s %w, because the running version omits it", object, ErrMigrationStopped)
			}
			m := all[i]
			if m.Done == m.Tasks {
				continue
			}
			if obstacle := c.obstacle(ctx, module, all[:i+1], idle); obstacle != "" {
				return fmt.Errorf("the migration of %s %w, because %s", object, ErrMigrationStopped, obstacle)
			}
			running = append(running, fmt.Sprintf("%s: %s migrated, %d of %s done", m.Object,
				plural.Count(int(m.Rows), "row"), m.Done, plural.Count(m.Tasks, "task")))
		}
		if running == nil {
			return nil
		}
		progress.Store(strings.Join(running, "; "))
	}
}

// repeat calls f at an interval, until the returned function is called.
func repeat(interval time.Duration, f func()) (stop func()) {
	ticker, done := time.NewTicker(interval), make(chan struct{})
	var running sync.WaitGroup
	running.Go(func() {
		for {
			select {
			case <-ticker.C:
				f()
			case <-done:
				return
			}
		}
	})
	return func() {
		ticker.Stop()
		close(done)
		running.Wait()
	}
}

// obstacle returns the failure that blocks the last of some migrations, or "". A task migrates its depots in the order
// of their declarations, and likewise each topology's PStates. These also wait for the writes of a failing microbatch,
// if it has any, so that failure counts only if the migrations are idle.
func (c *Router) obstacle(ctx context.Context, module string, migrations []Migrating, idle bool) string {
	p, err := c.ProgramContext(ctx, module)
	if err != nil {
		return ""
	}
	ownerOf := func(m Migrating) int {
		if i := slices.IndexFunc(p.PStates, func(s task.PState) bool { return s.Name == m.Object }); i >= 0 {
			return p.PStates[i].Owner
		}
		return -1
	}
	owner := ownerOf(migrations[len(migrations)-1])
	for _, m := range migrations {
		if m.Err != "" && ownerOf(m) == owner {
			return "of this failure: " + m.Err
		}
	}
	if idle && owner >= len(p.Streams) {
		name := p.Topology(owner).Name
		if progress, _ := c.Leads(ctx, module, name); progress.Why != nil && task.BlamesInput(progress.Why) {
			return fmt.Sprintf("its topology is failing: %v", progress.Why)
		}
	}
	return ""
}

// MigrationFacts is what the result of ModuleMetadata says about the migrations, even if the tasks do not answer.
type MigrationFacts struct {
	// Failed holds the objects whose migration has stopped at an error.
	Failed map[string]bool
	// Unfinished lists the objects whose migration is not known to have finished.
	Unfinished []string
}

// ReadMigrationFacts decodes the result of ModuleMetadata.
func ReadMigrationFacts(module string, metadata []byte) (MigrationFacts, error) {
	num, finished, err := readMetadata(module, metadata)
	if err != nil {
		return MigrationFacts{}, err
	}
	facts := MigrationFacts{Failed: map[string]bool{}}
	for name, object := range num.objects {
		facts.Failed[name] = num.progress.Failed[object]
	}
	for _, name := range num.migrating() {
		if !slices.Contains(value.ElemsOf(finished), any(int64(num.objects[name]))) {
			facts.Unfinished = append(facts.Unfinished, name)
		}
	}
	return facts, nil
}

// WithFinishedMigrations adds the objects of AwaitMigrations to the result of ModuleMetadata, which lists no migration
// as finished while a task is slow to answer.
func WithFinishedMigrations(module string, metadata []byte, objects []string) ([]byte, error) {
	num, listed, err := readMetadata(module, metadata)
	if err != nil {
		return nil, err
	}
	finished := slices.Clone(value.ElemsOf(listed))
	for _, name := range objects {
		finished = append(finished, int64(num.objects[name]))
	}
	return value.Encode(nil, value.NewList(num.bytes(), value.NewList(finished...))), nil
}
