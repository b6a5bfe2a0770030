package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// This file lets an update wait for the migrations that it would abandon.

// abandonedPrefix and a migration's ID form the Change.Name of the warning about abandoning it. The prefix must not
// change, because modules pass it to ConfirmTypeChange.
const abandonedPrefix = "unfinished migration "

// AbandonsMigration reports whether c warns that a new migration replaces an unfinished or failed one.
func (c Change) AbandonsMigration() bool {
	return c.Action == ActionWarn && strings.HasPrefix(c.Name, abandonedPrefix)
}

// blockedAfter replaces MigrationWait.StallAfter if another migration has failed, which blocks those that follow it.
const blockedAfter = 3 * time.Second

// A MigrationWait describes the wait for the migrations of some depots and PStates.
type MigrationWait struct {
	Module  string
	Objects []string
	// Interval is the pause between two polls. StallAfter is how long the wait continues without progress.
	Interval, StallAfter time.Duration
	// Advanced reports whether the module has rewritten a row since the previous call, or since the wait began. It is
	// called if the tasks do not answer: a turn with very slow rows looks like one whose function has hung.
	Advanced func() (bool, error)
	// Report is optional. It receives the awaited migrations that are still running, whenever there is progress.
	Report func(running []Migrating)
}

// AwaitMigrations waits until each migration has finished, failed or stalled, and returns the objects of those that
// have finished. The progress of any migration of the module counts, because a task runs them one after another.
// An error counts as a failure only if the running version has caused it.
func (c *Router) AwaitMigrations(ctx context.Context, w MigrationWait) (finished []string, err error) {
	var last []Migrating
	for {
		now, err := c.nextProgress(ctx, w, last)
		switch {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case moduleIsGone(err):
			return nil, err
		case err != nil:
			if advanced, err := w.Advanced(); !advanced {
				return finished, err
			}
			continue
		case slices.Equal(now, last) && !c.waitsForMicrobatch(ctx, w, now):
			return finished, nil
		}
		var running []Migrating
		last, finished = now, nil
		for _, m := range now {
			switch {
			case !slices.Contains(w.Objects, m.Object):
			case m.Done == m.Tasks:
				finished = append(finished, m.Object)
			case m.Err == "":
				running = append(running, m)
			}
		}
		if running == nil {
			return finished, nil
		}
		if w.Report != nil {
			w.Report(running)
		}
	}
}

func (m Migrating) running() bool { return m.Done < m.Tasks && m.Err == "" }

// waitsForMicrobatch reports whether an awaited migration is only held up by a slow microbatch. A topology's PStates
// are not migrated while it has unapplied writes.
func (c *Router) waitsForMicrobatch(ctx context.Context, w MigrationWait, all []Migrating) bool {
	p, err := c.ProgramContext(ctx, w.Module)
	if err != nil || !c.sched.RealTime() {
		return false
	}
	for i, topology := range p.Microbatches {
		awaited, failed := false, false
		for _, m := range all {
			owned := func(s task.PState) bool { return s.Name == m.Object && s.Owner == len(p.Streams)+i }
			if slices.ContainsFunc(p.PStates, owned) {
				awaited = awaited || m.running() && slices.Contains(w.Objects, m.Object)
				failed = failed || m.Err != ""
			}
		}
		if !awaited || failed {
			continue
		}
		poll, cancel := context.WithTimeout(ctx, w.StallAfter)
		tasks, _ := c.Progress(poll, w.Module, topology.Name) // the next poll deals with tasks that do not answer
		cancel()
		if !slices.ContainsFunc(tasks, func(t task.Progressed) bool { return t.Why != nil }) {
			return true
		}
	}
	return false
}

func moduleIsGone(err error) bool {
	return errors.Is(err, ErrModuleNotFound) || errors.Is(err, task.ErrClosed)
}

// nextProgress polls the tasks until their progress differs from last, or the time is up. In the second case, it fails
// if any poll has failed, because a worker that has just restarted has had no time to make progress.
func (c *Router) nextProgress(ctx context.Context, w MigrationWait, last []Migrating) ([]Migrating, error) {
	limit := w.StallAfter
	if slices.ContainsFunc(last, func(m Migrating) bool { return m.Err != "" }) {
		limit = blockedAfter
	}
	window, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	expired := func() bool { return c.sched.RealTime() && window.Err() != nil }
	var failure error
	// A simulation runs during each poll, so only the number of polls limits it.
	for range limit / w.Interval {
		if c.sched.RealTime() {
			time.Sleep(w.Interval)
		}
		final := expired()
		poll, cancel := context.WithTimeout(ctx, w.StallAfter)
		now, err := c.migrations(poll, w.Module, currentError)
		cancel()
		changed := err == nil && (last == nil || !slices.Equal(now, last))
		if changed || moduleIsGone(err) {
			return now, err
		}
		failure = cmp.Or(failure, err)
		if final || err != nil && expired() {
			break
		}
	}
	return last, failure
}

// awaitHosted is AwaitMigrations for a module that runs entirely in this process.
func (c *Cluster) awaitHosted(ctx context.Context, prog *task.Program, objects []string) error {
	// After ten seconds, the scheduler too reports that a function is stuck.
	w := MigrationWait{Module: prog.Name, Objects: objects, Interval: 10 * time.Millisecond, StallAfter: 10 * time.Second}
	if !c.sched.RealTime() {
		w.StallAfter = blockedAfter // no function is slow in virtual time
	}
	rows := rewrittenRows(prog)
	w.Advanced = func() (bool, error) {
		before := rows
		rows = rewrittenRows(prog)
		return rows != before, nil
	}
	_, err := c.AwaitMigrations(ctx, w)
	return err
}

// rewrittenRows counts the rows that a module's migrations have visited in this process, even in an unfinished turn.
func rewrittenRows(prog *task.Program) (rows int64) {
	for _, d := range prog.Depots {
		if d.Migration != nil {
			rows += d.Migration.Rewritten()
		}
	}
	for _, p := range prog.PStates {
		if p.Mirror == nil {
			rows += p.Rewritten()
		}
	}
	return rows
}

// MigrationFacts is what the result of ModuleMetadata says about the migrations, even if the tasks do not answer.
type MigrationFacts struct {
	// Failed holds the objects whose migration has stopped at an error.
	Failed map[string]bool
	// Rewritten counts the rows that the workers have visited since they started.
	Rewritten int64
	// Unfinished lists the objects whose migration is not known to have finished.
	Unfinished []string
}

// ReadMigrationFacts decodes the result of ModuleMetadata.
func ReadMigrationFacts(module string, metadata []byte) (MigrationFacts, error) {
	num, finished, err := readMetadata(module, metadata)
	if err != nil {
		return MigrationFacts{}, err
	}
	facts := MigrationFacts{Failed: map[string]bool{}, Rewritten: num.progress.Rewritten}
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

// WithFinishedMigrations adds the result of AwaitMigrations to that of ModuleMetadata, which lists no migration as
// finished while a task is slow to answer.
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
