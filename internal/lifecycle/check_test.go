//go:build medium

package lifecycle

import (
	"fmt"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// audit returns a module that reads Shop's depot through a mirror, in a stream and in a microbatch topology.
var audit = sync.OnceValue(func() *engine.Module {
	m, err := ramabridge.Module(Module("Audit", func(setup *Setup, topologies *Topologies) {
		setup.MirrorDepot("*orders", "Shop", "*in")
		setup.SetOption("", "topology.microbatch.poll.new.data.frequency.millis", 5)
		source := SourceOptions{Depot: "*orders", StartFrom: Beginning}
		s := topologies.Stream("seen")
		s.DeclarePState("$$seen", MapSchema(Long, Long), Global)
		s.SourceWith(source, Keys("*id"), GlobalPartition(), LocalTransform("$$seen", Key("*id"), TermVal(1)))
		mb := topologies.Microbatch("copies")
		mb.DeclarePState("$$copies", MapSchema(Long, Long), Global)
		mb.SourceWith(source, "%batch", Invoke("%batch").Out(Keys("*id")), GlobalPartition(),
			LocalTransform("$$copies", Key("*id"), NilToVal(0), Term(ops.Inc)))
	}))
	if err != nil {
		panic(err)
	}
	return m
})

// check ends the faults, waits until all work is done, and compares everything with the model.
func (r *run) check() error {
	defer r.cluster.calm()()
	if err := r.awaitAppends(func(*version) bool { return true }); err != nil {
		return err
	}
	return r.cluster.eventually(func() error {
		copies, err := r.readDepot()
		if err != nil {
			return err
		}
		for _, x := range r.running.Indexes {
			for key := range names {
				got, err := r.query(x, key)
				if err != nil {
					return err
				}
				if want := r.result(x, key, func(id int) int { return copies[id] }); got != want {
					return fmt.Errorf("$$%s has %d for %s, want %d", x.Name(), got, name(key), want)
				}
				r.floors[lookup{x.Name(), key}] = ordersIn(got)
			}
		}
		return r.checkMirror(copies)
	})
}

// readDepot returns how often the depot has each order.
func (r *run) readDepot() ([]int, error) {
	copies := make([]int, len(r.orders))
	for partition := range r.setup.tasks {
		offsets, err := r.cluster.PartitionInfo(r.ctx, "Shop", "*in", partition)
		if err != nil {
			return nil, err
		}
		records, err := r.cluster.Read(r.ctx, "Shop", "*in", partition, 0, offsets.End)
		if err != nil {
			return nil, err
		}
		for _, record := range records {
			id, err := r.identify(record)
			if err != nil {
				return nil, err
			}
			copies[id]++
		}
	}
	for id, o := range r.orders {
		if copies[id] < o.stored || copies[id] > o.sent {
			return nil, fmt.Errorf("the depot has order %d %d times; it was sent %d times and acknowledged %d times",
				id, copies[id], o.sent, o.stored)
		}
	}
	return copies, nil
}

func (r *run) query(x index, key int) (int, error) {
	v, err := r.cluster.Invoke(r.ctx, "Shop", x.Kind, []any{name(key)})
	n, _ := v.(int64)
	return int(n), err
}

func (r *run) checkMirror(copies []int) error {
	if !r.setup.mirror {
		return nil
	}
	all, err := ramabridge.Path([]Nav{All})
	if err != nil {
		return err
	}
	for _, pstate := range []string{"$$seen", "$$copies"} {
		entries, err := r.cluster.Select(r.ctx, "Audit", pstate, all, nil)
		if err != nil {
			return err
		}
		got := make([]int, len(copies))
		for _, e := range entries {
			pair := e.(*value.List)
			got[pair.At(0).(int64)] = int(pair.At(1).(int64))
		}
		for id, want := range copies {
			if pstate == "$$seen" {
				want = min(want, 1)
			}
			if got[id] < want || got[id] > want && !r.orders[id].rewound {
				return fmt.Errorf("the mirror's %s has order %d %d times, want %d", pstate, id, got[id], want)
			}
		}
	}
	return nil
}
