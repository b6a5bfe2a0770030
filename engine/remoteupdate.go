package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// This file implements updates in which new worker processes replace the old ones. The new workers check the module
// against the old workers' metadata. The old workers then exit, and the new workers take over the data.
//
// Removed objects are deleted only when all new workers are running, so the update can be rolled back until then. Every
// step is idempotent, so a worker can restart at any point.

// ModuleMetadata returns a module's encoded metadata, which is needed to validate an update. The metadata contains the
// numeric IDs and schemas of the module's objects, the list of finished migrations, and the record types and
// progress that this process stores.
func (c *Cluster) ModuleMetadata(ctx context.Context, module string) ([]byte, error) {
	num, err := loadNumbers(c.db, module)
	if err != nil {
		return nil, err
	}
	ms, err := c.pendingMigrations(ctx, module, num)
	if err == nil {
		err = num.readFacts(c.db)
	}
	if err != nil {
		return nil, err
	}
	num.readProgress(c.db)
	var finished []any
	for _, m := range ms {
		if m.Done == m.Tasks {
			finished = append(finished, int64(num.objects[m.Object]))
		}
	}
	return value.Encode(nil, value.NewList(num.bytes(), value.NewList(finished...))), nil
}

// MarkOutdated marks a result of ModuleMetadata that a worker saved when it started. The module may have stored and
// processed records since then, so Check does not rely on the offsets in it.
func MarkOutdated(module string, metadata []byte) ([]byte, error) {
	encoded, finished, err := splitMetadata(metadata)
	if err != nil {
		return nil, err
	}
	m, err := decodeNumbers(module, encoded)
	if err != nil {
		return nil, err
	}
	return value.Encode(nil, value.NewList(value.Encode(nil, m.Set("outdated", true)), finished)), nil
}

