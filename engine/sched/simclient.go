package sched

import (
	"errors"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// simClient sends a program's requests to the leaders of a replicated module, and retries those that a failover
// interrupts. Each append carries an ID, so that a retry does not store the record twice.
type simClient struct {
	g       *simPool
	lastID  depot.AppendID // the client's ID and the sequence number of its last append
	pending []*simCall     // unanswered requests, oldest first
}

// simCall is a request that has no answer yet.
type simCall struct {
	client *simClient
	m      task.Message
	// append is the Append message in this request. It is nil for other kinds of request.
	append *task.Append
	reply  task.Reply
	// A request may be sent several times, and only the answer to the latest attempt counts. This field holds that
	// attempt, or nil while the request waits for a leader.
	attempt  *simAttempt
	attempts int
}

// simAttempt is the task.Reply for one attempt of a request. A request that is resent gets a new simAttempt.
type simAttempt struct{ call *simCall }

// maxAttempts is the maximum number of times that a request is sent. The limit lets a simulation end even if every
// attempt fails.
const maxAttempts = 100

// newClientIDs assigns a number to a new client, and returns the client's initial AppendID. The number comes from a
// counter in db, so simulations that share a store never reuse a number.
func newClientIDs(db *storage.DB) (depot.AppendID, error) {
	key := storage.MetaKey("simulated clients")
	n, err := loadNumber(db, key)
	if err != nil {
		return depot.AppendID{}, err
	}
	b := db.NewBatch()
	defer b.Close()
	storeNumber(b, key, n+1)
	return depot.AppendID{Client: n + 1}, db.Apply(b)
}

// send sends a request, and tracks it for retries if necessary.
func (c *simClient) send(m task.Message) {
	reply := task.ReplyOf(m)
	for lost, ok := reply.(lostAnswer); ok; lost, ok = reply.(lostAnswer) {
		reply = lost.to
	}
	// Only a request that was already sent has a simAttempt. It comes back here if a module update interrupted it. Drop
	// it, because handOver has already resent the request.
	if _, abandoned := reply.(*simAttempt); abandoned {
		return
	}
	// Send m without retries if it is a watch or expects no reply. After a failover, resendTo registers watches with
	// the new leader.
	if _, watch := reply.(*simWatch); watch || reply == nil {
		if t := c.g.workerOf(m.Dest()).current; t != nil {
			c.g.post(t, task.FromClient, m)
		}
		return
	}
	call := &simCall{client: c, m: m, reply: task.ReplyOf(m)}
	if route, ok := m.(*task.Route); ok {
		m = route.Message
	}
	if a, ok := m.(*task.Append); ok && a.By == "" {
		if call.append = a; a.ID.Client == 0 {
			c.lastID.Seq++
			a.ID = c.lastID
		}
	}
	c.pending = append(c.pending, call)
	call.send()
}

func (c *simCall) send() {
	g := c.client.g
	w := g.workerOf(c.m.Dest())
	to := w.current
	if c.attempt = nil; to == nil {
		return
	}
	if c.append != nil {
		oldest := slices.IndexFunc(c.client.pending, func(o *simCall) bool { return o.append != nil })
		c.append.ID.Floor = c.client.pending[oldest].append.ID.Seq
	} else if c.attempts == 0 && !g.sim.Ordered && !task.Stores(c.m) {
		// Sometimes read from a deposed leader, to simulate a client that has not learned of the failover.
		for _, r := range w.replicas {
			if r.term != nil && r.term != w.current && g.sim.rng.IntN(2) == 0 {
				to = r.term
			}
		}
	}
	c.attempt = &simAttempt{c}
	c.attempts++
	task.Redirect(c.m, func(task.Reply) task.Reply { return c.attempt })
	g.post(to, task.FromClient, c.m)
}

// Answer implements task.Reply.
func (a *simAttempt) Answer(v any, err error) {
	switch c := a.call; {
	case c.attempt != a:
	case isInterrupted(err) && c.retriable():
		c.send()
	default:
		c.finish(v, err)
	}
}

// isInterrupted reports whether a request failed for a transient reason, such as:
//   - The worker crashed, or the connection was lost.
//   - An earlier attempt of the same request arrived late and displaced this one.
func isInterrupted(err error) bool {
	if f := (*task.Failure)(nil); errors.As(err, &f) {
		return f.Cause == task.CauseDied
	}
	return errors.Is(err, task.ErrUnanswered) || errors.Is(err, task.ErrMoved)
}

func (c *simCall) retriable() bool {
	return (c.append != nil || !task.Stores(c.m)) && c.attempts < maxAttempts && !task.Abandoned(c.reply)
}

func (c *simCall) finish(v any, err error) {
	c.attempt = nil
	if i := slices.Index(c.client.pending, c); i == 0 {
		c.client.pending = c.client.pending[1:]
	} else {
		c.client.pending = slices.Delete(c.client.pending, i, i+1)
	}
	c.reply.Answer(v, err)
}

// resendTo sends the client's watches and unanswered requests to t, a worker's new leader. A request that would be
// unsafe to repeat fails with ErrCrashed instead of being sent a second time.
func (c *simClient) resendTo(t *simTerm) {
	g, w := c.g, t.replica.w
	calls := slices.DeleteFunc(slices.Clone(c.pending), func(o *simCall) bool { return g.workerOf(o.m.Dest()) != w })
	if len(calls) > 0 {
		t.replica.journal(journal.Entry{Why: journal.ReplicaReceives, Vals: []any{int64(len(calls))}})
	}
	for _, call := range calls {
		if call.attempts == 0 || call.retriable() {
			call.send()
		} else {
			call.finish(nil, task.ErrCrashed)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(g.watches)) {
		if old := g.watches[id]; old != nil && g.workerOf(old.watch.Task) == w {
			old.replaced = true
			// Give the thread a copy, so that a module update does not modify the Watch in g.watches.
			watch := *g.trackWatch(&old.watch).(*task.Watch)
			t.threads[g.env.Program.ThreadOf(watch.Task)].th.Inspect(&watch)
		}
	}
}

// handOver is called when the module's threads stop. It passes each unanswered request to forward, oldest first. The
// client then forgets these requests, and ignores any late answers to them.
func (c *simClient) handOver(forward func(m task.Message)) {
	open := c.pending
	c.pending = nil
	for _, call := range open {
		call.attempt = nil
		task.Redirect(call.m, func(task.Reply) task.Reply { return call.reply })
		forward(call.m)
	}
}
