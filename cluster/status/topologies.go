package status

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
)

// Topology is a topology with what it has to do, on the workers that have answered.
type Topology struct {
	telemetry.Topology
	// Behind is how many records of its depots are not processed, and Running how many of them have begun, or how many
	// queries.
	Behind  int64 `json:"behind"`
	Running int   `json:"running"`
	// Partial means that some workers have not answered, so Behind and Running are only lower bounds.
	Partial bool `json:"partial,omitempty"`
}

// topologiesOf asks the workers of a module that run; without any of them there is no topology.
func topologiesOf(ctx context.Context, c *client.Opened, s *meta.State, module string) []Topology {
	ctx, cancel := context.WithTimeout(ctx, Answers)
	defer cancel()
	out := []Topology{}
	answered := 0
	asked := func(m *meta.Module, w meta.Worker) bool { return m.Name == module && Available(w) }
	for _, w := range c.Telemetry(ctx, s, asked) {
		if w.Threads == nil {
			continue
		}
		answered++
		sum := w.Sum()
		for i, t := range w.Topologies {
			if i == len(out) {
				out = append(out, Topology{Topology: t})
			}
			out[i].Behind += sum.Topologies[i].Behind
			out[i].Running += sum.Topologies[i].Running
		}
	}
	for i := range out {
		out[i].Partial = answered < len(s.Modules[module].Now().Workers)
	}
	return out
}
