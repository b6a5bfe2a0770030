package sched

import (
	"context"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// A program can freeze a simulation's clock with HoldAt. Ticks, stream retries and timeouts then wait until the program
// calls Advance.
//
// Microbatch topologies depend on timers, but must keep running while the clock is frozen. The simulation therefore
// fires their timers early whenever no thread has work, without moving the clock.

// HoldAt freezes the simulated clock at the given time. From then on, only Advance moves the clock. Call HoldAt before
// the simulation starts.
func (s *Sim) HoldAt(millis int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hold, s.wall, s.ahead = true, nil, 0
	s.pass(millis)
}

// Release unfreezes the clock after HoldAt. Timers again fire whenever the simulation is idle. From then on, the time
// of day is read from wallClock.
func (s *Sim) Release(wallClock func() int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hold, s.wall = false, wallClock
	s.readWall()
}

// readWall sets the simulation's time of day from the clock s.wall, if there is one.
func (s *Sim) readWall() {
	if s.wall != nil {
		s.ahead = s.wall() - s.now
		s.pass(s.now)
	}
}

// stallLimit limits how many times in a row the simulator tries to run microbatches without any commit. With no limit,
// a microbatch that always fails would hang the client's call.
type stallLimit struct {
	max, used int
	// committed is the total number of microbatch commits at the last check. If the total changes, the topologies are
	// making progress, and the used field is reset to 0.
	committed int64
}

const (
	// While a client waits for an answer, the simulation fires timers early to keep microbatches moving. It gives up
	// after waitStalls tries in a row in which no microbatch commits.
	waitStalls = 200
	// The catchUp method speeds up microbatches by firing their timers early. It gives up after catchUpStalls tries in
	// a row without a commit. The limit can be low, because the next call continues the work.
	catchUpStalls = 5
)

// catchUp lets the microbatch topologies process their backlog, so that a polling program sees the results. It does
// nothing until the program has called HoldAt or Release.
//
// If skipRecovery is set, delays such as retry backoffs are skipped. The result is false if the work does not finish
// within maxDrainTurns turns.
func (s *Sim) catchUp(ctx context.Context, skipRecovery bool) bool {
	// inCall > 0 means that this is a nested client call, made from a topology's Async function. Leave the catching up
	// to the outermost call.
	if !s.hold && s.wall == nil || s.inCall > 0 || !s.hasMicrobatches() {
		return true
	}
	stalls := stallLimit{max: catchUpStalls}
	for range maxDrainTurns {
		if s.ended || ctx.Err() != nil || !s.turn() && !s.skipWaits(&stalls, skipRecovery) {
			return true
		}
	}
	return false
}

// skipWaits fires the timers of microbatch topologies early, without moving the clock. It is called when no thread has
// work, and reports whether there was anything to skip.
//
// If skipRecovery is set, it also skips the delays that follow a failure: elections, late messages, retry backoffs, and
// the timeout after a lost message.
func (s *Sim) skipWaits(stalls *stallLimit, skipRecovery bool) bool {
	if skipRecovery && s.skipReplicaWaits() {
		return true
	}
	if skipRecovery && len(s.late.h) > 0 {
		s.arrive(s.late.h[0].at)
		return true
	}
	var committed int64
	for th := range s.threads {
		committed += th.CommittedMicrobatches()
	}
	if committed != stalls.committed {
		stalls.committed, stalls.used = committed, 0
	}
	if stalls.used == stalls.max {
		return false
	}
	stalls.used++
	timeOut, skipped := skipRecovery && s.mayHaveLostMessage(), false
	for th := range s.threads {
		if skipRecovery && th.SkipMirrorWaits() {
			skipped = true
		}
		if th.SkipMicrobatchWaits(skipRecovery, timeOut) {
			skipped = true
		}
	}
	return skipped
}

// mayHaveLostMessage reports whether an idle simulation may be waiting for a message that was lost to a fault. If so,
// the caller times out the running microbatch attempts, which might otherwise never finish.
func (s *Sim) mayHaveLostMessage() bool {
	if s.inCall > 0 || s.handing > 0 || len(s.strays) > 0 {
		return false
	}
	return s.had != Had{} || s.InjectedFault()
}

func (s *Sim) hasMicrobatches() bool {
	return slices.ContainsFunc(s.groups, func(g *simPool) bool { return len(g.env.Program.Microbatches) > 0 })
}

// threads yields the threads of all modules, except those that are waiting for a quorum.
func (s *Sim) threads(yield func(*task.Thread) bool) {
	for _, g := range s.groups {
		for _, t := range g.threads {
			if !t.waits && !yield(t.th) {
				return
			}
		}
	}
}

// Held reports whether HoldAt has frozen the clock, so that only Advance moves the time.
func (s *Sim) Held() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.hold
}

// HasPendingWork reports whether a record is unprocessed, a message is delayed or a worker is failing over.
func (s *Sim) HasPendingWork() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.hasPendingWork()
}
