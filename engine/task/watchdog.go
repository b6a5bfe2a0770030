package task

import (
	"errors"
	"fmt"
	"maps"
	"sync/atomic"
	"time"
)

// stuck is how long a turn may take until somebody is told. Only a Go function in dataflow takes so long: the most
// common one asks the cluster, which waits for the thread that runs the function.
const stuck = 10 * time.Second

// ErrEndless is that of a Leave while a Go function in dataflow does not return: that ends only with its process.
var ErrEndless = errors.New("a Go function in dataflow has not returned")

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

// lookForStuck tells of threads whose turn has not ended since it looked before, once for each turn.
func (g *realPool) lookForStuck() {
	alive := false
	for _, w := range g.here {
		w.mu.Lock()
		alive = alive || !w.stopped
		tell := !w.waiting && !w.stopped && !w.stores() && w.seen == w.turns && w.told < w.turns
		if w.seen = w.turns; tell {
			w.told = w.turns
		}
		w.mu.Unlock()
		if tell && g.env.Print != nil {
			busy := w.th.Busy()
			do := "Calling the cluster from a function in dataflow causes a deadlock: read with Select instead, or run the " +
				"function with Async"
			if busy.Migrating != "" {
				do = "Fix the function and update the module; the migration resumes if its ID is unchanged"
			}
			g.env.Print(fmt.Sprintf("module %s: a Go function in dataflow has been running for %v and is blocking its task "+
				"thread (%v). %s\n", g.env.Program.Name, stuck, busy, do))
		}
	}
	if alive {
		g.watch.Reset(stuck)
	}
}

// Busy returns what holds the threads whose turn does not end within a time. It takes as long as the longest turn that
// runs, up to that time.
func (g *realPool) Busy(within time.Duration) []Busy {
	held := map[*threadLoop]int{} // with the turn that runs
	for _, w := range g.here {
		if turn := w.turn(); turn > 0 {
			held[w] = turn
		}
	}
	end := time.Now().Add(within)
	young := func() bool { // else all have run for so long already
		for w := range held {
			if w.th.TurnDuration() <= within {
				return true
			}
		}
		return false
	}
	for pause := time.Millisecond; young() && time.Now().Before(end); pause *= 2 {
		time.Sleep(min(pause, time.Until(end)))
		maps.DeleteFunc(held, func(w *threadLoop, turn int) bool { return w.turn() != turn })
	}
	var out []Busy
	for _, w := range g.here {
		if held[w] > 0 && !w.stores() {
			out = append(out, w.th.Busy())
		}
	}
	return out
}

// stores reports whether the dataflow of the turn has ended: what then takes time is the disk.
func (w *threadLoop) stores() bool { return w.fate.Load() == counts }

// turn is the number of the turn that runs, 0 for none.
func (w *threadLoop) turn() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.waiting || w.emptied {
		return 0
	}
	return w.turns
}
