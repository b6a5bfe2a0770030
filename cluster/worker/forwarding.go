package worker

import (
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// A depot's migration can move an append of the module's own topology to another worker. The link between two workers
// would not resend it after a restart, so forwardingTransport sends it as a client does, and through the outbox. All
// ack levels take that path, which keeps them in order.
type forwardingTransport struct {
	task.Transport
	own task.Sender
}

// Send implements task.Transport.
func (t forwardingTransport) Send(thread int, ms []task.Message) {
	first := 0
	for i, m := range ms {
		// Another module's append has an ID, and that module resends it.
		if a, ok := m.(*task.Append); ok && a.By != "" && a.ID.Client == 0 {
			t.Transport.Send(thread, ms[first:i])
			t.own.Send(m)
			first = i + 1
		}
	}
	t.Transport.Send(thread, ms[first:])
}

// isSibling reports whether a client's link comes from the forwardingTransport of another worker of this module.
func (w *Worker) isSibling(l *link.Link) bool {
	for i := range w.peers {
		if l.Peer().ID == client.WorkerID(w.cfg.Instance, i) {
			return true
		}
	}
	return false
}

// serves reports whether a leaving worker still serves a client. While all workers of the module finish their records,
// those may be waiting for forwarded appends.
func (w *Worker) serves(l *link.Link) bool { return w.allDraining.Load() && w.isSibling(l) }
