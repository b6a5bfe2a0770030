package replica

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

var (
	seeds     = flag.Int("seeds", suite.Size(12, 200), "number of simulated runs")
	firstSeed = flag.Uint64("first-seed", 1, "seed of the first run")
)

// runWithFaults runs a workload under random faults. When a replica crashes, a percentage of its unsynced data
// survives. The percentage is picked at random from keepPercents.
func runWithFaults(g *group, keepPercents ...int) {
	g.loss = 0.02
	for range 6000 {
		g.step()
		id := g.ids()[g.rng.IntN(len(g.nodes))]
		if l := g.leader(); l != nil && g.rng.IntN(3) == 0 {
			id = l.id
		}
		m := g.nodes[id]
		switch fault := g.rng.IntN(3000); {
		case fault < 2:
			g.crash(id, keepPercents[g.rng.IntN(len(keepPercents))])
		case fault < 4:
			m.isolated = true
		case fault < 5 && len(g.nodes) < 6:
			ids := slices.Clone(g.members.IDs)
			ids[g.rng.IntN(len(ids))] = g.add()
			g.setMembers(ids...)
		case fault < 35:
			m.isolated = false
			g.start(id)
		case m.Node == nil || m.Leading() == 0:
		case fault < 36:
			m.HandOver(g.now, 0)
		case fault < 300:
			g.write(m, g.rng.IntN(100))
		case fault < 400:
			g.write(m, g.rng.IntN(3000))
		case fault < 600:
			g.checkRead(m)
		}
	}
}

func TestSimRandomFaults(t *testing.T) {
	acked, terms, chunks := 0, 0, 0
	runs := suite.Few(t, 3, *seeds)
	for seed := *firstSeed; seed < *firstSeed+uint64(runs); seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			g := newGroup(t, seed, 3)
			runWithFaults(g, 0, 50, 100)
			g.verify()
			acked, terms, chunks = acked+len(g.acked), terms+len(g.leaders), chunks+g.chunks
		})
	}
	t.Logf("%d acknowledged writes, %d terms, %d snapshot chunks", acked, terms, chunks)
	if runs >= 10 && (acked < 50*runs || terms < 2*runs || chunks < 5*runs) {
		t.Error("the runs exercised too little")
	}
}

func TestSeedReproducesRun(t *testing.T) {
	var traces [2][]byte
	for i := range traces {
		g := newGroup(t, 7, 3)
		runWithFaults(g, 0)
		traces[i] = g.trace.Sum(nil)
	}
	if !bytes.Equal(traces[0], traces[1]) {
		t.Error("two runs with the same seed sent different messages")
	}
}

func TestFailover(t *testing.T) {
	g := newGroup(t, 1, 3)
	var pauses []int64
	for range 21 {
		old := g.settle().id
		g.crash(old, 0)
		began := g.now
		g.commit(10)
		pauses = append(pauses, g.now-began)
		g.start(old)
	}
	if slices.Sort(pauses); pauses[10] > 2*electionTimeout {
		t.Errorf("the median pause is %d simulated ms: %v", pauses[10], pauses)
	}
	g.verify()
}

func TestIsolatedLeaderNeitherCommitsNorConfirms(t *testing.T) {
	g := newGroup(t, 1, 3)
	old := g.settle()
	old.isolated = true
	g.write(old, 2000)
	old.Confirm(g.now, old.Leading(), func() { t.Error("an isolated leader confirmed a read") })
	g.runUntil("the leader steps down", func() bool { return old.Leading() == 0 })
	if len(g.acked) > 0 {
		t.Fatal("an isolated leader acknowledged a write")
	}
	g.commit(10)
	g.verify()
	if g.has(old, firstKey(1)) {
		t.Error("the isolated leader's write was applied")
	}
}

func TestIsolatedFollowerDoesNotDisturbLeader(t *testing.T) {
	g := newGroup(t, 1, 3)
	term := g.settle().Leading()
	g.nodes[3].isolated = true
	g.advance(5000)
	g.verify()
	if now := g.leader().Leading(); now != term {
		t.Errorf("the term changed from %d to %d", term, now)
	}
}

