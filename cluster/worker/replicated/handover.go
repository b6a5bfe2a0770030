package replicated

import (
	"context"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
	"github.com/ramaworkshop/ramaworkshop/engine/replica"
	"github.com/ramaworkshop/ramaworkshop/internal/sleep"
)

// handOverRetryInterval is the interval between attempts to move the leadership away from an impaired node.
const handOverRetryInterval = 200 * time.Millisecond

// handOverWhenImpaired transfers the leadership to a healthier replica if this replica's data is damaged or its node is
// impaired. The transfer does not wait for work in progress, which is probably stuck.
func (l *leader) handOverWhenImpaired(ctx context.Context) {
	for {
		g, changed := l.watchGroup()
		var retry <-chan time.Time
		if own, damaged := g.nodeOf(l.cfg.ID), l.db.Damage() != nil; damaged || !g.Impaired[own].IsZero() {
			retry = time.After(handOverRetryInterval)
			to := l.successor(g, func(r meta.Replica) bool {
				if damaged {
					return !r.Damaged && g.Impaired[r.Node].Disk != meta.DiskStalled
				}
				return !r.Leaving && g.Impaired.Relieves(r.Node, own)
			})
			if to != 0 && !l.filling.Load() {
				l.transfer(to)
				return
			}
		}
		select {
		case <-changed:
		case <-retry:
		case <-ctx.Done():
			return
		}
	}
}

// successor picks the next leader: the first suitable follower that is an up-to-date voter. It returns that follower's
// ID, or 0 if there is none.
func (l *leader) successor(g Group, suitable func(meta.Replica) bool) uint64 {
	followers := l.driver.status().Followers
	for _, r := range g.Replicas {
		ready := func(f replica.Follower) bool { return f.ID == r.ID && f.Voter && f.Current }
		if suitable(r) && slices.ContainsFunc(followers, ready) {
			return r.ID
		}
	}
	return 0
}

// nodeOf returns the node of a replica, or "" if the group has no such replica.
func (g Group) nodeOf(id uint64) string {
	if at := slices.IndexFunc(g.Replicas, func(r meta.Replica) bool { return r.ID == id }); at >= 0 {
		return g.Replicas[at].Node
	}
	return ""
}

// preferred returns the ID of the group's preferred leader, or 0 if that replica cannot take over now. Only an
// up-to-date follower on a healthy node can take over.
func (l *leader) preferred() uint64 {
	g, _ := l.watchGroup()
	id := meta.Preferred(g.Replicas)
	if id == l.cfg.ID || !g.Steady {
		return 0
	}
	return l.successor(g, func(r meta.Replica) bool { return r.ID == id && g.Impaired[r.Node].IsZero() })
}

// handOver finishes the work in progress and transfers the leadership.
func (l *leader) handOver(w *worker.Worker, target uint64) error {
	defer l.transfer(target)
	return w.Leave(l.term.alive, true)
}

// losesQuorum reports whether the group has no quorum without the replicas that are shutting down.
func (l *leader) losesQuorum() bool {
	voters, staying := 1, 1
	for _, f := range l.driver.status().Followers {
		if f.Voter {
			voters++
		}
		if _, leaving := l.leavers.Load(f.ID); f.Voter && f.Active && !leaving {
			staying++
		}
	}
	return staying <= voters/2
}

// stopWithQuorum stops the Worker while the followers that are shutting down wait for it, so that it can still save its
// outbox. This ends the term.
func (l *leader) stopWithQuorum(w *worker.Worker) error {
	defer l.transfer(0)
	l.transport.notify(noticeLeaving)
	err := w.Leave(l.term.alive, true)
	l.transport.notify(noticeStopped)
	sleep.For(l.leadCtx, handOverTimeout) // let the followers exit, or they could elect a leader once more
	return err
}

// transfer hands the leadership to the target replica, or to any replica if target is 0. This ends the term.
func (l *leader) transfer(target uint64) {
	l.driver.do(func(n *replica.Node, now int64) {
		if n.Leading() == l.term.number {
			n.HandOver(now, target)
		}
	})
}
