package webui

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

// checks shares the health checks of modules between pages. A check outlives the page that has started it, because the
// first load of a page waits too briefly to tell a slow worker from a failed one.
type checks struct {
	slots chan struct{} // limits the checks that run at the same time

	mu       sync.Mutex
	byModule map[string]*check
}

// A check holds the latest answers of one module's workers.
type check struct {
	health  *status.Health // nil until the first request has ended
	next    time.Time      // the earliest time of the next request
	pending chan struct{}  // closed when the request in flight ends, and nil if there is none
}

// maxCheckAge is how long the result of a check is shown after the next one is due.
const maxCheckAge = 10 * time.Second

// pausePerCheck limits the load on the workers: the interval between checks is this multiple of their duration.
const pausePerCheck = 10

func newChecks() *checks {
	return &checks{slots: make(chan struct{}, maxLookups), byModule: map[string]*check{}}
}

// start calls ask in the background, unless the module is being checked or has just been. The returned function waits
// for the result until ctx ends. It then returns the latest result, which may be nil.
func (cs *checks) start(ctx context.Context, m *meta.Module, ask func() status.Health) func() *status.Health {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	c := cs.byModule[m.Name]
	if c == nil || c.health != nil && c.health.Outdated(m) {
		c = &check{}
		cs.byModule[m.Name] = c
	}
	if c.pending == nil && time.Now().After(c.next) {
		c.pending = make(chan struct{})
		go cs.run(c, ask)
	}
	// A worker that did not answer last time would delay every refresh.
	pending, isSlow := c.pending, c.health != nil && !c.health.Complete()
	return func() *status.Health {
		if pending != nil && !isSlow {
			select {
			case <-pending:
			case <-ctx.Done():
			}
		}
		cs.mu.Lock()
		defer cs.mu.Unlock()
		if c.health == nil || c.health.Outdated(m) {
			return nil
		}
		return c.health
	}
}

func (cs *checks) run(c *check, ask func() status.Health) {
	cs.slots <- struct{}{}
	start := time.Now()
	h := ask()
	<-cs.slots
	cs.mu.Lock()
	defer cs.mu.Unlock()
	close(c.pending)
	c.health, c.next, c.pending = &h, time.Now(), nil
	if h.Complete() { // waiting for a worker that does not answer causes no load
		c.next = start.Add(pausePerCheck * time.Since(start))
	}
}

// expire drops the results that are too old to show.
func (cs *checks) expire() {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	maps.DeleteFunc(cs.byModule, func(_ string, c *check) bool {
		return c.pending == nil && time.Since(c.next) > maxCheckAge
	})
}

// forget drops the result of a module that the user has just changed.
func (cs *checks) forget(module string) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	delete(cs.byModule, module)
}
