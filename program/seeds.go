package program

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// After a run fails, the simulator looks for a small subset of the injected faults that reproduces the failure.
// minimizeTimeout limits that search.
const minimizeTimeout = 5 * time.Second

// The histories method simulates the program at most s.Histories times, each time with a new seed. It stops at the
// first run that fails, and returns that run's error. note is a summary of the runs for the user.
func (s *simulator) histories(ctx context.Context, faults []sched.Fault) (note string, err error) {
	var plan *sched.Plan
	for s.Past.Done < s.Histories {
		seed, requested := max(s.Seed, 1)+uint64(s.Past.Done), faults
		plan = sched.NewPlan(seed, faults)
		plan.RecordSites(faults)
		err = s.simulate(ctx, seed, plan, false)
		if err == nil && len(plan.Happened()) == 0 {
			// No fault occurred with this seed, so repeat the run and inject one at a random point.
			if f, ok := plan.RandomSite(); ok {
				requested = append(slices.Clip(faults), f)
				s.Past.Forced = f.String()
				// Ignore the error. If the connection to the parent is broken, a later send fails too.
				_ = sendAs(s.link, framePast, s.Past)
				plan = sched.NewPlan(seed, requested)
				err = s.simulate(ctx, seed, plan, false)
			}
		}
		if ctx.Err() != nil {
			return "", ctx.Err()
		}
		if err != nil {
			return s.reproduce(ctx, seed, plan.Happened(), requested, err)
		}
		s.Past.add(faults, plan.Happened(), plan)
		if found := s.fails.All(runenv.HinderedWait); len(found) > 0 && s.Past.Again == "" {
			needed := sched.ReproducingFaults(plan.Happened(), requested)
			s.Past.Hindered, s.Past.Again = shortMistakes(found), again(seed, sched.FaultWords(needed), len(needed) > 0)
		}
		if err := sendAs(s.link, framePast, s.Past); err != nil {
			return "", err
		}
	}
	return s.Past.summary(faults, plan), nil
}

// reproduce repeats a run that failed with err, this time showing the program's output. The repeated run gets only the
// faults that are needed to cause the failure.
func (s *simulator) reproduce(
	ctx context.Context, seed uint64, injected, requested []sched.Fault, err error,
) (note string, _ error) {
	needed := sched.ReproducingFaults(s.minimizeFaults(ctx, seed, injected), requested)
	if len(needed) == len(injected) && s.simulate(ctx, seed, sched.NewPlan(seed, needed), false) == nil {
		// Replaying the injected faults did not reproduce the failure, so fall back to the requested faults. A replay
		// can differ because delay lengths depend on earlier random choices.
		needed = requested
	}
	nth := fmt.Sprintf("Simulated run %d of %d", s.Past.Done+1, s.Histories)
	if replayErr := s.simulate(ctx, seed, sched.NewPlan(seed, needed), true); replayErr != nil {
		return nth + " failed. Reproduce it with " + again(seed, sched.FaultWords(needed), len(needed) > 0), replayErr
	}
	return nth + " failed, but passed when it was repeated, so the program is not deterministic. A seed reproduces a " +
		"run only if a single goroutine uses the cluster.", err
}

// The again function returns the command-line flags that reproduce a simulated run.
func again(seed uint64, faults string, withFaults bool) string {
	if !withFaults {
		return fmt.Sprintf("--seed %d", seed)
	}
	return fmt.Sprintf("--seed %d --faults '%s'", seed, faults)
}

// add updates the totals in p after a simulated run has passed.
func (p *past) add(requested, injected []sched.Fault, plan *sched.Plan) {
	p.Done++
	p.Faults, p.Forced = p.Faults+len(injected), ""
	if len(injected) == 0 {
		p.Faultless++
	}
	for _, f := range requested {
		if f.N > 0 && !slices.Contains(p.Happened, f) && plan.Missed([]sched.Fault{f}) == nil {
			p.Happened = append(p.Happened, f)
		}
	}
}

// summary returns the message for a series of simulated runs in which the program returned no error. If a requested
// fault never occurred, the message explains why. The explanation comes from plan, the fault plan of the last run.
func (p *past) summary(faults []sched.Fault, plan *sched.Plan) string {
	s := fmt.Sprintf("All %d simulated runs passed, with %s injected.", p.Done, plural.Count(p.Faults, "fault"))
	if p.Again != "" {
		s = fmt.Sprintf("The program returned no error in %d simulated runs, with %s injected. However, a topology was "+
			"still failing at the end of at least one run. Reproduce the failure with "+
			"%s", p.Done, plural.Count(p.Faults, "fault"), p.Again)
	}
	notInjected := slices.DeleteFunc(slices.Clone(faults), func(f sched.Fault) bool {
		return slices.Contains(p.Happened, f)
	})
	if plan != nil {
		if missed := plan.Missed(notInjected); missed != nil {
			return s + "\nSome of the requested faults did not occur in any run. In the last run, " + missed.Error() + "."
		}
	}
	if len(faults) > 0 && p.Faults == 0 {
		return s + "\nNo fault occurred in any run, so fault handling was not tested: the program has no hop or write at " +
			"which these faults can be injected."
	}
	if len(faults) > 0 && p.Faultless > 0 {
		return s + fmt.Sprintf("\n%s had no hop or write at which these faults can be injected.",
			plural.Count(p.Faultless, "run"))
	}
	return s
}

// faults parses the requested faults.
func (r runRequest) faults() ([]sched.Fault, error) {
	if r.Faults == "" {
		return nil, nil
	}
	return sched.ParseFaults(r.Faults)
}

// describeInjected describes which faults were injected, and which had no effect.
func describeInjected(plan *sched.Plan, faults []sched.Fault) string {
	injected := plan.Happened()
	s := "Faults injected: " + faultSummary(injected) + "."
	if dups := plan.TakenOnce(); len(dups) > 1 {
		s += fmt.Sprintf("\n%d duplicate messages were discarded: microbatch and query topologies deduplicate messages.",
			len(dups))
	} else if len(dups) == 1 {
		s += fmt.Sprintf("\nThe duplicate message from %q was discarded: microbatch and query topologies deduplicate "+
			"messages.", faultSummary(dups))
	}
	switch missed := plan.Missed(faults); {
	case len(faults) == 0:
		return ""
	case missed != nil:
		return s + "\n" + missed.Error() + "."
	case len(injected) == 0:
		return "No fault occurred in this run. Use --explore 1 to try each placement of a fault, or --seeds 100 to " +
			"try other seeds."
	}
	return s
}

// minimizeFaults searches for a small subset of the injected faults that still makes the run fail. It tries to remove
// large groups of faults first, and then smaller ones.
func (s *simulator) minimizeFaults(ctx context.Context, seed uint64, faults []sched.Fault) []sched.Fault {
	end := time.Now().Add(minimizeTimeout)
	if limit, ok := ctx.Deadline(); ok { // leave time to replay the failure afterwards
		end = time.Now().Add(min(minimizeTimeout, time.Until(limit)/2))
	}
	return sched.Shorten(faults, func(subset []sched.Fault) bool {
		if time.Now().After(end) {
			return false
		}
		err := s.simulate(ctx, seed, sched.NewPlan(seed, subset), false)
		return err != nil && ctx.Err() == nil
	})
}

// faultSummary describes faults for use in a sentence. It truncates a long list, so the result is unsuitable for a
// command line; use sched.FaultWords for that.
func faultSummary(faults []sched.Fault) string {
	if len(faults) == 0 {
		return "none"
	}
	return sched.FaultSummary(faults)
}
