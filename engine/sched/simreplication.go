package sched

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/placement"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// The simulator runs each worker of a replicated module as a Raft group (simgroup.go), in which every replica has its
// own store. The current leader runs the worker's threads (simterm.go), and they read only the leader's store.
//
// The cluster also has one central store, Env.DB, which gets a copy of every committed batch. Module updates are
// validated against the central store, and an on-disk cluster saves it.

// Replication configures the simulation of a replicated module. It is passed to Sim.StartReplicated.
type Replication struct {
	Workers, Factor int
	// Previous is the pool that is being replaced, or nil if there is none. The new pool's replicas take over the old
	// pool's disks.
	Previous Pool
	// Changes holds the writes that commit the module's launch or update, as an encoded storage batch. It may be nil.
	// The replicas apply these writes to their stores, and Env.Opened applies them to the cluster's store.
	Changes []byte
}

// Safeguards selects protections to turn off, through Sim.Disabled: true means off. A test uses this to prove that its
// checks fail without a protection.
type Safeguards struct {
	// Fence makes a worker drop messages from replicas that have been replaced as leaders.
	Fence bool
	// Confirmation makes a leader confirm its leadership with a quorum before it answers a read. Otherwise, a replaced
	// leader could return stale data.
	Confirmation bool
}

// simReplication is the additional state of a replicated simPool.
type simReplication struct {
	layout  placement.Layout
	workers []*simWorker
	client  simClient
	// blocked holds the messages that cannot be delivered yet. Each is waiting for one of these:
	//
	//  - A leader is elected.
	//  - A network partition heals.
	//  - The receiver records the sender's new Raft term (see simfence.go).
	blocked []blockedMessage
	// suspendFaults turns off random faults while the pool starts or stops.
	suspendFaults bool
	// The starting flag is set until the journal has recorded the module's launch.
	starting bool
	// startupEntries buffers the replicas' journal entries during startup, so that they appear after the entry for the
	// module's launch.
	startupEntries []journal.Entry
}

// StartReplicated is like Start, but runs each worker as a group of replicas.
func (s *Sim) StartReplicated(env *task.Env, r Replication) (Pool, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	g := s.newPool(env)
	g.repl = &simReplication{layout: env.Program.Layout(r.Workers), suspendFaults: true, starting: true}
	g.repl.client.g = g
	if err := g.startReplicas(r); err != nil {
		for _, t := range g.threads {
			t.th.Discard()
		}
		g.stopReplicas()
		return nil, err
	}
	s.groups = append(s.groups, g)
	return g, nil
}

func (g *simPool) startReplicas(r Replication) error {
	repl, env := g.repl, g.env
	if old, ok := r.Previous.(*simPool); ok {
		repl.workers, repl.client.lastID = old.repl.workers, old.repl.client.lastID
	} else if err := g.createGroups(r); err != nil {
		return err
	}
	var before []journal.ReplicaState
	for _, w := range repl.workers {
		w.g = g
		for i, rep := range w.replicas {
			if err := rep.start(i == w.id%len(w.replicas)); err != nil {
				return err
			}
		}
		before = append(before, w.states()...)
		if err := w.runUntilIdle(); err != nil {
			return err
		}
	}
	env.Journal.NoteReplicas(before...)
	if env.Opened != nil {
		if err := env.Opened(); err != nil {
			return err
		}
	}
	for _, e := range repl.startupEntries {
		env.Journal.Add(e)
	}
	repl.starting, repl.startupEntries = false, nil
	for _, w := range repl.workers {
		if w.current.env.Estate = nil; r.Changes != nil {
			if err := w.current.Commit(r.Changes); err != nil {
				return err
			}
		}
	}
	g.settleReplicas()
	env.Estate.Settle()
	env.Estate, repl.suspendFaults = nil, false
	if p := g.sim.Plan; p != nil {
		p.markReplicated()
	}
	return nil
}

