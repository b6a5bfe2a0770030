package grade

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// RequestedFaults runs a program like T.In, and also returns the faults that were requested, such as "partition
// leader", whether or not they occurred.
func (t *T) RequestedFaults(h History, program func(ctx context.Context) error) (faults []string, err error) {
	err = t.In(h, func(ctx context.Context) error {
		// All simulations of a run share one fault plan, so get the plan from a new simulation.
		plan := runenv.Get().Scheduler(h.Seed).(*sched.Sim).Plan
		err := program(ctx)
		for _, f := range plan.Requested() {
			faults = append(faults, f.String())
		}
		return err
	})
	return faults, err
}
