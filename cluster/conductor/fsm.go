package conductor

import (
	"bytes"
	"io"

	"github.com/hashicorp/raft"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// stateMachine adapts a Conductor to raft.FSM.
type stateMachine Conductor

type result struct {
	answer meta.Answer
	err    error
}

// Apply applies the command in a log entry. If the command cannot be decoded, Apply stops the conductor, because
// skipping a command could make the conductors' states diverge.
//
// If a newer release wrote the command, the operator can recover by upgrading the node: the conductor replays the log
// when it restarts.
func (m *stateMachine) Apply(entry *raft.Log) any {
	m.mu.Lock()
	state, stopped := m.state, m.err != nil
	m.mu.Unlock()
	if stopped {
		return nil
	}
	cmd, err := meta.DecodeCommand(entry.Data)
	if err != nil {
		m.stop(err)
		return nil
	}
	next, answer, err := state.Apply(cmd)
	m.publish(next, entry.Index)
	return result{answer, err}
}

// stop prevents further state changes and shuts the conductor down.
func (m *stateMachine) stop(cause error) {
	m.mu.Lock()
	m.err = cause
	m.mu.Unlock()
	// Shut down in another goroutine to avoid a deadlock. Raft is calling this method, and the shutdown waits for Raft.
	go (*Conductor)(m).stop(cause)
}

// publish makes s the current state.
func (m *stateMachine) publish(s *meta.State, index uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.index = index; s == m.state {
		return
	}
	m.state = s
	close(m.changed)
	m.changed = make(chan struct{})
}

// Snapshot implements raft.FSM. A state is immutable, so it needs no copy.
func (m *stateMachine) Snapshot() (raft.FSMSnapshot, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return snapshot{m.state}, m.err
}

// Restore implements raft.FSM. The snapshot may come from another conductor.
func (m *stateMachine) Restore(r io.ReadCloser) error {
	defer r.Close()
	b, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	s, err := meta.DecodeState(b)
	if err != nil {
		m.stop(err)
		return err
	}
	m.publish(s, 0)
	return nil
}

type snapshot struct{ state *meta.State }

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	b, err := s.state.Encode()
	if err == nil {
		_, err = io.Copy(sink, bytes.NewReader(b))
	}
	if err != nil {
		sink.Cancel()
		return err
	}
	return sink.Close()
}

func (snapshot) Release() {}
