package worker

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine/placement"
	"github.com/ramaworkshop/ramaworkshop/engine/remote"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// requests applies the worker's memory budget to one client's requests and results.
type requests struct {
	w *Worker
	l *link.Link
	// size is the encoded size of the request that is being received. It is 0 for messages that the remote.Conn
	// generates locally.
	size atomic.Int64
	// sender caches the method value r.sendParts, to avoid an allocation for each request.
	sender func(task.Reply) task.SendParts
}

func newRequests(w *Worker, l *link.Link) *requests {
	r := &requests{w: w, l: l}
	r.sender = r.sendParts
	return r
}

// take passes a request to its task. It blocks while the thread's inbox is full, which slows the client down through
// the link's flow control.
func (r *requests) take(m task.Message) {
	w, size, to := r.w, r.size.Swap(0), m.Dest()
	w.results.Limit(m, r.sender)
	w.fromClient(m)
	if in := w.inboxes[w.part.Program.ThreadOf(to)]; in != nil && size > 0 {
		in.add(int(size)+requestBytes, to, w.part.Deliver)
	}
}

// TryReceive implements link.Immediate, so it must not block. A full inbox would block it. It therefore declines the
// message if any inbox would become more than half full.
func (c *caller) TryReceive(l *link.Link, message []byte) bool {
	for _, in := range c.w.inboxes {
		if in.received.Load()-in.handled.Load()+int64(len(message)) > in.limit/2 {
			return false
		}
	}
	c.Receive(l, [][]byte{message})
	return true
}

func (r *requests) sendParts(to task.Reply) task.SendParts {
	return func(parts [][]byte, sent func()) {
		if r.w.ended() {
			sent()
			return
		}
		if err := r.l.SendParts(slices.Insert(parts, 0, remote.AnswerPrefix(to))); err != nil {
			to.Answer(nil, err)
		}
		if r.l.Waiting() <= fewBytes {
			sent()
			return
		}
		go func() {
			awaitDelivery(r.w.alive, r.l)
			sent()
		}()
	}
}

const (
	// fewBytes is an allowance for each client's undelivered results. Up to this size, they do not count against the
	// worker's memory budget.
	fewBytes = 256 << 10
	// A large result occupies part of the memory budget until it is delivered, which can block other selects. These
	// timeouts limit that wait: stalledClient if the delivery makes no progress, and slowClient in total. After a
	// timeout, the other selects proceed, even if the worker then exceeds its budget.
	stalledClient, slowClient = 2 * time.Second, 10 * time.Second
)

// awaitDelivery returns when a client has received its results, has disconnected, or takes too long.
func awaitDelivery(ctx context.Context, l *link.Link) {
	for range slowClient / stalledClient {
		before := l.Waiting()
		limited, cancel := context.WithTimeout(ctx, stalledClient)
		err := l.Room(limited, fewBytes)
		cancel()
		if !errors.Is(err, context.DeadlineExceeded) || l.Waiting() == before {
			return
		}
	}
}

// useBudget sets up the memory limits for a module with the given total number of threads. It returns the number of
// threads that run in this worker.
func (w *Worker) useBudget(threads int) (here int) {
	layout := placement.Layout{Threads: max(threads, 1), Workers: max(w.cfg.Workers, 1)}
	var local []int
	for t := range layout.Threads {
		if layout.WorkerOf(t) == w.cfg.Worker {
			local = append(local, t)
		}
	}
	w.results, w.inboxes = w.cfg.Memory.results(), map[int]*inbox{}
	for _, t := range local {
		w.inboxes[t] = newInbox(w.cfg.Memory.inbox(len(local)))
	}
	return max(len(local), 1)
}

func (w *Worker) endBackpressure() {
	for _, in := range w.inboxes {
		in.disable()
	}
}
