package conductor

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// These are the keys and values of Raft's data in the node's metadata store. INDEX (8 bytes) and N (4 bytes)
// are big-endian integers.
//
//	raft log INDEX     a log entry: type, term, time, length of the extensions, extensions, data
//	raft vote NAME     the term or this node's vote, depending on NAME
//	raft snapshot      the metadata of the only snapshot
//	raft snapshot N    part N of the snapshot
var (
	raftPrefix  = storage.MetaKey("raft ")
	logPrefix   = storage.MetaKey("raft log ")
	votePrefix  = storage.MetaKey("raft vote ")
	snapshotKey = storage.MetaKey("raft snapshot")
)

// logStore implements raft.LogStore. Every write is durable when the method returns.
type logStore struct{ db *storage.DB }

func logKey(index uint64) []byte {
	return binary.BigEndian.AppendUint64(bytes.Clone(logPrefix), index)
}

// FirstIndex implements raft.LogStore.
func (l logStore) FirstIndex() (uint64, error) { return l.indexAt((*storage.Iter).First) }

// LastIndex implements raft.LogStore.
func (l logStore) LastIndex() (uint64, error) { return l.indexAt((*storage.Iter).Last) }

func (l logStore) indexAt(seek func(*storage.Iter) bool) (index uint64, err error) {
	it, err := l.db.Iter(logPrefix, storage.After(logPrefix))
	if err != nil {
		return 0, err
	}
	if seek(it) {
		index = binary.BigEndian.Uint64(it.Key()[len(logPrefix):])
	}
	return index, it.Close()
}

// GetLog implements raft.LogStore.
func (l logStore) GetLog(index uint64, out *raft.Log) error {
	b, ok, err := l.db.Get(nil, logKey(index))
	if err != nil {
		return err
	}
	if !ok {
		return raft.ErrLogNotFound
	}
	return decodeLog(index, b, out)
}

func decodeLog(index uint64, b []byte, out *raft.Log) error {
	const head = 1 + 8 + 8 + 4
	if len(b) < head || len(b)-head < int(binary.BigEndian.Uint32(b[17:])) {
		return fmt.Errorf("entry %d of the conductor's log is corrupt", index)
	}
	extensions := head + int(binary.BigEndian.Uint32(b[17:]))
	*out = raft.Log{
		Index: index, Type: raft.LogType(b[0]), Term: binary.BigEndian.Uint64(b[1:]),
		AppendedAt: time.Unix(0, int64(binary.BigEndian.Uint64(b[9:]))),
		Extensions: b[head:extensions:extensions], Data: b[extensions:],
	}
	return nil
}

// StoreLog implements raft.LogStore.
func (l logStore) StoreLog(log *raft.Log) error { return l.StoreLogs([]*raft.Log{log}) }

// StoreLogs implements raft.LogStore.
func (l logStore) StoreLogs(logs []*raft.Log) error {
	b := l.db.NewBatch()
	defer b.Close()
	for _, log := range logs {
		v := binary.BigEndian.AppendUint64([]byte{byte(log.Type)}, log.Term)
		v = binary.BigEndian.AppendUint64(v, uint64(log.AppendedAt.UnixNano()))
		v = binary.BigEndian.AppendUint32(v, uint32(len(log.Extensions)))
		v = append(v, log.Extensions...)
		b.Set(logKey(log.Index), append(v, log.Data...))
	}
	return l.db.Apply(b)
}

// DeleteRange implements raft.LogStore.
func (l logStore) DeleteRange(first, last uint64) error {
	b := l.db.NewBatch()
	defer b.Close()
	b.DeleteRange(logKey(first), storage.After(logKey(last)))
	return l.db.Apply(b)
}

// stableStore stores Raft's current term and vote.
//
// The Raft library panics if Set returns an error, so Set returns nil even after a failed write. But no peer may
// receive a vote that was not saved. After a failure, Set therefore blocks until the conductor has closed its Raft
// transport.
type stableStore struct {
	db              *storage.DB
	transportClosed <-chan struct{}
}

func voteKey(name []byte) []byte { return append(bytes.Clone(votePrefix), name...) }

// Set implements raft.StableStore.
func (v stableStore) Set(key, val []byte) error {
	b := v.db.NewBatch()
	defer b.Close()
	b.Set(voteKey(key), val)
	if v.db.Apply(b) != nil {
		<-v.transportClosed
	}
	return nil
}

// Get implements raft.StableStore.
func (v stableStore) Get(key []byte) ([]byte, error) {
	b, _, err := v.db.Get(nil, voteKey(key))
	return b, err
}

