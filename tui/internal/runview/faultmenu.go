package runview

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// FaultOffer is a line of the fault menu: a fault that can be injected, or else the Problem that prevents one.
type FaultOffer struct {
	Kind             sched.FaultKind
	Key, Description string
	Fault            sched.Fault
	Problem          string
}

// FaultMenu lists the faults for the current entry. Faults that are impossible for the same reason share a line.
func (r *Run) FaultMenu() (offers []FaultOffer) {
	listed := map[string]bool{}
	for _, c := range FaultChoices {
		if f, ok := r.Repeat.FaultAt(r.Travel.All, r.Travel.Current(), c.Kind); ok {
			offers = append(offers, FaultOffer{Kind: c.Kind, Key: c.Key, Description: c.Description, Fault: f})
		} else if !listed[c.Unavailable] && r.Repeat.Offers(c.Kind) {
			listed[c.Unavailable] = true
			offers = append(offers, FaultOffer{Problem: c.Unavailable + NextFaultHint(r.Repeat, r.Travel, c.Kind)})
		}
	}
	return offers
}

// NoChances is the message for a simulated run that allows no fault.
const NoChances = "No fault can be injected: the simulated run stores nothing and has no hops between tasks."

// Simulate repeats a run in the simulator, where faults can be injected. It also returns the position of the new run
// that corresponds to at.
func Simulate(ctx context.Context, was stepper.Ran, at int) (ran stepper.Ran, position int, err error) {
	if ran, err = was.Repeat.Under(ctx, ""); err != nil {
		return ran, 0, err
	}
	return ran, stepper.Entries(ran.Journal).MatchPosition(was.Journal, at), nil
}
