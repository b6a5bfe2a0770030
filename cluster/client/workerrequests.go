package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// ModuleMetadata fetches a running module's metadata from its workers, and retries if the first worker is
// unavailable. The metadata is needed to check that an update is compatible (see engine.Launch.After).
func (c *Cluster) ModuleMetadata(ctx context.Context, module string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, unavailableTimeout)
	defer cancel()
	for n := 0; ; n++ {
		metadata, err := c.fetchMetadata(ctx, module)
		if err == nil || isPermanent(err) || ctx.Err() != nil || !errors.Is(err, errWorkerUnavailable) {
			return metadata, err
		}
		backOff(ctx, n)
	}
}

// errWorkerUnavailable means that a worker disconnected or did not respond in time.
var errWorkerUnavailable = errors.New("the worker is unavailable")

func (c *Cluster) fetchMetadata(ctx context.Context, module string) ([]byte, error) {
	place, err := c.locator.Place(ctx, module, 0)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(place.Workers, func(w Worker) bool { return w.Address != "" })
	// The other workers add the record types of their tasks. One that does not answer checks them itself when its new
	// version starts.
	others := make([][]byte, len(place.Workers))
	var wg sync.WaitGroup
	for n, w := range place.Workers {
		if n != i && w.Address != "" {
			wg.Go(func() { others[n], _ = c.workerMetadata(ctx, place, module, n) })
		}
	}
	metadata, err := c.workerMetadata(ctx, place, module, i)
	wg.Wait()
	for _, other := range others {
		if err == nil && other != nil {
			metadata, err = engine.MergeMetadata(module, metadata, other)
		}
	}
	return metadata, err
}

func (c *Cluster) workerMetadata(ctx context.Context, place *Place, module string, worker int) ([]byte, error) {
	b, err := c.requestOnce(ctx, place, worker, Greeting{Module: module, Metadata: true})
	if err != nil {
		return nil, fmt.Errorf("fetch the metadata of module %s: %w", module, err)
	}
	v, workerErr, err := task.DecodeAnswer(b)
	if workerErr != nil || err != nil {
		return nil, fmt.Errorf("fetch the metadata of module %s: %w", module, cmp.Or(workerErr, err))
	}
	metadata, _ := v.(task.Answered).V.([]byte)
	return metadata, nil
}

// requestOnce sends one request to a worker on a new link and returns the response.
func (c *Cluster) requestOnce(ctx context.Context, place *Place, worker int, greeting Greeting) ([]byte, error) {
	got := make(singleResponse, 1)
	l := c.DialWorker(place, worker, greeting, got)
	defer l.Close()
	select {
	case a := <-got:
		if a.err != nil {
			return nil, fmt.Errorf("%w: %w", errWorkerUnavailable, a.err)
		}
		return a.b, nil
	case <-time.After(responseTimeout + greeting.Lasts):
		return nil, fmt.Errorf("%w: no response within %v", errWorkerUnavailable, responseTimeout+greeting.Lasts)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// responseTimeout is how long to wait for a worker's response before trying another worker.
const responseTimeout = 5 * time.Second

// LongTurn is how long an event must run before Busy reports it.
const LongTurn = 500 * time.Millisecond

// Busy returns the module's events that have been running for longer than LongTurn. Use [task.Busy.Blocked] to tell
// whether one of them blocks its thread.
func (c *Cluster) Busy(ctx context.Context, module string) ([]task.Busy, error) {
	place, err := c.locator.Place(ctx, module, 0)
	if err != nil {
		return nil, err
	}
	all := make([][]task.Busy, len(place.Workers))
	errs := make([]error, len(place.Workers))
	var wg sync.WaitGroup
	for i, w := range place.Workers {
		if w.Address == "" {
			continue
		}
		wg.Go(func() {
			var b []byte
			if b, errs[i] = c.requestOnce(ctx, place, i, Greeting{Module: module, Busy: true}); errs[i] == nil {
				errs[i] = json.Unmarshal(b, &all[i])
			}
		})
	}
	wg.Wait()
	return slices.Concat(all...), errors.Join(errs...)
}

// singleResponse is a link handler that receives a single response.
type singleResponse chan struct {
	b   []byte
	err error
}

// Receive implements link.Handler.
func (a singleResponse) Receive(_ *link.Link, messages [][]byte) { a.put(messages[0], nil) }

// Gone implements link.Handler.
func (a singleResponse) Gone(_ *link.Link, cause error) { a.put(nil, cause) }

func (a singleResponse) put(b []byte, err error) {
	select {
	case a <- struct {
		b   []byte
		err error
	}{b, err}:
	default:
	}
}
