package conductor

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"time"

	"github.com/hashicorp/raft"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// This file reads and modifies the stored Raft state directly, for disaster recovery. The functions that modify a store
// must not be called while a Conductor is using it.

// The keys under which the Raft library stores the current term and its last vote.
var currentTerm, voteTerm, voteCandidate = []byte("CurrentTerm"), []byte("LastVoteTerm"), []byte("LastVoteCand")

// PositionOf reads the Raft term and log position from a store.
func PositionOf(db *storage.DB) (p meta.Position, err error) {
	view := db.Snapshot()
	defer view.Close()
	term, _, err := view.Get(nil, voteKey(currentTerm))
	if err != nil {
		return p, err
	}
	if len(term) == 8 {
		p.Term = binary.BigEndian.Uint64(term)
	}
	snap, err := readMeta(view)
	if err != nil {
		return p, err
	}
	if snap != nil {
		p.LastTerm, p.LastIndex, p.Voters = snap.Term, snap.Index, membersOf(snap.Configuration)
	}
	it, err := view.Iter(logKey(p.LastIndex+1), storage.After(logPrefix))
	if err != nil {
		return p, err
	}
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		var entry raft.Log
		p.LastIndex = binary.BigEndian.Uint64(it.Key()[len(logPrefix):])
		err = decodeLog(p.LastIndex, it.Value(), &entry)
		if p.LastTerm = entry.Term; entry.Type == raft.LogConfiguration {
			p.Voters = membersOf(raft.DecodeConfiguration(entry.Data))
		}
	}
	return p, errors.Join(err, it.Close())
}

// Export sends a consistent copy of the stored Raft state. It calls send twice for each entry: first with the key, and
// then with the value.
func Export(db *storage.DB, send func([]byte) error) error {
	it, err := db.Iter(raftPrefix, storage.After(raftPrefix))
	if err != nil {
		return err
	}
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		if err = send(bytes.Clone(it.Key())); err == nil {
			err = send(bytes.Clone(it.Value()))
		}
	}
	return errors.Join(err, it.Close())
}

// Import atomically replaces the stored Raft state with the output of another node's Export. Calls to receive must
// return keys and values alternately, and then io.EOF. If receive is nil, Import only clears the state.
//
// Call Abstain before opening a Conductor on the imported state.
func Import(db *storage.DB, receive func() ([]byte, error)) error {
	b := db.NewBatch()
	defer b.Close()
	b.DeleteRange(raftPrefix, storage.After(raftPrefix))
	for receive != nil {
		key, err := receive()
		if err == io.EOF {
			break
		}
		if err != nil {
			return err
		}
		value, err := receive()
		if err != nil {
			return err
		}
		if !bytes.HasPrefix(key, raftPrefix) {
			return fmt.Errorf("the key %q is not part of the Raft state", key)
		}
		b.Set(key, value)
	}
	return db.Apply(b)
}

// Abstain prevents a conductor from voting in the given term or any earlier one, by storing a dummy vote. Call it if
// the conductor may have lost the record of its votes. Otherwise, it could vote twice in one term.
func Abstain(db *storage.DB, term uint64) error {
	p, err := PositionOf(db)
	if err != nil {
		return err
	}
	n := binary.BigEndian.AppendUint64(nil, max(term, p.Term))
	b := db.NewBatch()
	defer b.Close()
	b.Set(voteKey(currentTerm), n)
	b.Set(voteKey(voteTerm), n)
	b.Set(voteKey(voteCandidate), []byte("nobody"))
	return db.Apply(b)
}

// Replay computes the cluster state that results from all stored log entries, including uncommitted ones. This is the
// state that Recover would start from.
func Replay(db *storage.DB) (*meta.State, error) {
	p, err := PositionOf(db)
	if err != nil {
		return nil, err
	}
	snap, err := readMeta(db)
	if err != nil {
		return nil, err
	}
	m, from := newOfflineFSM(), uint64(1)
	if snap != nil {
		_, r, err := snapshotStore{db: db}.Open(snap.ID)
		if err == nil {
			err = m.Restore(r)
		}
		if err != nil {
			return nil, err
		}
		from = snap.Index + 1
	}
	for i := from; i <= p.LastIndex; i++ {
		var entry raft.Log
		if err := (logStore{db}).GetLog(i, &entry); err != nil {
			return nil, err
		}
		if entry.Type == raft.LogCommand {
			m.Apply(&entry)
		}
	}
	return m.state, m.err
}

// newOfflineFSM returns an empty state machine for replaying a stored log while Raft is not running.
func newOfflineFSM() *stateMachine {
	m := &stateMachine{state: &meta.State{}, changed: make(chan struct{}), opened: make(chan struct{})}
	close(m.opened)
	return m
}

// Recover rewrites the Raft state in db so that the given member is the only voter and can form a quorum alone. The
// recovered state includes all stored log entries, even uncommitted ones.
func Recover(db *storage.DB, self meta.Member, by string, at time.Time) error {
	rc := raft.DefaultConfig()
	rc.LocalID, rc.Logger = raft.ServerID(self.ID), raftLogger(slog.New(slog.DiscardHandler))
	fsm := recoveryFSM{newOfflineFSM(), meta.Command{By: by, At: at, Do: meta.Recovery{Node: self.Name}}}
	return raft.RecoverCluster(rc, fsm, logStore{db}, stableStore{db: db}, newSnapshotStore(db), nil,
		configurationOf(self))
}

// recoveryFSM is the state machine that Recover uses. It applies one extra command, recoveryCmd, just before Raft saves
// the recovered state as a snapshot.
type recoveryFSM struct {
	*stateMachine
	recoveryCmd meta.Command
}

func (r recoveryFSM) Snapshot() (raft.FSMSnapshot, error) {
	s, _, err := r.state.Apply(r.recoveryCmd)
	return snapshot{s}, errors.Join(r.err, err)
}
