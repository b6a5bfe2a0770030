package replica

import (
	"bytes"
	"errors"
	"maps"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A snapshot is an export of the leader's store. The leader sends one chunk at a time and waits for an acknowledgement.
// The follower writes the chunks to sorted tables, and passes the snapshot to Raft after the last chunk.

const (
	// An unacknowledged chunk is resent after chunkRetry milliseconds. A transfer fails after transferTimeout
	// milliseconds without progress.
	chunkRetry, transferTimeout = 1000, 10_000
)

type snapshots struct {
	transfers     map[uint64]*transfer // running transfers, keyed by follower ID
	snapshotIndex map[uint64]uint64    // the log index of the last snapshot sent to each follower
	// transferID is the sequence number of the latest transfer. It is unique only within a term.
	transferID uint64
	// incoming is the snapshot that is being received from the leader. installing is a complete snapshot that Raft has
	// accepted.
	incoming, installing *incomingSnapshot
}

// chunk is a part of a snapshot. An acknowledgement is a chunk without data.
type chunk struct {
	from, term, transfer, seq uint64
	// endFlag is 1 to end the transfer, and 0 otherwise. From the leader, 1 means "this is the last chunk". From the
	// follower, it means "I refuse this transfer".
	endFlag uint64
	data    []byte // an encoded storage.Batch, sorted by key
}

func (c chunk) encode(kind byte) []byte {
	return append(appendNumbers([]byte{format, kind}, c.from, c.term, c.transfer, c.seq, c.endFlag), c.data...)
}

func decodeChunk(b []byte) (c chunk, ok bool) {
	c.data, ok = readNumbers(b, &c.from, &c.term, &c.transfer, &c.seq, &c.endFlag)
	return c, ok
}

// transfer is a snapshot that the leader is sending.
type transfer struct {
	export             *storage.Export
	chunk              chunk // the chunk that awaits acknowledgement
	sentAt, progressAt int64
	failed             bool // the export failed because the store is corrupt
}

func (n *Node) startTransfer(m *pb.Message) {
	to := m.GetTo()
	n.endTransfer(to)
	export, err := n.cfg.DB.Export()
	check(wrapReadError(err))
	if n.transfers == nil {
		n.transfers, n.snapshotIndex = map[uint64]*transfer{}, map[uint64]uint64{}
	}
	n.transferID++
	n.transfers[to] = &transfer{export: export, chunk: chunk{from: n.id, term: m.GetTerm(), transfer: n.transferID}}
	n.transfers[to].progressAt = n.now
	// Remember the snapshot's index, so that the leader keeps the later log entries for this follower. The exported
	// data may be a few entries newer than this index.
	n.snapshotIndex[to] = m.GetSnapshot().GetMetadata().GetIndex()
	n.sendNextChunk(to)
}

func (n *Node) sendNextChunk(to uint64) {
	t := n.transfers[to]
	b := storage.NewDetachedBatch()
	more, err := t.export.Next(func(key, val []byte) bool {
		b.Set(key, val)
		return b.Size() < n.cfg.PartSize
	})
	// If the store is corrupt, stop sending but keep running, because the group may need this replica's vote. The
	// transfer will time out and be retried.
	if t.failed = errors.Is(err, storage.ErrCorrupt); t.failed {
		return
	}
	check(err)
	t.chunk.seq++
	if t.chunk.data, t.progressAt = b.Bytes(), n.now; !more {
		t.chunk.endFlag = 1
	}
	n.sendChunk(to)
}

func (n *Node) sendChunk(to uint64) {
	t := n.transfers[to]
	t.sentAt = n.now
	n.outbox = append(n.outbox, Message{To: to, Bulk: true, Data: t.chunk.encode(chunkMessage)})
}

func (n *Node) handleChunkAck(ack chunk) {
	t := n.transfers[ack.from]
	switch {
	case t == nil || t.failed || ack.term != t.chunk.term || ack.transfer != t.chunk.transfer || ack.seq != t.chunk.seq:
	case ack.endFlag == 1:
		n.reportTransfer(ack.from, raft.SnapshotFailure)
	case t.chunk.endFlag == 1:
		n.reportTransfer(ack.from, raft.SnapshotFinish)
	default:
		n.sendNextChunk(ack.from)
	}
}

func (n *Node) retryTransfers() {
	for _, to := range slices.Sorted(maps.Keys(n.transfers)) {
		t := n.transfers[to]
		// Allow extra time in proportion to the chunk's size. A chunk can be very large, because a record is never
		// split across chunks.
		extra := int64(len(t.chunk.data)) * 1000 / minBytesPerSecond
		if n.now-t.progressAt > transferTimeout+extra {
			n.reportTransfer(to, raft.SnapshotFailure)
		} else if n.now-t.sentAt > chunkRetry+extra && !t.failed {
			n.sendChunk(to)
		}
	}
}

func (n *Node) reportTransfer(to uint64, result raft.SnapshotStatus) {
	n.endTransfer(to)
	n.raw.ReportSnapshot(to, result)
}

func (n *Node) endTransfer(to uint64) {
	if t := n.transfers[to]; t != nil {
		t.export.Close()
		delete(n.transfers, to)
	}
}

func (n *Node) endTransfers() {
	for to := range n.transfers {
		n.endTransfer(to)
	}
}

// incomingSnapshot is a snapshot that a follower is receiving.
type incomingSnapshot struct {
	term, transfer, seq uint64
	tables              *storage.Import
	state               appliedState
}

func (n *Node) receiveChunk(c chunk) {
	ack := chunk{from: n.id, term: c.term, transfer: c.transfer, seq: c.seq}
	if !n.acceptChunk(c) {
		ack.endFlag = 1
	}
	n.outbox = append(n.outbox, Message{To: c.from, Data: ack.encode(chunkAck)})
}

func (n *Node) acceptChunk(c chunk) bool {
	in := n.incoming
	same := in != nil && in.term == c.term && in.transfer == c.transfer
	switch {
	case c.term < n.hard.term || n.installing != nil:
		return false
	case same && c.seq <= in.seq: // a duplicate
		return true
	case same && c.seq == in.seq+1:
	case !same && c.seq == 1 && (in == nil || in.term < c.term || in.term == c.term && in.transfer < c.transfer):
		n.discardIncoming()
		tables, err := n.cfg.DB.Import()
		check(err)
		in = &incomingSnapshot{term: c.term, transfer: c.transfer, tables: tables}
		n.incoming = in
	default:
		return false
	}
	in.seq = c.seq
	b := storage.NewDetachedBatch()
	if b.Add(c.data) != nil {
		n.discardIncoming()
		return false
	}
	b.Each(func(key, val []byte, _ bool) {
		check(in.tables.Set(key, val))
		if bytes.Equal(key, appliedKey) {
			var err error
			in.state, err = decodeApplied(val)
			check(err)
		}
	})
	if c.endFlag == 1 {
		check(in.tables.Set(storage.LogPrefix(), appendNumbers(nil, in.state.index, in.state.term)))
		n.step(&pb.Message{
			Type: pb.MsgSnap.Enum(), From: &c.from, To: new(n.id), Term: &c.term, Snapshot: in.state.snapshot(),
		})
		// Discard the snapshot if Raft rejected it. An accepted snapshot has already moved to n.installing.
		n.discardIncoming()
	}
	return true
}

func (n *Node) discardIncoming() {
	if n.incoming != nil {
		n.incoming.tables.Discard()
		n.incoming = nil
	}
}
