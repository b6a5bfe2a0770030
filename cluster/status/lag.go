package status

import (
	"context"
	"errors"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Lag is the number of records that a topology has not processed yet, in each partition of one depot.
type Lag struct {
	Topology string `json:"topology"`
	Depot    string `json:"depot"`
	// MirrorOf is the module that owns the depot, if Depot is a mirror.
	MirrorOf string `json:"mirror_of,omitempty"`
	// Partitions holds the lag of each partition. A nil element means that the lag is unknown. For a mirror, the slice
	// is empty while the module in MirrorOf is unavailable.
	Partitions []*int64 `json:"partitions"`
	// Total is the sum of the known lags. Partial is set if the lag of any partition is unknown.
	Total   int64 `json:"total"`
	Partial bool  `json:"partial,omitempty"`
}

// Depots is an interface for looking up the offsets of a depot's partitions. *client.Opened implements it.
type Depots interface {
	Partitions(ctx context.Context, module, depot string) ([]engine.Partition, error)
}

// LagsOf uses the workers' reports to compute how far each topology lags behind each depot that it reads. Tick depots
// are left out. If a depot belongs to another module, LagsOf asks c for the depot's end offsets.
func LagsOf(ctx context.Context, c Depots, p *task.Program, reports []telemetry.Worker) []Lag {
	measured, progress := progressOf(reports)
	ends := map[int][]engine.Partition{} // the offsets of mirrored depots, keyed by index in p.Depots
	out := []Lag{}
	add := func(topology string, sources []task.Source) {
		for _, name := range Reads(p, sources) {
			i := slices.IndexFunc(p.Depots, func(d task.Depot) bool { return d.Name == name })
			d := p.Depots[i]
			l, entries := Lag{Topology: topology, Depot: name}, progress[[2]string{topology, name}]
			switch {
			case d.Every > 0:
				continue
			case d.Mirror == nil:
				l.Partitions = ownLag(p.Partitions(d.Global), measured, entries)
			default:
				// Request each mirror's offsets once. If the request fails, ends[i] stays empty and the lag is reported
				// as unknown.
				if _, asked := ends[i]; !asked {
					ends[i], _ = Within(ctx, func() ([]engine.Partition, error) {
						return c.Partitions(ctx, d.Mirror.Module, d.Mirror.Object)
					})
				}
				l.MirrorOf, l.Partitions = d.Mirror.Module, mirrorLag(ends[i], entries)
			}
			l.Partial = len(l.Partitions) == 0 || slices.Contains(l.Partitions, nil)
			for _, n := range l.Partitions {
				if n != nil {
					l.Total += *n
				}
			}
			out = append(out, l)
		}
	}
	for _, t := range p.Streams {
		add(t.Name, t.Sources)
	}
	for _, t := range p.Microbatches {
		add(t.Name, t.Sources)
	}
	return out
}

// progressOf returns the set of tasks that have reported their current lag. It also returns the reported lags, keyed by
// topology name and depot name.
func progressOf(reports []telemetry.Worker) (measured map[int]bool, entries map[[2]string][]task.SourceLag) {
	measured, entries = map[int]bool{}, map[[2]string][]task.SourceLag{}
	for _, w := range reports {
		for _, th := range w.Threads {
			if th.Late {
				continue
			}
			for _, t := range th.Tasks {
				measured[t.Task] = true
			}
			for _, l := range th.Lags {
				key := [2]string{w.Topologies[l.Topology].Name, w.Depots[l.Depot]}
				entries[key] = append(entries[key], l)
			}
		}
	}
	return measured, entries
}

func ownLag(partitions int, measured map[int]bool, entries []task.SourceLag) []*int64 {
	out := make([]*int64, partitions)
	for i := range out {
		if measured[i] {
			out[i] = new(int64)
		}
	}
	for _, l := range entries {
		if l.Partition < partitions && out[l.Partition] != nil {
			*out[l.Partition] += l.Behind
		}
	}
	return out
}

func mirrorLag(ends []engine.Partition, entries []task.SourceLag) []*int64 {
	out := make([]*int64, len(ends))
	for _, l := range entries {
		if l.Partition >= len(ends) || ends[l.Partition].Err != nil {
			continue
		}
		if out[l.Partition] == nil {
			out[l.Partition] = new(int64)
		}
		*out[l.Partition] += max(0, ends[l.Partition].End-l.Processed)
	}
	return out
}

// TopologyLags returns the lags of one topology.
func TopologyLags(all []Lag, topology string) []Lag {
	return slices.DeleteFunc(append([]Lag{}, all...), func(l Lag) bool { return l.Topology != topology })
}

// DepotLags returns the lags of the topologies that read one depot.
func DepotLags(all []Lag, depot string) []Lag {
	return slices.DeleteFunc(append([]Lag{}, all...), func(l Lag) bool { return l.Depot != depot })
}

// Within returns the result of f, but stops waiting when ctx is done. It is for calls that can block on an unresponsive
// worker.
func Within[A any](ctx context.Context, f func() (A, error)) (A, error) {
	type result struct {
		a   A
		err error
	}
	done := make(chan result, 1)
	go func() {
		a, err := f()
		done <- result{a, err}
	}()
	select {
	case r := <-done:
		return r.a, r.err
	case <-ctx.Done():
		var none A
		return none, errors.New("the module's workers have not responded yet")
	}
}
