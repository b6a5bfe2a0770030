package grade

import (
	"errors"
	"maps"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
)

var errInterrupted = errors.New("the machine crashed before this event started")

// Interrupted runs f, and fails the n-th event, counted from 1, of the record that f appends, as if
// a machine stopped between two events: what those before it wrote stays, the append fails, and the
// record is tried again when time passes. It reports whether the record had so many events.
func (t *T) Interrupted(n int, f func()) bool {
	t.fail, t.first = n, maps.Clone(t.attempts)
	f()
	failed := t.fail == 0
	t.fail = 0
	return failed
}

// failing fails the event that Interrupted names, and makes slow what an event sends. A simulation runs events while
// somebody waits, on the goroutine that does.
func (t *T) failing(topology string, attempt int) error {
	// A source with AllAfter goes on counting: what comes behind a record that has failed begins with its attempt.
	t.attempts[topology] = max(t.attempts[topology], attempt)
	if t.slow > 0 {
		for _, s := range t.sims {
			s.Faults = sched.Faults{Delay: 1, MaxDelay: t.slow.Milliseconds()}
		}
	}
	if t.fail == 0 || attempt > t.first[topology] {
		return nil
	}
	if t.fail--; t.fail > 0 {
		return nil
	}
	t.labeled.Interrupts = append(t.labeled.Interrupts, t.journal.Len())
	return errInterrupted
}

// Pass lets time pass on the clusters of the run: what failed is tried again.
func (t *T) Pass(d time.Duration) {
	for _, s := range t.sims {
		s.Advance(d.Milliseconds())
	}
}

// Slow makes what events of topologies send to other tasks take up to so long from now on, as over a bad network: so
// time passes between an event and the next one. 0 ends it. A microbatch is given up when nothing is heard of it for a
// minute, and a hop is heard of when the event behind it is done: up to 20 seconds are safe.
func (t *T) Slow(most time.Duration) {
	t.slow = most
	for _, s := range t.sims {
		s.Calm()
		s.Gate = nil
		if most > 0 {
			s.Gate = func() bool { // the next turn may have no event
				s.Faults = sched.Faults{}
				return true
			}
		}
	}
}

func (t *T) simulate(seed uint64) sched.Scheduler {
	s := sched.NewSim(seed)
	if t.trial != nil {
		s.Ordered, s.Plan = true, t.trial.plan
		// The run without faults is the graded one, and a run that fails is repeated with a journal.
		s.Quick = len(t.trial.faults) > 0 && t.journal == nil
	}
	if t.memory != nil {
		t.memory.attach(s)
	}
	t.attempts = map[string]int{}
	t.sims = append(t.sims, s)
	return s
}
