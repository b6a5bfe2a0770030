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

// A requestHandler handles one client's requests. It counts the requests and their results against the worker's memory
// budget.
type requestHandler struct {
	w *Worker
	l *link.Link
	// size is the encoded size of the request that is being received. It is 0 for messages that the remote.Conn
	// generates locally.
	size atomic.Int64
	// sender caches the method value r.sendParts, to avoid an allocation for each request.
	sender func(task.Reply) task.SendParts
}

func newRequestHandler(w *Worker, l *link.Link) *requestHandler {
	r := &requestHandler{w: w, l: l}
	r.sender = r.sendParts
	return r
}

// deliver passes a request to its task. It blocks while the thread's inbox is full. The link's flow control then slows
// the client down.
func (r *requestHandler) deliver(m task.Message) {
	w, size, to := r.w, r.size.Swap(0), m.Dest()
	w.results.Limit(m, r.sender)
	w.fromClient(m)
	if in := w.inboxes[w.part.Program.ThreadOf(to)]; in != nil && size > 0 {
		in.add(int(size)+requestBytes, to, w.part.Deliver)
	}
}

// TryReceive implements link.Immediate and must not block. Delivery to a full inbox blocks, so TryReceive returns false
// if the message would make any inbox more than half full.
func (c *caller) TryReceive(l *link.Link, message []byte) bool {
	for _, in := range c.w.inboxes {
		if in.received.Load()-in.handled.Load()+int64(len(message)) > in.limit/2 {
			return false
		}
	}
	c.Receive(l, [][]byte{message})
	return true
}

func (r *requestHandler) sendParts(to task.Reply) task.SendParts {
	return func(parts [][]byte, onSent func()) {
		if r.w.isDefunct() {
			onSent()
			return
		}
		if err := r.l.SendParts(slices.Insert(parts, 0, remote.AnswerPrefix(to))); err != nil {
			to.Answer(nil, err)
		}
		if r.l.Waiting() <= maxUncountedBytes {
			onSent()
			return
		}
		go func() {
			awaitDelivery(r.w.alive, r.l)
			onSent()
		}()
	}
}

const (
	// maxUncountedBytes is how many bytes of results may be on their way to a client without counting against the
	// worker's memory budget.
	maxUncountedBytes = 256 << 10
	// A result counts against the memory budget until it is delivered, so a slow client could block other selects. To
	// prevent that, a result stops counting when its transfer stalls for stallTimeout, or takes longer than
	// deliveryTimeout in total. The worker may then exceed its budget.
	stallTimeout, deliveryTimeout = 2 * time.Second, 10 * time.Second
)

// awaitDelivery returns when a client has received its results, has disconnected, or takes too long.
func awaitDelivery(ctx context.Context, l *link.Link) {
	for range deliveryTimeout / stallTimeout {
		before := l.Waiting()
		limited, cancel := context.WithTimeout(ctx, stallTimeout)
		err := l.Room(limited, maxUncountedBytes)
		cancel()
		if !errors.Is(err, context.DeadlineExceeded) || l.Waiting() == before {
			return
		}
	}
}

// useBudget sets up the memory limits for a module with the given total number of threads. It returns the number of
// threads that run in this worker.
func (w *Worker) useBudget(threads int) (localThreads int) {
	layout := placement.Layout{Threads: max(threads, 1), Workers: max(w.cfg.Workers, 1)}
	var local []int
	for t := range layout.Threads {
		if layout.WorkerOf(t) == w.cfg.Worker {
			local = append(local, t)
		}
	}
	w.results, w.inboxes = w.cfg.Memory.resultLimits(), map[int]*inbox{}
	for _, t := range local {
		w.inboxes[t] = newInbox(w.cfg.Memory.inboxLimit(len(local)))
	}
	return max(len(local), 1)
}

func (w *Worker) endBackpressure() {
	for _, in := range w.inboxes {
		in.disable()
	}
}
