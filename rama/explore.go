package rama

import (
	"context"
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// ExploreFaults tests a scenario under every combination of up to k faults. The first run has no faults. The next runs
// inject one fault, each at a different point. Runs with two faults follow, and so on.
//
// The faults argument lists the kinds of fault to try, in the syntax of Faults, for example "stop; lose". A fault with
// a position, such as "lose hop 2", is injected into every run. To reproduce a failure, pass FaultError.Faults with k =
// 0.
//
//	runs, err := ExploreFaults(ctx, "stop; lose", 2, func(ctx context.Context, r *FaultRun) error {
//		c := r.NewCluster()
//		if err := c.Launch(ctx, Words, Launch{Tasks: 4}); err != nil {
//			return err
//		}
//		c.Depot("Words", "*words").Append(ctx, "hello")
//		return r.Settle() // and then check the PStates
//	})
//
// runs[i] is the number of runs that passed with i faults. The error is nil only if all combinations passed. If a run
// returns an error or panics, the search stops with a *FaultError. The search can also fail with ErrNotDeterministic or
// ErrSearchIncomplete. It is incomplete if ctx ends, if it reaches a million runs, or if no fault can be injected.
//
// The scenario must behave the same each time, and use its clusters from one goroutine.
func ExploreFaults(
	ctx context.Context, faults string, k int, scenario func(ctx context.Context, r *FaultRun) error,
) (runs []int, err error) {
	kinds, err := sched.ParseFaults(faults)
	search := sched.Search{Seed: 1, Faults: kinds, Depth: k}
	if err == nil {
		err = search.Validate()
	}
	if err != nil {
		return nil, fmt.Errorf("explore faults: %w", err)
	}
	r := search.Run(ctx, func(t *sched.Trial) (err error) {
		run := &FaultRun{plan: t.NewPlan(), faults: t.Faults}
		defer run.WithoutFaults(run.close)
		defer func() {
			if p := recover(); p != nil {
				err = fmt.Errorf("panic: %v", p)
			}
		}()
		return scenario(ctx, run)
	})
	switch {
	case r.Verdict == sched.Counterexample:
		err = &FaultError{Faults: sched.FaultWords(r.Faults), Err: r.Err}
	case r.Verdict == sched.NotDeterministic:
		err = fmt.Errorf("%w: %w", ErrNotDeterministic, r.Err)
	case r.Verdict == sched.Incomplete:
		err = fmt.Errorf("%w: %w; it covered %s", ErrSearchIncomplete, r.Err, r.Coverage)
	case k > 0 && !r.Tested():
		err = fmt.Errorf("%w: the scenario has no hop or write at which %q can be injected", ErrSearchIncomplete, faults)
	}
	return r.Passed, err
}

// Errors of ExploreFaults.
var (
	// ErrSearchIncomplete means that the search ended before it had tried every combination of faults. No run failed up
	// to that point.
	ErrSearchIncomplete = errors.New("the fault search is incomplete")
	// ErrNotDeterministic reports that two runs with the same faults differed.
	ErrNotDeterministic = errors.New("the scenario is not deterministic")
)

// FaultError describes a failing run that ExploreFaults found. All runs with fewer faults have passed.
type FaultError struct {
	// Faults lists the faults that made the scenario fail, for example "lose hop 2; stop task 1 after write 3". It is
	// "" if the scenario fails without faults.
	Faults string
	// Err is the scenario's error.
	Err error
}

// Error implements error.
func (e *FaultError) Error() string {
	if e.Faults == "" {
		return "without faults: " + e.Err.Error()
	}
	return fmt.Sprintf("with the faults %q: %v", e.Faults, e.Err)
}

// Unwrap returns the scenario's error.
func (e *FaultError) Unwrap() error { return e.Err }

// FaultRun is one run of a scenario by ExploreFaults.
type FaultRun struct {
	plan     *sched.Plan
	faults   []sched.Fault
	clusters []*Cluster
	uuids    runenv.UUIDs
}

// NewUUID returns the next UUID of a sequence that is the same in every run. Use it for keys, because a random key
// could hash to a different task in each run.
func (r *FaultRun) NewUUID() UUIDValue { return r.uuids.Next(1, 0) }

// NewCluster returns a simulated cluster into which the run's faults are injected. It is closed after the run.
func (r *FaultRun) NewCluster(opts ...ClusterOption) *Cluster {
	c := NewCluster(append([]ClusterOption{Seed(1)}, opts...)...)
	if sim, ok := c.sched.(*sched.Sim); ok {
		sim.Ordered, sim.Plan = true, r.plan
		if c.plan != nil {
			c.plan = r.plan
			r.plan.Add(*c.wrong)
		}
	}
	r.clusters = append(r.clusters, c)
	return c
}

// Faults returns the run's faults as text, for example "lose hop 2; stop task 1 after write 3". It returns "" for a run
// without faults.
func (r *FaultRun) Faults() string { return sched.FaultWords(r.faults) }

// WithoutFaults calls f with fault injection turned off. Use it to set up a scenario.
func (r *FaultRun) WithoutFaults(f func()) { r.plan.WithoutSites(f) }

// Settle lets simulated time pass until the run's clusters have processed every record, including retries. It returns
// an error if a record is still unprocessed three simulated minutes after the last fault. It does not advance a clock
// that was started with StartSimTime.
func (r *FaultRun) Settle() error {
	for _, c := range r.clusters {
		if sim, ok := c.sched.(*sched.Sim); ok && !sim.AwaitRetries() {
			return errors.New("settle: a record is still unprocessed after waiting for its retries")
		}
	}
	return nil
}

func (r *FaultRun) close() {
	for _, c := range r.clusters {
		// Ignore the error. To check the result of Close, a scenario can close the cluster itself.
		_ = c.Close()
	}
}
