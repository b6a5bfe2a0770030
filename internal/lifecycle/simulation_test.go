//go:build medium

package lifecycle

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A simulation is a cluster in one process, whose time, schedule and faults depend only on a seed.
type simulation struct {
	*engine.Cluster
	r    *run
	sim  *sched.Sim
	db   *storage.DB
	seed uint64
	// turns counts the simulation's turns. halted ends the simulation, as if its process had crashed.
	turns  int64
	halted bool
	// onWrite, if set, is called for each key that is stored, until it returns true.
	onWrite func(task int, space storage.Space) bool
	// backup is a copy of the store at the checkpoint backedUp.
	backup   []byte
	backedUp checkpoint
}

func startSimulation(r *run, seed uint64) error {
	s := &simulation{r: r, seed: seed}
	r.cluster = s
	return s.start(nil, r.module)
}

// start launches the modules on a new store that has the given contents. If m is refused, the running version is
// launched instead.
func (s *simulation) start(contents []byte, m *engine.Module) (err error) {
	if s.db, err = storage.Open(storage.Options{Memory: 1 << 20, Tap: s.tap}); err != nil {
		return err
	}
	if contents != nil {
		b := s.db.NewBatch()
		defer b.Close()
		if err := errors.Join(b.Add(contents), s.db.Apply(b)); err != nil {
			return err
		}
	}
	s.seed++
	s.sim, s.turns, s.halted, s.onWrite = sched.NewSim(s.seed), 0, false, nil
	s.sim.Gate = func() bool {
		s.turns++
		return !s.halted
	}
	if s.Cluster, err = engine.New(engine.Config{Store: s.db, Spill: s.db, Scheduler: s.sim, Seed: s.seed}); err != nil {
		return err
	}
	l := s.r.launch()
	if s.r.setup.replication > 1 {
		l.Workers, l.ReplicationFactor = min(2, l.Threads), s.r.setup.replication
	}
	refusal := s.Launch(s.r.ctx, m, l)
	if refusal != nil {
		err = s.Launch(s.r.ctx, s.r.module, l)
	}
	if err == nil && s.r.setup.mirror {
		err = s.Launch(s.r.ctx, audit(), s.r.launch())
	}
	if err != nil {
		return fmt.Errorf("cannot launch the running version: %v", err)
	}
	if s.seed%3 > 0 {
		s.sim.Faults = simtest.Faults(int64(s.seed / 3))
		if s.r.setup.replication > 1 {
			s.sim.Faults = simtest.ReplicaFaults(int64(s.seed / 3))
		}
	}
	return refusal
}

func (s *simulation) Close() error {
	s.halted = true
	return errors.Join(s.Cluster.Close(), s.db.Close())
}

func (s *simulation) tap(b *storage.Batch) {
	if s.onWrite == nil {
		return
	}
	b.Each(func(key, val []byte, _ bool) {
		if _, task, space, ok := storage.TaskOf(key); ok && val != nil && s.onWrite != nil && s.onWrite(task, space) {
			s.onWrite = nil
		}
	})
}

// afterWrite calls f during one of the next writes of a random kind. Many faults matter only in the few turns between
// two writes, such as between the staging and the applying of a microbatch.
func (s *simulation) afterWrite(rng *rand.Rand, f func(task int)) {
	wanted := pick(rng, storage.SpaceDepot, storage.SpaceRows, storage.SpaceProgress)
	if rng.IntN(3) > 0 {
		wanted = storage.SpaceStaged
	}
	skip := rng.IntN(s.r.setup.tasks)
	s.onWrite = func(task int, space storage.Space) bool {
		if space != wanted {
			return false
		}
		if skip--; skip < 0 {
			f(task)
		}
		return skip < 0
	}
}

// contentsOf returns all keys and values of a store, as an encoded batch.
func contentsOf(db *storage.DB) ([]byte, error) {
	it, err := db.Iter(nil, nil)
	if err != nil {
		return nil, err
	}
	b := storage.NewDetachedBatch()
	defer b.Close()
	for ok := it.First(); ok; ok = it.Next() {
		b.Set(it.Key(), it.Value())
	}
	return bytes.Clone(b.Bytes()), it.Close()
}

