package sched

import (
	"context"
	"errors"
	"math"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Real is the scheduler of production: a goroutine a thread, and the machine's clocks.
type Real struct {
	// Now is the time of day, in milliseconds since 1970; nil means the machine's.
	Now func() int64
	// Nanos counts the time that passes, whatever is done to Now; nil means as the machine does.
	Nanos func() int64

	alarm atomic.Pointer[chan struct{}] // see stuckThread
	loops sync.Map                      // the running *threadLoops, by goroutineID
}

// NowMillis implements Scheduler.
func (r *Real) NowMillis() int64 {
	if r.Now != nil {
		return r.Now()
	}
	return time.Now().UnixMilli()
}

// Wait implements Scheduler.
func (r *Real) Wait(ctx context.Context, f *task.Future) (any, error) {
	done := f.Done()
	select { // this takes no lock, unlike the select below
	case <-done:
		return f.Result()
	default:
	}
	for {
		select {
		case <-done:
			return f.Result()
		case <-r.stuckThread():
			if _, limited := ctx.Deadline(); !limited && r.callerBlocks(done) {
				return nil, ErrBlocksThread
			}
		case <-ctx.Done():
			select {
			case <-f.Done(): // the answer was there first
				return f.Result()
			default:
			}
			return nil, ctx.Err()
		}
	}
}

// RealTime implements Scheduler.
func (*Real) RealTime() bool { return true }

// InjectedFault implements Scheduler.
func (*Real) InjectedFault() bool { return false }

// Start implements Scheduler.
func (r *Real) Start(env *task.Env) (Pool, error) {
	if env.Nanos = r.Nanos; env.Nanos == nil {
		began := time.Now()
		// A start time of 0 means that no turn is running, and the clock of Windows stands still for milliseconds.
		env.Nanos = func() int64 { return int64(time.Since(began)) + 1 }
	}
	env.Stamp = func() int64 { return time.Now().UnixNano() }
	if r.Now != nil {
		env.Stamp = func() int64 { return r.Now() * nanosPerMilli }
	}
	env.Began, env.InlineQueries, env.TurnBytes = r.NowMillis(), true, turnBytes
	env.EndsTurn = func(began int64) bool { return env.Nanos()-began > int64(turnTime) }
	g := &realPool{clock: r, env: env, began: env.Began - env.Nanos()/nanosPerMilli}
	env.Post = g.push
	g.away, g.cancel = context.WithCancel(context.Background())
	threads, err := openThreads(env)
	if err != nil {
		return nil, err
	}
	g.loops = make([]*threadLoop, env.Program.Threads)
	for _, th := range threads {
		w := &threadLoop{g: g, th: th, wake: make(chan struct{}, 1), over: make(chan struct{})}
		g.here = append(g.here, w)
		g.loops[th.ID] = w
	}
	for _, w := range g.here {
		w.out = make([][]task.Message, len(g.loops))
		w.lanes = make([][]task.Message, env.Program.Layout(1).MaxTasksPerThread())
		g.running.Add(1)
		go w.loop()
	}
	// lookForStuck reads g.watch, so the timer must not be due until that field is set.
	g.watch = time.AfterFunc(math.MaxInt64, g.lookForStuck)
	g.watch.Reset(stuck)
	return g, nil
}

// realPool is the Pool of a Real scheduler.
type realPool struct {
	clock   *Real
	env     *task.Env
	began   int64 // now is so much more than Env.Nanos
	here    []*threadLoop
	loops   []*threadLoop // by thread, nil for one of another process
	running sync.WaitGroup
	why     error           // of Stop, set before the workers are stopped
	away    context.Context // of the functions of Asyncs
	cancel  func()
	door    doorstep
	watch   *time.Timer // looks for turns that do not end
	// throttles counts the calls of Throttle whose time is not over.
	throttles atomic.Int32
}

const nanosPerMilli = int64(time.Millisecond)

// turnBytes limits the records that one turn stores, so that a backlog does not become one huge write.
const turnBytes = 4 << 20

// turnTime is how long a turn keeps beginning events. A read waits about this long for a busy thread. A shorter time
// would make a backlog slower, because each turn needs a commit.
const turnTime = 20 * time.Millisecond

// now is the time that passes, for the threads.
func (g *realPool) now() int64 { return g.began + g.env.Nanos()/nanosPerMilli }

// onHold reports whether Env.Hold still keeps the threads from running.
func (g *realPool) onHold() bool {
	select {
	case <-g.env.Hold:
		return false
	default:
		return g.env.Hold != nil
	}
}

// Send implements Pool.
func (g *realPool) Send(m task.Message) {
	w := g.loopOf(m)
	if w == nil {
		g.push(m)
	} else if !w.borrow(m) && !w.send(m) && !g.door.take(m) {
		task.Refuse(m, g.why)
	}
}

// Inspector implements Pool.
func (g *realPool) Inspector(time.Time) task.Sender { return g }

func (g *realPool) loopOf(m task.Message) *threadLoop {
	return g.loops[g.env.Program.ThreadOf(m.Dest())]
}

// push gives a message to its thread, wherever that runs.
func (g *realPool) push(m task.Message) {
	if w := g.loopOf(m); w != nil {
		w.push(m)
		return
	}
	g.env.Transport.Send(g.env.Program.ThreadOf(m.Dest()), []task.Message{m})
}

// Stop implements Pool.
func (g *realPool) Stop(why error) error {
	g.why = why
	g.door.keepAppends()
	g.halt()
	g.running.Wait()
	err := g.storeAppends()
	return errors.Join(err, g.last(func(left []task.Message, th *task.Thread) {
		for _, m := range left {
			task.Refuse(m, why)
		}
		th.Abort(why)
	}))
}

// halt tells the workers to stop.
func (g *realPool) halt() {
	for _, w := range g.here {
		w.stop()
	}
	// Cancel the Async functions last. A running thread would treat their cancellation errors as failed records.
	g.cancel()
}

// last does what is left to do for the workers that have stopped, and their messages.
func (g *realPool) last(last func(left []task.Message, th *task.Thread)) error {
	g.watch.Stop()
	var first error
	for _, w := range g.here {
		if w.fate.Load() == forsaken {
			continue
		}
		w.mu.Lock()
		left, closed := w.in, w.emptied
		w.in, w.emptied = nil, true
		w.mu.Unlock()
		if closed { // Stop after Leave: the thread's batch is back in Pebble's pool, and may have another owner
			continue
		}
		last(left, w.th)
		if g.onHold() {
			w.th.Discard()
		} else if err := closeThread(g.env, w.th); err != nil && first == nil {
			first = err
		}
	}
	return first
}

// threadLoop is a thread with its inbox and its goroutine.
type threadLoop struct {
	g   *realPool
	th  *task.Thread
	out [][]task.Message // to other threads, gathered over a turn
	// lanes are the messages of a turn, by task, and used those that have some.
	lanes [][]task.Message
	used  []int
	wake  chan struct{}
	over  chan struct{} // closed when the loop has ended
	// timer is stopped outside of take.
	timer *time.Timer
	// awake is held by the goroutine that may run a turn: the loop, except while it sleeps, or a caller of borrow.
	awake sync.Mutex

	mu      sync.Mutex
	in      []task.Message
	waiting bool
	lent    bool // borrow is running a turn
	held    bool // for clients
	stopped bool
	emptied bool // after stopped: nobody looks at in any more
	turns   int  // the number of turns that have begun
	told    int  // the latest turn that the watchdog has warned about

	stats lastStats

	// fate decides whether what a turn does counts, and runs has its new messages. queued has the messages that
	// earlier turns have left to it.
	fate   atomic.Int32
	runs   []task.Message
	queued task.Queued
}

// turnMessages returns the messages that the running turn may handle, oldest first.
func (w *threadLoop) turnMessages() []task.Message {
	return append(slices.Concat(w.queued[:]...), w.runs...)
}

// The fates of a turn.
const (
	counts   = iota // it counts, or none runs
	open            // it runs, and may be forsaken
	forsaken        // nothing of it is ever stored: the process ends before it does
)

// send is push for a client's message.
func (w *threadLoop) send(m task.Message) bool {
	w.mu.Lock()
	if w.stopped || w.held {
		w.mu.Unlock()
		return false
	}
	w.in = append(w.in, m)
	wake := w.waiting
	w.waiting = false
	w.mu.Unlock()
	if wake {
		w.wake <- struct{}{}
	}
	return true
}

// push puts messages into the inbox and wakes the thread if it sleeps. When it has stopped they are
// among those that are left.
func (w *threadLoop) push(ms ...task.Message) {
	w.mu.Lock()
	if w.stopped {
		if !w.emptied {
			w.in = append(w.in, ms...)
		}
		w.mu.Unlock()
		return
	}
	w.in = append(w.in, ms...)
	wake := w.waiting
	w.waiting = false
	w.mu.Unlock()
	if wake {
		w.wake <- struct{}{}
	}
}

func (w *threadLoop) stop() {
	w.mu.Lock()
	w.stopped = true
	wake := w.waiting
	w.waiting = false
	w.mu.Unlock()
	if wake {
		w.wake <- struct{}{}
	}
}

// take waits for messages, or for a timer, and swaps the inbox for an empty one.
func (w *threadLoop) take(spare []task.Message) (ms []task.Message, ok bool) {
	for {
		w.mu.Lock()
		if w.stopped {
			w.in = append(w.th.TakeQueued(), w.in...)
			w.mu.Unlock()
			return nil, false
		}
		at, timed := w.th.NextTimer()
		var wait time.Duration
		if timed && len(w.in) == 0 {
			wait = time.Duration(at-w.g.now()) * time.Millisecond
		}
		if len(w.in) > 0 || timed && wait <= 0 {
			w.th.SetDraining(w.held)
			if w.g.throttles.Load() > 0 {
				w.th.Throttle()
			}
			ms, w.in = w.in, spare
			w.turns++
			w.mu.Unlock()
			return ms, true
		}
		w.waiting = true
		w.mu.Unlock()
		w.sleep(wait, timed)
	}
}

// sleep waits for a wake-up, or at most for wait if timed is set.
func (w *threadLoop) sleep(wait time.Duration, timed bool) {
	w.awake.Unlock()
	defer w.awake.Lock()
	if !timed {
		<-w.wake
		return
	}
	if w.timer == nil {
		w.timer = time.NewTimer(wait)
	} else {
		w.timer.Reset(wait)
	}
	select {
	case <-w.wake:
	case <-w.timer.C:
		w.cancelWait()
	}
	w.timer.Stop()
}

// cancelWait ends a wait that a timer ended; a wake-up that came just then is taken too.
func (w *threadLoop) cancelWait() {
	w.mu.Lock()
	was := w.waiting
	w.waiting = false
	w.mu.Unlock()
	if !was {
		<-w.wake
	}
}

// loop runs turn after turn.
func (w *threadLoop) loop() {
	defer w.g.running.Done()
	defer close(w.over)
	id := goroutineID()
	w.g.clock.loops.Store(id, w)
	defer w.g.clock.loops.Delete(id)
	w.awake.Lock()
	if w.g.onHold() {
		select {
		case <-w.g.env.Hold:
		case <-w.g.away.Done():
			return
		}
	}
	var spare []task.Message
	for {
		runtime.Gosched() // lets more messages accumulate for this turn
		ms, ok := w.take(spare)
		if !ok {
			return
		}
		w.sort(ms)
		if !w.runTurn(w.g.now(), ms) {
			return
		}
		spare = ms[:0]
	}
}

// runTurn runs and commits one turn, and clears ms. It returns false if the turn was forsaken.
func (w *threadLoop) runTurn(now int64, ms []task.Message) bool {
	w.th.SetClock(now, w.g.clock.NowMillis())
	w.runs, w.queued = ms, w.th.Queued()
	w.fate.Store(open)
	batch := w.th.Run(now, ms)
	if !w.fate.CompareAndSwap(open, counts) {
		return false
	}
	sends := commitTurn(w.g.env, w.th, batch, task.Reply.Answer)
	w.deliver(sends)
	w.th.Recycle(sends)
	clear(ms)
	return true
}

// sort puts the messages of each task together, in the order in which they came: what they read and
// write lies together, too.
func (w *threadLoop) sort(ms []task.Message) {
	if len(ms) < 2 {
		return
	}
	layout := w.g.env.Program.Layout(1)
	for _, m := range ms {
		i := layout.IndexInThread(m.Dest())
		if len(w.lanes[i]) == 0 {
			w.used = append(w.used, i)
		}
		w.lanes[i] = append(w.lanes[i], m)
	}
	n := 0
	for _, i := range w.used {
		lane := w.lanes[i]
		n += copy(ms[n:], lane)
		clear(lane)
		w.lanes[i] = lane[:0]
	}
	w.used = w.used[:0]
}

// deliver sends what a turn left to the inboxes of its threads, each at once.
func (w *threadLoop) deliver(ms []task.Message) {
	for _, m := range ms {
		if a, ok := m.(*task.Async); ok {
			go func() { a.Complete(runAsync(w.g.away, a)) }()
			continue
		}
		if a, ok := m.(*task.Away); ok {
			a.Deliver(w.g.env, task.Sender.Send)
			continue
		}
		i := w.g.env.Program.ThreadOf(m.Dest())
		w.out[i] = append(w.out[i], m)
	}
	for i, out := range w.out {
		if len(out) > 0 {
			if to := w.g.loops[i]; to != nil {
				to.push(out...)
			} else {
				w.g.env.Transport.Send(i, out)
			}
			clear(out)
			w.out[i] = out[:0]
		}
	}
}
