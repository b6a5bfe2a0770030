package sched

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// goesOn reports whether the simulated clock advances automatically, which happens only in runs with a fault plan. An
// Ordered run must match a fault-free run up to the first fault, so its clock waits for that fault.
func (s *Sim) goesOn() bool {
	return s.Plan != nil && (!s.Ordered || s.InjectedFault())
}

// maxDrainTurns limits how many steps the simulation takes to finish its pending work, for example at shutdown. Without
// a limit, an endless chain of events would keep it running forever.
const maxDrainTurns = 100_000

// maxDrainMillis is how many simulated milliseconds to wait, at most, for pending retries after the program has ended.
const maxDrainMillis = 180_000

// hasUnprocessed reports whether a stream topology still has records to process.
func (g *simPool) hasUnprocessed() bool {
	for _, t := range g.threads {
		if t.th.HasUnprocessed() {
			return true
		}
	}
	return false
}

// Stop implements Pool. It first processes the in-flight messages.
func (g *simPool) Stop(reason error) error {
	g.sim.mu.Lock()
	defer g.sim.mu.Unlock()
	return g.end(reason, func(m task.Message) { task.Refuse(m, reason) }, func(th *task.Thread) { th.Abort(reason) })
}

// end shuts the pool down. In-flight messages get up to maxDrainTurns simulation steps to finish. After that, end calls
// onUnhandled for each remaining message, and beforeClose for each thread. The caller must hold the simulation's lock.
func (g *simPool) end(reason error, onUnhandled func(m task.Message), beforeClose func(th *task.Thread)) error {
	s, until := g.sim, g.sim.now+maxDrainMillis
	if g.repl != nil {
		g.repl.suspendFaults = true
	}
	for n := 0; n < maxDrainTurns && !s.ended; n++ {
		if s.turn() || g.recovering() && s.now < until && s.awaitReplicas() {
			continue
		}
		if !s.Ordered || !s.goesOn() || s.hold || s.gaveUp || s.now >= until || !g.hasUnprocessed() || !s.advance() {
			break
		}
	}
	g.settleReplicas()
	if g.over, g.stopped = true, reason; g.repl != nil {
		defer g.stopReplicas()
		g.repl.client.handOver(onUnhandled)
	}
	g.sim.asyncs = slices.DeleteFunc(g.sim.asyncs, func(a simAsync) bool { return a.g == g })
	g.sim.groups = slices.DeleteFunc(g.sim.groups, func(o *simPool) bool { return o == g })
	for _, t := range g.threads {
		for _, m := range t.th.TakeQueued() {
			onUnhandled(m)
		}
		for l := range t.lanes {
			for _, m := range t.queues[l] {
				onUnhandled(m.m)
			}
		}
	}
	g.sim.late.drop(func(k lateKey) bool { return k.g == g }, onUnhandled)
	var first error
	for _, t := range g.threads {
		beforeClose(t.th)
		if err := closeThread(t.env(), t.th); err != nil && first == nil {
			first = err
		}
	}
	return cmp.Or(first, g.env.DB.Err())
}
