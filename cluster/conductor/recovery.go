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

// The functions of this file work on the Raft state in a store. A function that writes to the store must not be called
// while a Conductor uses the store.

// The keys of Raft's stable store.
var currentTerm, voteTerm, voteCandidate = []byte("CurrentTerm"), []byte("LastVoteTerm"), []byte("LastVoteCand")

// PositionOf reads the Position of a store.
func PositionOf(db *storage.DB) (p meta.Position, err error) {
	now := db.Snapshot()
	defer now.Close()
	term, _, err := now.Get(nil, voteKey(currentTerm))
	if err != nil {
		return p, err
	}
	if len(term) == 8 {
		p.Term = binary.BigEndian.Uint64(term)
	}
	snap, err := readMeta(now)
	if err != nil {
		return p, err
	}
	if snap != nil {
		p.LastTerm, p.LastIndex, p.Voters = snap.Term, snap.Index, membersOf(snap.Configuration)
	}
	it, err := now.Iter(logKey(p.LastIndex+1), storage.After(logPrefix))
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

// Export reads a consistent copy of the Raft state. It calls the send function with a key, then with that key's value,
// then with the next key, and so on.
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

// Import atomically replaces the Raft state with the output of Export on another node. The receive function must return
// io.EOF after the last value. If the function is nil, Import clears the state. Abstain must be called before a
// Conductor uses an imported state.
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

// Abstain raises the current term to at least the given term, and records that the conductor has already voted in it.
// This keeps a conductor that may have lost the record of a vote from voting twice.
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

// Replay returns the state that Recover would start from: the result of all entries in the store, committed or not.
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
		_, r, err := snapshots{db: db}.Open(snap.ID)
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

// newOfflineFSM returns a state machine without Raft.
func newOfflineFSM() *stateMachine {
	m := &stateMachine{state: &meta.State{}, changed: make(chan struct{}), opened: make(chan struct{})}
	close(m.opened)
	return m
}

// Recover makes a member the only voter, with the state that Replay returns.
func Recover(db *storage.DB, self meta.Member, by string, at time.Time) error {
	rc := raft.DefaultConfig()
	rc.LocalID, rc.Logger = raft.ServerID(self.ID), raftLogger(slog.New(slog.DiscardHandler))
	fsm := recoveryFSM{newOfflineFSM(), meta.Command{By: by, At: at, Do: meta.Recovery{Node: self.Name}}}
	return raft.RecoverCluster(rc, fsm, logStore{db}, stableStore{db: db}, newSnapshots(db), nil, configurationOf(self))
}

// recoveryFSM is a state machine that applies one final command before it takes a snapshot.
type recoveryFSM struct {
	*stateMachine
	last meta.Command
}

func (r recoveryFSM) Snapshot() (raft.FSMSnapshot, error) {
	s, _, err := r.state.Apply(r.last)
	return snapshot{s}, errors.Join(r.err, err)
}
