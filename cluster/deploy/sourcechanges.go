package deploy

import (
	"context"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine"
)

// Reading is a topology that an update has ended or begun, or a source of one.
type Reading struct {
	Topology string `json:"topology"`
	// Depot is that of the source; without it, the whole topology is gone.
	Depot string `json:"depot,omitempty"`
	// Gone says that it reads no more. Else it is new, and reads what comes from now on.
	Gone bool `json:"gone"`
	// Left is how many records a topology that is gone had not processed, nil where its workers did not tell.
	Left *int64 `json:"left,omitempty"`
}

// counted is how often workers are asked how much a topology has left that is about to end.
const counted = 100 * time.Millisecond

// left counts what the topologies of a module have not processed, again and again until it is called: the workers end
// meanwhile, and the last that each has told counts. It returns nil where one of them has told nothing.
func (c *Cluster) left(ctx context.Context, s *meta.State, module string) func() map[string]int64 {
	ctx, cancel := context.WithCancel(ctx)
	over := make(chan struct{})
	told := make([]map[string]int64, len(s.Modules[module].Now().Workers))
	ask := func() {
		ctx, cancel := context.WithTimeout(ctx, status.Answers)
		defer cancel()
		of := func(m *meta.Module, _ meta.Worker) bool { return m.Name == module }
		for _, w := range c.Telemetry(ctx, s, of) {
			if w.Threads == nil {
				continue
			}
			told[w.Worker] = map[string]int64{}
			for i, t := range w.Sum().Topologies {
				told[w.Worker][w.Topologies[i].Name] = t.Behind
			}
		}
	}
	ask()
	go func() {
		defer close(over)
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(counted):
				ask()
			}
		}
	}()
	return func() map[string]int64 {
		cancel()
		<-over
		sum := map[string]int64{}
		for _, t := range told {
			if t == nil {
				return nil
			}
			for name, n := range t {
				sum[name] += n
			}
		}
		return sum
	}
}

// readings says what an update has changed, with what was left of the topologies that are gone.
func readings(r *engine.Readings, left map[string]int64) []Reading {
	var out []Reading
	for _, g := range r.Gone {
		one := Reading{Topology: g.Topology, Depot: g.Depot, Gone: true}
		if n, ok := left[g.Topology]; ok && g.Depot == "" {
			one.Left = &n
		}
		out = append(out, one)
	}
	for _, b := range r.New {
		out = append(out, Reading{Topology: b.Topology, Depot: b.Depot})
	}
	return out
}

// ends reports whether whole topologies are gone.
func ends(r *engine.Readings) bool {
	return slices.ContainsFunc(r.Gone, func(g engine.Reading) bool { return g.Depot == "" })
}
