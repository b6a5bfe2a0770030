package sched

import (
	"errors"
	"math"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/replica"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// simWorker simulates the Raft group of one worker: the replicas, their disks and their network.
//
// The group has its own clock, which advances with the simulation's clock but stops while the group is idle. Otherwise
// an idle group would keep sending heartbeats, which would waste CPU time and keep the simulation busy forever.
type simWorker struct {
	g        *simPool
	id       int
	now      int64
	replicas []*simReplica
	events   []replicaEvent
	// Raft's callbacks must not call methods of replica.Node. They queue such work in this field, and runDeferred runs
	// it later.
	deferred []func()

	// current holds the current leader's task threads, which serve clients and other workers. The field is nil during a
	// failover.
	current *simTerm
	// lastTerm is the highest Raft term in which a replica has taken over as the leader.
	lastTerm uint64
	// pending lists the writes that were proposed to Raft during lastTerm, and whose outcome is still unknown.
	pending []proposal
	// lastProposal is the sequence number of the last write that was proposed to Raft.
	lastProposal uint64
}

// simReplica is one replica. Its db and node are nil while it is down.
type simReplica struct {
	w      *simWorker
	id     uint64
	disk   *storage.MemoryDisk
	db     *storage.DB
	node   *replica.Node
	status replica.Status
	term   *simTerm // nil unless this replica runs the worker's threads
	// restartAt is when the replica will restart, or 0 if it has not crashed. healAt is when its network partition will
	// end, or 0 if it is not partitioned.
	restartAt, healAt int64

	// followedTerm is the Raft term of this replica's last ReplicaFollows journal entry. It prevents duplicate entries.
	followedTerm uint64
	// lagging is set while the replica catches up after a fault. preVoting is set during Raft's pre-vote phase, before
	// the candidate increases its term.
	lagging, preVoting bool
}

// replicaEvent is the arrival of a message or the completion of a disk job. For a disk job, the from field is nil.
type replicaEvent struct {
	at       int64
	from, to *simReplica
	data     []byte
	job      *replica.Job
}

// create creates the group's replicas, and writes the given batch to the store of each.
func (w *simWorker) create(factor int, data *storage.Batch) error {
	var voters []uint64
	for id := range uint64(factor) {
		voters = append(voters, id+1)
	}
	for _, id := range voters {
		r := &simReplica{w: w, id: id, disk: storage.NewMemoryDisk()}
		w.replicas = append(w.replicas, r)
		if err := r.openStore(); err != nil {
			return err
		}
		if err := errors.Join(applyEncoded(r.db, data.Bytes()), replica.Init(r.db, id, voters)); err != nil {
			return err
		}
	}
	return nil
}

func (r *simReplica) openStore() (err error) {
	if r.db == nil {
		r.db, err = storage.Open(storage.Options{Dir: "/replica", Disk: r.disk})
	}
	return err
}

// start starts the replica from its disk. A preferred replica starts an election before the others do.
func (r *simReplica) start(preferred bool) (err error) {
	if err := r.openStore(); err != nil {
		return err
	}
	r.node, err = replica.Open(replica.Config{DB: r.db, Rand: r.electionRand(), Preferred: preferred}, r.w.now)
	if err == nil {
		r.status, r.restartAt, r.followedTerm = r.node.Status(), 0, 0
	}
	return err
}

// stop simulates a power failure of the replica. It discards all unsynced data to keep the run deterministic, because
// how much Pebble has written depends on goroutine timing.
func (r *simReplica) stop() {
	if r.node != nil {
		r.node.Close()
	}
	if r.db != nil {
		r.disk = r.disk.Crash(0, nil)
		r.db.Stop(errors.New("the replica has stopped")) // so that Close does not flush
		// Ignore the error. The replica restarts from r.disk, which is now a copy that Close does not touch.
		_ = r.db.Close()
	}
	r.db, r.node = nil, nil
	r.w.events = slices.DeleteFunc(r.w.events, func(e replicaEvent) bool { return e.to == r })
}

// leaderTerm returns the Raft term in which the replica may serve as the leader, or 0 if it may not serve.
func (r *simReplica) leaderTerm() uint64 {
	if r.node == nil {
		return 0
	}
	return r.node.Leading()
}

func (r *simReplica) partitioned() bool { return r.healAt != 0 }

// scheduleOutput schedules the messages and disk jobs that r.node has produced.
func (r *simReplica) scheduleOutput() {
	w, s := r.w, r.w.g.sim
	if err := r.node.Err(); err != nil {
		panic("a simulated replica has failed: " + err.Error())
	}
	for _, m := range r.node.Outbox() {
		e := replicaEvent{from: r, to: w.replicas[m.To-1], data: m.Data}
		if r.partitioned() || w.drawFault(s.Faults.Drop) {
			continue
		}
		if w.schedule(e); w.drawFault(s.Faults.Duplicate) {
			w.schedule(e)
		}
	}
	for _, lane := range []replica.Lane{replica.LogLane, replica.ApplyLane} {
		if j := r.node.Take(w.now, lane); j != nil {
			w.schedule(replicaEvent{to: r, job: j})
		}
	}
	before := r.status
	r.status = r.node.Status()
	r.journalChange(before)
}

func (w *simWorker) drawFault(p float64) bool { return !w.g.repl.suspendFaults && w.g.sim.happens(p) }

// maxReplicaDelay caps the random delay (Faults.MaxDelay) of a replica's messages and disk jobs, in milliseconds.
// Delays near the election timeout would cause constant elections.
const maxReplicaDelay = 20

func (w *simWorker) schedule(e replicaEvent) {
	s := w.g.sim
	if e.at = w.now; w.drawFault(s.Faults.Delay) {
		e.at += 1 + s.rng.Int64N(max(1, min(s.Faults.MaxDelay, maxReplicaDelay)))
	}
	w.events = append(w.events, e)
}

// quiet reports whether the worker's Raft group is idle: it has a leader, every replica has applied the leader's whole
// log, and no other work is pending.
func (w *simWorker) quiet() bool {
	t := w.current
	if t == nil || t.waiting > 0 || len(w.events) > 0 || len(w.deferred) > 0 {
		return false
	}
	last := t.replica.status.Last
	return !slices.ContainsFunc(w.replicas, func(r *simReplica) bool {
		s := &r.status
		return r.node == nil || r.partitioned() || s.Term != t.number || s.Leader != t.replica.id || s.Last != last ||
			s.Applied != last
	})
}

// nextWait returns the simulated time until the next event or timer of the worker's replicas. ok is false if the
// replicas are idle.
func (w *simWorker) nextWait() (wait int64, ok bool) {
	if w.quiet() {
		return 0, false
	} else if len(w.deferred) > 0 {
		return 0, true
	}
	at := int64(math.MaxInt64)
	for _, e := range w.events {
		at = min(at, e.at)
	}
	for _, r := range w.replicas {
		at = min(at, r.nextTimer())
	}
	return at - w.now, true
}

func (r *simReplica) nextTimer() int64 {
	at := r.restartAt
	if r.node != nil {
		at = r.node.NextTimer()
	}
	if r.partitioned() {
		return min(at, r.healAt)
	}
	return at
}

// step handles one message, disk job or timer for the worker's replicas. It returns false if none is due. Task threads
// are not affected.
func (w *simWorker) step() bool {
	if e, ok := w.takeEvent(); ok {
		switch r := e.to; {
		case e.job != nil:
			e.job.Run()
			r.node.Finish(w.now, e.job)
			r.scheduleOutput()
		case r.node != nil && !r.partitioned() && !e.from.partitioned():
			mustRestart(r.node.Step(w.now, e.data))
			r.scheduleOutput()
		}
		return true
	}
	for _, r := range w.replicas {
		switch {
		case r.nextTimer() > w.now:
			continue
		case r.partitioned() && r.healAt <= w.now:
			r.healAt, r.lagging = 0, true
			r.journal(journal.Entry{Why: journal.ReplicaReconnects})
			w.deferred = append(w.deferred, w.g.unblock)
		case r.node == nil:
			mustRestart(r.start(false))
			r.lagging = true
			r.journal(journal.Entry{Why: journal.ReplicaRestarts})
		default:
			r.node.Tick(w.now)
			r.scheduleOutput()
		}
		return true
	}
	return false
}

// takeEvent removes and returns an event that is due. The choice is random, unless the simulation is Ordered. Due
// messages with the same sender and receiver always keep their order.
func (w *simWorker) takeEvent() (e replicaEvent, ok bool) {
	start := 0
	if s := w.g.sim; !s.Ordered && len(w.events) > 1 {
		start = s.rng.IntN(len(w.events))
	}
	for n := range w.events {
		if chosen := w.events[(start+n)%len(w.events)]; chosen.at <= w.now {
			i := slices.IndexFunc(w.events, func(e replicaEvent) bool {
				return e.at <= w.now && e.from == chosen.from && e.to == chosen.to
			})
			e = w.events[i]
			w.events = slices.Delete(w.events, i, i+1)
			return e, true
		}
	}
	return e, false
}

// forceStep handles one event or timer that is due. If none is due, it skips ahead to the time of the next one. The
// skip affects only the clock of this worker's replicas (w.now), not the rest of the simulation.
func (w *simWorker) forceStep() {
	if !w.step() {
		wait, _ := w.nextWait()
		w.now += max(1, wait)
	}
}

// runDeferred runs the queued Raft callbacks, which resume work that was waiting for a quorum. If the leader has
// changed, it then stops the task threads on the old leader and starts them on the new one.
func (w *simWorker) runDeferred() error {
	for {
		for len(w.deferred) > 0 {
			f := w.deferred[0]
			w.deferred = w.deferred[1:]
			f()
		}
		for _, r := range w.replicas {
			if r.term != nil && r.term.number != r.leaderTerm() {
				r.term.end()
			}
		}
		i := slices.IndexFunc(w.replicas, func(r *simReplica) bool { return r.leaderTerm() > w.lastTerm })
		if i < 0 {
			return nil
		}
		if err := w.replicas[i].takeOver(); err != nil {
			return err
		}
	}
}

func (w *simWorker) runUntilIdle() error {
	for !w.quiet() {
		w.forceStep()
		if err := w.runDeferred(); err != nil {
			return err
		}
	}
	return nil
}
