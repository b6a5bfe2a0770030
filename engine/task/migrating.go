package task

import (
	"github.com/ramaworkshop/ramaworkshop/engine/batch"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Migrations go on in slices: a streaming batch takes one with it when the last was a while ago, and
// where there are no batches a timer makes some.
var (
	sliceRows         = 250
	sliceMillis int64 = 10
	// pacedInSimulations is set by SlowMigrations.
	pacedInSimulations bool
)

const brokenMillis = 60_000 // until a migration whose function failed is retried

// SlowMigrations makes all migrations of the process rewrite one row at the given interval, also in simulations. A test
// calls it before it launches a module, so that the migration of a few rows overlaps other work.
func SlowMigrations(millis int64) { sliceRows, sliceMillis, pacedInSimulations = 1, millis, true }

// sliceGap is how long a task leaves its migrations alone after a slice, and while it hands over. In a
// simulation time goes on only when nothing else does: there a slice is one of the turns among which
// the seed chooses.
func (th *Thread) sliceGap() int64 {
	if th.env.Nanos == nil && !th.retiring && !pacedInSimulations {
		return 0
	}
	return sliceMillis
}

// A migrated is a partition of a depot or PState that a slice rewrites.
type migrated interface {
	Migrating() bool
	HasInheritedError() bool
}

// slice runs one slice of p's migration, through migrate. The slice is smaller than sliceRows, or empty, if the work
// that began at the given time has taken long enough for one turn. It is larger if the thread has time to spare.
//
// If the migration has an inherited error, the slice is never empty. The task reports that error until it has retried
// the row, so a repaired migration would otherwise look failed while other tasks use up the turns.
func (th *Thread) slice(began int64, p migrated, migrate func(rows int) error) error {
	if th.env.EndsTurn == nil {
		return migrate(sliceRows)
	}
	enough := func() bool { return th.env.EndsTurn(began) }
	if !p.HasInheritedError() && enough() {
		return nil
	}
	_, err := batch.InPortions(sliceRows, enough, func(rows int) (bool, error) { return true, migrate(rows) })
	for err == nil && p.Migrating() && th.hasSpareTime() {
		err = migrate(sliceRows)
	}
	return err
}

// hasSpareTime reports whether a slice may grow beyond sliceRows. The thread must have run nothing but migrations for
// sliceMillis, so steady traffic keeps the slices small. The slice may then fill the time until the next one is due.
// That is less than a turn may take, which leaves the thread's other migrations time for their slices.
func (th *Thread) hasSpareTime() bool {
	gap := sliceMillis * nanosPerMilli
	return th.env.Nanos != nil && !pacedInSimulations &&
		th.turnBegan-th.lastOtherWork >= gap && th.nanos()-th.turnBegan < gap
}

// isOtherWork reports whether m is anything but the timer of a migration.
func isOtherWork(m Message) bool {
	switch m.(type) {
	case *migrateTimer, *rewriteTimer:
		return false
	}
	return true
}

// migrateTimer begins a turn for the migrations of a topology's PStates.
type migrateTimer struct{ task, topology int }

// Dest implements Message.
func (m *migrateTimer) Dest() int { return m.task }

func (m *migrateTimer) run(t *Task) {
	if n := len(t.streams); m.topology >= n {
		t.microbatch(m.topology).migrateLater()
	} else {
		t.streams[m.topology].migrateLater()
	}
}

// sliced is where a topology's migrations are: none is left when on is false.
type sliced struct {
	on  bool
	due int64 // the next slice
	did bool  // one in this batch
}

// startMigrating begins the migrations that are not done.
func (s *stream) startMigrating() {
	for _, p := range s.owned {
		s.slices.on = s.slices.on || p.Migrating()
	}
	if s.slices.on {
		s.t.th.timers.add(0, &migrateTimer{s.t.ID, s.index})
	}
}

// migrateLater is the turn of the timer: the slice is a part of the batch that it makes.
func (s *stream) migrateLater() {
	if s.slices.on {
		if !s.t.th.retiring {
			s.touch()
		}
		s.t.th.timers.add(max(s.t.th.now+s.t.th.sliceGap(), s.slices.due), &migrateTimer{s.t.ID, s.index})
	}
}

// migrate does a slice of one PState's migration, as a part of the batch.
func (s *stream) migrate() {
	g := &s.slices
	if !g.on || s.t.th.now < g.due || s.t.th.retiring {
		return
	}
	for _, p := range s.owned {
		if !p.Migrating() {
			continue
		}
		g.did, g.due = true, s.t.th.now+s.t.th.sliceGap()
		s.t.writing("", 0)
		if err := s.t.th.slice(s.t.th.counting.eventsEnd, p, p.Migrate); err != nil {
			g.due = s.t.th.now + brokenMillis
		}
		return
	}
	g.on = false
}

// moves are the migrations of a microbatch topology on a task. A slice is stored by itself, while nothing that an
// attempt has written waits: no attempt is to take it back.
type moves struct {
	now   bool // a slice, with this turn
	did   *pstate.Partition
	stuck bool // its function failed
}

// migrating returns a PState that is being migrated, nil when none is.
func (p *topologyBase) migrating() *pstate.Partition {
	for _, s := range p.owned {
		if s.Migrating() {
			return s
		}
	}
	return nil
}

func (m *microbatch) migrateLater() {
	if m.migrating() == nil {
		return
	}
	m.touch()
	m.moves.now = true
	next := m.t.th.now + m.t.th.sliceGap()
	if m.moves.stuck {
		next = m.t.th.now + brokenMillis
	}
	m.t.th.timers.add(next, &migrateTimer{m.t.ID, m.index})
}

// hasUnappliedWrites reports whether an attempt has writes that the store does not show yet. After a restart, they
// exist only as staged rows. A slice of a migration would read the earlier values, and either overwrite these writes or
// leave them in their old form.
func (m *microbatch) hasUnappliedWrites() bool {
	return len(m.wrote) > 0 || m.staged.hasRows() || m.allApplied
}

func (m *microbatch) migrate(b *storage.Batch) {
	p := m.migrating()
	if m.moves.now && p != nil && !m.hasUnappliedWrites() && !m.t.th.retiring {
		m.t.writing("", 0)
		m.moves.stuck = m.t.th.slice(m.t.th.counting.eventsEnd, p, p.Migrate) != nil
		p.Flush(b)
		m.moves.did = p
	}
	m.moves.now = false
}

func (m *microbatch) settleMoved(keep bool) {
	switch p := m.moves.did; {
	case p == nil:
	case keep:
		p.Settle()
	default:
		p.Abort()
	}
	m.moves.did = nil
}

// rewriteTimer begins a turn for the migrations of a task's depots.
type rewriteTimer struct{ task int }

// Dest implements Message.
func (m *rewriteTimer) Dest() int { return m.task }

func (m *rewriteTimer) run(t *Task) { t.rewrite() }

// migratingDepot returns the depot that the next slice rewrites, or nil if none is being migrated.
func (t *Task) migratingDepot() *depot.Partition {
	for _, d := range t.depots {
		if d != nil && d.Migrating() {
			return d
		}
	}
	return nil
}

// rewriteLater sets the timer when there is something to rewrite.
func (t *Task) rewriteLater(at int64) {
	if t.migratingDepot() != nil {
		t.th.timers.add(at, &rewriteTimer{t.ID})
	}
}

// rewrite does a slice of one depot's migration.
func (t *Task) rewrite() {
	next := t.th.now + t.th.sliceGap()
	if d := t.migratingDepot(); d != nil && !t.th.retiring {
		t.th.depots = append(t.th.depots, d)
		rewrite := func(rows int) error { return d.Rewrite(t.th.batch, rows) }
		if t.th.slice(t.th.turnBegan, d, rewrite) != nil {
			next = t.th.now + brokenMillis
		}
	}
	t.rewriteLater(next)
}
