package client

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// maxConcurrentRequests limits the number of concurrent requests to workers.
const maxConcurrentRequests = 32

// forEachParallel calls fn for each i from 0 to n-1, with limited concurrency, and waits for all calls to return.
func forEachParallel(n int, fn func(i int)) {
	var wg sync.WaitGroup
	slots := make(chan struct{}, maxConcurrentRequests)
	for i := range n {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			fn(i)
		})
	}
	wg.Wait()
}

// Profile fetches a profile of the process that runs the given worker.
func (c *Cluster) Profile(
	ctx context.Context, module string, worker int, kind string, duration time.Duration,
) ([]byte, error) {
	if err := telemetry.CheckProfile(kind, duration); err != nil {
		return nil, err
	}
	place, err := c.locator.Place(ctx, module, 0)
	if err != nil {
		return nil, err
	}
	if worker < 0 || worker >= len(place.Workers) {
		return nil, fmt.Errorf("module %s has no worker %d: its workers are numbered 0 to %d", module, worker,
			len(place.Workers)-1)
	}
	if place.Workers[worker].Address == "" {
		return nil, fmt.Errorf("worker %d of %s is not running", worker, module)
	}
	b, err := c.requestOnce(ctx, place, worker, Greeting{Module: module, Profile: kind, Lasts: duration})
	if err != nil {
		return nil, fmt.Errorf("fetch a profile from worker %d of %s: %w", worker, module, err)
	}
	v, workerErr, err := task.DecodeAnswer(b)
	if workerErr != nil || err != nil {
		return nil, cmp.Or(workerErr, err)
	}
	profile, _ := v.(task.Answered).V.([]byte)
	return profile, nil
}

// Telemetry collects the metrics of the workers that the filter function accepts. It considers only each module's
// current instance. The results are sorted by module and worker. If a worker does not respond, its result has an empty
// Threads field.
func (c *Cluster) Telemetry(
	ctx context.Context, s *meta.State, filter func(m *meta.Module, w meta.Worker) bool,
) []telemetry.Worker {
	out := []telemetry.Worker{}
	var places []*Place
	for _, name := range slices.Sorted(maps.Keys(s.Modules)) {
		m := s.Modules[name]
		i := m.Now()
		if i == nil || i.Leaving {
			continue
		}
		place := &Place{Instance: i.Number, Identity: Identity{Cluster: s.Cluster, Store: i.StoreID}}
		for _, w := range i.Workers {
			at := Worker{Incarnation: w.Incarnation}
			if w.State == meta.Serving {
				at.Address = w.Address
			}
			place.Workers = append(place.Workers, at)
		}
		for n, w := range i.Workers {
			if filter(m, w) {
				out = append(out, telemetry.Worker{
					Module: name, Instance: i.Number, Worker: n, Workers: len(i.Workers), NumTasks: i.Tasks,
				})
				places = append(places, place)
			}
		}
	}
	forEachParallel(len(out), func(i int) {
		w, place := &out[i], places[i]
		if place.Workers[w.Worker].Address == "" {
			return
		}
		b, err := c.requestOnce(ctx, place, w.Worker, Greeting{Module: w.Module, Telemetry: true})
		var response telemetry.Worker
		if err == nil && json.Unmarshal(b, &response) == nil {
			*w = response
		}
	})
	return out
}
