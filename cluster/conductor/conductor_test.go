package conductor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/raft"
	"go.uber.org/goleak"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

func TestMain(m *testing.M) {
	// Exempt the goroutines of Conductor.wait from the leak check. They can block forever, because Raft leaves some
	// futures incomplete at shutdown.
	suite.MainWithoutLeaks(m,
		goleak.IgnoreAnyFunction("github.com/ramaworkshop/ramaworkshop/cluster/conductor.(*Conductor).wait.func1"))
}

// tcp implements Streams over plain TCP.
type tcp struct{ net.Listener }

func (tcp) Dial(to meta.Member, timeout time.Duration) (net.Conn, error) {
	return net.DialTimeout("tcp", to.Address, timeout)
}

// testNode is a conductor with its own store and a fixed loopback port.
type testNode struct {
	*Conductor
	meta.Member
	t        *testing.T
	dir      string
	db       *storage.DB
	diskFull atomic.Bool // simulates a full disk
	// diskWrites counts the writes. A test can lock hangMu to block them, which simulates a hung disk.
	diskWrites atomic.Int64
	hangMu     sync.RWMutex
}

func newNode(t *testing.T, id string) *testNode {
	n := &testNode{t: t, dir: t.TempDir(), Member: meta.Member{ID: id, Address: suite.ReserveAddress(t)}}
	n.open()
	t.Cleanup(n.close)
	return n
}

func (n *testNode) open() {
	n.t.Helper()
	var err error
	n.db, err = storage.Open(storage.Options{Dir: n.dir, Fault: func() error {
		n.diskWrites.Add(1)
		n.hangMu.RLock()
		defer n.hangMu.RUnlock()
		if n.diskFull.Load() {
			return errors.New("no space left on device")
		}
		return nil
	}})
	if err != nil {
		n.t.Fatal(err)
	}
	l, err := net.Listen("tcp", n.Address)
	if err != nil {
		n.t.Fatal(err)
	}
	n.Conductor, err = Open(Config{
		ID: n.ID, DB: n.db, Streams: tcp{l}, Log: slog.New(slog.DiscardHandler), Election: 100 * time.Millisecond,
	})
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *testNode) close() {
	if err := n.Conductor.Close(); err != nil {
		n.t.Error(err)
	}
	n.db.Close()
}

func threeNodes(t *testing.T) []*testNode {
	nodes := []*testNode{newNode(t, "a"), newNode(t, "b"), newNode(t, "c")}
	if err := nodes[1].Bootstrap([]meta.Member{nodes[0].Member, nodes[1].Member, nodes[2].Member}); err != nil {
		t.Fatal(err)
	}
	return nodes
}

// submit submits an action to the current leader, and retries until the outcome is known.
func submit(t *testing.T, nodes []*testNode, a meta.Action) (meta.Answer, error) {
	cmd := meta.Command{ID: uuid.NewString(), By: "test", At: time.Now(), Do: a}
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	for {
		for _, n := range nodes {
			answer, err := n.Apply(ctx, cmd)
			if !errors.Is(err, ErrNotLeader) && !errors.Is(err, ErrUnsure) {
				return answer, err
			}
		}
		if ctx.Err() != nil {
			return meta.Answer{}, ctx.Err()
		}
		time.Sleep(5 * time.Millisecond)
	}
}

func launchAction(n int) *meta.Launch {
	return &meta.Launch{Module: fmt.Sprintf("m%d", n), Source: []byte("source"), Tasks: 1, Nodes: []string{"x"}}
}

func awaitSameState(t *testing.T, nodes []*testNode) {
	t.Helper()
	suite.Eventually(t, "all have the same state", func() bool {
		a, err := nodes[0].State().Encode()
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range nodes[1:] {
			if b, _ := n.State().Encode(); !bytes.Equal(a, b) {
				return false
			}
		}
		return true
	})
}

