package replica

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Config configures a Node.
type Config struct {
	// DB is the replica's store. It must have been initialized with Init.
	DB *storage.DB
	// Rand randomizes election timeouts.
	Rand *rand.Rand
	// Preferred makes a newly started replica call an election sooner than the others, so that it usually becomes the
	// group's first leader.
	Preferred bool
	// KeepLog is how many bytes of applied entries are kept for replicas that fall behind. The default is 64 MB.
	KeepLog int64
	// PartSize is the maximum size of the data in one Raft log entry. It is also the size of a snapshot's chunks. The
	// default is 1 MB.
	PartSize int
	// Coalesce roughly halves the number of messages, by omitting redundant ones and sending fewer heartbeats.
	// Followers then learn of a commit up to one heartbeat later. The simulator does not set Coalesce, so that the
	// stepper shows each commit at once.
	Coalesce bool
	// Observe is an optional callback for proposals that were marked with Proposal.Observed. The replica calls it after
	// applying such a proposal, and before applying the next one. It is not called for proposals that arrive in a
	// snapshot.
	Observe func()
}

// Node is one replica. Its methods must not be called concurrently. All times are in milliseconds on a monotonic clock.
type Node struct {
	cfg Config
	id  uint64
	raw *raft.RawNode
	log *logStore
	now int64
	err error

	// These fields mirror Raft's state, as of the last raft.Ready that was processed.
	role      raft.StateType
	leader    uint64
	hard      hardState
	lastIndex uint64 // the index of the last log entry, which may not be stored yet
	tail      Tail   // the terms of the last few log entries
	members   membership

	// storedHard is the Raft hard state (term, vote and commit index) that was last written to disk.
	storedHard hardState
	// applied holds the position of the last applied log entry, and the group's membership at that entry.
	applied appliedState

	lanes
	timers
	leadership
	snapshots
	coalescing
	doubt
	outbox []Message
}

// Message is an encoded message for another replica. Messages may be lost, duplicated and reordered.
type Message struct {
	To uint64
	// Bulk is set if the message carries log entries or a snapshot chunk. Bulk messages should use a separate
	// connection, so that they do not delay heartbeats.
	Bulk bool
	Data []byte
}

// Message types. The type is the second byte of a message, after the format byte.
const (
	raftMessage = iota
	chunkMessage
	chunkAck
)

// ErrMalformed is returned by Step for data that is not a valid message for this replica.
var ErrMalformed = errors.New("malformed message between replicas")

// Open loads a replica from its store. The replica starts as a follower.
func Open(cfg Config, now int64) (*Node, error) {
	cfg.KeepLog, cfg.PartSize = cmp.Or(cfg.KeepLog, 64<<20), cmp.Or(cfg.PartSize, 1<<20)
	n := &Node{cfg: cfg, now: now}
	if err := n.load(); err != nil {
		return nil, err
	}
	if cfg.DB.Torn() {
		n.doubt = doubt{true, map[uint64]voteRequest{}}
	}
	n.runAndDrain(now, func() {
		raw, err := raft.NewRawNode(&raft.Config{
			ID: n.id, Storage: raftStorage{n.log, n}, Applied: n.applied.index,
			Logger:       logger{&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}},
			ElectionTick: int(quorumCheckInterval / n.heartbeat()), HeartbeatTick: 1, CheckQuorum: true, PreVote: true,
			MaxSizePerMsg: uint64(cfg.PartSize), MaxCommittedSizePerReady: 8 * uint64(cfg.PartSize),
			MaxInflightMsgs: 256, MaxInflightBytes: 8 * uint64(cfg.PartSize),
			AsyncStorageWrites: true, DisableProposalForwarding: true, StepDownOnRemoval: true,
		})
		check(err)
		n.raw = raw
		n.startTimers()
	})
	return n, n.err
}

func (n *Node) load() (err error) {
	db := n.cfg.DB
	if n.id, err = StoredID(db); err != nil {
		return err
	} else if n.id == 0 {
		return fmt.Errorf("%w: the store has no replica ID", ErrDamaged)
	}
	if err := loadNumbers(db, voteKey, &n.storedHard.term, &n.storedHard.vote, &n.storedHard.commit); err != nil {
		return err
	}
	b, _, err := db.Get(nil, appliedKey)
	if err != nil {
		return wrapReadError(err)
	}
	if n.applied, err = decodeApplied(b); err != nil {
		return err
	}
	if n.log, err = openLog(db); err != nil {
		return err
	}
	n.hard, n.lastIndex, n.members = n.storedHard, n.log.last(), n.applied.membership
	n.tail = n.tailAfter(n.lastIndex, nil)
	// Raise the commit index to the applied index. The stored commit index can be stale, because it is saved only along
	// with other changes.
	n.hard.commit = max(n.hard.commit, n.applied.index)
	if n.hard.commit > n.lastIndex {
		return errMissing(n.lastIndex + 1)
	}
	return nil
}

