package engine

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/lineage"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Update puts a module in the place of the running one of its name. What has the name that it had
// goes on: depots and PStates with their data, topologies with their progress. Depots and PStates
// that are no longer declared are exactly those of del, and their data is deleted. A refused update
// changes nothing. What has begun is finished before, for a few seconds, and else processed again;
// whoever waits for an answer, and whoever calls meanwhile, is answered by the new module.
//
// If the module replaces a migration that is still running, Update first waits for it, while the old version serves.
func (c *Cluster) Update(ctx context.Context, m *Module, del []string) error {
	// This wait must not hold c.mu, because a queued record's function can launch or update another module.
	if old, err := c.hosted(m.Name); err == nil {
		if err := c.awaitAppends(ctx, old); err != nil {
			return fmt.Errorf("update %s: %w", m.Name, err)
		}
	}
	for { // another update can start a migration during the wait
		awaited, refusal := c.tryUpdate(ctx, m, del)
		if awaited == nil {
			return refusal
		}
		if err := c.AwaitMigrations(ctx, m.Name, awaited, m.Waiting); errors.Is(err, ErrMigrationStopped) {
			return fmt.Errorf("update %s: %w\n%w", m.Name, err, refusal)
		} else if err != nil {
			return fmt.Errorf("update %s: while waiting for the migration of %s: %w", m.Name, awaited[0], err)
		}
	}
}

// tryUpdate is Update without the wait. If the only reasons to refuse the update are unfinished migrations, it also
// returns their objects.
func (c *Cluster) tryUpdate(ctx context.Context, m *Module, del []string) (awaited []string, err error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed.Load() {
		return nil, task.ErrClosed
	}
	old, err := c.hosted(m.Name)
	if err != nil {
		return nil, fmt.Errorf("update: %w", err)
	}
	num, err := loadNumbers(c.db, m.Name)
	if err == nil {
		err = num.readFactsFor(m, c.db)
	}
	if err != nil {
		return nil, err
	}
	num.readProgress(c.db)
	l := Launch{Tasks: old.prog.Tasks, Threads: old.prog.Threads}
	b := c.db.NewBatch()
	defer b.Close()
	u, err := c.compileOn(num, m, l, b, c.finished, c.cfg.Journal != nil)
	if err != nil {
		return nil, err
	}
	u.remove(del, b)
	data := u.data(nil, c.Router)
	c.planUpdate(u, c.storedSampler(u.prog), data)
	final := func(c Change) bool { return !c.AbandonsMigration() }
	objections := append(u.found(ActionRefuse), u.refusedWarnings()...)
	if u.abandoned != nil && u.conflicts() == nil && !slices.ContainsFunc(objections, final) {
		return u.abandoned, u.refusal()
	}
	if err = u.refusal(); err == nil {
		err = c.replace(ctx, old, u, data, b)
	}
	if err != nil {
		return nil, fmt.Errorf("update %s: %w", m.Name, err)
	}
	return nil, nil
}

// replace carries out a planned update. The batch b holds its deletions.
func (c *Cluster) replace(ctx context.Context, old *running, u *evolution, data *updateData, b *storage.Batch) error {
	env, err := c.env(ctx, u.prog)
	if err != nil {
		return err
	}
	env.Opened = c.taken(b, updated(u.prog, c.sched.NowMillis()))
	env.Seed = topology.Mix(c.random.Add(1)) // another run: no UUID comes again
	maps.Copy(data.mirrored, u.data(env.Offsets, nil).mirrored)
	data.ask = nil // the pause must not depend on other modules
	return c.handOver(ctx, old, &running{prog: u.prog, env: env, replication: old.replication}, b, func() error {
		// Since the plan, the old version has processed more records, and may have stored its first record of a type.
		if err := u.old.readFacts(c.db); err != nil {
			return err
		}
		u.report = u.run()
		if h := u.old.history; h == nil || len(u.reverted) > 0 || !slices.EqualFunc(h.Feeds, u.feeds, lineage.Feed.Same) {
			u.old.readProgress(c.db)
			u.checkFeeds(data)
		}
		if err := u.refusal(); err != nil {
			return err
		}
		u.warn()
		u.num.save(b, u.m.Name)
		return nil
	})
}

