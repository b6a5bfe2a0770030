package replica

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// logStore gives Raft read access to the stored log, and keeps an in-memory index of the entries. It never writes to
// the store. The Node's storage jobs write the entries and then update the index.
type logStore struct {
	db *storage.DB
	// base is the position just before the first stored entry.
	base position
	// entries describes every stored entry, and size is their total size.
	entries []entryInfo
	size    int64
	// cache holds the last entries, so that Raft rarely reads from the store.
	cache      []*pb.Entry
	cacheBytes int
}

type entryInfo struct {
	term uint64
	size int32
}

const (
	// entryOverhead approximates the size of an entry's key and header.
	entryOverhead = 32
	// cacheLimit is how many bytes of applied entries stay in memory.
	cacheLimit = 4 << 20
)

func entryKey(index uint64) []byte { return binary.BigEndian.AppendUint64(storage.LogPrefix(), index) }

func entrySize(e *pb.Entry) int { return len(e.GetData()) + entryOverhead }

func encodeEntry(b []byte, e *pb.Entry) []byte {
	return append(appendNumbers(b, e.GetTerm(), uint64(e.GetType())), e.GetData()...)
}

// openLog scans the stored Raft log, and keeps each entry's term and size in memory.
func openLog(db *storage.DB) (*logStore, error) {
	l := &logStore{db: db}
	if err := loadNumbers(db, storage.LogPrefix(), &l.base.index, &l.base.term); err != nil {
		return nil, err
	}
	return l, l.scan(l.base.index+1, storage.After(storage.LogPrefix()), func(e *pb.Entry) bool {
		l.add(e)
		return true
	})
}

// scan calls visit for each stored entry, from the given log index up to the storage key "end". It stops early if visit
// returns false. An entry's data is valid only until visit returns.
func (l *logStore) scan(index uint64, end []byte, visit func(e *pb.Entry) bool) error {
	it, err := l.db.Iter(entryKey(index), end)
	if err != nil {
		return wrapReadError(err)
	}
	for ok := it.First(); ok; ok, index = it.Next(), index+1 {
		var term, kind uint64
		data, decoded := readNumbers(it.Value(), &term, &kind)
		if !decoded || !bytes.Equal(it.Key(), entryKey(index)) {
			return errors.Join(errMissing(index), it.Close())
		}
		if !visit(&pb.Entry{Index: new(index), Term: &term, Type: pb.EntryType(kind).Enum(), Data: data}) {
			break
		}
	}
	return wrapReadError(it.Close())
}

func errMissing(index uint64) error {
	return fmt.Errorf("%w: entry %d of its log is missing", ErrDamaged, index)
}

func (l *logStore) last() uint64 { return l.base.index + uint64(len(l.entries)) }

func (l *logStore) add(e *pb.Entry) {
	l.entries = append(l.entries, entryInfo{e.GetTerm(), int32(entrySize(e))})
	l.size += int64(entrySize(e))
}

// recordAppend adds the newly written entries es to the in-memory log. They replace any existing entries at or after
// the index of es[0].
func (l *logStore) recordAppend(es []*pb.Entry) {
	if keep := es[0].GetIndex() - l.base.index - 1; keep < uint64(len(l.entries)) {
		for _, e := range l.entries[keep:] {
			l.size -= int64(e.size)
		}
		l.entries, l.cache, l.cacheBytes = l.entries[:keep], nil, 0
	}
	for _, e := range es {
		l.add(e)
		l.cache = append(l.cache, e)
		l.cacheBytes += entrySize(e)
	}
}

// trimCache evicts the oldest entries until the cache fits in cacheLimit. It stops early at an entry that has not been
// applied yet.
func (l *logStore) trimCache(applied uint64) {
	for l.cacheBytes > cacheLimit && l.cache[0].GetIndex() <= applied {
		l.cacheBytes -= entrySize(l.cache[0])
		l.cache[0] = nil
		l.cache = l.cache[1:]
	}
}

// truncate removes the oldest entries until the log fits in maxBytes, but never removes an entry after maxIndex. It
// changes only the in-memory state, and deletes nothing from disk.
func (l *logStore) truncate(maxBytes int64, maxIndex uint64) {
	for l.size > maxBytes && l.base.index < maxIndex {
		l.base = position{l.base.index + 1, l.entries[0].term}
		l.size -= int64(l.entries[0].size)
		l.entries = l.entries[1:]
	}
}

