package engine

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file bounds the asynchronous appends that have no answer yet, and waits for them when a client closes.

const (
	// MaxBacklog is the limit for one client and module, in bytes. Each append counts as its record's size plus
	// AppendOverhead.
	MaxBacklog, AppendOverhead = 128 << 20, 1 << 10
	// flushTimeout is how long a closing client waits for the next answer.
	flushTimeout = 30 * time.Second
)

// ErrUndelivered is returned by Close if records may be lost, and their callers have not been told.
var ErrUndelivered = errors.New("records may not have been stored")

// backlog accounts for a client's unanswered asynchronous appends to one module.
type backlog struct {
	module         string
	appends, bytes atomic.Int64
	// unreported counts the appends that could not be delivered, and whose errors no Wait has returned.
	unreported atomic.Int64
	// changed, if set, is closed when an append leaves the backlog or the client begins to close.
	changed atomic.Pointer[chan struct{}]
}

// watch returns a channel that is closed at the next change. Call it before testing the condition to wait for.
func (b *backlog) watch() <-chan struct{} {
	for {
		if c := b.changed.Load(); c != nil {
			return *c
		}
		b.changed.CompareAndSwap(nil, new(make(chan struct{})))
	}
}

func (b *backlog) notify() {
	if c := b.changed.Load(); c != nil && b.changed.CompareAndSwap(c, nil) {
		close(*c)
	}
}

func (b *backlog) add(appends, bytes int64) {
	b.appends.Add(appends)
	b.bytes.Add(bytes)
}

// backlogs holds a client's backlog for each module, so that an unavailable module does not block the others.
type backlogs struct {
	mu      sync.RWMutex
	all     []*backlog
	closing atomic.Bool
}

func (bs *backlogs) of(module string) *backlog {
	find := func() *backlog {
		for _, b := range bs.all {
			if b.module == module {
				return b
			}
		}
		return nil
	}
	bs.mu.RLock()
	b := find()
	bs.mu.RUnlock()
	if b != nil {
		return b
	}
	bs.mu.Lock()
	defer bs.mu.Unlock()
	if b = find(); b == nil {
		b = &backlog{module: module}
		bs.all = append(bs.all, b)
	}
	return b
}

// awaitRoom blocks while b is full.
func (bs *backlogs) awaitRoom(ctx context.Context, b *backlog) error {
	for b.bytes.Load() >= MaxBacklog && !bs.closing.Load() {
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("module %s has not answered %s yet, so the client's queue is full: %w", b.module,
				plural.Count(int(b.appends.Load()), "earlier append"), err)
		}
		changed := b.watch()
		if b.bytes.Load() >= MaxBacklog && !bs.closing.Load() {
			select {
			case <-changed:
			case <-ctx.Done():
			}
		}
	}
	if bs.closing.Load() {
		return task.ErrClosed
	}
	return nil
}

// Flush refuses further calls of AppendAsync, and waits until the earlier ones have arrived. It returns ErrUndelivered
// if a module stops answering, or if an append was lost and no Wait has reported it.
func (c *Router) Flush() error {
	if c.backlogs.closing.Swap(true) {
		return nil
	}
	c.backlogs.mu.RLock()
	all := c.backlogs.all
	c.backlogs.mu.RUnlock()
	errs := make([]error, len(all))
	var flushing sync.WaitGroup
	for i, b := range all {
		b.notify()
		flushing.Go(func() {
			var n int64
			if !c.flush(b) {
				n = b.appends.Load()
			}
			n += b.unreported.Load()
			if n > 0 {
				errs[i] = fmt.Errorf("%w: module %s has not confirmed %s; call Wait on each append to learn its outcome",
					ErrUndelivered, b.module, plural.Count(int(n), "asynchronous append"))
			}
		})
	}
	flushing.Wait()
	return errors.Join(errs...)
}

// flush reports whether all appends of b have reached their tasks. It gives up if b has not shrunk for flushTimeout.
func (c *Router) flush(b *backlog) bool {
	if b.appends.Load() == 0 {
		return true
	}
	// With FullAck, a stored record may never be answered, for example while its topology keeps failing.
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	arrived := make(chan struct{})
	go func() {
		if c.barrier(ctx, b.module) == nil {
			close(arrived)
		}
	}()
	for changed := b.watch(); b.appends.Load() > 0; changed = b.watch() {
		select {
		case <-changed:
		case <-arrived:
			return true
		case <-time.After(flushTimeout):
			return false
		}
	}
	return true
}

// forwardingTime is how long barrier allows for the hop of an append that a task has forwarded to another task.
const forwardingTime = time.Second

// barrier returns when every task of a module has handled the appends that this client has sent to it. A task handles
// one client's requests in order.
func (c *Router) barrier(ctx context.Context, module string) error {
	p, err := c.ProgramContext(ctx, module)
	if err != nil {
		return err
	}
	depot, partitions := "", 0
	for _, d := range p.Depots {
		if n := p.Partitions(d.Global); n > partitions && d.Mirror == nil && d.Every == 0 {
			depot, partitions = d.Name, n
		}
	}
	askAll := func() (err error) {
		for i := 0; i < partitions && err == nil; i++ {
			_, err = c.PartitionInfo(ctx, module, depot, i)
		}
		return err
	}
	if err := askAll(); err != nil {
		return err
	}
	select {
	case <-time.After(forwardingTime):
		return askAll()
	case <-ctx.Done():
		return ctx.Err()
	}
}
