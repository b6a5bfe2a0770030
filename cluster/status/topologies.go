package status

import (
	"context"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Topology describes a topology and its backlog, summed over the workers that responded.
type Topology struct {
	telemetry.Topology
	// Behind is the number of unprocessed records. Running is the number of records or queries in progress.
	Behind  int64 `json:"behind"`
	Running int   `json:"running"`
	// Partial means that some task threads, or a mirrored module, have not answered, so the counts may be too low.
	Partial bool `json:"partial,omitempty"`
	// Silent means that a whole worker has not answered. A thread that is only late contributes its previous report.
	Silent bool `json:"-"`
}

// Backlog asks a module's running workers for the backlog of the module's topologies. The first result holds each
// topology's total, and the second holds the lag per partition. Both are empty if no worker is available.
func Backlog(ctx context.Context, c *client.Opened, m *meta.Module) ([]Topology, []Lag) {
	if m.Now() == nil || !slices.ContainsFunc(m.Now().Workers, Available) {
		return []Topology{}, []Lag{}
	}
	ctx, cancel := context.WithTimeout(ctx, Answers)
	defer cancel()
	reported := make(chan []telemetry.Worker, 1)
	go func() {
		only := &meta.State{Modules: map[string]*meta.Module{m.Name: m}}
		reported <- c.Telemetry(ctx, only, func(_ *meta.Module, w meta.Worker) bool { return Available(w) })
	}()
	p, err := Within(ctx, func() (*task.Program, error) { return c.Program(m.Name) })
	reports, lags := <-reported, []Lag{}
	if err == nil {
		lags = LagsOf(ctx, c, p, reports)
	}
	topologies := topologiesOf(m, reports)
	for i := range topologies {
		addMirrors(&topologies[i], TopologyLags(lags, topologies[i].Name))
	}
	return topologies, lags
}

// addMirrors completes the backlog of a topology that reads a mirror. Unlike a worker's report, its lags have waited
// for a slow module, and show whether a part is unknown.
func addMirrors(t *Topology, lags []Lag) {
	total := int64(0)
	for _, l := range lags {
		total += l.Total
		t.Partial = t.Partial || l.MirrorOf != "" && l.Partial
	}
	if slices.ContainsFunc(lags, func(l Lag) bool { return l.MirrorOf != "" }) {
		t.Behind = max(t.Behind, total)
	}
}

// topologiesOf returns one entry for each of a module's topologies, with its counts summed over the workers' reports.
func topologiesOf(m *meta.Module, reports []telemetry.Worker) []Topology {
	out := []Topology{}
	answered, late := 0, false
	for _, w := range reports {
		if w.Threads == nil {
			continue
		}
		answered++
		sum := w.Sum()
		late = late || sum.Late
		for i, t := range w.Topologies {
			if i == len(out) {
				out = append(out, Topology{Topology: t})
			}
			out[i].Behind += sum.Topologies[i].Behind
			out[i].Running += sum.Topologies[i].Running
		}
	}
	for i := range out {
		out[i].Silent = answered < len(m.Now().Workers)
		out[i].Partial = out[i].Silent || late
	}
	return out
}
