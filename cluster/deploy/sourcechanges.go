package deploy

import (
	"context"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine"
)

// A Reading describes one change that an update makes to a topology: adding a depot subscription, removing a
// subscription, or removing the whole topology.
type Reading struct {
	Topology string `json:"topology"`
	// Depot is the depot whose subscription was added or removed. It is empty if the whole topology was removed.
	Depot string `json:"depot,omitempty"`
	// Gone is true for a removal, and false for a new subscription. A new subscription reads only the records appended
	// after the update.
	Gone bool `json:"gone"`
	// Left is the number of records that a removed topology left unprocessed. It is nil if the number is unknown.
	Left *int64 `json:"left,omitempty"`
}

const backlogPollInterval = 100 * time.Millisecond

// watchBacklog starts polling each topology's backlog of unprocessed records, if the update removes a topology. This
// lets the update report that topology's backlog even after the old workers have exited.
//
// Call the returned function to stop polling and get the latest backlogs, by topology. The map is nil if any worker
// never responded.
func (c *Cluster) watchBacklog(ctx context.Context, u *preparedUpdate) func() map[string]int64 {
	if !removesTopology(u.Readings) {
		return func() map[string]int64 { return nil }
	}
	s, module := u.state, u.name
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	backlogs := make([]map[string]int64, len(s.Modules[module].Now().Workers))
	poll := func() {
		ctx, cancel := context.WithTimeout(ctx, status.Answers)
		defer cancel()
		inModule := func(m *meta.Module, _ meta.Worker) bool { return m.Name == module }
		for _, w := range c.Telemetry(ctx, s, inModule) {
			if w.Threads == nil {
				continue
			}
			backlogs[w.Worker] = map[string]int64{}
			for i, t := range w.Sum().Topologies {
				backlogs[w.Worker][w.Topologies[i].Name] = t.Behind
			}
		}
	}
	poll()
	go func() {
		defer close(done)
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(backlogPollInterval):
				poll()
			}
		}
	}()
	return func() map[string]int64 {
		cancel()
		<-done
		sum := map[string]int64{}
		for _, t := range backlogs {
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

// sourceChanges lists the topologies and depot subscriptions that an update has removed or added. backlog holds each
// topology's number of unprocessed records.
func sourceChanges(r *engine.Readings, backlog map[string]int64) []Reading {
	var out []Reading
	for _, g := range r.Gone {
		change := Reading{Topology: g.Topology, Depot: g.Depot, Gone: true}
		if n, ok := backlog[g.Topology]; ok && g.Depot == "" {
			change.Left = &n
		}
		out = append(out, change)
	}
	for _, b := range r.New {
		out = append(out, Reading{Topology: b.Topology, Depot: b.Depot})
	}
	return out
}

// removesTopology reports whether the update removes an entire topology.
func removesTopology(r *engine.Readings) bool {
	return slices.ContainsFunc(r.Gone, func(g engine.Reading) bool { return g.Depot == "" })
}