func TestCatchUp(t *testing.T) {
	for _, c := range []struct {
		writes   int
		snapshot bool
	}{{5, false}, {300, true}} {
		g := newGroup(t, 1, 3)
		l := g.settle()
		g.stop(3)
		g.advance(activeWindow)
		for range c.writes {
			g.commit(100)
		}
		stored, err := l.db.Count(storage.LogPrefix(), storage.After(storage.LogPrefix()))
		if g.must(err); stored > 60 {
			t.Errorf("after %d writes, the leader stores %d entries", c.writes, stored)
		}
		g.chunks = 0
		if g.verify(); g.chunks > 0 != c.snapshot {
			t.Errorf("after %d writes, the leader sent %d chunks", c.writes, g.chunks)
		}
	}
}

func TestLeaderWithHungDiskIsReplaced(t *testing.T) {
	g := newGroup(t, 1, 3)
	old := g.settle()
	old.hung = true
	if g.commit(10); g.leader() == old {
		t.Error("the replica with the hung disk still leads")
	}
	g.verify()
}

func TestCoalesceSavesMessages(t *testing.T) {
	count := func(coalesce bool) (busy, idle int) {
		g := newGroup(t, 1, 3)
		for _, m := range g.nodes {
			m.cfg.Coalesce = coalesce
		}
		term := g.settle().Leading()
		g.sent = 0
		for range 100 {
			g.commit(10)
		}
		busy, g.sent = g.sent, 0
		g.advance(10_000)
		idle = g.sent
		if g.verify(); g.leader().Leading() != term {
			t.Errorf("coalesce %t: the term changed from %d to %d", coalesce, term, g.leader().Leading())
		}
		return busy, idle
	}
	busy, idle := count(true)
	if allBusy, allIdle := count(false); busy > allBusy*2/3 || idle > allIdle*2/3 {
		t.Errorf("%d of %d messages under load, and %d of %d when idle", busy, allBusy, idle, allIdle)
	}
}

func TestHandOver(t *testing.T) {
	g := newGroup(t, 1, 3)
	g.settle().HandOver(g.now, 3)
	if took := g.runUntil("replica 3 leads", func() bool {
		return g.nodes[3].Leading() != 0
	}); took > electionTimeout/2 {
		t.Errorf("the handover took %d simulated ms", took)
	}

	// Hand the leadership over to a replica that is stopped. The group must elect a leader in a new term.
	g.settle()
	term := g.leader().Leading()
	g.stop(2)
	g.leader().HandOver(g.now, 2)
	if g.commit(10); g.leader().Leading() <= term {
		t.Errorf("term %d has a leader for the second time", term)
	}
	g.verify()
}

func TestReplaceMembers(t *testing.T) {
	g := newGroup(t, 1, 3)
	g.settle()
	g.commit(10)
	stale := g.members
	g.stop(2)
	g.setMembers(g.add(), g.add(), 3) // replaces the leader and a dead follower
	l := g.settle()
	if l.id == 1 {
		t.Error("the removed replica still leads")
	}
	l.SetMembers(g.now, stale)
	g.advance(1000)
	l.SetMembers(g.now, g.members)
	if got := l.Status().Settled; got != g.members.Generation {
		t.Errorf("an outdated list changed the group: %+v", l.Status())
	}
	g.verify()
}

func TestNewMemberGetsExistingData(t *testing.T) {
	g := newGroup(t, 1, 2)
	b := g.nodes[1].db.NewBatch()
	scratch := storage.TaskPrefix(1, 0, storage.SpaceScratch)
	b.Set(firstKey(-1), nil)
	b.Set(scratch, nil)
	g.must(g.nodes[1].db.Apply(b))
	if g.verify(); !g.has(g.nodes[2], firstKey(-1)) || g.has(g.nodes[2], scratch) {
		t.Errorf("the new member has:\n%s", g.contents(g.nodes[2]))
	}
}

