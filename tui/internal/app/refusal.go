package app

import (
	"strings"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
)

// refusal explains why an action must not be sent, or returns "". The handlers that add a list to a profile may assume
// that its user exists. They would create a profile without a name, which CreateUser may then treat as taken.
func (s *Snapshot) refusal(a action) string {
	r := s.reads[entry{profiles, a.newOwner}]
	switch {
	case r == nil || r.field(nameField) != nil:
		return ""
	case r.err != nil:
		return "Not sent: " + a.newOwner + "'s profile cannot be read."
	}
	return a.newOwner + " must sign up first."
}

// awaitRefusal returns a function that receives the outputs of the side's latest action, on any goroutine.
func (s *side) awaitRefusal() func(live.Output) {
	var refusal atomic.Value
	refusal.Store("")
	s.refusal = func() string { return refusal.Load().(string) }
	return func(o live.Output) {
		if text := returnedError(o); text != "" {
			refusal.Store(text)
		}
	}
}

// returnedError returns the text of an AckReturn(M{"error": text}) in an output of an append, or "".
func returnedError(o live.Output) string {
	var acks []any
	switch o.Kind {
	case live.Value: // a simulation returns a map from topologies to values
		for ack := range brief.Elements(o.Value) {
			acks = append(acks, ack.Value)
		}
	case live.Printed: // the append command prints a row for each topology
		for line := range strings.Lines(o.Text) {
			_, text, _ := strings.Cut(strings.TrimSpace(line), "  ")
			if ack, err := value.Parse(text); err == nil {
				acks = append(acks, ack)
			}
		}
	}
	for _, ack := range acks {
		if text, _ := brief.At(ack, "error"); text != nil {
			return show(text)
		}
	}
	return ""
}