// createGroups creates the Raft group of every worker. Each replica in a group starts with a copy of the worker's
// stored data.
func (g *simPool) createGroups(r Replication) (err error) {
	if g.repl.client.lastID, err = newClientIDs(g.env.DB); err != nil {
		return err
	}
	data := make([]*storage.Batch, r.Workers)
	for i := range data {
		data[i] = storage.NewDetachedBatch()
	}
	prefix := storage.ModulePrefix(g.env.Program.ID)
	it, err := g.env.DB.Iter(prefix, storage.After(prefix))
	if err != nil {
		return err
	}
	for ok := it.First(); ok; ok = it.Next() {
		_, t, _, _ := storage.TaskOf(it.Key())
		data[g.repl.layout.WorkerOfTask(t)].Set(it.Key(), it.Value())
	}
	if err := it.Close(); err != nil {
		return err
	}
	for id := range r.Workers {
		w := &simWorker{g: g, id: id}
		g.repl.workers = append(g.repl.workers, w)
		if err := w.create(r.Factor, data[id]); err != nil {
			return err
		}
	}
	return nil
}

// workers returns the replicated workers. An unreplicated module has none.
func (g *simPool) workers() []*simWorker {
	if g.repl == nil {
		return nil
	}
	return g.repl.workers
}

func (g *simPool) workerOf(task int) *simWorker {
	return g.repl.workers[g.repl.layout.WorkerOfTask(task)]
}

// recovering reports whether the Raft group of any worker still has work to do.
func (g *simPool) recovering() bool {
	return slices.ContainsFunc(g.workers(), func(w *simWorker) bool { return !w.quiet() })
}

// settleReplicas lets the replicas run until every Raft group is idle. The module's task threads do not run in the
// meantime.
func (g *simPool) settleReplicas() {
	for g.recovering() {
		for _, w := range g.repl.workers {
			mustRestart(w.runUntilIdle())
		}
	}
}

// stopReplicas stops all replicas. Their simulated disks are kept for the pool that replaces g.
func (g *simPool) stopReplicas() {
	for _, w := range g.workers() {
		w.current, w.events, w.deferred = nil, nil, nil
		for _, r := range w.replicas {
			r.term = nil
			r.stop()
		}
	}
}

// The simulation alternates between task threads and replication. replicaBurst limits how many replication steps
// (messages, disk jobs and timers) run in a row.
const replicaBurst = 12

// stepReplicas runs the replication steps that are due, and reports whether there were any. It runs all of them if
// runAll is set, and a random number otherwise.
func (s *Sim) stepReplicas(runAll bool) (stepped bool) {
	var due []*simWorker
	for left := -1; left != 0; left-- {
		due = due[:0]
		for _, g := range s.groups {
			for _, w := range g.workers() {
				if wait, ok := w.nextWait(); ok && wait <= 0 {
					due = append(due, w)
				}
			}
		}
		if len(due) == 0 {
			break
		}
		if !runAll && !stepped {
			left = 1 + s.rng.IntN(replicaBurst)
		}
		w := due[0]
		if !s.Ordered {
			w = due[s.rng.IntN(len(due))]
		}
		w.step()
		mustRestart(w.runDeferred())
		stepped = true
	}
	return stepped
}

// skipReplicaWaits fast-forwards each Raft group to its next event or timer. Each group has a clock of its own, so the
// simulation's main clock does not move. The result is false if all groups are idle.
func (s *Sim) skipReplicaWaits() (skipped bool) {
	for _, g := range s.groups {
		for _, w := range g.workers() {
			if wait, ok := w.nextWait(); ok {
				w.now, skipped = w.now+max(0, wait), true
			}
		}
	}
	return skipped
}

// awaitReplicas advances the simulated clock if a Raft group is waiting for a timer. It reports whether the clock
// advanced.
func (s *Sim) awaitReplicas() bool {
	if s.hold {
		return s.skipReplicaWaits()
	}
	return slices.ContainsFunc(s.groups, (*simPool).recovering) && s.advance()
}

// mustRestart panics if restarting a worker failed, for example because the constructor of a task global failed.
func mustRestart(err error) {
	if err != nil {
		panic("cannot restart a worker: " + err.Error())
	}
}

// loadNumber reads a number that storeNumber wrote. It returns 0 if the key does not exist.
func loadNumber(db *storage.DB, key []byte) (uint64, error) {
	b, _, err := db.Get(nil, key)
	n, _ := binary.Uvarint(b)
	return n, err
}

func storeNumber(b *storage.Batch, key []byte, n uint64) { b.Set(key, binary.AppendUvarint(nil, n)) }

// applyEncoded applies an encoded batch to a store.
func applyEncoded(db *storage.DB, encoded []byte) error {
	b := db.NewBatch()
	defer b.Close()
	return cmp.Or(b.Add(encoded), db.Apply(b))
}
