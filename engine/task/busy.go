package task

import (
	"fmt"
	"sync/atomic"
	"time"
)

// BlockedAfter is how long one event must run before its thread counts as blocked.
const BlockedAfter = 2 * time.Second

// Busy describes the event that a task thread is running.
type Busy struct {
	Task int `json:"task"`
	// Topology is the name of the event's topology. It is "" if the thread is running a client's read.
	Topology string `json:"topology,omitempty"`
	// Depot names the depot of the record that is being processed. It is "" if the record is unknown, as in a
	// microbatch.
	Depot     string `json:"depot,omitempty"`
	Partition int    `json:"partition"`
	Offset    int64  `json:"offset"`
	// If the thread is running a migration function, Migrating names the depot or PState that is being migrated, and
	// Migration is the migration's ID. Otherwise both are "".
	Migrating string `json:"migrating,omitempty"`
	Migration string `json:"migration,omitempty"`
	// For is how long the event has been running. It is measured from the start of the turn, because a turn begins no
	// event after its first few milliseconds.
	For time.Duration `json:"for,omitempty"`
}

// Blocked reports whether the event has run for so long that its thread counts as blocked. Every view and message uses
// this definition.
func (b Busy) Blocked() bool { return b.For >= BlockedAfter }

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

// The doing type identifies the event that a thread is running. Other goroutines read these fields to find out why the
// thread is blocked.
type doing struct {
	// packed holds four numbers, from the high bits down:
	//  - 12 bits: the task that runs the event
	//  - 12 bits: the task on which processing of the record began
	//  - 16 bits: the topology's index plus one, or 0 for no topology
	//  - 24 bits: the index of the topology's source
	packed atomic.Uint64
	offset atomic.Int64
}

func (d *doing) begin(task int, p *topologyBase, r Root) {
	w := uint64(task) << 52
	if p != nil {
		w |= uint64(r.Task)<<40 | uint64(uint16(p.index+1))<<24 | uint64(r.Key.Source)&(1<<24-1)
	}
	d.packed.Store(w)
	d.offset.Store(r.Key.Offset)
}

// describe unpacks d into a Busy, which describes the thread's current event.
func (d *doing) describe(p *Program) Busy {
	w := d.packed.Load()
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
	b := th.runningEvent()
	b.For = th.TurnDuration()
	return b
}

func (th *Thread) runningEvent() Busy {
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
	return th.doing.describe(th.env.Program)
}
