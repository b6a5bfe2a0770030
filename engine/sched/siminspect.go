package sched

import (
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// inspector lets a caller look at a simulation without disturbing it. It answers read-only messages between simulation
// steps. No simulated time passes, no fault is injected, and the order of the steps does not change.
type inspector struct {
	*simPool
	deadline time.Time
}

// Send implements task.Sender.
func (a *inspector) Send(m task.Message) {
	a.sim.betweenTurns(a.deadline, func() {
		if a.over {
			task.Refuse(m, task.ErrClosed)
			return
		}
		thread := a.env.Program.ThreadOf(m.Dest())
		if a.repl == nil {
			a.threads[thread].th.Inspect(m)
		} else if t := a.workerOf(m.Dest()).current; t != nil && !t.threads[thread].committing {
			t.threads[thread].th.Inspect(m)
		} else {
			task.Refuse(m, task.ErrUnanswered)
		}
	})
}

// Inspector implements Pool.
func (g *simPool) Inspector(deadline time.Time) task.Sender { return &inspector{g, deadline} }

// Busy implements Pool. It always returns nil, because a simulation can be inspected only while no thread is running an
// event.
func (g *simPool) Busy(time.Duration) []task.Busy { return nil }

// Stats implements Pool. It waits for the simulator to finish its current turn, and returns nil if that wait times out.
func (g *simPool) Stats(timeout time.Duration) []task.Stats {
	var out []task.Stats
	g.sim.betweenTurns(time.Now().Add(timeout), func() {
		for _, t := range g.threads {
			if !g.over && (t.term == nil || t.term == t.term.replica.w.current) {
				out = append(out, t.th.Stats())
			}
		}
	})
	return out
}

// betweenTurns calls f while no simulated thread is running a turn. If the current turn does not end by the deadline, f
// is not called.
func (s *Sim) betweenTurns(deadline time.Time, f func()) {
	timeout := time.NewTimer(time.Until(deadline))
	defer timeout.Stop()
	poll := time.NewTicker(time.Millisecond)
	defer poll.Stop()
	done := make(chan struct{})
	for {
		if s.mu.TryLock() {
			defer s.mu.Unlock()
			f()
			return
		}
		select {
		case s.looks <- func() { f(); close(done) }: // hand f to the goroutine that is running the simulation
			<-done
			return
		case <-poll.C:
		case <-timeout.C:
			return
		}
	}
}

// The shows method runs one pending request to inspect the simulation, if there is any. Other goroutines make these
// requests through betweenTurns. The caller must hold s.mu.
func (s *Sim) shows() {
	select {
	case f := <-s.looks:
		f()
	default:
	}
}

// EachThread calls f for the threads of all modules, between two turns. f must not call the simulation.
func (s *Sim) EachThread(f func(th *task.Thread)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for th := range s.threads {
		f(th)
	}
}
