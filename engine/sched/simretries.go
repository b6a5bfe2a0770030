package sched

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Overtime is the extra time that simulated clusters ran after the program ended, to finish retrying failed work. See
// Sim.Finish.
type Overtime struct {
	// Millis is the simulated time that passed.
	Millis int64
	// Pending is set if Sim.Finish gave up with work remaining.
	Pending bool
}

// Overtime returns how long the simulations kept running after the program ended, to finish the retries caused by
// injected faults. It also reports whether they gave up with work remaining.
func (p *Plan) Overtime() Overtime {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.overtime
}

// Finish processes the messages that are still in flight when a program ends. It leaves the modules running.
//
// If a fault was injected, Finish also completes the pending retries, as a real cluster would. This advances the clock,
// even if HoldAt has frozen it.
func (s *Sim) Finish() {
	s.lockForClient()
	defer s.mu.Unlock()
	deadline := s.now + maxDrainMillis
	for n := 0; n < maxDrainTurns && !s.ended && (s.turn() || s.now < deadline && s.awaitReplicas()); n++ {
	}
	if !s.InjectedFault() || s.gaveUp || s.ended {
		return
	}
	plan, began := s.Plan, s.now
	// Turn off fault injection, because further random faults could delay the retries indefinitely.
	if !s.Ordered {
		s.Plan = nil
		defer func() { s.Plan = plan }()
	}
	s.gaveUp = !s.awaitRetries()
	plan.mu.Lock()
	defer plan.mu.Unlock()
	plan.overtime = Overtime{max(plan.overtime.Millis, s.now-began), plan.overtime.Pending || s.gaveUp}
}

// AwaitRetries advances the time until every record has been processed, and reports whether it succeeded. It gives up
// three simulated minutes after the last fault.
//
// If HoldAt has frozen the clock, AwaitRetries cannot advance the time. It fires the timers early instead (see
// skipWaits).
//
// A topology may spread its work over several microbatches. AwaitRetries runs empty microbatches in such a topology,
// without the usual pause, until they change nothing or maxEmptyMicrobatches have run.
func (s *Sim) AwaitRetries() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.awaitRecords() {
		return false
	}
	var previous uint64
	for range maxEmptyMicrobatches {
		started, faults, had := false, s.faultCount(), s.had
		for th := range s.threads {
			started = th.StartEmptyMicrobatches() || started
		}
		if !started {
			break
		}
		if !s.awaitRecords() {
			return false
		}
		var writes uint64
		for th := range s.threads {
			writes += th.CarryOverWrites()
		}
		// A thread that has crashed no longer knows what it wrote.
		if (writes == 0 || writes == previous) && faults == s.faultCount() && had.Restarts == s.had.Restarts {
			break
		}
		previous = writes
	}
	return true
}

// maxEmptyMicrobatches ends the wait for a topology that changes its PStates in every microbatch.
const maxEmptyMicrobatches = 200

func (s *Sim) awaitRecords() bool {
	if !s.hold {
		return s.awaitRetries()
	}
	stalls := stallLimit{max: waitStalls}
	for n := 0; n < maxDrainTurns && !s.ended && (s.turn() || s.skipWaits(&stalls, true)); n++ {
	}
	return !s.hasPendingWork()
}

func (s *Sim) awaitRetries() bool {
	deadline, faults := s.now+maxDrainMillis, s.faultCount()
	for n := 0; n < maxDrainTurns && !s.ended; n++ {
		if s.turn() {
			continue
		}
		if now := s.faultCount(); now > faults {
			deadline, faults = s.now+maxDrainMillis, now
		}
		if !s.hasPendingWork() {
			return true
		}
		at, ok := s.nextTimer()
		if !ok || at > deadline {
			s.pass(deadline)
			break
		}
		s.pass(max(s.now, at))
	}
	return false
}

func (s *Sim) faultCount() int {
	if s.Plan == nil {
		return 0
	}
	return len(s.Plan.Happened())
}

// hasPendingWork reports whether a message is delayed, a worker is failing over, or a topology has records to process.
func (s *Sim) hasPendingWork() bool {
	for th := range s.threads {
		if th.HasUnprocessed() || th.HasPendingMicrobatch() || th.AwaitsMirror() {
			return true
		}
	}
	return len(s.late.h) > 0 || slices.ContainsFunc(s.groups, (*simPool).recovering)
}

// idleThreads returns all threads if the simulation is idle. It returns nil if a message or an Async function is in
// flight.
func (s *Sim) idleThreads() []*task.Thread {
	if !s.idle() || len(s.late.h) > 0 || s.inCall > 0 {
		return nil
	}
	return slices.Collect(s.threads)
}

// Busy reports whether the simulation is currently running a task thread or an Async function. It is safe to call Busy
// from inside either one.
func (s *Sim) Busy() bool {
	if !s.mu.TryLock() {
		return true
	}
	defer s.mu.Unlock()
	return s.inCall > 0
}