func TestDamagedLog(t *testing.T) {
	for name, lose := range map[string]func(m *member) uint64{
		"middle": func(m *member) uint64 { return m.lastIndex - 1 },
		"end":    func(m *member) uint64 { return m.lastIndex },
	} {
		g := newGroup(t, 1, 3)
		g.settle()
		g.commit(1000)
		g.settle()
		m := g.nodes[3]
		b := m.db.NewBatch()
		b.Delete(entryKey(lose(m)))
		g.must(m.db.Apply(b))
		if _, err := Open(m.cfg, g.now); !errors.Is(err, ErrDamaged) {
			t.Errorf("without an entry at the %s of the log: %v", name, err)
		}
	}
}

func TestEmptiedStoreWithOldID(t *testing.T) {
	g := newGroup(t, 1, 3)
	l := g.settle()
	g.stop(3)
	g.nodes[3].disk = storage.NewMemoryDisk()
	g.start(3)
	l.Tick(l.NextTimer())
	for _, m := range l.Outbox() {
		if m.To == 3 {
			g.must(g.nodes[3].Step(g.now, m.Data))
		}
	}
	if err := g.nodes[3].Err(); !errors.Is(err, ErrDamaged) {
		t.Errorf("after a heartbeat: %v", err)
	}
}

func TestMalformedMessages(t *testing.T) {
	n := newGroup(t, 1, 1).nodes[1]
	for _, data := range [][]byte{
		nil, {format}, {format + 1, 0}, {format, 9}, {format, raftMessage, 0xff}, {format, chunkMessage, 1},
	} {
		if err := n.Step(0, data); !errors.Is(err, ErrMalformed) {
			t.Errorf("Step(%v) = %v", data, err)
		}
	}
}

func TestReset(t *testing.T) {
	g := newGroup(t, 1, 3)
	survivor := g.settle()
	g.commit(10)
	g.stop(2)
	g.stop(3)
	g.setMembers(1, 2, 3, g.add()) // this membership change reaches the log, but cannot commit
	g.runUntil("the leader steps down", func() bool { return survivor.Leading() == 0 })
	g.setMembers(1, g.add(), g.add())
	for range 2 { // check that repeating Reset does not remove the new members
		g.stop(1)
		db, err := storage.Open(storage.Options{Dir: "/data", Disk: survivor.disk})
		g.must(err)
		g.must(errors.Join(Reset(db, g.members.Generation, 100), db.Close()))
		g.start(1)
		if term := g.settle().Leading(); term <= 100 {
			t.Errorf("the group is in term %d", term)
		}
	}
	g.verify()
}

// TestStoredFormat checks that the bytes that a replica stores have not changed, because later releases must be able to
// read existing stores. A change requires a new format number and a migration.
func TestStoredFormat(t *testing.T) {
	g := newGroup(t, 1, 1)
	m := g.settle()
	g.commit(0)
	it, err := m.db.Iter(storage.GroupKey(""), nil)
	g.must(err)
	var got string
	for ok := it.First(); ok; ok = it.Next() {
		got += fmt.Sprintf("%q %q\n", it.Key(), it.Value())
	}
	g.must(it.Close())
	const want = `"\x03applied" "\x01\f\x02\x00\b\x01"
"\x04" "\n\x01"
"\x04\x00\x00\x00\x00\x00\x00\x00\v" "\x02\x00"
"\x04\x00\x00\x00\x00\x00\x00\x00\f" "\x02\x00\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x03\x00\x00\x00` +
		`\x01\b\x01first 1\x00\x01\b\x01padding\x00\x01\a\x01last 1\x00"
"\x05id" "\x01"
"\x05vote" "\x02\x01\v"
`
	if got != want {
		t.Errorf("the store has:\n%s", got)
	}
}

func TestPatientFollowersOutlastSilence(t *testing.T) {
	g := newGroup(t, 1, 3)
	l := g.settle()
	for _, m := range g.nodes {
		m.SetPatient(g.now, true)
	}
	term := l.Leading()
	g.stop(l.id)
	if g.advance(patientTimeout - 500); g.leader() != nil {
		t.Fatal("patient followers have elected a leader early")
	}
	for _, m := range g.nodes {
		if m.Node != nil {
			m.SetPatient(g.now, false)
		}
	}
	if g.commit(10); g.leader().Leading() <= term {
		t.Error("no new leader was elected")
	}
}
