package task

import "time"

// inspector is a module of a simulation for who only looks: what is asked of it is answered between two turns, and no
// time passes for that, nothing is lost, and nobody's turn comes sooner or later.
type inspector struct {
	*simPool
	until time.Time
}

// Aside returns a module for who only looks, up to a time: it takes messages that read. Those that a thread has not
// answered by then are not answered. Outside of simulations it is the module itself.
func Aside(g Group, until time.Time) Group {
	if s, ok := g.(*simPool); ok {
		return &inspector{s, until}
	}
	return g
}

// Send implements Group.
func (a *inspector) Send(m Message) {
	a.sim.look(a.until, func() {
		if a.over {
			Refuse(m, ErrClosed)
			return
		}
		a.threads[a.env.Program.ThreadOf(m.Dest())].th.Inspect(m)
	})
}

// Busy returns nothing: who looks is answered when no turn runs.
func (a *inspector) Busy(time.Duration) []Busy { return nil }

// Stats returns what the threads have counted, nothing where a turn does not end within a time.
func (a *inspector) Stats(within time.Duration) []Stats {
	var out []Stats
	a.sim.look(time.Now().Add(within), func() {
		for _, t := range a.threads {
			if !a.over {
				out = append(out, t.th.Stats())
			}
		}
	})
	return out
}

// look calls a function while no turn runs. When none has ended by a time, it is not called.
func (s *Sim) look(until time.Time, f func()) {
	over := time.NewTimer(time.Until(until))
	defer over.Stop()
	idle := time.NewTicker(time.Millisecond)
	defer idle.Stop()
	done := make(chan struct{})
	for {
		if s.mu.TryLock() {
			defer s.mu.Unlock()
			f()
			return
		}
		select {
		case s.looks <- func() { f(); close(done) }: // who runs the turns calls it
			<-done
			return
		case <-idle.C:
		case <-over.C:
			return
		}
	}
}

// shows lets those look who wait for that. The lock is held.
func (s *Sim) shows() {
	select {
	case f := <-s.looks:
		f()
	default:
	}
}

// Finish runs what is on its way, as Stop does before it ends a module.
func (s *Sim) Finish() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for n := 0; n < lastTurns && !s.ended && s.turn(); n++ {
	}
}
