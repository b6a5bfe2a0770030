package rest

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Depot is a depot with the offset ranges of its partitions.
type Depot struct {
	Module string `json:"module"`
	status.Object
	Tick       bool        `json:"tick"` // true for a tick depot, which stores no records
	Partitions []Partition `json:"partitions"`
	// Lags holds the per-partition backlog of each topology that reads this depot. Topologies of other modules are not
	// included.
	Lags []status.Lag `json:"partition_lag"`
}

// Partition is the offset range of a depot partition. Start is inclusive and End is exclusive.
type Partition struct {
	Partition int   `json:"partition"`
	Start     int64 `json:"start"`
	End       int64 `json:"end"`
	// Silent holds an error message if the partition's worker did not respond.
	Silent string `json:"silent,omitempty"`
}

func (a *apiRequest) depot() (any, error) {
	p, err := a.program()
	if err != nil {
		return nil, err
	}
	name := a.r.PathValue("name")
	i := slices.IndexFunc(p.Depots, func(d task.Depot) bool { return d.Name == name && d.Mirror == nil })
	if i < 0 {
		return nil, status.NoObject(p, "depot", name)
	}
	d := &p.Depots[i]
	out := Depot{Module: p.Name, Object: status.Object{Name: name, Partitioner: d.By, Global: d.Global}, Tick: d.Every > 0}
	if out.Partitions, out.Lags = []Partition{}, []status.Lag{}; out.Tick {
		return out, nil
	}
	lags := make(chan []status.Lag, 1)
	go func() {
		var all []status.Lag
		if seen, err := a.state(false); err == nil && seen.State.Modules[p.Name] != nil {
			_, all = status.Backlog(a.ctx, a.c, seen.State.Modules[p.Name])
		}
		lags <- status.DepotLags(all, name)
	}()
	ctx, cancel := context.WithTimeout(a.ctx, status.Answers)
	defer cancel()
	ps, err := a.c.Partitions(ctx, p.Name, name)
	for i, at := range ps {
		one := Partition{Partition: i, Start: at.Start, End: at.End}
		switch {
		case errors.Is(at.Err, context.DeadlineExceeded):
			one.Silent = fmt.Sprintf("the worker did not respond within %v", status.Answers)
		case at.Err != nil:
			one.Silent = at.Err.Error()
		}
		out.Partitions = append(out.Partitions, one)
	}
	out.Lags = <-lags
	return out, err
}

// PState describes a PState, and includes the first elements of one partition.
type PState struct {
	Module string `json:"module"`
	status.Object
	Topology   string    `json:"topology"` // the topology that writes the PState
	Partitions int       `json:"partitions"`
	Partition  int       `json:"partition"`
	Elements   []Element `json:"elements"`
	More       bool      `json:"more"` // true if the partition has more elements than are listed
}

// Element is an entry of a PState partition. Key is unset if the PState holds a single value. The Cut field is true if
// the entry was truncated.
type Element struct {
	Key   any  `json:"key"`
	Value any  `json:"value"`
	Cut   bool `json:"cut"`
}

// The preview of a PState partition shows at most maxElements elements. Each is truncated to about maxElementBytes of
// printed text.
const (
	maxElements     = 100
	maxElementBytes = 1_000
)

func (a *apiRequest) pstate() (any, error) {
	p, err := a.program()
	if err != nil {
		return nil, err
	}
	name := a.r.PathValue("name")
	i := slices.IndexFunc(p.PStates, func(s task.PState) bool { return s.Name == name && s.Mirror == nil })
	if i < 0 {
		return nil, status.NoObject(p, "PState", name)
	}
	s := &p.PStates[i]
	out := PState{
		Module: p.Name, Object: status.Object{Name: name, Schema: s.Schema.String(), Global: s.Global, Private: s.Private},
		Topology: p.Topology(s.Owner).Name, Partitions: p.Partitions(s.Global), Elements: []Element{},
	}
	if out.Partition, err = a.intParam("partition", 0); err != nil || s.Private {
		return out, err
	}
	g, err := a.c.Preview(a.ctx, p.Name, name, out.Partition, maxElements, maxElementBytes)
	if err != nil {
		return nil, err
	}
	for _, e := range g.Elems {
		// Remove the truncation markers from the values, because the Cut field already reports the truncation.
		k, v := value.Unmarked(e.Key), value.Unmarked(e.Value)
		out.Elements = append(out.Elements, Element{value.JSON(k), value.JSON(v), e.Cut})
	}
	out.More = g.More
	return out, nil
}
