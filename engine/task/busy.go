package task

import (
	"fmt"
	"sync/atomic"
)

// Busy says what holds a thread whose turn does not end.
type Busy struct {
	Task int `json:"task"`
	// Topology is "" for a function in a path of a client.
	Topology string `json:"topology,omitempty"`
	// Depot is "" where it is not known which record it is, as in a microbatch.
	Depot     string `json:"depot,omitempty"`
	Partition int    `json:"partition"`
	Offset    int64  `json:"offset"`
	// Migrating is the depot or PState whose migration has called the function, and Migration its id; "" for another
	// function.
	Migrating string `json:"migrating,omitempty"`
	Migration string `json:"migration,omitempty"`
}

func (b Busy) String() string {
	s := fmt.Sprintf("task %d", b.Task)
	if b.Migrating != "" {
		return s + fmt.Sprintf(", migration %q of %s", b.Migration, b.Migrating)
	}
	if b.Topology != "" {
		s += ", topology " + b.Topology
	}
	if b.Depot != "" {
		s += fmt.Sprintf(", record at offset %d in partition %d of %s", b.Offset, b.Partition, b.Depot)
	}
	return s
}

// doing is the event that a thread runs, for others to see while it does not end.
type doing struct {
	// where has the task in its first 12 bits, that of the root in 12, one more than the topology in 16 and the source
	// in 24.
	where  atomic.Uint64
	offset atomic.Int64
}

func (d *doing) begin(task int, p *topologyBase, r Root) {
	w := uint64(task) << 52
	if p != nil {
		w |= uint64(r.Task)<<40 | uint64(uint16(p.index+1))<<24 | uint64(r.Key.Source)&(1<<24-1)
	}
	d.where.Store(w)
	d.offset.Store(r.Key.Offset)
}

// busy tells it to people.
func (d *doing) busy(p *Program) Busy {
	w := d.where.Load()
	b := Busy{Task: int(w >> 52)}
	i := int(w>>24&(1<<16-1)) - 1
	if i < 0 || i >= p.topologies() {
		return b
	}
	b.Topology = p.Topology(i).Name
	if i >= len(p.Streams) {
		return b
	}
	if n := int(w & (1<<24 - 1)); n < len(p.Streams[i].Sources) {
		if o := p.Depots[p.Streams[i].Sources[n].Depot]; o.Mirror == nil && o.Every == 0 {
			b.Depot, b.Partition, b.Offset = o.Name, int(w>>40&(1<<12-1)), d.offset.Load()
		}
	}
	return b
}

// Busy describes the event that the thread is running. It is safe to call from any goroutine.
func (th *Thread) Busy() Busy {
	for i, t := range th.tasks {
		if t == nil {
			continue
		}
		for _, p := range t.pstates {
			if p == nil {
				continue
			}
			if m := p.Running(); m != nil {
				return Busy{Task: i, Migrating: p.Definition().Name, Migration: m.ID}
			}
		}
		for d, p := range t.depots {
			if p == nil {
				continue
			}
			if m := p.Running(); m != nil {
				return Busy{Task: i, Migrating: th.env.Program.Depots[d].Name, Migration: m.ID}
			}
		}
	}
	return th.doing.busy(th.env.Program)
}
