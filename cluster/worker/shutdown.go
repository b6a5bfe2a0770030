package worker

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine/remote"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
)

// FlushTimeout is how long after the start of a shutdown a worker still waits for the answers to its NoAck appends.
const FlushTimeout = 12 * time.Second

// Leave shuts the worker down gracefully: it finishes the in-flight events, and redirects pending requests to the
// worker's successor. Set peersStay if the module's other workers keep running. If Leave returns sched.ErrEndless, the
// process must exit.
func (w *Worker) Leave(ctx context.Context, peersStay bool) error {
	deadline := time.Now().Add(FlushTimeout)
	w.endBackpressure()
	w.allDraining.Store(!peersStay)
	w.pauseClients(ctx)
	w.dialPeers(ctx)
	err := w.engine.Leave(ctx, w.module, peersStay)
	w.allDraining.Store(false)
	// An append that is saved without its answer can be resent only while its receipt lives.
	for w.outbox.bytes.Load() > 0 && w.others.AwaitsAppends() && time.Now().Before(deadline) && ctx.Err() == nil {
		time.Sleep(time.Millisecond)
	}
	err = errors.Join(err, w.outbox.save())
	// This worker may be in the middle of copying its data to other workers. Finish those copies only if the threads
	// stopped cleanly. After an error, a thread may still be writing.
	if err == nil {
		err = w.finishCopies(ctx)
	}
	w.pauseClients(ctx) // again, for clients that connected in the meantime
	// Wait for each link to send its queued messages. A link to a peer that has exited may never finish, so limit the
	// wait.
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	for _, l := range w.host.Links() {
		_ = l.Room(ctx, 0)
	}
	if errors.Is(err, sched.ErrEndless) { // skip w.Close, which would wait for the stuck thread
		w.cancel()
		w.disconnect()
		w.outbox.dropUnsaved()
		w.host.Close()
		return err
	}
	return errors.Join(err, w.Close())
}

// dialPeers opens the links that a worker lacks if it has only just started. Without them, its peers would not learn
// that it has finished its work, and would wait for their time limits.
func (w *Worker) dialPeers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	for i, p := range w.peers {
		if p == nil || p.dialed() {
			continue
		}
		place, err := w.others.Place(ctx, w.module, 0)
		if err != nil || place.Instance != w.cfg.Instance {
			return
		}
		if i < len(place.Workers) && place.Workers[i].Address != "" {
			p.setLocation(place.Workers[i])
		}
	}
}

// pauseClients asks the clients to stop sending, and waits up to a second for their confirmations.
func (w *Worker) pauseClients(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	w.mu.Lock()
	w.leaving = true
	clients := maps.Clone(w.clients)
	w.mu.Unlock()
	maps.DeleteFunc(clients, func(_ *remote.Conn, l *link.Link) bool { return w.serves(l) })
	for c := range clients {
		c.Hold()
	}
	for c := range clients {
		select {
		case <-c.Held():
		case <-ctx.Done():
		}
	}
}

// Destroy removes the module from this worker, and deletes the module's data on this worker. It then closes the worker.
func (w *Worker) Destroy(ctx context.Context) error {
	if err := w.engine.Destroy(ctx, w.module); err != nil {
		return err
	}
	return w.Close()
}

// Close stops the worker immediately. Its data is kept.
func (w *Worker) Close() error {
	w.cancel()
	w.endBackpressure()
	w.goroutines.Wait()
	w.disconnect()
	var err error
	if w.engine != nil {
		err = w.engine.Close()
	}
	w.outbox.dropUnsaved()
	w.host.Close()
	return err
}
