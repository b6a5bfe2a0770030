package engine

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file counts and bounds the asynchronous appends that have no answer yet.

const (
	// MaxBacklog is the limit for one client and module, in bytes. Each append counts as its record's size plus
	// AppendOverhead.
	MaxBacklog, AppendOverhead = 128 << 20, 1 << 10
	// If a blocked caller may be the reason that a full backlog gets no answer for stallTime, the backlog may grow by
	// another stallGrowth bytes. That ends a deadlock, while memory grows only slowly if the module is stuck.
	stallTime, stallGrowth = 10 * time.Second, MaxBacklog / 8
)

// backlog accounts for a client's asynchronous appends to one module.
type backlog struct {
	module string
	owner  *backlogs
	// unsent counts the calls of AppendAsync that have begun, and have not passed on their records yet.
	unsent sync.WaitGroup

	mu             sync.Mutex
	appends, bytes int64 // of the appends that have no answer
	extra          int64 // the bytes that stalls have added to the limit
	// stored is set by Flush when the records of all unanswered appends are known to be stored.
	stored bool
	// unreported counts the appends that may not be stored, and whose errors no Wait has returned. example is one of
	// them, or nil.
	unreported int64
	example    *asyncAppend
	changed    chan struct{} // if set, it is closed by notify
}

// watch returns a channel that is closed when an append ends, the limit grows, or the client begins to close. The
// caller holds b.mu.
func (b *backlog) watch() <-chan struct{} {
	if b.changed == nil {
		b.changed = make(chan struct{})
	}
	return b.changed
}

func (b *backlog) notify() {
	if b.changed != nil {
		close(b.changed)
		b.changed = nil
	}
}

// begin counts an append, unless the client is closing. If it does, the caller must call b.unsent.Done.
func (b *backlog) begin(a *asyncAppend) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	a.counted = !b.owner.closing.Load()
	if a.counted {
		b.appends++
		b.unsent.Add(1)
	}
	return a.counted
}

// full reports whether an append must wait. A closing client accepts the appends that have begun. The caller holds
// b.mu.
func (b *backlog) full() bool {
	return b.bytes >= cmp.Or(b.owner.limit, MaxBacklog)+b.extra && !b.owner.closing.Load()
}

// reserve adds a record's size to the backlog, and blocks while that is full. local reports whether the module runs in
// this process.
func (b *backlog) reserve(ctx context.Context, bytes int64, local bool) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	for b.full() {
		fromModule := sched.FromModule()
		if fromModule && local {
			break // the backlog may not shrink until this caller returns
		}
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("module %s has not answered %s yet, so the client's queue is full: %w", b.module,
				plural.Count(int(b.appends-1), "earlier append"), err)
		}
		// A task can also wait for this caller indirectly, for example through a mutex or a remote client.
		var stalled <-chan time.Time
		if fromModule || local {
			stalled = time.After(stallTime)
		}
		b.awaitChange(ctx, stalled)
	}
	b.bytes += bytes
	return nil
}

// awaitChange releases b.mu until b has changed or ctx has ended. If stalled fires first, it raises the limit.
func (b *backlog) awaitChange(ctx context.Context, stalled <-chan time.Time) {
	changed, grow := b.watch(), false
	b.mu.Unlock()
	select {
	case <-changed:
	case <-ctx.Done():
	case <-stalled:
		grow = true
	}
	b.mu.Lock()
	if grow && b.changed == changed {
		b.extra += stallGrowth
		b.notify()
	}
}

// end removes an answered append. If unreported is set, its record may not be stored, and nobody knows that yet.
func (b *backlog) end(a *asyncAppend, unreported bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if a.counted {
		b.appends--
		b.bytes -= a.bytes
		unreported = unreported && !b.stored
	}
	if b.bytes == 0 {
		b.extra = 0
	}
	if unreported {
		a.unreported = true
		b.unreported++
		b.example = cmp.Or(b.example, a)
	}
	b.notify()
}

// reported records that a Wait has returned the error of an unreported append.
func (b *backlog) reported(a *asyncAppend) {
	b.mu.Lock()
	defer b.mu.Unlock()
	a.unreported = false
	b.unreported--
	if b.example == a {
		b.example = nil
	}
}

// backlogs holds a client's backlog for each module, so that an unavailable module does not block the others.
type backlogs struct {
	limit   int64 // 0 means MaxBacklog
	closing atomic.Bool

	mu       sync.RWMutex
	byModule map[string]*backlog
}

func (bs *backlogs) of(module string) *backlog {
	bs.mu.RLock()
	b := bs.byModule[module]
	bs.mu.RUnlock()
	if b != nil {
		return b
	}
	bs.mu.Lock()
	defer bs.mu.Unlock()
	if bs.byModule == nil {
		bs.byModule = map[string]*backlog{}
	}
	if bs.byModule[module] == nil {
		bs.byModule[module] = &backlog{module: module, owner: bs}
	}
	return bs.byModule[module]
}

// all returns the backlogs, sorted by module.
func (bs *backlogs) all() []*backlog {
	bs.mu.RLock()
	defer bs.mu.RUnlock()
	return slices.SortedFunc(maps.Values(bs.byModule), func(a, b *backlog) int { return cmp.Compare(a.module, b.module) })
}

// SetMaxBacklog replaces MaxBacklog, so that a test can fill the backlog cheaply. Call it before the first append.
func (c *Router) SetMaxBacklog(bytes int64) { c.backlogs.limit = bytes }

// ForgetAppends keeps Close from reporting the earlier appends to a module that this client has destroyed.
func (c *Router) ForgetAppends(module string) {
	c.backlogs.mu.Lock()
	defer c.backlogs.mu.Unlock()
	delete(c.backlogs.byModule, module)
}
