package program

import (
	"context"
	"io"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// simulator runs a program in simulations, any number of times.
type simulator struct {
	runRequest
	link    *sandbox.Link
	checked *interp.Checked
	source  runenv.Source
	env     runenv.Settings
	stdout  io.Writer
	fails   *runenv.Hindered // the failing topologies of the last run
	// The told callback receives each point where a fault could be injected. The program may run many times, but the
	// callback is used only in the run whose output is shown. It is nil if no journal is recorded.
	told func(sched.Chance)
	// cached is a loaded copy of the program. Runs that discard their output reuse it, because restarting a program is
	// faster than loading it again.
	cached *interp.Program
	// started is true once any run has loaded the program and found its Main function.
	started bool
	// state, if not nil, collects the final state of the next run.
	state *finalState
}

// simulate runs the program once. The output is shown only if visible is true.
//
// The seed determines the order of events. If no seeded runs were requested (s.Histories is 0), events instead run in
// the order in which they were created.
func (s *simulator) simulate(ctx context.Context, seed uint64, plan *sched.Plan, visible bool) (err error) {
	env, stdout := s.env, s.stdout
	if env.Seed = seed; visible {
		plan.Told = s.told
		reads := runenv.ObserveReads()
		defer func() { reads.Warn(err != nil) }()
	} else {
		env.Stdout, stdout = io.Discard, io.Discard
	}
	env.Scheduler = func(seed uint64) sched.Scheduler {
		sim := sched.NewSim(seed)
		sim.Ordered, sim.Plan = s.Histories == 0, plan
		return sim
	}
	if s.state != nil {
		s.state.observe(&env)
	}
	runenv.Set(env)
	s.fails.Forget()
	p := s.cached
	if s.cached = nil; p != nil && !visible && p.CanRestart() {
		err = p.Restart()
	} else {
		p, err = load(s.link, s.checked, s.source, stdout)
	}
	if err != nil {
		return err
	}
	if _, err := p.Main(); err == nil {
		s.started = true
	}
	if !visible {
		s.cached = p
	}
	if err = callMain(ctx, p); ctx.Err() == nil {
		runenv.FinishSims()
	}
	return err
}

// single runs the program once with the requested faults, and shows its output. It returns a note that describes the
// faults.
func (s *simulator) single(ctx context.Context, seed uint64, faults []sched.Fault) (note string, err error) {
	plan := sched.NewPlan(seed, faults)
	err = s.simulate(ctx, seed, plan, true)
	return joinLines(describeInjected(plan, faults), overtimeNote(plan.Overtime())), err
}
