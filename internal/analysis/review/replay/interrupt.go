package replay

import (
	"errors"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
)

var errInterrupted = errors.New("the review made this event fail")

// Interrupt starts an append, and fails the nth event of its stream topologies. It returns before the retry.
func (p *Replay) Interrupt(c *Call, n int) *Outcome {
	p.Pause(true)
	p.untilFailure = n
	o := p.Start(c)
	p.Sim.Settle()
	p.untilFailure = 0
	p.Pause(false) // a resumed topology starts at once, without waiting for more records
	return o
}

// fail implements engine.Config.Fail.
func (p *Replay) fail(topology string, _ int) error {
	hasStream := func(m *engine.Module) bool {
		return slices.ContainsFunc(m.Streams, func(t *engine.Topology) bool { return t.Name == topology })
	}
	if p.untilFailure == 0 || !slices.ContainsFunc(p.r.Modules, hasStream) {
		return nil
	}
	p.untilFailure--
	if p.untilFailure > 0 {
		return nil
	}
	return errInterrupted
}
