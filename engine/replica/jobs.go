package replica

import (
	"errors"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Lane is a sequence of jobs. At most one job of a lane runs at a time.
type Lane int

// The lanes.
const (
	LogLane   Lane = iota // writes the log and the vote, and installs snapshots
	ApplyLane             // applies committed entries to the data
)

// Job is a unit of disk work. The code that drives a Node calls Node.Take, Job.Run and Node.Finish, in that order.
type Job struct {
	lane Lane
	run  func() error
	done func()
	err  error
}

// Run does the work. It may be called concurrently with the Node's methods.
func (j *Job) Run() { j.err = j.run() }

// lanes holds a node's queued and running disk jobs. Each Lane runs one job at a time.
type lanes struct {
	appends []logWrite
	commits []committedEntry
	// Raft must be notified once the entries in commits have been applied. applyResponses holds those notifications
	// until the apply job has finished.
	applyResponses []*pb.Message
	running        [2]bool
	// unappliedChanges counts the membership changes that have been passed to Raft but not yet written to the store.
	unappliedChanges int
	// truncatePending is set if old entries have been removed from the log's in-memory index, but not yet from the
	// store.
	truncatePending bool
	// clearTorn tells the next apply job to remove the store's "torn" mark, which warns that log entries may be lost.
	// The flag is set once the log is known to be complete.
	clearTorn bool
	// A large batch is split across several log entries. partialBatch collects the pieces until the last one is
	// applied. partialTerm is the Raft term of those entries.
	partialBatch []byte
	partialTerm  uint64
}

// logWrite is Raft's request to write to the log. The "hard" field is Raft's hard state at the time of the request: the
// term, the vote and the commit index.
type logWrite struct {
	*pb.Message
	hard hardState
}

// committedEntry is a log entry that is ready to be applied. If the entry changes the group's membership, members holds
// the new membership.
type committedEntry struct {
	*pb.Entry
	members *membership
}

func (n *Node) queueAppend(m *pb.Message) {
	if !raft.IsEmptySnap(m.GetSnapshot()) {
		n.installing, n.incoming = n.incoming, nil
		n.members, n.lastIndex = n.installing.state.membership, n.installing.state.index
		n.tail = Tail{m.GetSnapshot().GetMetadata().GetTerm()}
	}
	if es := m.GetEntries(); len(es) > 0 {
		last := es[len(es)-1].GetIndex()
		n.tail = n.tailAfter(last, es)
		n.lastIndex = last
	}
	n.appends = append(n.appends, logWrite{m, n.hard})
}

// queueApply queues committed entries for the apply job. It passes membership changes to Raft immediately, because a
// delayed change could overwrite the membership from a newer snapshot.
func (n *Node) queueApply(m *pb.Message) {
	for _, e := range m.GetEntries() {
		c := committedEntry{Entry: e}
		if e.GetType() == pb.EntryConfChangeV2 {
			change := &pb.ConfChangeV2{}
			check(wrapDamaged(proto.Unmarshal(e.GetData(), change)))
			n.members.conf = n.raw.ApplyConfChange(change)
			// Read the new generation number, if any. The second step of a joint-consensus change has none.
			readNumbers(change.GetContext(), &n.members.generation)
			c.members = new(n.members)
			n.unappliedChanges++
		}
		n.commits = append(n.commits, c)
	}
	n.applyResponses = append(n.applyResponses, m.GetResponses()...)
}

// HasJob reports whether Take would return a job.
func (n *Node) HasJob(lane Lane) bool {
	switch {
	case n.err != nil || n.running[lane]:
		return false
	case lane == ApplyLane:
		return len(n.commits) > 0 || n.clearTorn
	case len(n.appends) == 0:
		return false
	}
	// An ordinary log write can run now. Installing a snapshot must wait until all committed entries are applied. That
	// wait is finite, because Raft commits no further entries until the snapshot is installed.
	return raft.IsEmptySnap(n.appends[0].GetSnapshot()) || len(n.commits) == 0 && !n.running[ApplyLane]
}

// Take returns the lane's next unit of disk work, or nil if none is ready.
func (n *Node) Take(now int64, lane Lane) *Job {
	if !n.HasJob(lane) {
		return nil
	}
	n.now, n.running[lane] = now, true
	if lane == ApplyLane {
		return n.applyJob()
	}
	return n.logJob()
}

// Finish reports to the Node that a job has run.
func (n *Node) Finish(now int64, j *Job) {
	n.running[j.lane] = false
	n.runAndDrain(now, func() {
		check(j.err)
		j.done()
	})
}

// logJob returns a job that takes log writes from the queue and syncs them to disk as one batch. A write that carries a
// snapshot always starts a new batch.
func (n *Node) logJob() *Job {
	count := 1
	for count < len(n.appends) && raft.IsEmptySnap(n.appends[count].GetSnapshot()) {
		count++
	}
	writes := n.appends[:count]
	n.appends = slices.Clone(n.appends[count:])

	db, stored, hard := n.cfg.DB, n.storedHard, writes[count-1].hard
	base, last, truncated := n.log.base, n.log.last(), n.truncatePending
	var snapshot *incomingSnapshot
	if !raft.IsEmptySnap(writes[0].GetSnapshot()) {
		snapshot, last, truncated = n.installing, n.installing.state.index, false
	}
	size := 0
	for _, w := range writes {
		for _, e := range w.GetEntries() {
			size += entrySize(e)
		}
	}
	// A write is needed for new entries, a new term or a new vote. A new commit index alone need not be written,
	// because the leader sends it again after a crash.
	needed := size > 0 || hard.term != stored.term || hard.vote != stored.vote
	if needed || snapshot != nil {
		n.storedHard, n.truncatePending = hard, false
	}
	n.startWriteTimer(size)

	run := func() error {
		b := db.NewBatch()
		defer b.Close()
		if snapshot != nil {
			// Store the new Raft term durably before installing the snapshot. Keep the old commit index, because the
			// store still holds the old log.
			b.Set(voteKey, hardState{hard.term, hard.vote, stored.commit}.encode())
			if err := db.Apply(b); err != nil {
				return err
			}
			if err := snapshot.tables.Install(); err != nil {
				return err
			}
		} else if !needed {
			return nil
		}
		if truncated {
			b.DeleteRange(entryKey(0), entryKey(base.index+1))
			b.Set(storage.LogPrefix(), appendNumbers(nil, base.index, base.term))
		}
		var buf []byte
		for _, w := range writes {
			for i, e := range w.GetEntries() {
				if i == 0 && e.GetIndex() <= last {
					b.DeleteRange(entryKey(e.GetIndex()), entryKey(last+1))
				}
				buf, last = encodeEntry(buf[:0], e), e.GetIndex()
				b.Set(entryKey(last), buf)
			}
		}
		b.Set(voteKey, hard.encode())
		return db.Apply(b)
	}
	return &Job{lane: LogLane, run: run, done: func() {
		if snapshot != nil {
			*n.log = logStore{db: db, base: snapshot.state.position}
			n.applied, n.partialBatch, n.installing, n.truncatePending = snapshot.state, nil, nil, false
		}
		for _, w := range writes {
			if es := w.GetEntries(); len(es) > 0 {
				n.log.recordAppend(es)
			}
		}
		for _, w := range writes {
			for _, m := range w.GetResponses() {
				n.send(m)
			}
		}
	}}
}

// applyJob returns a job that applies the committed entries to the store in one batch, without syncing.
//
// A large proposal is split across several log entries, and only the last of them advances the applied index. Otherwise
// a replica could resume halfway through a proposal after a restart or a snapshot.
func (n *Node) applyJob() *Job {
	db, entries, responses := n.cfg.DB, n.commits, n.applyResponses
	state, parts, partsTerm := n.applied, n.partialBatch, n.partialTerm
	clearTorn, observe := n.clearTorn, n.cfg.Observe
	n.commits, n.applyResponses, n.clearTorn = nil, nil, false
	var terms []uint64 // the Raft term of each proposal that this job finishes applying
	changes := 0

	run := func() error {
		if clearTorn {
			if err := db.ClearTorn(); err != nil {
				return err
			}
		}
		b := db.NewBatch()
		defer b.Close()
		from := state.index
		write := func() error {
			if state.index > from {
				b.Set(appliedKey, state.encode())
			}
			from = state.index
			return db.ApplyUnsynced(b)
		}
		for _, e := range entries {
			// When the term changes, discard the parts of an incomplete proposal. The old leader will never send the
			// rest.
			if e.GetTerm() != partsTerm {
				parts, partsTerm = nil, e.GetTerm()
			}
			data, observed := e.GetData(), false
			switch {
			case e.members != nil:
				state.membership = *e.members
				changes++
			case len(data) == 0: // the empty entry that starts a term
			case data[0] != format:
				return errFormat(data[0])
			case len(data) < partHeader:
				return wrapDamaged(errors.New("an entry of its log is truncated"))
			case data[1] == morePart:
				parts = append(parts, data[partHeader:]...)
				continue
			default:
				observed = data[1] == observedPart && observe != nil
				if data = data[partHeader:]; parts != nil {
					data, parts = append(parts, data...), nil
				}
				if err := b.Add(data); err != nil {
					return wrapDamaged(err)
				}
				terms = append(terms, e.GetTerm())
			}
			state.position = position{e.GetIndex(), e.GetTerm()}
			if observed {
				if err := write(); err != nil {
					return err
				}
				observe()
			}
		}
		return write()
	}
	return &Job{lane: ApplyLane, run: run, done: func() {
		n.applied, n.partialBatch, n.partialTerm = state, parts, partsTerm
		n.unappliedChanges -= changes
		for _, term := range terms {
			n.proposalApplied(term)
		}
		for _, m := range responses {
			n.send(m)
		}
		n.truncateLog()
	}}
}
