package status

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// A Holdup is the reason why the PStates of a topology may not reflect the records of its depots. State is a short
// label such as "paused", and Why starts with the name of the topology. The zero value means that there is none.
type Holdup struct{ State, Why string }

// Holdups returns the holdups of a module, by the name of the PState.
func (h *Health) Holdups(p *task.Program) map[string]Holdup {
	all := map[string]Holdup{}
	for _, s := range p.PStates {
		if s.Mirror == nil {
			all[s.Name] = h.holdup(p.Topology(s.Owner).Name, s.Owner >= len(p.Streams))
		}
	}
	return all
}

func (h *Health) holdup(topology string, isMicrobatch bool) Holdup {
	batch := slices.IndexFunc(h.Microbatches, func(b Microbatch) bool { return b.Topology == topology })
	if batch >= 0 {
		if own := h.HoldupOf(h.Microbatches[batch]); own.State != "" {
			return own
		}
	}
	for _, b := range h.Busy {
		if isMicrobatch || b.Topology == topology { // a microbatch needs every task
			return Holdup{"blocked", fmt.Sprintf("%s is waiting for a blocked task thread: %v", topology, b)}
		}
	}
	for _, f := range h.Failing {
		if f.Topology == topology {
			const format = "%s has failed on %s #%d of task %d: %s"
			return Holdup{"failing", fmt.Sprintf(format, topology, f.Depot, f.Offset, f.Partition, f.Why)}
		}
	}
	switch {
	case h.Silent != "":
		return Holdup{"status unknown", fmt.Sprintf("%s has an unknown status: %s", topology, h.Silent)}
	case isMicrobatch && len(h.Missing) > 0:
		return Holdup{"waiting", fmt.Sprintf("%s needs all tasks, but %v", topology, h.Missing[0])}
	}
	return Holdup{}
}

// HoldupOf returns the holdup that a microbatch topology has reported.
func (h *Health) HoldupOf(b Microbatch) Holdup {
	state, why := "blocked", fmt.Sprintf("blocked after %s: %s", plural.Count(b.Failed, "failed attempt"), b.Why)
	if b.Blame == BlameWorker {
		state, why = "waiting", "waiting for "+h.Awaited()
	}
	switch {
	case b.Paused && b.Failed > 0:
		state, why = "paused", "paused, and "+why
	case b.Paused:
		state, why = "paused", "paused"
	case b.Failed == 0:
		return Holdup{}
	}
	return Holdup{state, b.Topology + " is " + why}
}
