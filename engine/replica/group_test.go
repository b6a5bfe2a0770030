package replica

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"hash"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// group simulates replicas, their disks and the network between them, one millisecond at a time.
type group struct {
	t       *testing.T
	rng     *rand.Rand
	now     int64
	cfg     Config
	members Members
	nodes   map[uint64]*member
	wire    []packet
	// loss is the probability that a message is lost. Messages are duplicated with the same probability.
	loss  float64
	trace hash.Hash

	proposed int
	acked    []int
	leaders  map[uint64]uint64 // the ID of the leader of each term
	// chunks counts the chunks of snapshots that were sent.
	chunks int
	// sent counts all messages.
	sent int
}

type member struct {
	*Node // nil while the replica is down
	disk  *storage.MemoryDisk
	db    *storage.DB
	// jobs holds the running disk job of each Lane. One lane writes the log, and the other applies entries.
	jobs [2]*Job
	// jobEndsAt holds the time at which each lane's job finishes.
	jobEndsAt [2]int64
	isolated  bool
	hung      bool  // if set, log writes never finish
	latency   int64 // extra milliseconds for each log write
	// mayFail allows the replica to stop with an error.
	mayFail bool
}

type packet struct {
	Message
	from uint64
	at   int64
}

// newGroup starts the given number of replicas. At first, only replica 1 is a member of the Raft group. Replica 1 adds
// the others when the simulation runs.
func newGroup(t *testing.T, seed uint64, size int) *group {
	g := &group{
		t: t, rng: rand.New(rand.NewPCG(seed, 1)), cfg: Config{KeepLog: 4 << 10, PartSize: 512, Coalesce: true},
		nodes: map[uint64]*member{}, leaders: map[uint64]uint64{}, trace: sha256.New(),
	}
	t.Cleanup(func() {
		for id := range g.nodes {
			g.stop(id)
		}
	})
	var ids []uint64
	for range size {
		ids = append(ids, g.add())
	}
	g.setMembers(ids...)
	return g
}

func (g *group) must(err error) {
	g.t.Helper()
	if err != nil {
		g.t.Fatalf("at %d ms: %v", g.now, err)
	}
}

func (g *group) ids() []uint64 { return slices.Sorted(maps.Keys(g.nodes)) }

// add starts a replica with an empty disk, and returns its ID.
func (g *group) add() uint64 {
	id := uint64(len(g.nodes) + 1)
	g.nodes[id] = &member{disk: storage.NewMemoryDisk()}
	g.start(id)
	return id
}

func (g *group) start(id uint64) {
	m := g.nodes[id]
	if m.Node != nil {
		return
	}
	var err error
	m.db, err = storage.Open(storage.Options{Dir: "/data", Disk: m.disk})
	g.must(err)
	stored, err := StoredID(m.db)
	g.must(err)
	if stored == 0 {
		g.must(Init(m.db, id, map[uint64][]uint64{1: {1}}[id]))
	}
	cfg := g.cfg
	cfg.DB, cfg.Rand = m.db, g.rng
	m.Node, err = Open(cfg, g.now)
	g.must(err)
	m.SetMembers(g.now, g.members)
}

func (g *group) stop(id uint64) {
	if m := g.nodes[id]; m.Node != nil {
		m.Close()
		g.must(m.db.Close())
		m.Node, m.jobs = nil, [2]*Job{}
	}
}

// crash crashes a replica. The given percentage of its unsynced data survives.
func (g *group) crash(id uint64, keepPercent int) {
	m := g.nodes[id]
	if m.Node == nil {
		return
	}
	for _, j := range m.jobs {
		if j != nil && g.rng.IntN(2) == 0 { // the write completes but is never acknowledged
			j.Run()
		}
	}
	disk := m.disk.Crash(keepPercent, rand.New(rand.NewPCG(g.rng.Uint64(), 0)))
	g.stop(id)
	m.disk = disk
}

func (g *group) setMembers(ids ...uint64) {
	g.members = Members{g.members.Generation + 1, ids}
	for _, id := range g.ids() {
		if m := g.nodes[id]; m.Node != nil {
			m.SetMembers(g.now, g.members)
		}
	}
}

// step simulates one millisecond.
func (g *group) step() {
	g.now++
	wire := g.wire
	g.wire = nil
	for _, p := range wire {
		if to := g.nodes[p.To]; p.at > g.now {
			g.wire = append(g.wire, p)
		} else if to.Node != nil && !to.isolated && !g.nodes[p.from].isolated {
			g.must(to.Step(g.now, p.Data))
		}
	}
	for id := uint64(1); id <= uint64(len(g.nodes)); id++ {
		if m := g.nodes[id]; m.Node != nil {
			g.run(id, m)
		}
	}
}

