package remote

import (
	"github.com/ramaworkshop/ramaworkshop/engine/placement"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Threads is the transport that a worker uses to reach task threads in the other workers of its module. Conns[i] is the
// connection to worker i, and Conns[Self] is nil.
type Threads struct {
	Self  int
	Conns []*Conn

	sentQuiet bool
}

var _ task.Transport = (*Threads)(nil)

func (t *Threads) workerOf(thread int) int {
	return placement.Layout{Workers: len(t.Conns)}.WorkerOf(thread)
}

// IsLocal implements task.Transport.
func (t *Threads) IsLocal(thread int) bool { return t.workerOf(thread) == t.Self }

// Quiet implements task.Transport.
func (t *Threads) Quiet() bool {
	all := true
	for _, c := range t.Conns {
		if c != nil && !t.sentQuiet {
			c.Quiet()
		}
		all = all && (c == nil || c.IsQuiet())
	}
	t.sentQuiet = true
	return all
}

// Send implements task.Transport.
func (t *Threads) Send(thread int, ms []task.Message) {
	c := t.Conns[t.workerOf(thread)]
	for _, m := range ms {
		c.Send(m)
	}
}