// Err returns the error that has stopped the replica, or nil. A stopped replica ignores all calls.
func (n *Node) Err() error { return n.err }

// Close stops the replica, and abandons any snapshot that it is sending or receiving. It must not be called while a Job
// is running.
func (n *Node) Close() {
	n.err = cmp.Or(n.err, errors.New("the replica is closed"))
	n.endTransfers()
	n.discardIncoming()
}

// Step handles a message from another replica.
func (n *Node) Step(now int64, data []byte) error {
	if len(data) < 2 || data[0] != format {
		return ErrMalformed
	}
	switch kind, body := data[1], data[2:]; kind {
	case raftMessage:
		m := &pb.Message{}
		if proto.Unmarshal(body, m) != nil || m.GetTo() != n.id || m.GetType() == pb.MsgSnap {
			return ErrMalformed
		}
		n.runAndDrain(now, func() { n.step(m) })
	case chunkMessage, chunkAck:
		c, ok := decodeChunk(body)
		if !ok {
			return ErrMalformed
		}
		if kind == chunkAck {
			n.runAndDrain(now, func() { n.handleChunkAck(c) })
		} else {
			n.runAndDrain(now, func() { n.receiveChunk(c) })
		}
	default:
		return ErrMalformed
	}
	return nil
}

func (n *Node) step(m *pb.Message) {
	if n.retired && m.GetType() == pb.MsgTimeoutNow || n.withholdsVote(m) {
		return
	}
	n.checkAgreement(m)
	n.noteContact(m)
	n.classify(m)
	_ = n.raw.Step(m) // fails only for a message from a replica that is no longer a member
	n.drain()
	n.classify(nil)
	n.resolveDoubt(m)
}

// Outbox returns the messages to send, and removes them from the Node.
func (n *Node) Outbox() []Message {
	out := n.outbox
	n.outbox = nil
	return out
}

// Unreachable notifies Raft that a bulk message (log entries or a snapshot chunk) to the given replica was dropped.
func (n *Node) Unreachable(now int64, id uint64) {
	n.runAndDrain(now, func() { n.raw.ReportUnreachable(id) })
}

// runAndDrain calls f, and then collects the messages and disk work that Raft has produced. Raft's callbacks report an
// unrecoverable error with panic(fatal{err}). runAndDrain catches that panic and stops the replica.
func (n *Node) runAndDrain(now int64, f func()) {
	if n.err != nil {
		return
	}
	defer func() {
		switch r := recover().(type) {
		case nil:
		case fatal:
			n.err, n.outbox, n.leadingTerm = r.error, nil, 0
		default:
			panic(r)
		}
	}()
	n.now = now
	f()
	n.drain()
}

func (n *Node) drain() {
	for n.raw.HasReady() {
		n.handleReady(n.raw.Ready())
	}
	n.updateLeading()
}

func (n *Node) handleReady(rd raft.Ready) {
	if s := rd.SoftState; s != nil {
		n.role, n.leader = s.RaftState, s.Lead
	}
	if !raft.IsEmptyHardState(rd.HardState) {
		n.hard = hardState{rd.GetTerm(), rd.GetVote(), rd.GetCommit()}
	}
	n.updateLeading()
	for _, m := range rd.Messages {
		switch m.GetType() {
		case pb.MsgStorageAppend:
			n.queueAppend(m)
		case pb.MsgStorageApply:
			n.queueApply(m)
		case pb.MsgSnap:
			n.startTransfer(m)
		default:
			n.send(m)
		}
	}
	for _, r := range rd.ReadStates {
		n.finishReadIndex(r.RequestCtx)
	}
}

// send sends a Raft message, which may be addressed to this replica.
func (n *Node) send(m *pb.Message) {
	if m.GetTo() == n.id {
		_ = n.raw.Step(m) // fails only if this replica is no longer a member
		return
	}
	if n.shouldOmit(m) {
		return
	}
	data := marshalAppend([]byte{format, raftMessage}, m)
	n.outbox = append(n.outbox, Message{To: m.GetTo(), Bulk: m.GetType() == pb.MsgApp, Data: data})
}

// fatal is the panic value that stops the replica with an error. A panic is needed because Raft's callbacks have no
// other way to report a fatal error.
type fatal struct{ error }

func check(err error) {
	if err != nil {
		panic(fatal{err})
	}
}

// logger discards Raft's log output. It converts Raft's panics to ErrDamaged, because Raft panics when acknowledged
// entries are missing from the store.
type logger struct{ *raft.DefaultLogger }

func (l logger) Panic(v ...any) { l.Panicf("%s", fmt.Sprint(v...)) }

func (logger) Panicf(format string, v ...any) {
	panic(fatal{fmt.Errorf("%w: %s", ErrDamaged, fmt.Sprintf(format, v...))})
}
