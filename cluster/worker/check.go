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

// A Checker checks a worker's data (see client.Check). After each unit of work, it calls step() with the time that the
// unit took.
type Checker func(ctx context.Context, step func(time.Duration)) client.Checked

// ServeCheck runs a Checker in a new goroutine, which it adds to the given WaitGroup. It sends the progress and the
// result to the client on link l. The check stops when the context is canceled or the link closes.
//
// The optional sent() callback runs after the result has been flushed.
func ServeCheck(
	alive context.Context, running *sync.WaitGroup, l *link.Link, check Checker, sent func(client.Checked),
) link.Handler {
	ctx, cancel := context.WithCancel(alive)
	send := func(c client.Checked) {
		b, _ := json.Marshal(c) // cannot fail
		_ = l.Send(b)           // fails only if the client has disconnected
	}
	running.Go(func() {
		defer cancel()
		send(client.Checked{Running: true})
		c := check(ctx, func(time.Duration) { send(client.Checked{Running: true}) })
		c.Done = true
		if send(c); sent != nil {
			soon, stop := context.WithTimeout(ctx, time.Second)
			defer stop()
			_ = l.Room(soon, 0) // flush the result; best effort
			sent(c)
		}
	})
	return checkCaller{cancel: cancel}
}

type checkCaller struct {
	discardHandler
	cancel func()
}

// Gone implements link.Handler.
func (c checkCaller) Gone(*link.Link, error) { c.cancel() }

// Damage returns an error if corruption has been found in the worker's stored data, by a check or by a normal read. It
// ignores corruption in data that the worker no longer needs.
func (w *Worker) Damage() error {
	if err := w.engine.Damage(); !errors.Is(err, storage.ErrSaved) {
		return err
	}
	return nil
}

// FileChecker returns a Checker that verifies a store's files by calling scrub, such as storage.DB.Scrub. It is used
// for requests that set client.Check.Files.
func FileChecker(scrub func(context.Context, func(time.Duration)) (int64, error)) Checker {
	return func(ctx context.Context, step func(time.Duration)) (c client.Checked) {
		var err error
		if c.Bytes, err = scrub(ctx, step); errors.Is(err, storage.ErrCorrupt) {
			c.Damage = err.Error()
		} else if err != nil {
			c.Error = err.Error()
		}
		return c
	}
}
