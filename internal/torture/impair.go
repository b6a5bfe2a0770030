package torture

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

// impairments lists the faults that affect one node or link. Such a fault lasts until the test undoes it, so it can
// overlap with other faults. The faults in impairments[:unprivilegedImpairments] need no root privileges.
var impairments = []string{"kill", "pause", "partition", cutLink, oneWay, hangDisk, slowDisk}

const unprivilegedImpairments = 4

// randomImpairment picks one of the enabled impairments at random. If none is enabled, it falls back to the impairments
// that need no root privileges.
func (r *run) randomImpairment(s step) string {
	selected := r.enabledFaults(impairments...)
	if len(selected) == 0 {
		selected = impairments[:unprivilegedImpairments]
	}
	return pick(s.random, selected)
}

// enabledFaults returns those of the given faults that are enabled in this run.
func (r *run) enabledFaults(faults ...string) []string {
	return slices.DeleteFunc(slices.Clone(faults), func(fault string) bool { return !slices.Contains(r.Faults, fault) })
}

// nodesExcept returns all nodes except the given ones.
func nodesExcept(except ...string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return slices.Contains(except, node) })
}

// chooseVictims picks a random node to impair: the worker's leader, a follower, or the lead conductor.
//
// For faults that cut a link, peer is the other end of the link. One end is always the worker's leader.
func (r *run) chooseVictims(s step, leader string) (node, peer string) {
	follower := pick(s.random, nodesExcept(leader))
	node = pick(s.random, []string{leader, r.conductor, follower})
	if node != leader {
		return node, leader
	}
	if peer = r.instance(r.loads[s.workload].module).Workers[(s.worker+1)%layout.Workers].Node; peer == leader {
		peer = follower
	}
	return leader, peer
}

// impair injects a fault into a node or its link to a peer, and returns a function that undoes the fault. If the run
// ends before that function is called, tearDown cleans up instead.
func (r *run) impair(ctx context.Context, s step, fault, node, peer string) (undo func() error, err error) {
	if fault == cutLink {
		r.logf("  cut the link between %s and %s", node, peer)
	} else {
		r.logf("  %s %s", fault, node)
	}
	switch fault {
	case "kill":
		return func() error { return r.startNodes(ctx, node) }, r.cluster.Kill(ctx, node)
	case "pause":
		return func() error { return r.cluster.Resume(ctx, node) }, r.cluster.Pause(ctx, node)
	case "partition", oneWay:
		return func() error { return r.heal(ctx, node) },
			r.partition(ctx, node, fault != oneWay || s.variant, fault != oneWay || !s.variant)
	case hangDisk:
		return r.disks[node].thaw, r.disks[node].freeze()
	case slowDisk:
		return r.slowDown(ctx, r.disks[node], time.Duration(300+s.random.IntN(2700))*time.Millisecond), nil
	}
	if r.network == nil {
		return func() error { return r.cluster.HealLink(node, peer) }, r.cluster.CutLink(node, peer)
	}
	return r.network.unblock, errors.Join(r.network.block(node, peer), r.network.block(peer, node))
}

// slowDown simulates a slow disk by freezing d repeatedly. The stall argument is the length of each freeze. Between
// freezes, the disk works briefly.
func (r *run) slowDown(ctx context.Context, d *disk, stall time.Duration) (undo func() error) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan error, 1)
	r.sessions.Go(func() {
		var err error
		for err == nil && sleep(ctx, 50*time.Millisecond) == nil {
			if err = d.freeze(); err == nil {
				// Ignore the error, because the disk must be thawed even if ctx is canceled.
				_ = sleep(ctx, stall)
				err = d.thaw()
			}
		}
		done <- err
	})
	return func() error {
		cancel()
		return <-done
	}
}

// holdTime returns how long a fault on a node or link lasts. After a failover, the cluster eventually tries to move
// leadership back to the preferred replicas. The duration varies so that some faults are still active at that point.
func (s step) holdTime() time.Duration { return 3*time.Second + 5*s.linger }

// impairOne impairs one node or link, and checks that the modules keep serving during the impairment.
func (r *run) impairOne(ctx context.Context, s step, leader string) error {
	node, peer := r.chooseVictims(s, leader)
	began := time.Now()
	undo, err := r.impair(ctx, s, s.fault, node, peer)
	if err == nil {
		err = r.requireService(ctx, s.fault, began, trueFor(s.holdTime()))
	}
	if err != nil {
		return err
	}
	return undo()
}

// impairTwo injects a fault into one node, and then into a second node before the first has fully recovered. The
// modules are allowed to be unavailable meanwhile.
func (r *run) impairTwo(ctx context.Context, s step, first string) error {
	second := pick(s.random, nodesExcept(first))
	third := nodesExcept(first, second)[0]
	var heal, restart []func() error
	// Restart killed nodes last, after all other faults are undone. A node cannot finish starting until it can reach
	// its peers.
	undoAll := func() error {
		for _, undo := range slices.Concat(heal, restart) {
			if err := undo(); err != nil {
				return err
			}
		}
		heal, restart = nil, nil
		return nil
	}
	for _, node := range []string{first, second} {
		fault := r.randomImpairment(s)
		undo, err := r.impair(ctx, s, fault, node, third)
		if err != nil {
			return err
		}
		if fault == "kill" {
			restart = append(restart, undo)
		} else {
			heal = slices.Insert(heal, s.random.IntN(len(heal)+1), undo)
		}
		if err := sleep(ctx, s.linger+time.Duration(s.random.Int64N(int64(3*time.Second)))); err != nil {
			return err
		}
		if node == first && s.variant && s.random.IntN(2) == 0 {
			r.logf("  undo that")
			if err := undoAll(); err != nil {
				return err
			}
		}
	}
	return undoAll()
}

// killTogether kills nodes at the same time.
func (r *run) killTogether(ctx context.Context, victims ...string) error {
	errs := make([]error, len(victims))
	var kills sync.WaitGroup
	for i, node := range victims {
		kills.Go(func() { errs[i] = r.cluster.Kill(ctx, node) })
	}
	kills.Wait()
	return errors.Join(errs...)
}

// killAndRestart kills nodes at the same time, and starts them again.
func (r *run) killAndRestart(ctx context.Context, victims ...string) error {
	if err := r.killTogether(ctx, victims...); err != nil {
		return err
	}
	return r.startNodes(ctx, victims...)
}