// TestLeadersAreLost crashes leaders while clients submit commands. It checks that every acknowledged command is
// applied exactly once, and that a restarted conductor catches up.
func TestLeadersAreLost(t *testing.T) {
	t.Parallel()
	nodes := threeNodes(t)
	var mu sync.RWMutex // guards the nodes slice
	var next atomic.Int64
	stop := make(chan struct{})
	var clients sync.WaitGroup
	for range 4 {
		clients.Go(func() {
			for {
				select {
				case <-stop:
					return
				default:
				}
				n := int(next.Add(1))
				mu.RLock()
				_, err := submit(t, nodes, launchAction(n))
				mu.RUnlock()
				if err != nil {
					t.Errorf("launch %d: %v", n, err)
					return
				}
			}
		})
	}
	for range 3 {
		from := next.Load()
		suite.Eventually(t, "the clients make progress", func() bool { return next.Load() > from+20 })
		var leader *testNode
		suite.Eventually(t, "somebody leads", func() bool {
			for _, n := range nodes {
				if n.Leads() {
					leader = n
				}
			}
			return leader != nil
		})
		leader.Conductor.Close() // simulate a crash; clients continue with the other nodes
		from = next.Load()
		suite.Eventually(t, "the other clients make progress", func() bool { return next.Load() > from+20 })
		mu.Lock()
		leader.close()
		leader.open()
		mu.Unlock()
	}
	close(stop)
	clients.Wait()
	awaitSameState(t, nodes)
	s := nodes[0].State()
	if len(s.Modules) != int(next.Load()) || s.Last != uint64(next.Load()) {
		t.Errorf("%d launches were answered, and there are %d modules and %d instances", next.Load(), len(s.Modules), s.Last)
	}
}

// TestSnapshots checks that both a restarted node and a newly joined node can get their state from a snapshot instead
// of the log.
func TestSnapshots(t *testing.T) {
	t.Parallel()
	nodes := []*testNode{newNode(t, "a")}
	a := nodes[0]
	if err := a.Bootstrap([]meta.Member{a.Member}); err != nil {
		t.Fatal(err)
	}
	big := launchAction(0)
	big.Source = bytes.Repeat([]byte("x"), 3*partLen/2)
	if _, err := submit(t, nodes, big); err != nil {
		t.Fatal(err)
	}
	for n := range 1200 { // more entries than Raft retains after a snapshot
		action := &meta.SetOption{Module: "m0", Name: "o", Value: fmt.Append(nil, n)}
		a.raft.Apply(mustEncode(t, meta.Command{Do: action}), 0)
	}
	if _, err := submit(t, nodes, launchAction(1)); err != nil {
		t.Fatal(err)
	}
	for range 2 { // the second snapshot replaces the first
		if err := a.raft.Snapshot().Error(); err != nil {
			t.Fatal(err)
		}
		if _, err := submit(t, nodes, &meta.SetOption{Module: "m1", Name: "o", Value: []byte("1")}); err != nil {
			t.Fatal(err)
		}
	}
	if first, err := (logStore{a.db}).FirstIndex(); err != nil || first < 500 {
		t.Errorf("the log begins with %d, %v", first, err)
	}
	want, _ := a.State().Encode()
	a.close()
	a.open()
	suite.Eventually(t, "the node leads again", a.Leads)
	if _, err := a.Fresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got, _ := a.State().Encode(); !bytes.Equal(got, want) {
		t.Error("after a restart the state is another one")
	}

	b := newNode(t, "b")
	// With two members, a leader's short lease can expire on a busy machine, so each step is retried.
	suite.Eventually(t, "b is added", func() bool { return b.Leads() || a.Add(t.Context(), b.Member) == nil })
	nodes = append(nodes, b)
	awaitSameState(t, nodes)
	if got := b.State().Source(meta.Hash(big.Source)); !bytes.Equal(got, big.Source) {
		t.Errorf("the source came as %d bytes", len(got))
	}
	suite.Eventually(t, "b takes over and removes a", func() bool {
		if a.Leads() && a.HandOver(t.Context(), b.Member) != nil {
			return false
		}
		return b.Remove(t.Context(), "a") == nil
	})
	if _, err := submit(t, nodes[1:], launchAction(2)); err != nil {
		t.Error("after a has left:", err)
	}
}

