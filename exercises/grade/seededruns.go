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
	"github.com/ramaworkshop/ramaworkshop/internal/timelimit"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// History holds the settings for one simulated run of a whole program, such as the learner's Main. The program creates
// its own clusters.
type History struct {
	Seed uint64
	// Faults lists the faults to inject, in the syntax of rama.Faults. It may be empty.
	Faults string
	// Forgets makes all PStates discard their writes. Use it to verify that the program notices missing data.
	Forgets bool
}

// forgetTimeout is the time limit for a run with History.Forgets set. Such a run discards writes, so a program that
// waits for a write would otherwise hang.
const forgetTimeout = 2 * time.Second

// seedsTimeLimit limits how long T.Histories keeps trying new seeds.
const seedsTimeLimit = 5 * time.Second

// minimizeTimeout is the time limit for finding out which faults are needed to reproduce a failure.
const minimizeTimeout = 3 * time.Second

// Options returns the flags that make "ramaworkshop run" reproduce h, for example --seed 3 --faults 'lose hop 2'.
func (h History) Options() string {
	text := fmt.Sprint("--seed ", h.Seed)
	if h.Faults != "" {
		text += fmt.Sprintf(" --faults '%s'", h.Faults)
	}
	return text
}

// In simulates a run of program with h's seed and faults, and returns the program's error. The run's journal and output
// replace those of earlier runs. The exception is a run that discards all writes (h.Forgets): it would not help the
// learner, so it is not recorded.
func (t *T) In(h History, program func(ctx context.Context) error) error {
	var faults []sched.Fault
	if h.Faults != "" {
		var err error
		if faults, err = sched.ParseFaults(h.Faults); err != nil {
			return err
		}
	}
	if !h.Forgets {
		t.resetJournal()
	}
	_, err := t.runHistory(h, faults, !h.Forgets, program)
	return err
}

// resetJournal discards the journal and starts a new one.
func (t *T) resetJournal() {
	steps := t.journal.TellsSteps()
	t.journal, t.fold, t.passes = journal.NewRecorder(0, nil), nil, nil
	t.journal.Steps = steps
	t.observeCode() // the end of the run restores the observer
	env := runenv.Get()
	env.Journal = t.journal
	runenv.Set(env)
}

// Histories runs a program up to n times with injected faults, using a different seed each time. It stops
// early if a run fails or time runs out. It returns:
//   - failed: the failing run's seed, and only the faults needed to reproduce the failure
//   - injected: the total number of faults in all runs
//   - err: the failing run's error
func (t *T) Histories(
	n int, faults string, program func(ctx context.Context) error,
) (failed History, injected int, err error) {
	kinds, err := sched.ParseFaults(faults)
	if err != nil {
		return History{}, 0, err
	}
	seeding, cancel := timelimit.WithTimeout(context.Background(), seedsTimeLimit)
	defer cancel()
	for i := range uint64(n) {
		if seeding.Err() != nil {
			break
		}
		h := History{Seed: (t.seed-1)*uint64(n) + i + 1}
		fs, err := t.runHistory(h, kinds, false, program)
		if injected += len(fs); err == nil {
			continue
		}
		if t.ctx.Err() != nil {
			return h, injected, t.ctx.Err()
		}
		minimizing, cancel := timelimit.WithTimeout(t.ctx, minimizeTimeout)
		fs = sched.Shorten(fs, func(with []sched.Fault) bool {
			if minimizing.Err() != nil {
				return false
			}
			_, err := t.runHistory(h, with, false, program)
			return err != nil && t.ctx.Err() == nil
		})
		cancel()
		h.Faults = sched.FaultWords(sched.ReproducingFaults(fs, kinds))
		return h, injected, t.In(h, program)
	}
	return History{}, injected, nil
}

// runHistory runs a program in a seeded simulation, as "ramaworkshop run --seed" does, and returns the faults that
// occurred. If recorded is false, the run produces no journal or output.
func (t *T) runHistory(
	h History, faults []sched.Fault, recorded bool, program func(ctx context.Context) error,
) (injected []sched.Fault, err error) {
	ctx, cancel := context.WithCancel(t.ctx)
	if h.Forgets {
		ctx, cancel = timelimit.WithTimeout(t.ctx, forgetTimeout)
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
		injected = plan.Happened()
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

// Written returns the sorted names of the PStates that topologies have written to so far.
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

// Deliver appends a record exactly once, even if a fault crashes the receiving thread. Unlike a real client, Deliver
// can see whether an unanswered append was stored. It resends only a record that was not stored.
//
// If a topology fails, Deliver returns the error. The topology retries the record when simulated time advances.
func (t *T) Deliver(d *rama.Depot, record any) (rama.Acks, error) {
	for {
		hadRead := t.readFullJournal
		before := t.appendCount()
		t.readFullJournal = hadRead // the count matters only if it is taken again below
		acks, err := d.Append(t.ctx, record)
		if !errors.Is(err, rama.ErrUnanswered) || t.appendCount() > before {
			return acks, err
		}
	}
}

func (t *T) appendCount() (n int) {
	// During Explore, there may be no journal to count appends in. The fault plan also counts them, so use its count.
	if t.trial != nil {
		return t.trial.plan.Appends()
	}
	t.entries(journal.Append, func(*journal.Entry) { n++ })
	return n
}

// Ask retries f while it returns rama.ErrUnanswered. Use it for reads when faults can crash
// threads.
func (t *T) Ask(f func() error) error {
	for {
		if err := f(); !errors.Is(err, rama.ErrUnanswered) || t.ctx.Err() != nil {
			return err
		}
	}
}
