package replica

import (
	"errors"
	"fmt"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// roles waits for the group to settle, and returns the IDs of the leader and the two followers.
func (g *group) roles() (leader, a, b uint64) {
	leader = g.settle().id
	return leader, leader%3 + 1, (leader+1)%3 + 1
}

// startInDoubt starts a replica that believes it may have lost log entries (see doubt.go).
func (g *group) startInDoubt(id uint64) {
	g.start(id)
	g.nodes[id].doubt = doubt{true, map[uint64]voteRequest{}}
}

// loseAckedWrites commits writes that end up only on the leader. Follower b is down and never receives them. Follower a
// acknowledges them, but its disk is then rolled back. On return, all three replicas are stopped.
func (g *group) loseAckedWrites() (leader, a, b uint64) {
	leader, a, b = g.roles()
	g.commit(10)
	g.settle()
	g.stop(b)
	old := g.nodes[a].disk.Crash(0, nil)
	for range 5 {
		g.commit(10)
	}
	g.stop(leader)
	g.stop(a)
	g.nodes[a].disk, g.wire = old, nil
	return leader, a, b
}

func TestReplicaInDoubtWaitsForTheOtherCopy(t *testing.T) {
	for seed := range uint64(6) {
		g := newGroup(t, seed, 3)
		leader, a, b := g.loseAckedWrites()
		g.startInDoubt(a)
		g.start(b)
		if g.advance(5000); g.leader() != nil {
			t.Fatalf("seed %d: replica %d leads without the acknowledged writes", seed, g.leader().id)
		}
		g.verify()
		if g.leader().id != leader {
			t.Errorf("seed %d: replica %d leads, but only %d had all writes", seed, g.leader().id, leader)
		}

		g.advance(500) // wait for a heartbeat, from which the damaged replica learns that it has caught up
		g.stop(leader)
		g.commit(10)
	}
}

func TestAllReplicasInDoubtElectLeader(t *testing.T) {
	for seed := range uint64(6) {
		g := newGroup(t, seed, 3)
		g.loseAckedWrites()
		for _, id := range g.ids() {
			g.startInDoubt(id)
		}
		if took := g.runUntil("a leader is elected", func() bool { return g.leader() != nil }); took > 3000 {
			t.Errorf("seed %d: the election took %d ms", seed, took)
		}
		g.verify()
	}
}

// TestDivergedReplicaStops checks that a replica stops when its log contradicts the leader's. The test leaves the
// leader with the only copy of some acknowledged writes, and takes that leader down. The other two replicas elect a new
// leader, which lacks those writes. When the old leader returns, it must stop by itself.
func TestDivergedReplicaStops(t *testing.T) {
	for _, later := range []int{0, 3, 10} {
		g := newGroup(t, 1, 3)
		leader, a, b := g.loseAckedWrites()
		g.start(a)
		g.start(b)
		g.runUntil("a leader is elected", func() bool { return g.leader() != nil })
		for range later {
			g.commit(10)
		}
		m := g.nodes[leader]
		m.mayFail = true
		g.start(leader)
		g.runUntil("the old leader stops", func() bool { return m.Err() != nil })
		if !errors.Is(m.Err(), ErrDiverged) || !g.has(m, lastKey(6)) {
			t.Errorf("after %d later writes: %v", later, m.Err())
		}
	}
}

func TestObserve(t *testing.T) {
	g := newGroup(t, 1, 3)
	l := g.settle()
	seen := map[uint64]string{}
	for id, m := range g.nodes {
		m.cfg.Observe = func() { seen[id] += fmt.Sprint(g.has(m, lastKey(1)), g.has(m, firstKey(-1)), g.has(m, firstKey(2))) }
	}
	b := storage.NewDetachedBatch()
	b.Set(firstKey(-1), nil)
	g.write(l, 10)
	l.Propose(g.now, l.Leading(), l.Split(b.Bytes()).Observed(), func() {})
	g.write(l, 10)
	g.verify()
	for id := range g.nodes {
		if seen[id] != "true true false" {
			t.Errorf("replica %d observed %q", id, seen[id])
		}
	}
}

func TestConfirmationSurvivesShrinking(t *testing.T) {
	for seed := range uint64(3) {
		g := newGroup(t, seed, 2)
		l := g.settle()
		g.setMembers(l.id)
		requested, confirmed := 0, 0
		g.runUntil("the group shrinks", func() bool {
			requested++
			l.Confirm(g.now, l.Leading(), func() { confirmed++ })
			return l.Status().Settled == g.members.Generation
		})
		g.runUntil("all reads are confirmed", func() bool { return confirmed == requested })
	}
}
