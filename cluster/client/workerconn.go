package client

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine/remote"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// workerConn is the connection to one worker. When a module's workers change, the client builds a new routeTable, which
// may reuse existing connections.
type workerConn struct {
	Worker
	instance      uint64
	link          *link.Link
	catalog       chan []byte   // receives the worker's first message, which describes the module
	responded     chan struct{} // closed when the catalog arrives or the link fails
	respondedOnce sync.Once     // guards the closing of the responded channel
	conn          atomic.Pointer[remote.Conn]
	prog          *task.Program
	// appends counts the appends that are held for the connection or in flight on it. dropped is set when a newer route
	// table no longer uses the connection.
	appends atomic.Int64
	dropped atomic.Bool

	// The worker's first message is its catalog, which describes the module's objects. Later messages are buffered
	// until the catalog has been decoded. receiveMu guards the two fields below, and is held while a message is
	// handled.
	receiveMu  sync.Mutex
	buffered   [][]byte
	gotCatalog bool

	mu       sync.Mutex
	table    *routeTable
	closeErr error
	// held are the requests that wait for the link to reconnect. holding is set until all of them have been sent.
	held    []heldMessage
	holding bool
}

// responsive reports whether the worker has sent a message and is still connected.
func (w *workerConn) responsive() bool {
	if w == nil {
		return false
	}
	select {
	case <-w.responded:
		w.mu.Lock()
		defer w.mu.Unlock()
		return w.closeErr == nil
	default:
		return false
	}
}

// connectedTo reports whether w is an open connection to the given worker of the given module instance.
func (w *workerConn) connectedTo(instance uint64, worker Worker) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.closeErr == nil && w.instance == instance && w.Worker == worker
}

// awaitCatalog waits for the worker's first message, the catalog, which describes the module's objects.
func (w *workerConn) awaitCatalog(ctx context.Context) error {
	if w.conn.Load() != nil {
		return nil
	}
	select {
	case <-w.responded:
	case <-ctx.Done():
		return fmt.Errorf("the worker at %s did not respond: %w", w.Address, ctx.Err())
	}
	select {
	case b := <-w.catalog:
		p, err := task.DecodeCatalog(b)
		if err != nil {
			return fmt.Errorf("worker at %s: %w", w.Address, err)
		}
		w.prog = p
		conn := remote.NewConn(p, w.send, func(task.Message) {})
		w.receiveMu.Lock()
		defer w.receiveMu.Unlock()
		w.conn.Store(conn)
		for _, b := range w.buffered {
			if err := conn.Receive(b); err != nil {
				return err
			}
		}
		w.buffered = nil
		return nil
	default:
		return w.closeErr
	}
}

// send sends b on the link. It marks errors as retryable by wrapping task.ErrMoved, unless b is too large ever to be
// sent.
func (w *workerConn) send(b []byte) error {
	err := w.link.Send(b)
	if err != nil && len(b) <= link.Longest {
		return fmt.Errorf("%w (%w)", task.ErrMoved, err)
	}
	return err
}

// Receive implements link.Handler.
func (w *workerConn) Receive(l *link.Link, messages [][]byte) {
	if err := w.receive(messages); err != nil {
		l.Close()
		w.Gone(l, err)
	}
}

// TryReceive implements link.Immediate.
func (w *workerConn) TryReceive(l *link.Link, message []byte) bool {
	w.Receive(l, [][]byte{message})
	return true
}

func (w *workerConn) receive(messages [][]byte) error {
	w.receiveMu.Lock()
	defer w.receiveMu.Unlock()
	for _, b := range messages {
		conn := w.conn.Load()
		switch {
		case !w.gotCatalog:
			w.gotCatalog = true
			w.catalog <- b
			w.respondedOnce.Do(func() { close(w.responded) })
		case conn == nil:
			w.buffered = append(w.buffered, b)
		default:
			if err := conn.Receive(b); err != nil {
				return err
			}
		}
	}
	return nil
}

// Gone implements link.Handler.
func (w *workerConn) Gone(_ *link.Link, cause error) {
	w.mu.Lock()
	if w.closeErr != nil {
		w.mu.Unlock()
		return
	}
	w.closeErr = cause
	v := w.table
	w.mu.Unlock()
	w.respondedOnce.Do(func() { close(w.responded) })
	w.releaseHeld()
	if v != nil {
		v.m.invalidate(v)
	}
	if conn := w.conn.Load(); conn != nil {
		if !errors.Is(cause, task.ErrCrashed) {
			cause = fmt.Errorf("%w (%w)", task.ErrLost, cause)
		}
		conn.Gone(cause)
	}
}

func (w *workerConn) close(cause error) {
	w.link.Close()
	w.Gone(w.link, cause)
}
