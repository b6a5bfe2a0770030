package grade

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// History is a simulation of a program that makes its own clusters, such as the learner's Main.
type History struct {
	Seed uint64
	// Faults are what goes wrong, in the words of rama.Faults, "" for nothing.
	Faults string
	// Forgets says that all PStates lose what is written to them. Who then finds all as it should be, checks nothing.
	Forgets bool
}

// patience is how long a program may wait for what was forgotten.
const patience = 2 * time.Second

// enough is how long a program is tried in one history after the other.
const enough = 5 * time.Second

// shortening is how long it may take to find out which faults a history needs to fail.
const shortening = 3 * time.Second

// Options are those with which "ramaworkshop run" repeats the history.
func (h History) Options() string {
	text := fmt.Sprint("--seed ", h.Seed)
	if h.Faults != "" {
		text += fmt.Sprintf(" --faults '%s'", h.Faults)
	}
	return text
}

// In runs a program in a history, and returns its error. From then on the journal has this run alone, and so has the
// verdict's output. A history that forgets is not recorded: who looks at the PStates would find nothing in them.
func (t *T) In(h History, program func(ctx context.Context) error) error {
	var faults []sched.Fault
	if h.Faults != "" {
		var err error
		if faults, err = sched.ParseFaults(h.Faults); err != nil {
			return err
		}
	}
	if !h.Forgets {
		t.recordAnew()
	}
	_, err := t.history(h, faults, !h.Forgets, program)
	return err
}

// recordAnew begins another journal, for all that the run does from now on.
func (t *T) recordAnew() {
	steps := t.journal.TellsSteps()
	t.journal, t.fold = journal.NewRecorder(0, nil), nil
	t.journal.Steps = steps
	env := runenv.Get()
	env.Journal = t.journal
	runenv.Set(env)
}

// Histories runs a program in so many histories, each with another seed, or in as many as there is time for. It returns
// the first in which the program fails, with no more faults than that needs, and its error. happened is how much went
// wrong in all of them.
func (t *T) Histories(
	n int, faults string, program func(ctx context.Context) error,
) (failed History, happened int, err error) {
	wrong, err := sched.ParseFaults(faults)
	if err != nil {
		return History{}, 0, err
	}
	end := time.Now().Add(enough)
	for i := range uint64(n) {
		if time.Now().After(end) {
			break
		}
		h := History{Seed: (t.seed-1)*uint64(n) + i + 1}
		fs, err := t.history(h, wrong, false, program)
		if happened += len(fs); err == nil {
			continue
		}
		if t.ctx.Err() != nil {
			return h, happened, t.ctx.Err()
		}
		end := time.Now().Add(shortening)
		fs = sched.Shorten(fs, func(with []sched.Fault) bool {
			if time.Now().After(end) {
				return false
			}
			_, err := t.history(h, with, false, program)
			return err != nil && t.ctx.Err() == nil
		})
		h.Faults = sched.FaultWords(sched.ReproducingFaults(fs, wrong))
		return h, happened, t.In(h, program)
	}
	return History{}, happened, nil
}

// history runs a program in simulations that go by a seed, as "ramaworkshop run --seed" does.
func (t *T) history(
	h History, faults []sched.Fault, recorded bool, program func(ctx context.Context) error,
) (happened []sched.Fault, err error) {
	ctx, cancel := context.WithCancel(t.ctx)
	if h.Forgets {
		ctx, cancel = context.WithTimeout(t.ctx, patience)
	}
	defer cancel()
	env := runenv.Get()
	env.Seed, env.Fail = max(h.Seed, 1), nil
	if !recorded {
		env.Journal, env.Stdout = nil, io.Discard
	}
	if h.Forgets {
		env.Forget = func(string) bool { return true }
	}
	plan := sched.NewPlan(env.Seed, faults)
	env.Scheduler = func(seed uint64) sched.Scheduler {
		s := sched.NewSim(seed)
		s.Plan = plan
		return s
	}
	old := runenv.Set(env)
	defer func() {
		runenv.Set(old)
		happened = plan.Happened()
		if r := recover(); r != nil {
			text := fmt.Sprint(r)
			if t.explain != nil {
				var at string
				if text, at, _ = t.explain(r); at != "" {
					text = at + ": " + text
				}
			}
			err = fmt.Errorf("panic: %s", text)
		}
	}()
	return nil, program(ctx)
}

// Written returns the names of the PStates that topologies have written to so far, in order.
func (t *T) Written() []string {
	var out []string
	t.entries(journal.Write, func(e *journal.Entry) {
		if !slices.Contains(out, e.Object) {
			out = append(out, e.Object)
		}
	})
	slices.Sort(out)
	return out
}

// Deliver appends a record so that the depot has it once, also where faults stop the thread that is asked: then the
// client does not know whether it was stored, and the journal does. An error of a topology is returned, and the record
// is tried again as time passes.
func (t *T) Deliver(d *rama.Depot, record any) (rama.Acks, error) {
	for {
		before := t.appends()
		acks, err := d.Append(t.ctx, record)
		if !errors.Is(err, rama.ErrUnanswered) || t.appends() > before {
			return acks, err
		}
	}
}

func (t *T) appends() (n int) {
	if t.trial != nil { // which may have no journal
		return t.trial.plan.Appends()
	}
	t.entries(journal.Append, func(*journal.Entry) { n++ })
	return n
}

// Ask calls a function again for as long as its error is that a thread has ended before it answered, as one reads where
// faults stop threads.
func (t *T) Ask(f func() error) error {
	for {
		if err := f(); !errors.Is(err, rama.ErrUnanswered) || t.ctx.Err() != nil {
			return err
		}
	}
}
