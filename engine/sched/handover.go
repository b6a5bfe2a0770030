package sched

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// doorstep is where the messages of clients wait while a group hands over.
type doorstep struct {
	mu   sync.Mutex
	on   bool
	kept []task.Message
	to   func(m task.Message)
	// stopped is set by keepAppends.
	stopped bool
}

// close lets what comes wait.
func (d *doorstep) close() {
	d.mu.Lock()
	d.on, d.to = true, nil
	d.mu.Unlock()
}

// keepAppends makes a door that is not in use keep the appends for storeAppends.
func (d *doorstep) keepAppends() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.stopped = true
}

// takeKept removes and returns the messages that are waiting.
func (d *doorstep) takeKept() []task.Message {
	d.mu.Lock()
	defer d.mu.Unlock()
	kept := d.kept
	d.kept = nil
	return kept
}

// take keeps a message, or passes it on where there is somebody; false when the group is not
// handing over.
func (d *doorstep) take(m task.Message) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case !d.on && !(d.stopped && task.Unawaited(m)):
		return false
	case d.to != nil:
		d.to(m)
	default:
		d.kept = append(d.kept, m)
	}
	return true
}

// open gives to what has waited, and from now on what comes.
func (d *doorstep) open(to func(m task.Message)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, m := range d.kept {
		to(m)
	}
	d.kept, d.to = nil, to
}

// A pool that hands over lets its records in progress finish for up to drainLimit, and its successor processes the rest
// again. It waits only for shortDrainLimit if one event takes that long, or if other processes keep sending it events.
const (
	drainLimit      = 10 * time.Second
	shortDrainLimit = 3 * time.Second
)

// Retire implements Pool.
func (g *realPool) Retire(ctx context.Context) (*task.Estate, error) {
	if err := g.drain(ctx, drainLimit, g.done); err != nil {
		return nil, err
	}
	e := task.NewEstate(g.env)
	g.halt()
	g.running.Wait()
	return e, g.last(handoffTo(e))
}

// drain lets what began be finished, for a while. When ctx ends first, everything goes on.
func (g *realPool) drain(ctx context.Context, limit time.Duration, done func() bool) error {
	g.door.close()
	g.hold(true)
	isBlocked := func(w *threadLoop) bool { return w.th.TurnDuration() >= shortDrainLimit }
	for began := time.Now(); !g.onHold() && !done() && time.Since(began) < limit; {
		if time.Since(began) >= shortDrainLimit && slices.ContainsFunc(g.here, isBlocked) {
			break
		}
		select {
		case <-ctx.Done():
			g.door.open(g.push)
			g.hold(false)
			g.resume()
			return ctx.Err()
		case <-time.After(time.Millisecond):
		}
	}
	return nil
}

// resume makes the threads begin the work that they have postponed.
func (g *realPool) resume() {
	for _, w := range g.here {
		w.push(&task.Resume{Task: w.th.ID})
	}
}

// Throttle implements Pool.
func (g *realPool) Throttle(d time.Duration) {
	g.throttles.Add(1)
	time.AfterFunc(d, func() {
		if g.throttles.Add(-1) == 0 {
			g.resume()
		}
	})
}

// handoffTo returns a function that adds a stopped thread's unhandled messages and waiting callers to e.
func handoffTo(e *task.Estate) func(left []task.Message, th *task.Thread) {
	return func(left []task.Message, th *task.Thread) {
		for _, m := range left {
			e.Add(m)
		}
		th.Handoff(e)
	}
}

// endless is how long a turn may take after everything else has ended.
const endless = time.Second

// Leave implements Pool.
func (g *realPool) Leave(ctx context.Context, alone bool) (*task.Estate, error) {
	done, limit := g.done, drainLimit
	if alone {
		done = g.finished()
	}
	if alone && len(g.here) < len(g.loops) {
		limit = shortDrainLimit
	}
	if err := g.drain(ctx, limit, done); err != nil {
		return nil, err
	}
	g.halt()
	e := task.NewEstate(g.env)
	late := time.After(endless)
	var err error
	for _, w := range g.here {
		select {
		case <-w.over:
		case <-late:
			late = time.After(0)
			if w.forsake() {
				err = ErrEndless
			}
		}
	}
	err = errors.Join(err, g.newLastAppends(true).finish(e.Add))
	return e, errors.Join(err, g.last(handoffTo(e)))
}

// forsake gives up a turn that does not end: nothing of it is stored, so its messages can run elsewhere. It returns
// false when the turn has ended after all.
func (w *threadLoop) forsake() bool {
	for !w.fate.CompareAndSwap(open, forsaken) { // it is being stored
		select {
		case <-w.over:
			return false
		case <-time.After(time.Millisecond):
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.in = append(w.turnMessages(), w.in...)
	return true
}

// finished returns what reports whether the threads have finished all that began on their tasks, each at some moment:
// other processes go on, and let them have no rest.
func (g *realPool) finished() func() bool {
	rested := make([]bool, len(g.here))
	return func() bool {
		all := true
		for i, w := range g.here {
			w.mu.Lock()
			rested[i] = rested[i] || w.resting()
			w.mu.Unlock()
			all = all && rested[i]
		}
		return all
	}
}

// Pass implements Pool.
func (g *realPool) Pass(e *task.Estate, to func(m task.Message) error) {
	pass := func(m task.Message) {
		if err := to(m); err != nil {
			task.Refuse(m, err)
		}
	}
	for _, m := range e.Drain() {
		pass(m)
	}
	g.door.open(pass)
}

// hold keeps the messages of clients out.
func (g *realPool) hold(on bool) {
	for _, w := range g.here {
		w.mu.Lock()
		w.held = on
		w.mu.Unlock()
	}
}

// done reports whether nothing is unfinished here, nor in other processes.
func (g *realPool) done() bool {
	return g.quiet() && (g.env.Transport == nil || g.env.Transport.Quiet())
}

// quiet reports whether all threads wait, and nothing is unfinished.
func (g *realPool) quiet() bool {
	for _, w := range g.here {
		w.mu.Lock()
		defer w.mu.Unlock()
	}
	for _, w := range g.here {
		if !w.resting() {
			return false
		}
	}
	return true
}

// Retire implements Pool: what can run without time going on is run before.
func (g *simPool) Retire(context.Context) (*task.Estate, error) {
	g.sim.mu.Lock()
	g.sim.handing++ // who waits at the door is not stuck
	g.sim.mu.Unlock()
	g.door.close()
	g.held.Store(true)
	g.sim.mu.Lock()
	defer g.sim.mu.Unlock()
	for _, t := range g.threads {
		t.th.SetDraining(true)
	}
	e := task.NewEstate(g.env)
	return e, g.end(nil, e.Add, func(th *task.Thread) { th.Handoff(e) })
}

// Leave implements Pool.
func (g *simPool) Leave(ctx context.Context, _ bool) (*task.Estate, error) {
	return g.Retire(ctx)
}

// Throttle implements Pool. A simulation has no other processes to wait for.
func (*simPool) Throttle(time.Duration) {}

// Pass implements Pool.
func (g *simPool) Pass(e *task.Estate, to func(m task.Message) error) {
	pass := func(m task.Message) {
		if err := to(m); err != nil {
			g.sim.mu.Lock()
			defer g.sim.mu.Unlock()
			task.Refuse(m, err)
		}
	}
	for _, m := range e.Drain() {
		pass(m)
	}
	g.door.open(pass)
	g.sim.mu.Lock()
	defer g.sim.mu.Unlock()
	g.sim.handing--
}
