package grade

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// RequestedFaults runs a program in a simulation (see [T.In]). It returns every fault that the simulator was asked to
// inject, such as "partition leader", whether or not the fault occurred.
func (t *T) RequestedFaults(h History, program func(ctx context.Context) error) (faults []string, err error) {
	err = t.In(h, func(ctx context.Context) error {
		// Create a throwaway simulator to get access to the fault plan, which all simulators of the run share.
		plan := runenv.Get().Scheduler(h.Seed).(*sched.Sim).Plan
		err := program(ctx)
		for _, f := range plan.Requested() {
			faults = append(faults, f.String())
		}
		return err
	})
	return faults, err
}
