package task

import (
	"container/heap"
	"slices"
)

// This file lets a simulation finish work that no record is waiting for: records of other modules that have not
// been fetched, and work that one microbatch leaves for the next.

// isMirrorRetry reports whether the timer will repeat a fetch from a mirror depot. A reader that has caught up has no
// such timer, because its request waits at the depot.
func (th *Thread) isMirrorRetry(t timer) bool {
	p, ok := t.m.(*pull)
	if !ok {
		return false
	}
	var depot int
	switch reader := th.tasks[p.task].parts[p.topology].(type) {
	case *stream:
		src := &reader.sources[p.slot]
		depot, ok = src.Depot, src.hole == nil && reader.books.Pending() < pullPending
	case *microbatch:
		s := &reader.shares[p.slot]
		depot, ok = s.Depot, reader.canFetch(s)
	}
	_, _, err := th.env.peer(th.env.Program.Depots[depot].Mirror.Module)
	return ok && err == nil
}

// AwaitsMirror reports whether a topology on this thread may have missed records of a mirror depot, and is waiting to
// fetch them.
func (th *Thread) AwaitsMirror() bool { return slices.ContainsFunc(th.timers.h, th.isMirrorRetry) }

// SkipMirrorWaits ends the waits that AwaitsMirror reports. It returns false if there are none.
func (th *Thread) SkipMirrorWaits() (skipped bool) {
	for i, t := range th.timers.h {
		if th.isMirrorRetry(t) {
			th.timers.h[i].at, skipped = th.now, true
		}
	}
	heap.Init(&th.timers.h)
	return skipped
}

// StartEmptyMicrobatches starts a microbatch in each idle topology that may have work left over from its previous
// microbatch. It returns false if there is no such topology.
func (th *Thread) StartEmptyMicrobatches() (started bool) {
	for m := range th.microbatches {
		if r := m.runner; r != nil && m.Unit.CarriesOver() && !r.Paused && r.step == resting {
			r.runIfEmpty, started = true, true
			r.schedule(0)
		}
	}
	return started
}

// CarryOverWrites returns a checksum of this thread's writes in the latest microbatches of the topologies that
// StartEmptyMicrobatches starts. It is 0 if they wrote nothing.
func (th *Thread) CarryOverWrites() (sum uint64) {
	for m := range th.microbatches {
		sum += m.writesChecksum
	}
	return sum
}
