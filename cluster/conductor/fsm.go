package conductor

import (
	"bytes"
	"io"

	"github.com/hashicorp/raft"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// machine is the Conductor as raft sees it: what its log is applied to.
type machine Conductor

type result struct {
	answer meta.Answer
	err    error
}

// Apply applies a command. One that this version does not know stops the conductor before it: what follows could come
// out differently here. A newer version reads the log again, and goes on.
func (m *machine) Apply(entry *raft.Log) any {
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
	m.show(next, entry.Index)
	return result{answer, err}
}

// stop lets nothing more happen to the state.
func (m *machine) stop(why error) {
	m.mu.Lock()
	m.err = why
	m.mu.Unlock()
	go (*Conductor)(m).stop(why) // which waits for raft, and raft for this
}

// show makes a state the present one.
func (m *machine) show(s *meta.State, index uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.index = index; s == m.state {
		return
	}
	m.state = s
	close(m.changed)
	m.changed = make(chan struct{})
}

// Snapshot gives the state, which never changes.
func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return snapshot{m.state}, m.err
}

// Restore takes over a state that Snapshot gave, here or elsewhere.
func (m *machine) Restore(r io.ReadCloser) error {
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
	m.show(s, 0)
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
