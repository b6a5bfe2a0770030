package worker

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A Checker checks a worker's data (see client.Check). After each unit of work, it calls progress with the time that
// the unit took.
type Checker func(ctx context.Context, progress func(time.Duration)) client.Checked

// ServeCheck runs check in a new goroutine, which wg tracks. It sends the progress and the result to the client over
// the link l. The check stops when parent is canceled or l closes.
//
// If onSent is not nil, it is called after the result has been flushed.
func ServeCheck(
	parent context.Context, wg *sync.WaitGroup, l *link.Link, check Checker, onSent func(client.Checked),
) link.Handler {
	ctx, cancel := context.WithCancel(parent)
	send := func(c client.Checked) {
		b, _ := json.Marshal(c) // cannot fail
		_ = l.Send(b)           // fails only if the client has disconnected
	}
	wg.Go(func() {
		defer cancel()
		send(client.Checked{})
		c := check(ctx, func(time.Duration) { send(client.Checked{}) })
		c.Done = true
		if send(c); onSent != nil {
			flushCtx, stop := context.WithTimeout(ctx, time.Second)
			defer stop()
			_ = l.Room(flushCtx, 0) // flush the result; best effort
			onSent(c)
		}
	})
	return cancelHandler{cancel: cancel}
}

// Damage returns an error if corruption has been found in the worker's stored data, by a check or by a normal read. It
// ignores corruption in data that the worker no longer needs.
func (w *Worker) Damage() error {
	if err := w.engine.Damage(); !errors.Is(err, storage.ErrSaved) {
		return err
	}
	return nil
}

// FileChecker returns the Checker for client.Check.Files requests. The Checker calls scrub to find corruption in a
// store's files.
func FileChecker(scrub func(context.Context, func(time.Duration)) (int64, error)) Checker {
	return func(ctx context.Context, progress func(time.Duration)) (c client.Checked) {
		var err error
		if c.Bytes, err = scrub(ctx, progress); errors.Is(err, storage.ErrCorrupt) {
			c.Damage = err.Error()
		} else if err != nil {
			c.Error = err.Error()
		}
		return c
	}
}