func (g *group) run(id uint64, m *member) {
	m.Tick(g.now)
	for lane, j := range m.jobs {
		if j == nil {
			if m.jobs[lane] = m.Take(g.now, Lane(lane)); m.jobs[lane] != nil {
				m.jobEndsAt[lane] = g.now + g.rng.Int64N(4)
				if Lane(lane) == LogLane {
					m.jobEndsAt[lane] += m.latency
				}
			}
		} else if m.jobEndsAt[lane] <= g.now && (!m.hung || Lane(lane) != LogLane) {
			j.Run()
			m.jobs[lane] = nil
			m.Finish(g.now, j)
		}
	}
	if !m.mayFail {
		g.must(m.Err())
	}
	if term := m.Leading(); term != 0 {
		if other := g.leaders[term]; other != 0 && other != id {
			g.t.Fatalf("replicas %d and %d both lead in term %d", other, id, term)
		}
		if g.leaders[term] = id; g.now%50 == 0 && m.Status().Unwanted {
			m.HandOver(g.now, 0)
		}
	}
	for _, out := range m.Outbox() {
		fmt.Fprintf(g.trace, "%d %d %d %s", g.now, id, out.To, out.Data)
		if g.sent++; out.Data[1] == chunkMessage {
			g.chunks++
		}
		for again := g.rng.Float64() >= g.loss; again; again = g.rng.Float64() < g.loss {
			g.wire = append(g.wire, packet{out, id, g.now + 1 + g.rng.Int64N(3)})
		}
	}
}

func (g *group) advance(millis int) {
	for range millis {
		g.step()
	}
}

// runUntil runs the simulation until cond returns true. It returns the elapsed simulated time in milliseconds.
func (g *group) runUntil(what string, cond func() bool) int64 {
	g.t.Helper()
	began := g.now
	for !cond() {
		if g.step(); g.now-began > 120_000 {
			for _, id := range g.ids() {
				if m := g.nodes[id]; m.Node != nil {
					g.t.Logf("%+v", m.Status())
				}
			}
			g.t.Fatalf("not reached in two simulated minutes: %s", what)
		}
	}
	return g.now - began
}

// leader returns the replica that leads in the highest term, or nil.
func (g *group) leader() (best *member) {
	for _, m := range g.nodes {
		if m.Node != nil && m.Leading() != 0 && (best == nil || m.Leading() > best.Leading()) {
			best = m
		}
	}
	return best
}

// settle runs the simulation until the group's membership matches g.members and every member has applied the whole log.
// It returns the leader.
func (g *group) settle() *member {
	g.t.Helper()
	g.runUntil("the group settles", func() bool {
		l := g.leader()
		return l != nil && l.Status().Settled == g.members.Generation &&
			!slices.ContainsFunc(g.members.IDs, func(id uint64) bool {
				return g.nodes[id].applied.index != l.lastIndex
			})
	})
	return g.leader()
}

func firstKey(n int) []byte { return storage.MetaKey(fmt.Sprint("first ", n)) }
func lastKey(n int) []byte  { return storage.MetaKey(fmt.Sprint("last ", n)) }

// write proposes a batch that holds firstKey, size bytes of padding, and lastKey. The two keys let a test detect a
// half-applied batch.
func (g *group) write(m *member, size int) {
	g.proposed++
	n := g.proposed
	b := storage.NewDetachedBatch()
	b.Set(firstKey(n), nil)
	b.Set(storage.MetaKey("padding"), bytes.Repeat([]byte{byte(n)}, size))
	b.Set(lastKey(n), nil)
	m.Propose(g.now, m.Leading(), m.Split(b.Bytes()), func() {
		if !g.has(m, lastKey(n)) {
			g.t.Errorf("write %d was acknowledged before it was applied", n)
		}
		g.acked = append(g.acked, n)
	})
}

// commit writes through the current leader and waits for the acknowledgement.
func (g *group) commit(size int) {
	g.t.Helper()
	acked, term := len(g.acked), uint64(0)
	g.runUntil("a write is acknowledged", func() bool {
		if l := g.leader(); l != nil && l.Leading() > term {
			term = l.Leading()
			g.write(l, size)
		}
		return len(g.acked) > acked
	})
}

// checkRead checks that replica m cannot serve a stale read: m.Confirm must not succeed if m lacks the last
// acknowledged write.
func (g *group) checkRead(m *member) {
	if len(g.acked) == 0 {
		return
	}
	n := g.acked[len(g.acked)-1]
	found := g.has(m, lastKey(n))
	m.Confirm(g.now, m.Leading(), func() {
		if !found {
			g.t.Errorf("replica %d confirmed a read that missed write %d", m.id, n)
		}
	})
}

func (g *group) has(m *member, key []byte) bool {
	_, found, err := m.db.Get(nil, key)
	g.must(err)
	return found
}

func (g *group) contents(m *member) string {
	export, err := m.db.Export()
	g.must(err)
	defer export.Close()
	var b bytes.Buffer
	_, err = export.Next(func(key, val []byte) bool {
		fmt.Fprintf(&b, "%q=%x\n", key, val)
		return true
	})
	g.must(err)
	return b.String()
}

// verify repairs all faults. It then checks that all members have the same data, and that no acknowledged write is
// missing.
func (g *group) verify() {
	g.t.Helper()
	g.loss = 0
	for _, id := range g.ids() {
		g.nodes[id].isolated, g.nodes[id].hung = false, false
		g.start(id)
	}
	l := g.settle()
	want := g.contents(l)
	for _, id := range g.members.IDs {
		if g.contents(g.nodes[id]) != want {
			g.t.Errorf("replica %d differs from the leader", id)
		}
	}
	for _, n := range g.acked {
		if !g.has(l, lastKey(n)) {
			g.t.Errorf("acknowledged write %d is lost", n)
		}
	}
	for n := range g.proposed + 1 {
		if g.has(l, firstKey(n)) != g.has(l, lastKey(n)) {
			g.t.Errorf("write %d was applied in part", n)
		}
	}
}