// migrating returns the sorted names of the objects whose stored schema has a migration that is not marked as done.
func (n *numbers) migrating() (names []string) {
	for name, shape := range n.shapes {
		_, pstates := pstate.StoredMigration(shape)
		_, depots := storedDepotMigration(shape)
		if pstates || depots {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// pendingMigrations asks the tasks for the progress of their migrations, before a module update.
//
// The request has a timeout, because a task may be stuck on the bug that the update is meant to fix. After a timeout,
// the result is nil and all migrations count as unfinished.
func (c *Cluster) pendingMigrations(ctx context.Context, module string, num *numbers) ([]Migrating, error) {
	if len(num.migrating()) == 0 {
		return nil, nil
	}
	waitCtx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	ms, err := c.Migrations(waitCtx, module)
	if waitCtx.Err() != nil && ctx.Err() == nil {
		return nil, nil
	}
	return ms, err
}

// Check validates a launch without performing it. If l.After holds the metadata of a running module, Check validates an
// update of that module instead.
//
// For an update, the result lists what would change, even if the update is refused. For a launch, the result is empty.
func (c *Router) Check(m *Module, l Launch) (*Readings, error) {
	action := "launch"
	if l.After != nil {
		action = "update"
	}
	if err := l.check(); err != nil {
		return nil, fmt.Errorf("%s %s: %w", action, m.Name, err)
	}
	b := storage.NewDetachedBatch() // this is a dry run, so the batch is never applied
	defer b.Close()
	num := &numbers{}
	num.begin()
	if l.After == nil {
		_, err := compile(m, l, num, c.program, false)
		if err == nil {
			err = m.types().ambiguities(nil)
		}
		return &Readings{}, err
	}
	u, err := c.compileUpdate(m, l, nil, num, b, false)
	if err != nil {
		return nil, err
	}
	data := u.data(nil, c)
	data.running = true
	if u.old.outdated || !data.known() {
		data.assumeProgress()
	}
	sample := c.remoteSampler(m.Name)
	if l.FromBackup {
		sample = func(task.Sample, int) ([]task.Sampled, error) { return nil, errors.New("the data is in a backup") }
	}
	c.planUpdate(u, sample, data)
	if l.TryMigrations {
		u.findings = append(u.findings, u.trials()...)
	}
	if err = u.refusal(); err != nil {
		err = fmt.Errorf("update %s: %w", m.Name, err)
	}
	return &Readings{
		Gone: u.old.removedSources(u.num, u.prog), New: u.old.addedSources(u.prog), Changes: u.changes(),
		Confirmed: u.confirmed, Compatible: u.conflicts() == nil, After: u.withPlacement(l.After),
	}, err
}

// withPlacement returns the old metadata with the check's findings about partitioners, or nil if the workers would
// derive the same declarations.Repartitioned without them.
func (u *evolution) withPlacement(metadata []byte) []byte {
	num, finished, err := readMetadata(u.m.Name, metadata)
	if err != nil || num.declared == nil {
		return nil
	}
	old, now, differs := num.declared, u.num.declared, false
	for name, was := range old.Of {
		partitioner := now.Of[name][partitionerProperty]
		derived := old.Repartitioned[name] || partitioner != was[partitionerProperty]
		if partitioner != "" && derived != now.Repartitioned[name] {
			was[partitionerProperty], differs = partitioner, true
		}
	}
	if !differs {
		return nil
	}
	old.Repartitioned = now.Repartitioned
	return value.Encode(nil, value.NewList(num.bytes(), finished))
}

// checkTimeout limits each step of a check that may hang.
const checkTimeout = 5 * time.Second

// askOldVersion limits the wait for the running version of a module, which may be stuck on the bug that the update is
// meant to fix. Looking up a module ignores the context, so the request runs in a goroutine.
func askOldVersion[T any](request func(ctx context.Context) (T, error)) (zero T, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), checkTimeout)
	defer cancel()
	var result T
	done := make(chan error, 1)
	go func() {
		var err error
		result, err = request(ctx)
		done <- err
	}()
	select {
	case err := <-done:
		return result, err
	case <-ctx.Done():
		return zero, ctx.Err()
	}
}

// MarkFinal records that an update can no longer be rolled back. Call it before you close Config.Hold.
func (c *Cluster) MarkFinal(module string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	num, err := loadNumbers(c.db, module)
	if err != nil || num.types.Provisional == nil {
		return err
	}
	num.types.Provisional = nil
	b := c.db.NewBatch()
	defer b.Close()
	num.save(b, module)
	return c.db.Apply(b)
}

// Settle finishes an update in which new worker processes replaced the old ones. It deletes the data that the update
// has made obsolete. Call it after all of the module's new workers are running.
func (c *Cluster) Settle(module string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	b := c.left[module]
	if b == nil {
		return nil
	}
	delete(c.left, module)
	defer b.Close()
	return c.db.Apply(b)
}

// Copy starts copying the data that this process stores for the given tasks of a module. The tasks can keep writing
// during the copy. The caller must close the result.
func (c *Cluster) Copy(module string, tasks []int) (*storage.Copy, error) {
	r := (*c.modules.Load())[module]
	if r == nil {
		return nil, fmt.Errorf("module %q: %w in this process", module, ErrModuleNotFound)
	}
	return c.db.Copy(r.prog.ID, tasks), nil
}

// compileUpdate compiles m as an update of a running module. l.After holds the old module's metadata, and local holds
// the metadata in this process's store. The obsolete batch receives the deletion of the data that m no longer uses.
// db is that store, or nil in a dry run.
func (c *Router) compileUpdate(
	m *Module, l Launch, db *storage.DB, local *numbers, obsolete *storage.Batch, journaled bool,
) (*evolution, error) {
	num, finished, err := readMetadata(m.Name, l.After)
	if err != nil {
		return nil, err
	}
	num.options, num.local = local.options, local
	num.addFacts(local)
	if db != nil && local.fresh { // a restored store has rows, but no metadata yet
		num.scanKeys(m, db)
	}
	if num.types.Catalog != nil {
		num.types.Catalog.NoteUnchecked(local.types.Catalog, local.types.held)
	}
	if l.Tasks != num.tasks {
		return nil, fmt.Errorf("update %s: %w: the module has %d tasks, and the number of tasks cannot be "+
			"changed", m.Name,
			ErrParallelism, num.tasks)
	}
	done := func(_ *task.Program, object int, _ *value.Map, _ int64, on bool) (bool, error) {
		for _, o := range value.ElemsOf(finished) {
			on = on && o != int64(object)
		}
		return !on, nil
	}
	u, err := c.compileOn(num, m, l, obsolete, done, journaled)
	if err != nil {
		return nil, err
	}
	u.remove(l.Delete, obsolete)
	return u, nil
}

// takeOver is compileUpdate for a starting worker. The leftovers batch receives the deletion of the data of an earlier
// failed update.
//
// The worker does not check the objects that other modules mirror, to avoid a deadlock: that check contacts the other
// modules' workers, which may be waiting for this worker.
func (c *Cluster) takeOver(
	m *Module, l Launch, local *numbers, leftovers, obsolete *storage.Batch,
) (*evolution, error) {
	if previous := local.types.Provisional; previous != nil { // the last update may have been rolled back
		local.types.Catalog.Marshaled = previous.Marshaled
	}
	if err := local.readFactsFor(m, c.db); err != nil {
		return nil, err
	}
	if err := local.findMissedMigrations(c.db, m.Name, l.After); err != nil {
		return nil, err
	}
	u, err := c.compileUpdate(m, l, c.db, local, obsolete, c.cfg.Journal != nil)
	if err != nil {
		return nil, err
	}
	// The worker's own facts may be newer than those that the update was checked with. They count only if this version
	// is new to the store, and not if the worker is merely restarting.
	if u.report.refused != nil && (u.old.types.Catalog == nil || local.types.Catalog == nil ||
		local.types.Catalog.Equal(u.catalog)) {
		u.report.refused = nil
		// No check of an earlier release has covered the unexported fields of keys.
		if len(u.catalog.MarshaledChanges(local.types.Catalog)) > 0 {
			u.report.refused = u.report.marshaled
		}
	}
	local.readProgress(c.db)
	// Unreadable objects do not stop a worker.
	if err := pstate.Join(u.incompatible, u.report.refused, u.lateConversions(local)); err != nil {
		return nil, fmt.Errorf("update %s: %w", m.Name, err)
	}
	for _, name := range local.names() {
		if i := local.objects[name]; i >= u.old.next && u.num.objects[name] != i {
			local.empty(leftovers, u.prog, name)
		}
	}
	return u, nil
}

// postponeKeyChanges keeps the store's keys from counting as checked until MarkFinal. After a rollback, the migration
// that the check has relied on would never run.
func (u *evolution) postponeKeyChanges() {
	if previous := u.num.local.types.Catalog; len(u.catalog.MarshaledChanges(previous)) > 0 {
		u.num.types.Provisional = previous.OnlyMarshaled()
	}
}

// readMetadata decodes the result of ModuleMetadata. It returns the numbers that identify the module and its objects in
// storage keys, and the list of finished migrations.
func readMetadata(module string, b []byte) (*numbers, *value.List, error) {
	encoded, finished, err := splitMetadata(b)
	if err != nil {
		return nil, nil, err
	}
	num, err := readNumbers(module, encoded)
	return num, finished, err
}

// splitMetadata is like readMetadata, but leaves the numbers encoded.
func splitMetadata(b []byte) (encoded []byte, finished *value.List, err error) {
	v, err := value.Decode(b)
	finished = value.NewList()
	if both, ok := v.(*value.List); ok && both.Len() == 2 {
		encoded, _ = both.At(0).([]byte)
		finished, _ = both.At(1).(*value.List)
	}
	return encoded, finished, err
}
