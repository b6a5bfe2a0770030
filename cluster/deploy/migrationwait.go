package deploy

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// awaitedMigrations records the objects whose migrations an update has seen finish in an instance.
type awaitedMigrations struct {
	instance uint64
	finished []string
}

// waitsFor reports whether a change is a refusal that the update may avoid by waiting. A failure may predate a fix of
// the function, which only the tasks can tell. A dry run does not ask them.
func (u *preparedUpdate) waitsFor(c engine.Change) bool {
	failed := u.dryRun && u.migrations.Failed[c.Object]
	return c.AbandonsMigration() && !failed && !cannotStart(u.state.Modules[u.name])
}

// awaitMigrations waits for the migrations that an update would abandon, and prints their progress.
func (c *Cluster) awaitMigrations(ctx context.Context, u *preparedUpdate) (awaitedMigrations, error) {
	var objects []string
	for _, change := range u.plan.Changes {
		if u.waitsFor(change) && !slices.Contains(objects, change.Object) {
			objects = append(objects, change.Object)
		}
	}
	names := value.Escape(strings.Join(objects, ", "))
	if slices.ContainsFunc(objects, func(object string) bool { return !u.migrations.Failed[object] }) {
		fmt.Fprintf(c.output(), "Waiting for the migration of %s, which this update would replace. Interrupting the wait "+
			"changes nothing. If the migration's function hangs or crashes, fix it and keep its ID.\n", names)
	}
	waiting, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	wasDown := false // a worker is also down for a moment after a single crash
	err := c.AwaitMigrations(waiting, u.name, objects, func(progress string) {
		fmt.Fprintln(c.output(), " ", value.Escape(progress))
		seen, err := c.Node().State(waiting, api.StateQuery{})
		down := err == nil && cannotStart(seen.State.Modules[u.name])
		if down && wasDown {
			stop(fmt.Errorf("the migration of %s %w, because the module is down", names, engine.ErrMigrationStopped))
		}
		wasDown = down
	})
	if errors.Is(err, engine.ErrMigrationStopped) {
		return awaitedMigrations{}, fmt.Errorf("update %s: %w\n%w", u.name, err, u.plan.refusal())
	} else if err != nil {
		return awaitedMigrations{}, fmt.Errorf("update %s: %w; nothing was changed", u.name, err)
	}
	fmt.Fprintf(c.output(), "The migration of %s has finished.\n", names)
	return awaitedMigrations{u.state.Modules[u.name].Now().Number, objects}, nil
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
