package sched

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// simTerm holds the task threads that a replica runs during one term as the Raft leader.
//
// A worker can have two simTerms at once, because an old leader keeps running until it notices the new leader.
type simTerm struct {
	replica *simReplica
	number  uint64
	env     *task.Env
	threads map[int]*simThread
	// fences[i] holds the newest Raft term seen from worker i. Messages that worker i sent in older terms are dropped.
	fences  []fence
	waiting int // the number of threads that wait for a quorum
	ended   bool
}

// proposal is a batch that a leader has appended to its log.
type proposal struct {
	seq uint64
	// batch holds the encoded writes, which are copied to the cluster's store once the proposal commits. It is nil for
	// a fencing proposal, which only records another worker's Raft term (see simfence.go).
	batch []byte
	// thread is the task thread that wrote the batch.
	thread int
	// firstEntry identifies the first journal entry recorded while the batch was built. It is 0 if there is none.
	firstEntry int64
}

// proposalKey is the key under which a store records the sequence number of its last applied Raft proposal.
var proposalKey = storage.GroupKey("simulated proposal")

var errTermOver = fmt.Errorf("%w (%w)", task.ErrCrashed, storage.ErrUnsure)

// takeOver starts the worker's threads on r, which has just become the leader.
func (r *simReplica) takeOver() error {
	w, g := r.w, r.w.g
	if old := w.current; old != nil {
		// Stop recording the previous leader's turns in the journal, because they can no longer take effect.
		old.env.Journal = nil
	}
	w.current, w.lastTerm = nil, r.leaderTerm()
	if err := r.resolveProposals(); err != nil {
		return err
	}
	t := &simTerm{replica: r, number: w.lastTerm, threads: map[int]*simThread{}}
	threads, err := t.open()
	if err != nil {
		for _, th := range threads {
			th.Discard()
		}
		if r.leaderTerm() != t.number {
			return nil
		}
		return err
	}
	for _, th := range threads {
		in := g.inbox(th)
		in.term, in.began, t.threads[th.ID] = t, t.env.Began-g.sim.now, in
		g.threads = append(g.threads, in)
	}
	w.current, r.term = t, t
	r.journal(journal.Entry{Why: journal.ReplicaServes})
	if g.repl.starting {
		return nil
	}
	g.sim.had.Failovers++
	g.unblock()
	for to := range g.env.Program.Tasks {
		if g.workerOf(to) != w {
			g.deliver(lane{task.FromClient, to, t}, &task.Broken{Task: to})
		}
	}
	g.repl.client.resendTo(t)
	return nil
}

// resolveProposals runs when r becomes the leader. The previous leader may have left Raft proposals whose outcome is
// unknown. Those that are in r's store were committed, and the rest are discarded.
func (r *simReplica) resolveProposals() error {
	w := r.w
	last, err := loadNumber(r.db, proposalKey)
	for _, p := range w.pending {
		e := journal.Entry{Why: journal.ReplicaDiscards, Thread: p.thread, Cause: p.firstEntry}
		if p.seq <= last {
			e.Why = journal.ReplicaKeeps
		}
		if p.firstEntry != 0 {
			r.journal(e)
		}
	}
	w.copyCommitted(last)
	w.pending = nil
	return err
}

// open opens the task threads for this term. On failure, it returns the threads opened so far along with the error.
func (t *simTerm) open() (threads []*task.Thread, err error) {
	w, g := t.replica.w, t.replica.w.g
	env := *g.env
	env.DB, env.Spill, env.Transport, env.Opened = t.replica.db.Through(t), t.replica.db, t, nil
	env.First, env.Seed = t.number<<13, topology.Mix(g.env.Seed+uint64(w.id)<<32+t.number)
	// Threads resume their unfinished records on a timer set for env.Began. A timer set for time 0 never fires, so use
	// at least 1.
	env.Began = max(1, g.sim.now+g.sim.ahead)
	env.Post = func(m task.Message) {
		if !t.ended && !g.over && !g.sim.ended {
			g.post(t, task.SenderOf(m), m)
		}
	}
	t.env = &env
	if err := t.loadFences(); err != nil {
		return nil, err
	}
	for i := w.id; i < env.Program.Threads; i += len(g.repl.workers) {
		th, err := OpenThread(t.env, i)
		if err != nil {
			return threads, err
		}
		if threads = append(threads, th); g.repl.starting {
			// The module is being launched, so its options are current and need no reload.
			continue
		}
		// Ignore ErrBroken, which means that the cluster's store has stopped. The thread reports that error when it
		// next runs.
		if err := th.ReloadOptions(); err != nil && !errors.Is(err, storage.ErrBroken) {
			return threads, err
		}
	}
	return threads, nil
}

// The end method stops the threads that the replica ran while it was the leader. Every caller that is waiting for them
// receives ErrCrashed.
func (t *simTerm) end() {
	w, g := t.replica.w, t.replica.w.g
	t.ended, t.replica.term, t.env.Journal = true, nil, nil
	if w.current == t {
		w.current = nil
	}
	g.sim.asyncs = slices.DeleteFunc(g.sim.asyncs, func(a simAsync) bool {
		in := t.threads[a.m.Thread().ID]
		return in != nil && in.th == a.m.Thread()
	})
	all := g.threads
	g.threads = slices.DeleteFunc(slices.Clone(all), func(in *simThread) bool { return in.term == t })
	for _, in := range all {
		if in.term != t {
			continue
		}
		if in.committing {
			in.results = in.finish(errTermOver)
		}
		in.results.refuse()
		in.die()
	}
}

