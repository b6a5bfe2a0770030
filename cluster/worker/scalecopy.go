package worker

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine/placement"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// When a module is scaled, each old worker sends its existing data to the new workers, and then forwards its later
// writes until it stops. These one-byte markers, sent between the batches of data, report the progress of that copy.
const (
	// caughtUp means that all data that existed when the copy began has been sent. The messages for verifying it follow
	// (see storage.Copy.Verify).
	caughtUp     = "c"
	copyComplete = "o" // the old worker has stopped, and the copy is complete
	// markerUnreadable means that the sender has a damaged file. One more message follows, with the error text.
	markerUnreadable = "u"
)

// outgoingCopy is a transfer of this worker's data to one new worker during scaling.
type outgoingCopy struct {
	*storage.Copy
	done chan struct{}
	// successor is the number of the module instance that receives the data.
	successor uint64
	// verify starts verifying the copied data.
	verify func()
	// outbox returns the saved appends of the copied tasks. They are sent last, and start with outboxPrefix.
	outbox func() [][]byte
}

// startCopy starts sending data to a new worker during scaling. The new worker's greeting lists the tasks to copy.
func (w *Worker) startCopy(l *link.Link, greeting client.Greeting) (link.Handler, error) {
	data, err := w.engine.Copy(w.module, greeting.Copy)
	if err != nil {
		return nil, err
	}
	c := &outgoingCopy{Copy: data, done: make(chan struct{}), successor: greeting.CopyFor}
	c.verify = func() { w.goroutines.Go(func() { data.Verify(w.alive) }) }
	c.outbox = func() [][]byte { return w.outbox.rowsFor(greeting.Copy) }
	w.mu.Lock()
	w.copies[c] = true
	w.mu.Unlock()
	w.goroutines.Go(func() { c.watch(l) })
	w.goroutines.Go(func() {
		defer close(c.done)
		defer c.Close()
		if err := c.send(w.alive, l); err != nil && w.alive.Err() == nil {
			w.cfg.Report(fmt.Errorf("stopped copying the data of module %s: %w", w.module, err))
		}
		w.mu.Lock()
		delete(w.copies, c)
		w.mu.Unlock()
	})
	return c, nil
}

// receiverTimeout is how long the receiving worker may stay disconnected before the copy is aborted. The timeout can be
// short, because scaling fails anyway if that worker is lost.
const receiverTimeout = 2 * time.Second

// watch aborts the copy if the receiver stays disconnected. A stalled copy would prevent this worker from writing and
// from shutting down.
func (c *outgoingCopy) watch(l *link.Link) {
	last := time.Now()
	for {
		select {
		case <-c.done:
			return
		case <-time.After(receiverTimeout / 10):
		}
		if l.Connected() {
			last = time.Now()
		} else if time.Since(last) > receiverTimeout {
			c.Close()
			l.Close()
			return
		}
	}
}

// Receive implements link.Handler.
func (c *outgoingCopy) Receive(*link.Link, [][]byte) {}

// Gone implements link.Handler. It aborts the copy.
func (c *outgoingCopy) Gone(*link.Link, error) { c.Close() }

func (c *outgoingCopy) send(ctx context.Context, l *link.Link) error {
	const maxInFlight = 4 << 20
	sentCaughtUp := false
	for {
		b, err := c.Next(ctx)
		if errors.Is(err, io.EOF) {
			for _, row := range c.outbox() {
				if err := l.Send(row); err != nil {
					l.Close()
					return err
				}
			}
			_ = l.Send(c.Checksum()) // the next Send reports any error
			if err = l.Send([]byte(copyComplete)); err == nil {
				// Wait until the receiver has handled all messages. An error is ignored, because the receiver closes
				// the link as soon as it has the whole copy.
				_ = l.Room(ctx, 0)
			}
			return err
		}
		if err == nil {
			err = l.Send(b)
		}
		if err == nil && c.Caught() && !sentCaughtUp {
			sentCaughtUp = true
			err = l.Send([]byte(caughtUp))
			c.verify()
		}
		if err == nil {
			err = l.Room(ctx, maxInFlight)
		}
		if errors.Is(err, storage.ErrCorrupt) {
			flushCtx, cancel := context.WithTimeout(ctx, receiverTimeout)
			_, _, _ = l.Send([]byte(markerUnreadable)), l.Send([]byte(err.Error())), l.Room(flushCtx, 0) // best effort
			cancel()
		}
		if err != nil {
			l.Close()
			return err
		}
	}
}

// During scaling, this worker copies its tasks' data to the new workers. finishCopies completes those copies, and waits
// until they have ended or ctx is done. This worker must already have stopped writing.
func (w *Worker) finishCopies(ctx context.Context) error {
	w.mu.Lock()
	copies := maps.Clone(w.copies)
	w.mu.Unlock()
	if w.cfg.Term != nil && len(copies) > 0 {
		successor := uint64(0)
		for c := range copies {
			successor = max(successor, c.successor)
		}
		if err := w.cfg.Term.SetNumber(Seal, successor); err != nil {
			return err
		}
	}
	for c := range copies {
		c.End()
	}
	for c := range copies {
		select {
		case <-c.done:
		case <-ctx.Done():
		}
	}
	return nil
}

// emptyStore returns an empty store to receive copied or restored data. The caller must close the store.
func (cfg Config) emptyStore() (*storage.DB, error) {
	if cfg.Term != nil {
		// A replicated worker gets only one attempt at a copy, so there is no leftover data to remove.
		return cfg.Term.Store, nil
	}
	if err := os.RemoveAll(cfg.Dir); err != nil { // remove the data of an earlier attempt
		return nil, err
	}
	return storage.Open(cfg.Memory.storeOptions(cfg.Dir))
}