// Entries implements raft.Storage.
func (l *logStore) Entries(lo, hi, maxSize uint64) ([]*pb.Entry, error) {
	if lo <= l.base.index {
		return nil, raft.ErrCompacted
	}
	if hi > l.last()+1 {
		return nil, raft.ErrUnavailable
	}
	size := uint64(0)
	for i := lo; i < hi; i++ {
		if size += uint64(l.entries[i-l.base.index-1].size); size > maxSize && i > lo {
			hi = i
		}
	}
	out := make([]*pb.Entry, 0, hi-lo)
	cached := l.last() + 1 - uint64(len(l.cache))
	if stored := min(hi, cached); lo < stored {
		err := l.scan(lo, entryKey(stored), func(e *pb.Entry) bool {
			e.Data = bytes.Clone(e.Data)
			out = append(out, e)
			return true
		})
		if lo += uint64(len(out)); err == nil && lo < stored {
			err = errMissing(lo)
		}
		if errors.Is(err, storage.ErrCorrupt) {
			// Report the corrupt entries as compacted. If a follower needs them, Raft sends a snapshot instead. If this
			// replica needs them, Raft stops the replica.
			return nil, raft.ErrCompacted
		}
		check(err)
	}
	if lo < hi {
		out = append(out, l.cache[lo-cached:hi-cached]...)
	}
	return out, nil
}

// Term implements raft.Storage.
func (l *logStore) Term(i uint64) (uint64, error) {
	switch {
	case i < l.base.index:
		return 0, raft.ErrCompacted
	case i == l.base.index:
		return l.base.term, nil
	case i > l.last():
		return 0, raft.ErrUnavailable
	}
	return l.entries[i-l.base.index-1].term, nil
}

// LastIndex implements raft.Storage.
func (l *logStore) LastIndex() (uint64, error) { return l.last(), nil }

// FirstIndex implements raft.Storage.
func (l *logStore) FirstIndex() (uint64, error) { return l.base.index + 1, nil }

// raftStorage implements raft.Storage. Most methods come from logStore. raftStorage adds those that need access to the
// Node.
type raftStorage struct {
	*logStore
	n *Node
}

// InitialState implements raft.Storage.
func (s raftStorage) InitialState() (*pb.HardState, *pb.ConfState, error) {
	h := s.n.hard
	return &pb.HardState{Term: &h.term, Vote: &h.vote, Commit: &h.commit}, s.n.applied.conf, nil
}

// Snapshot implements raft.Storage. It returns a placeholder that has a log position but no data. When Raft tries to
// send the placeholder to a follower, the Node sends a copy of its stored data instead. That copy may be newer than the
// placeholder's position.
func (s raftStorage) Snapshot() (*pb.Snapshot, error) {
	// Refuse while a membership change is not yet in the store. The snapshot takes its member list from the store, so
	// it would omit a newly added member.
	if s.n.unappliedChanges > 0 {
		return nil, raft.ErrSnapshotTemporarilyUnavailable
	}
	return s.n.applied.snapshot(), nil
}

func (a appliedState) snapshot() *pb.Snapshot {
	return &pb.Snapshot{Metadata: &pb.SnapshotMetadata{Index: &a.index, Term: &a.term, ConfState: a.conf}}
}

// truncateLog drops the oldest entries once the log exceeds Config.KeepLog by 25%. The next log write deletes them from
// the store.
//
// Only applied entries are dropped. A crash cannot lose their data, because the store persists writes in order: the
// data reaches the disk before the deletion does.
func (n *Node) truncateLog() {
	n.log.trimCache(n.applied.index)
	keep := n.cfg.KeepLog
	if n.log.size <= keep+keep/4 {
		return
	}
	limit := n.applied.index
	// Keep the entries that the slowest follower still needs, so that it can catch up without a snapshot. Stop waiting
	// for that follower once the log reaches 8 times KeepLog.
	if n.log.size < 8*keep {
		limit = min(limit, n.slowestFollower())
	}
	before := n.log.base
	n.log.truncate(keep, limit)
	n.truncatePending = n.truncatePending || n.log.base != before
}
