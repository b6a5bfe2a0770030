package grade

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// RequestedFaults runs a program as [T.In] does. It returns the faults that were requested from the simulator, such as
// "partition leader". A requested fault is included even if it never occurred.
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