// Before describes a module instance as it was before scaling. The new workers copy their data from this old instance.
type Before struct {
	Instance         uint64
	Threads, Workers int
}

// connectTimeout is the timeout for connecting to an old worker.
const connectTimeout = 10 * time.Second

// Fetch runs on a new worker during scaling, and copies the data of that worker's tasks from the old workers. It calls
// onCaughtUp once the existing data has been copied and verified. It then keeps copying new writes until the old
// workers have stopped.
func Fetch(ctx context.Context, cfg Config, module string, tasks, threads int, from Before, onCaughtUp func()) error {
	wanted := map[int][]int{} // the tasks to fetch from each old worker
	before := placement.Layout{Tasks: tasks, Threads: from.Threads, Workers: from.Workers}
	after := placement.Layout{Tasks: tasks, Threads: threads, Workers: cfg.Workers}
	for t := range tasks {
		if after.WorkerOfTask(t) == cfg.Worker {
			oldWorker := before.WorkerOfTask(t)
			wanted[oldWorker] = append(wanted[oldWorker], t)
		}
	}
	place, err := cfg.Where.Place(ctx, module, 0)
	if err != nil {
		return err
	}
	for oldWorker := range wanted {
		if place.Instance != from.Instance || oldWorker >= len(place.Workers) ||
			place.Workers[oldWorker].Address == "" {
			return fmt.Errorf("worker %d holds part of the data but is not running", oldWorker)
		}
	}
	db, err := cfg.emptyStore()
	if err != nil {
		return err
	}
	host := link.New(link.Options{
		Self: link.Peer{ID: client.WorkerID(cfg.Instance, cfg.Worker), Incarnation: cfg.Incarnation},
		Dial: cfg.Dial, Report: cfg.Report,
	})
	f := &incomingCopy{
		incomplete: len(wanted), catchingUp: len(wanted), onCaughtUp: onCaughtUp, result: make(chan error, 1),
	}
	var sources []*source
	for _, worker := range slices.Sorted(maps.Keys(wanted)) {
		s := &source{incomingCopy: f, worker: worker, intake: db.Intake(wanted[worker])}
		sources = append(sources, s)
		hello, _ := json.Marshal(client.Greeting{ // cannot fail
			Module: module, Instance: from.Instance, Identity: place.Identity, Copy: wanted[worker], CopyFor: cfg.Instance,
		})
		l := host.Dial(place.Workers[worker].Address, client.WorkerID(from.Instance, worker), hello, s)
		go func() { // do not wait forever for a worker that has exited
			ready, cancel := context.WithTimeout(ctx, connectTimeout)
			defer cancel()
			if err := l.Ready(ready); err != nil {
				f.end(err)
			}
		}()
	}
	select {
	case err = <-f.result:
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	host.Close()
	for _, s := range sources {
		s.intake.Close()
		if err == nil {
			err = writeRows(db, s.outbox)
		}
	}
	f.verifying.Wait()
	return errors.Join(err, db.Close())
}

// incomingCopy tracks the data that a new worker receives from all the old workers while a module is being scaled.
type incomingCopy struct {
	onCaughtUp func()
	result     chan error
	verifying  sync.WaitGroup

	mu sync.Mutex
	// These fields count old workers:
	//  - incomplete: those that may still send data, including new writes.
	//  - catchingUp: those whose existing data has not yet been copied and verified.
	incomplete, catchingUp int
}

// source receives the data of one old worker during scaling.
type source struct {
	*incomingCopy
	worker int
	intake *storage.Intake
	outbox [][]byte
	// The verified channel is closed when the verification has succeeded. It is nil until caughtUp arrives.
	verified chan struct{}
	done     bool
	damaged  bool // the old worker has reported a damaged file; the next message is the error text
}

// Receive implements link.Handler.
func (f *source) Receive(l *link.Link, messages [][]byte) {
	for _, b := range messages {
		if f.damaged {
			f.end(fmt.Errorf(`old worker %d cannot be copied because %s: %s; run "ramaworkshop verify" for the remedy`,
				f.worker, meta.DataDamaged, b))
			return
		}
		switch string(b) {
		case markerUnreadable:
			f.damaged = true
		case caughtUp:
			f.verified = make(chan struct{})
			f.verifying.Go(f.verify)
		case copyComplete:
			if f.unverified() {
				f.end(errors.New("a worker that holds the data stopped before the copy was verified"))
			}
			f.done = true
			l.Close()
			f.countDown(&f.incomplete, func() { f.end(nil) })
			return
		default:
			if bytes.HasPrefix(b, outboxPrefix) {
				f.outbox = append(f.outbox, bytes.Clone(b))
			} else if err := f.intake.Take(b); err != nil {
				f.end(err)
				l.Close()
				return
			}
		}
	}
}

func (f *source) verify() {
	if err := f.intake.Verified(); err != nil {
		f.end(err)
		return
	}
	close(f.verified)
	f.countDown(&f.catchingUp, f.onCaughtUp)
}

func (f *source) unverified() bool {
	select {
	case <-f.verified:
		return false
	default:
		return f.verified != nil
	}
}

// countDown decrements *n, and calls onZero if it reaches zero.
func (f *incomingCopy) countDown(n *int, onZero func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if *n--; *n == 0 {
		onZero()
	}
}

// Gone implements link.Handler.
func (f *source) Gone(_ *link.Link, cause error) {
	if !f.done {
		f.end(fmt.Errorf("lost the connection to a worker that holds the data: %w", cause))
	}
}

func (f *incomingCopy) end(err error) {
	select {
	case f.result <- err:
	default:
	}
}