// SetUint64 implements raft.StableStore.
func (v stableStore) SetUint64(key []byte, n uint64) error {
	return v.Set(key, binary.BigEndian.AppendUint64(nil, n))
}

// GetUint64 implements raft.StableStore.
func (v stableStore) GetUint64(key []byte) (uint64, error) {
	b, err := v.Get(key)
	if err != nil || len(b) != 8 {
		return 0, err
	}
	return binary.BigEndian.Uint64(b), nil
}

// snapshotStore implements raft.SnapshotStore. It keeps only the latest snapshot, and replaces it atomically.
type snapshotStore struct {
	db *storage.DB
	// writeMu serializes snapshot writes, which can come from two Raft goroutines. One takes local snapshots, and the
	// other installs snapshots from the leader.
	writeMu *sync.Mutex
}

func newSnapshotStore(db *storage.DB) snapshotStore { return snapshotStore{db, &sync.Mutex{}} }

const partLen = 1 << 20

// Create implements raft.SnapshotStore.
func (s snapshotStore) Create(version raft.SnapshotVersion, index, term uint64, conf raft.Configuration,
	confIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	return &sink{snapshotStore: s, meta: raft.SnapshotMeta{
		Version: version, ID: fmt.Sprintf("%d-%d", term, index), Index: index, Term: term, Configuration: conf,
		ConfigurationIndex: confIndex,
	}}, nil
}

// List implements raft.SnapshotStore.
func (s snapshotStore) List() ([]*raft.SnapshotMeta, error) {
	m, err := readMeta(s.db)
	if m == nil || err != nil {
		return nil, err
	}
	return []*raft.SnapshotMeta{m}, nil
}

func readMeta(r storage.Reader) (*raft.SnapshotMeta, error) {
	b, ok, err := r.Get(nil, snapshotKey)
	if err != nil || !ok {
		return nil, err
	}
	m := &raft.SnapshotMeta{}
	if err := json.Unmarshal(b, m); err != nil {
		return nil, fmt.Errorf("read the conductor's snapshot: %w", err)
	}
	return m, nil
}

// Open implements raft.SnapshotStore.
func (s snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	view := s.db.Snapshot()
	defer view.Close()
	m, err := readMeta(view)
	if err != nil {
		return nil, nil, err
	}
	if m == nil || m.ID != id {
		return nil, nil, fmt.Errorf("snapshot %s has been replaced by a newer one", id)
	}
	it, err := view.Iter(append(bytes.Clone(snapshotKey), ' '), storage.After(snapshotKey))
	if err != nil {
		return nil, nil, err
	}
	var data []byte
	for ok := it.First(); ok; ok = it.Next() {
		data = append(data, it.Value()...)
	}
	if err := it.Close(); err != nil {
		return nil, nil, err
	}
	if int64(len(data)) != m.Size {
		return nil, nil, fmt.Errorf("the conductor's snapshot has %d bytes instead of %d", len(data), m.Size)
	}
	return m, io.NopCloser(bytes.NewReader(data)), nil
}

// sink is a snapshot that is being written.
type sink struct {
	snapshotStore
	meta raft.SnapshotMeta
	data []byte
	done bool
}

// ID implements raft.SnapshotSink.
func (s *sink) ID() string { return s.meta.ID }

// Write implements io.Writer.
func (s *sink) Write(p []byte) (int, error) {
	s.data = append(s.data, p...)
	return len(p), nil
}

// Cancel discards the snapshot.
func (s *sink) Cancel() error {
	s.done = true
	return nil
}

// Close stores the snapshot, unless one with a higher index is stored already.
func (s *sink) Close() error {
	if s.done {
		return nil
	}
	s.done = true
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	if stored, err := readMeta(s.db); err != nil || stored != nil && stored.Index > s.meta.Index {
		return err
	}
	s.meta.Size = int64(len(s.data))
	m, err := json.Marshal(s.meta)
	if err != nil {
		return errors.Join(errors.New("write the conductor's snapshot"), err)
	}
	b := s.db.NewBatch()
	defer b.Close()
	b.DeleteRange(snapshotKey, storage.After(snapshotKey))
	b.Set(snapshotKey, m)
	for n := 0; n*partLen < len(s.data); n++ {
		key := binary.BigEndian.AppendUint32(append(bytes.Clone(snapshotKey), ' '), uint32(n))
		b.Set(key, s.data[n*partLen:min((n+1)*partLen, len(s.data))])
	}
	return s.db.Apply(b)
}