// propose appends a batch to the Raft log. The done callback runs when the batch is committed, and must not call
// methods of replica.Node.
func (t *simTerm) propose(p proposal, batch []byte, done func()) {
	w, node := t.replica.w, t.replica.node
	w.lastProposal++
	if p.seq = w.lastProposal; t.number == w.lastTerm {
		w.pending = append(w.pending, p)
	}
	b := storage.NewDetachedBatch()
	mustRestart(b.Add(batch))
	storeNumber(b, proposalKey, p.seq)
	node.Propose(w.now, t.number, node.Split(b.Bytes()), func() {
		w.copyCommitted(p.seq)
		done()
	})
	t.replica.scheduleOutput()
}

// copyCommitted is called once Raft has committed all proposals up to and including lastSeq. It removes them from
// w.pending, and writes their batches to the cluster's central store.
func (w *simWorker) copyCommitted(lastSeq uint64) {
	for ; len(w.pending) > 0 && w.pending[0].seq <= lastSeq; w.pending = w.pending[1:] {
		if b := w.pending[0].batch; b != nil {
			// Ignore the error: a failed write stops the store, so the task threads will report the failure.
			_ = applyEncoded(w.g.env.DB, b)
		}
	}
}

// deferCall returns a Raft callback that queues f instead of calling it. runDeferred calls f later, unless the Raft
// term has ended by then.
func (t *simTerm) deferCall(f func()) func() {
	w := t.replica.w
	return func() {
		w.deferred = append(w.deferred, func() {
			if !t.ended {
				f()
			}
		})
	}
}

// Commit implements storage.Committer. It blocks until the batch is committed, so a thread uses it only during startup
// and shutdown. A running thread uses simThread.commit, which does not block.
func (t *simTerm) Commit(batch []byte) error {
	return t.await(func(done func()) { t.propose(proposal{batch: bytes.Clone(batch)}, batch, done) })
}

// Confirm implements storage.Committer.
func (t *simTerm) Confirm() error { return t.await(t.confirm) }

func (t *simTerm) confirm(done func()) {
	t.replica.node.Confirm(t.replica.w.now, t.number, done)
	t.replica.scheduleOutput()
}

// await starts an asynchronous request, and blocks until the request calls done or the term ends. During the wait, the
// simulator runs only this replica's Raft group.
func (t *simTerm) await(request func(done func())) error {
	done := false
	t.waiting++
	defer func() { t.waiting-- }()
	for request(func() { done = true }); !done; t.replica.w.forceStep() {
		if t.replica.leaderTerm() != t.number {
			return errTermOver
		}
	}
	return nil
}

// IsLocal implements task.Transport.
func (t *simTerm) IsLocal(thread int) bool {
	w := t.replica.w
	return w.g.repl.layout.WorkerOf(thread) == w.id
}

// Send implements task.Transport.
func (t *simTerm) Send(_ int, ms []task.Message) { t.replica.w.g.dispatch(t, ms) }

// Quiet implements task.Transport. A simulation shuts down all workers together, so there are no other processes to
// wait for.
func (t *simTerm) Quiet() bool { return true }

// turnResults holds what a thread wants to send after a turn: answers to requests, and messages to tasks.
type turnResults struct {
	answers []heldAnswer
	sends   []task.Message
}

type heldAnswer struct {
	to  task.Reply
	v   any
	err error
}

func (r turnResults) refuse() {
	for _, a := range r.answers {
		a.to.Answer(nil, task.ErrCrashed)
	}
	for _, m := range r.sends {
		crashed(m)
	}
}

func (t *simThread) finish(err error) (r turnResults) {
	t.committing = false
	r.sends = t.th.Finish(err, func(to task.Reply, v any, err error) {
		v, err = task.CopyAnswer(v, err)
		r.answers = append(r.answers, heldAnswer{to, v, err})
	})
	return r
}

// commit starts replicating b, which holds the writes of the thread's current turn. Only this thread waits for the
// quorum; the rest of the simulation continues. firstEntry and lastEntry are the turn's first and last journal entries.
func (t *simThread) commit(b *storage.Batch, firstEntry, lastEntry int64) {
	g, term := t.g, t.term
	t.waits = true
	term.waiting++
	if err := g.env.DB.Err(); b.Empty() || err != nil {
		t.results = t.finish(err)
		leaves := len(t.results.answers) > 0 ||
			slices.ContainsFunc(t.results.sends, func(m task.Message) bool { return leavesProcess(term.env, m) })
		if leaves && !g.sim.Disabled.Confirmation {
			term.confirm(term.deferCall(t.release))
		} else {
			t.release()
		}
		return
	}
	p := proposal{batch: bytes.Clone(b.Bytes()), thread: t.th.ID}
	if firstEntry <= lastEntry {
		p.firstEntry = firstEntry
	}
	t.committing = true
	term.propose(p, p.batch, term.deferCall(func() {
		var reruns, faults []Fault
		if plan := g.sim.Plan; plan != nil {
			turn := Chance{From: firstEntry, To: lastEntry, Replicated: true}
			reruns, faults = splitReruns(plan.wrote(t.th, b, g.env.Program.Tasks, turn))
		}
		b.Reset()
		t.results = t.finish(g.env.DB.Err())
		t.rerun(reruns)
		if term.inject(faults); !term.ended {
			t.release()
		}
	}))
}

// release sends the results of the thread's turn, and lets the thread take its next turn.
func (t *simThread) release() {
	r := t.results
	t.results, t.waits = turnResults{}, false
	t.term.waiting--
	for _, a := range r.answers {
		a.to.Answer(a.v, a.err)
	}
	t.g.dispatch(t.term, r.sends)
}