func mustEncode(t *testing.T, c meta.Command) []byte {
	b, err := c.Encode()
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// TestFullDisk fills one conductor's disk at a time. That conductor must stop with an error while the others continue.
// The conductor must recover when space is freed and it is restarted.
func TestFullDisk(t *testing.T) {
	t.Parallel()
	nodes := threeNodes(t)
	if _, err := submit(t, nodes, launchAction(1)); err != nil {
		t.Fatal(err)
	}
	for n, node := range nodes {
		node.diskFull.Store(true)
		if _, err := submit(t, nodes, launchAction(10+n)); err != nil {
			t.Fatal(err)
		}
		suite.Eventually(t, "it says why it has stopped", func() bool { return node.Err() != nil })
		if _, err := node.Newer(t.Context(), 1<<40); err == nil {
			t.Error("waiting for news of a conductor that has stopped went well")
		}
		node.close()
		node.diskFull.Store(false)
		node.open()
		awaitSameState(t, nodes)
	}
}

// TestNewerCommand checks how a conductor handles a Raft log command that has the format of a newer release. The
// conductor must report meta.ErrFormat, and must not apply that command or any later one.
func TestNewerCommand(t *testing.T) {
	t.Parallel()
	a := newNode(t, "a")
	if err := a.Bootstrap([]meta.Member{a.Member}); err != nil {
		t.Fatal(err)
	}
	if _, err := submit(t, []*testNode{a}, launchAction(1)); err != nil {
		t.Fatal(err)
	}
	newer := bytes.Replace(mustEncode(t, meta.Command{Do: launchAction(2)}),
		[]byte(`"format":4`), []byte(`"format":99`), 1)
	a.raft.Apply(newer, 0)
	a.raft.Apply(mustEncode(t, meta.Command{Do: launchAction(3)}), 0)
	suite.Eventually(t, "it says why it has stopped", func() bool { return errors.Is(a.Err(), meta.ErrFormat) })
	if s := a.State(); s.Version != 1 {
		t.Errorf("it went on to version %d", s.Version)
	}
}

// TestFreshWritesNothing checks that reading the state with Conductor.Fresh does not grow the Raft log.
func TestFreshWritesNothing(t *testing.T) {
	t.Parallel()
	nodes := threeNodes(t)
	want, err := submit(t, nodes, launchAction(1))
	if err != nil {
		t.Fatal(err)
	}
	suite.Eventually(t, "a leader answers 50 reads in a row without an entry", func() bool {
		for _, n := range nodes {
			if _, err := n.Fresh(t.Context()); err != nil {
				continue
			}
			before := n.Progress().Entries
			for range 50 {
				if s, err := n.Fresh(t.Context()); err != nil {
					return false
				} else if s.Version != want.Version {
					t.Fatalf("a fresh read has version %d, want %d", s.Version, want.Version)
				}
			}
			return n.Progress().Entries == before
		}
		return false
	})
}

func TestOlderSnapshotDoesNotReplaceNewer(t *testing.T) {
	db, err := storage.Open(storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	store := newSnapshotStore(db)
	older, _ := store.Create(1, 10, 1, configurationOf(), 1, nil)
	newer, _ := store.Create(1, 20, 1, configurationOf(), 1, nil)
	if err := errors.Join(newer.Close(), older.Close()); err != nil {
		t.Fatal(err)
	}
	if all, err := store.List(); err != nil || len(all) != 1 || all[0].Index != 20 {
		t.Errorf("the snapshots are %+v, %v", all, err)
	}
}

// TestCloseWaitsForHeartbeat closes a conductor while a heartbeat is storing a new term.
func TestCloseWaitsForHeartbeat(t *testing.T) {
	n := newNode(t, "a")
	leader, err := raft.NewTCPTransport("127.0.0.1:0", nil, 1, suite.Patience, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	defer leader.Close()
	var running sync.WaitGroup
	defer running.Wait()
	n.hangMu.Lock()
	defer n.hangMu.Unlock()
	before := n.diskWrites.Load()
	running.Go(func() {
		heartbeat := &raft.AppendEntriesRequest{Term: 7, RPCHeader: raft.RPCHeader{
			ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("b"), Addr: []byte(leader.LocalAddr()),
		}}
		_ = leader.AppendEntries("a", raft.ServerAddress(n.Address), heartbeat, new(raft.AppendEntriesResponse))
	})
	suite.Eventually(t, "the term is being stored", func() bool { return n.diskWrites.Load() > before })
	var closed atomic.Bool
	running.Go(func() { closed.Store(n.Conductor.Close() == nil) })
	suite.Eventually(t, "Close waits or returns", func() bool {
		if !n.heartbeats.TryRLock() {
			return true
		}
		n.heartbeats.RUnlock()
		return closed.Load()
	})
	if closed.Load() {
		t.Error("Close returned while the DB was in use")
	}
}
