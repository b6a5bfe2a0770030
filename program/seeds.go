package program

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// histories runs a program in simulations, each with a seed of its own, until one fails.
type histories struct {
	runRequest
	link    *sandbox.Link
	checked *interp.Checked
	env     runenv.Settings
	stdout  io.Writer
	fails   *runenv.Hindered // of the history that ran last
}

// shortening is how long it may take to find out which faults a history needs to fail.
const shortening = 5 * time.Second

// run returns what is to be known about the histories, and why the one failed that did.
func (h *histories) run(ctx context.Context) (note string, err error) {
	faults, err := h.faults()
	if err != nil {
		return "", err
	}
	first := max(h.Seed, 1)
	if h.Histories == 1 {
		_, plan, err := h.one(ctx, first, faults, h.stdout)
		return wentWrong(plan, faults), err
	}
	var plan *sched.Plan
	for h.Past.Done < h.Histories {
		seed := first + uint64(h.Past.Done)
		var happened []sched.Fault
		happened, plan, err = h.one(ctx, seed, faults, io.Discard)
		if ctx.Err() != nil {
			return "", ctx.Err()
		}
		if err != nil {
			happened = sched.ReproducingFaults(h.shorten(ctx, seed, happened), faults)
			nth := fmt.Sprintf("Simulated run %d of %d", h.Past.Done+1, h.Histories)
			if _, _, same := h.one(ctx, seed, happened, h.stdout); same != nil {
				return nth + " failed. Reproduce it with " + again(seed, sched.FaultWords(happened), len(happened) > 0), same
			}
			return nth + " failed, but passed when it was repeated, so the program is not deterministic. A seed reproduces a " +
				"run only if a single goroutine uses the cluster.", err
		}
		h.Past.add(faults, happened, plan)
		if found := h.fails.All(runenv.HinderedWait); len(found) > 0 && h.Past.Again == "" {
			happened = sched.ReproducingFaults(happened, faults)
			h.Past.Hindered, h.Past.Again = shortMistakes(found), again(seed, sched.FaultWords(happened), len(happened) > 0)
		}
		if err := sendAs(h.link, framePast, h.Past); err != nil {
			return "", err
		}
	}
	return h.Past.sentence(faults, plan), nil
}

// again are the flags that repeat a history.
func again(seed uint64, faults string, some bool) string {
	if !some {
		return fmt.Sprintf("--seed %d", seed)
	}
	return fmt.Sprintf("--seed %d --faults '%s'", seed, faults)
}

// add counts a history that went well.
func (p *past) add(faults, happened []sched.Fault, plan *sched.Plan) {
	p.Done++
	p.Faults += len(happened)
	for _, f := range faults {
		if f.N > 0 && !slices.Contains(p.Happened, f) && plan.Missed([]sched.Fault{f}) == nil {
			p.Happened = append(p.Happened, f)
		}
	}
}

// sentence tells of histories that all went well, and which faults none of them had; plan is that of the last.
func (p *past) sentence(faults []sched.Fault, plan *sched.Plan) string {
	s := fmt.Sprintf("All %d simulated runs passed, with %s injected.", p.Done, plural.Count(p.Faults, "fault"))
	if p.Again != "" {
		s = fmt.Sprintf("The program returned no error in %d simulated runs, with %s injected. However, a topology was "+
			"still failing at the end of at least one run. Reproduce the failure with "+
			"%s", p.Done, plural.Count(p.Faults, "fault"), p.Again)
	}
	never := slices.DeleteFunc(slices.Clone(faults), func(f sched.Fault) bool { return slices.Contains(p.Happened, f) })
	if plan != nil {
		if missed := plan.Missed(never); missed != nil {
			return s + "\nSome of the requested faults did not occur in any run. In the last run, " + missed.Error() + "."
		}
	}
	if len(faults) > 0 && p.Faults == 0 {
		return s + "\nNo fault occurred in any run, so fault handling was not tested."
	}
	return s
}

// faults are those that are asked for.
func (r runRequest) faults() ([]sched.Fault, error) {
	if r.Faults == "" {
		return nil, nil
	}
	return sched.ParseFaults(r.Faults)
}

// wentWrong tells which of the faults there were, and which had no effect.
func wentWrong(plan *sched.Plan, faults []sched.Fault) string {
	happened := plan.Happened()
	s := "Faults injected: " + words(happened) + "."
	if once := plan.TakenOnce(); len(once) > 1 {
		s += fmt.Sprintf("\n%d duplicate messages were discarded: microbatch and query topologies deduplicate messages.",
			len(once))
	} else if len(once) == 1 {
		s += fmt.Sprintf("\nThe duplicate message from %q was discarded: microbatch and query topologies deduplicate "+
			"messages.", words(once))
	}
	switch missed := plan.Missed(faults); {
	case len(faults) == 0:
		return ""
	case missed != nil:
		return s + "\n" + missed.Error() + "."
	case len(happened) == 0:
		return "No fault occurred in this run. Use --seeds 100 to try other seeds."
	}
	return s
}

// one runs the program with a seed. It returns what has gone wrong, and the plan that knows what there was.
func (h *histories) one(
	ctx context.Context, seed uint64, faults []sched.Fault, stdout io.Writer,
) (happened []sched.Fault, plan *sched.Plan, err error) {
	env := h.env
	env.Seed, env.Stdout = seed, stdout
	plan = sched.NewPlan(seed, faults)
	env.Scheduler = func(seed uint64) sched.Scheduler {
		s := sched.NewSim(seed)
		s.Plan = plan
		return s
	}
	runenv.Set(env)
	h.fails.Forget()
	err = runMain(ctx, h.link, h.checked, h.Own, stdout)
	return plan.Happened(), plan, err
}

// shorten leaves out the faults without which a history fails as well: first many at once, then fewer.
func (h *histories) shorten(ctx context.Context, seed uint64, faults []sched.Fault) []sched.Fault {
	end := time.Now().Add(shortening)
	if limit, ok := ctx.Deadline(); ok { // it runs once more after that
		end = time.Now().Add(min(shortening, time.Until(limit)/2))
	}
	return sched.Shorten(faults, func(with []sched.Fault) bool {
		if time.Now().After(end) {
			return false
		}
		_, _, err := h.one(ctx, seed, with, io.Discard)
		return err != nil && ctx.Err() == nil
	})
}

// words describes faults in a sentence. A long list is truncated, so a command needs sched.FaultWords instead.
func words(faults []sched.Fault) string {
	if len(faults) == 0 {
		return "none"
	}
	return sched.FaultSummary(faults)
}