func (s *simulation) plan(m *engine.Module, del []string) (*engine.Readings, error) {
	defer s.calm()()
	l := s.r.launch()
	l.Delete = del
	err := s.eventually(func() (err error) {
		l.After, err = s.ModuleMetadata(s.r.ctx, "Shop")
		return err
	})
	if err != nil {
		return nil, err
	}
	return s.Check(m, l)
}

func (s *simulation) update(m *engine.Module, del []string, refused bool) error {
	before, err := contentsOf(s.db)
	if err = errors.Join(err, s.r.interrupt(s.r.setup.replication > 1)); err != nil {
		return err
	}
	refusal := s.Update(s.r.ctx, m, del)
	if refused && refusal != nil {
		if after, err := contentsOf(s.db); err != nil || !bytes.Equal(before, after) {
			return errors.Join(err, fmt.Errorf("the store has changed, although the update was refused: %v", refusal))
		}
	}
	return refusal
}

func (s *simulation) operate(name string, rng *rand.Rand) (err error) {
	r := s.r
	switch {
	case name == "crash":
		r.note(crashes)
		whole, later := rng.IntN(5) == 0, pick[int64](rng, 0, 0, 1, 2)
		s.afterWrite(rng, func(task int) {
			s.sim.Faults.DieAt, s.sim.Faults.DieThread = s.turns+1+later, 1+task%r.setup.threads
			if whole {
				s.sim.Faults.DieThread = 0
			}
		})
		return r.interrupt(r.setup.replication > 1)
	case r.setup.replication > 1: // the store is only a copy of the replicas' data
	case name == "backup":
		if s.backedUp, err = r.checkpoint(); err == nil {
			s.backup, err = contentsOf(s.db)
		}
	case name == "restore" && s.backup != nil:
		r.note(restores)
		if err := s.halt(); err != nil {
			return err
		}
		r.restored(s.backedUp)
		return s.start(s.backup, r.module)
	case name == "relaunch":
		return s.relaunch(rng)
	}
	return err
}

func (s *simulation) halt() error {
	return errors.Join(s.Close(), s.r.awaitAppends(func(*version) bool { return true }))
}

// relaunch crashes the process, and launches the draft on its data.
func (s *simulation) relaunch(rng *rand.Rand) error {
	r := s.r
	r.note(crashes)
	s.afterWrite(rng, func(int) { s.halted = true })
	s.pass(20)
	s.halted = true
	contents, err := contentsOf(s.db)
	if err = errors.Join(err, s.halt()); err != nil {
		return err
	}
	v, m := r.running, r.module
	if r.draft.deleted(v) == nil { // a launch keeps the PStates that it omits
		if m, err = r.draft.load(); err != nil {
			m = r.module
		} else {
			v = r.draft
		}
	}
	edited := r.edited
	r.draft, r.edited = r.running.next(), nil
	if err := s.start(contents, m); v.refusedBy(err) {
		r.logf("  refused: %v", err)
		r.counts["refused relaunches"]++
		return nil
	} else if err != nil {
		return r.failed(v, err)
	}
	r.counts["accepted relaunches"]++
	if v != r.running {
		r.note(edited...)
		r.deployed(v, m)
	}
	return nil
}

func (s *simulation) pass(millis int64) { s.sim.Advance(millis) }

func (s *simulation) calm() func() {
	faults := s.sim.Faults
	s.sim.Calm()
	onWrite := s.onWrite
	s.onWrite = nil
	return func() { s.sim.Faults, s.onWrite = faults, onWrite }
}

// eventually gives f ten simulated minutes, which covers the timeouts and retries after any fault.
func (s *simulation) eventually(f func() error) error {
	err := f()
	for wait := int64(20); err != nil && wait < 600_000; wait *= 3 {
		s.pass(wait)
		err = f()
	}
	return err
}