// handOver ends a running module and starts its heir. When that cannot start, as when a task global
// cannot be made, or when recheck fails, the old one is started again.
func (c *Cluster) handOver(
	ctx context.Context, old, heir *running, changes *storage.Batch, recheck func() error,
) error {
	estate, err := old.pool.Retire(ctx)
	if estate == nil {
		return err
	}
	c.cfg.Memory.Encoded.Release() // the new partitions cannot use the entries of the old ones
	name := old.prog.Name
	start := func(r *running, changes *storage.Batch) error {
		r.env.Estate = estate
		if err := c.start(r, old.pool, changes); err != nil {
			return err
		}
		old.pool.Pass(estate, r.answers(name, old.prog))
		c.set(name, r)
		return nil
	}
	if err == nil {
		err = recheck()
	}
	if err == nil {
		if err = start(heir, changes); err == nil {
			return nil
		}
	}
	env := *old.env
	env.Opened = nil
	restarted := &running{prog: old.prog, env: &env, replication: old.replication}
	if again := start(restarted, nil); again != nil { // storage has stopped
		c.set(name, nil)
		err = errors.Join(err, again)
		old.pool.Pass(estate, func(task.Message) error { return err })
	}
	return err
}

// Leave ends what this process runs of a module, after what has begun. Who waits for an answer, and who asks from then
// on, is told to ask its successor in another process. alone says that the module's other processes go on. With
// sched.ErrEndless the process has to end, without Close.
func (c *Cluster) Leave(ctx context.Context, module string, alone bool) error {
	r := (*c.modules.Load())[module]
	if r == nil {
		return fmt.Errorf("module %q: %w in this process", module, ErrModuleNotFound)
	}
	estate, err := r.pool.Leave(ctx, alone)
	if estate != nil {
		r.pool.Pass(estate, task.Succeeded)
	}
	return err
}

// answers returns what takes the messages that are for the module before this one.
func (r *running) answers(module string, old *task.Program) func(m task.Message) error {
	heir := HeirOf(module, old, r.prog)
	return func(m task.Message) error {
		if err := task.Readdress(m, heir); err != nil {
			return err
		}
		m, err := r.prog.Reroute(m)
		if err == nil {
			r.sender.Send(m)
		}
		return err
	}
}

// HeirOf returns how the objects of a module are found in the program that followed. Those that it no longer has are
// not found.
func HeirOf(module string, old, now *task.Program) task.Heir {
	r := &running{prog: now}
	return task.Heir{
		Depot: func(i int) (int, error) { return r.depotAt(module, old.Depots[i].Name) },
		PState: func(i int) (int, error) {
			name := old.PStates[i].Name
			i, err := r.pstateAt(module, name)
			if err == nil && r.prog.PStates[i].Private {
				err = fmt.Errorf("%s: %w (a module update made it private)", name, ErrPrivate)
			}
			return i, err
		},
		Stream:     func(i int) (int, error) { return r.streamAt(module, old.Streams[i].Name) },
		Query:      func(i int) (int, error) { return r.queryAt(module, old.Topology(i).Name) },
		Microbatch: func(i int) (int, error) { return r.microbatchAt(module, old.Topology(i).Name) },
		Source: func(stream, source int) (int, error) {
			i, err := r.streamAt(module, old.Streams[stream].Name)
			if err != nil {
				return 0, err
			}
			src := old.Streams[stream].Sources[source]
			return r.sourceAt(i, old.Depots[src.Depot].Name, src.ID)
		},
	}
}

// updated is the journal's entry of an update.
func updated(p *task.Program, millis int64) journal.Entry {
	e := launched(p, millis)
	e.Kind = journal.Updated
	return e
}
