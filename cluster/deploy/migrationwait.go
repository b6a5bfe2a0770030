package deploy

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

const (
	migrationPollInterval = 200 * time.Millisecond
	// progressInterval is the shortest time between two reports of progress.
	progressInterval = 5 * time.Second
	// stallTimeout leaves a worker enough time to restart, or to fail over to a replica.
	stallTimeout = 30 * time.Second
)

// awaitedMigrations records that an update has waited for the migrations of an instance.
type awaitedMigrations struct {
	instance uint64
	// finished holds the objects whose migrations have finished. The others have failed or stalled.
	finished []string
}

// waitsFor reports whether a change is a warning that the update may avoid by waiting. A failure may predate a fix of
// the function, which only the tasks can tell. A dry run does not ask them.
func (u *preparedUpdate) waitsFor(c engine.Change) bool {
	failed := u.dryRun && u.migrations.Failed[c.Object]
	return u.mayWait && c.AbandonsMigration() && !failed
}

// awaitMigrations waits for the migrations that an update would abandon, and prints their progress.
func (c *Cluster) awaitMigrations(ctx context.Context, u *preparedUpdate) (awaitedMigrations, error) {
	w := engine.MigrationWait{Module: u.name, Interval: migrationPollInterval, StallAfter: stallTimeout}
	var confirmations []string
	for _, change := range u.plan.Changes {
		if u.waitsFor(change) {
			w.Objects = append(w.Objects, change.Object)
			confirmations = append(confirmations, fmt.Sprintf("setup.ConfirmTypeChange(%q, %q)", change.Object, change.Name))
		}
	}
	w.Objects = slices.Compact(w.Objects)
	objects := value.Escape(strings.Join(w.Objects, ", "))
	allFailed := !slices.ContainsFunc(w.Objects, func(object string) bool { return !u.migrations.Failed[object] })
	if !allFailed {
		fmt.Fprintf(c.output(), "Waiting for the migration of %s, which this update would abandon. Interrupting the wait "+
			"changes nothing.\n", objects)
	}
	w.Report, w.Advanced = c.progressPrinter(), c.rewriteWatcher(ctx, u)
	finished, err := c.AwaitMigrations(ctx, w)
	switch {
	case errors.Is(err, errUnknownProgress) && allFailed:
	case errors.Is(err, errUnknownProgress):
		return awaitedMigrations{}, fmt.Errorf("update %s: the migration of %s %w\nNothing was changed. Repeat the command "+
			`when "ramaworkshop status %[1]s" shows progress. To fix the running version, keep its migration IDs. `+
			"If the new function also accepts unconverted values, add %[4]s",
			u.name, objects, err, strings.Join(confirmations, " and "))
	case err != nil:
		return awaitedMigrations{}, fmt.Errorf("update %s: %w; nothing was changed", u.name, err)
	}
	for _, object := range w.Objects {
		outcome := "is not making progress"
		if slices.Contains(finished, object) {
			outcome = "has finished"
		}
		fmt.Fprintf(c.output(), "The migration of %s %s.\n", value.Escape(object), outcome)
	}
	return awaitedMigrations{u.state.Modules[u.name].Now().Number, finished}, nil
}

// noteUnconfirmedMigrations explains why the check of a module that cannot start may call a finished migration
// unfinished. Its metadata dates from the last start of its workers.
func (c *Cluster) noteUnconfirmedMigrations(m *meta.Module, metadata []byte) error {
	if !cannotStart(m) {
		return nil
	}
	facts, err := engine.ReadMigrationFacts(m.Name, metadata)
	if len(facts.Unfinished) > 0 {
		fmt.Fprintf(c.output(), "Note: the module is down, so the migration of %s counts as unfinished even if it has "+
			"finished. Keep its ID in this update; no value is converted twice.\n",
			value.Escape(strings.Join(facts.Unfinished, ", ")))
	}
	return err
}

// progressPrinter implements engine.MigrationWait.Report.
func (c *Cluster) progressPrinter() func([]engine.Migrating) {
	var printed time.Time
	return func(running []engine.Migrating) {
		if time.Since(printed) < progressInterval {
			return
		}
		printed = time.Now()
		for _, m := range running {
			fmt.Fprintf(c.output(), "  %s: %s migrated, %d of %s done\n", value.Escape(m.Object),
				plural.Count(int(m.Rows), "row"), m.Done, plural.Count(m.Tasks, "task"))
		}
	}
}

var errUnknownProgress = errors.New("may still be running, but its progress is unknown")

// rewriteWatcher implements engine.MigrationWait.Advanced.
func (c *Cluster) rewriteWatcher(ctx context.Context, u *preparedUpdate) func() (bool, error) {
	before := u.migrations.Rewritten
	return func() (bool, error) {
		rows, err := c.rewrittenRows(ctx, u.name)
		switch {
		case err != nil:
			return false, fmt.Errorf("%w: %w", errUnknownProgress, err)
		case rows == before:
			return false, nil
		}
		before = rows
		fmt.Fprintf(c.output(), "  %s migrated since the workers started\n", plural.Count(int(rows), "row"))
		return true, nil
	}
}

// rewrittenRows returns engine.MigrationFacts.Rewritten. It fails unless every worker responds.
func (c *Cluster) rewrittenRows(ctx context.Context, module string) (int64, error) {
	m, err := c.awaitAllWorkers(ctx, module)
	if err != nil {
		return 0, err
	}
	if m.Now() == nil {
		return 0, errors.New("the module is not running")
	}
	for n, w := range m.Now().Workers {
		if w.State != meta.Serving {
			return 0, fmt.Errorf("worker %d on node %s has the state %q", n, w.Node, w.State)
		}
	}
	if _, err := c.Busy(ctx, module); err != nil { // ModuleMetadata skips a worker that does not respond
		return 0, err
	}
	metadata, err := c.ModuleMetadata(ctx, module)
	if err != nil {
		return 0, err
	}
	facts, err := engine.ReadMigrationFacts(module, metadata)
	return facts.Rewritten, err
}
