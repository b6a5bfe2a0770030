package client

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/remote"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// shop is a test fixture with a client and a two-worker module named Shop. It runs in virtual time.
//
// The client gets worker addresses from the fixture, through the Map interface. The fixture never announces an address
// change, so the client must poll.
type shop struct {
	t        testing.TB
	net      link.Memory
	place    atomic.Pointer[Place]
	received chan task.Reply // gets the Reply of each message that reaches a worker
	c        *Cluster
	// onAppend, if set, gets the appends instead of received.
	onAppend func(a *task.Append)
}

var shopProgram = &task.Program{
	Name: "Shop", Tasks: 2, Threads: 2,
	Depots: []task.Depot{
		{Definition: &depot.Definition{Name: "*orders"}}, {Definition: &depot.Definition{Name: "*global", Global: true}},
	},
	PStates:      []task.PState{{Definition: &pstate.Definition{Name: "$$total", Global: true}}},
	Streams:      []task.Stream{{Topology: task.Topology{Name: "s"}, Sources: []task.Source{{}}}},
	Microbatches: []task.Microbatch{{Topology: task.Topology{Name: "mb"}}},
	Queries:      []task.Query{{Topology: task.Topology{Name: "q"}}},
}

func newShop(t testing.TB) *shop {
	s := &shop{t: t, received: make(chan task.Reply, 10)}
	host := link.New(link.Options{Self: link.Peer{ID: "client", Incarnation: 1}, Dial: s.net.Dial})
	s.c = New(s, host)
	t.Cleanup(host.Close)
	t.Cleanup(s.c.Close)
	return s
}

func withShop(t *testing.T, test func(t *testing.T, s *shop)) {
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(unavailableTimeout) }) // let the timers expire
		test(t, newShop(t))
	})
}

func (s *shop) Place(ctx context.Context, _ string, knownVersion uint64) (*Place, error) {
	if p := s.place.Load(); p != nil && knownVersion == 0 {
		return p, nil
	}
	<-ctx.Done()
	return nil, ctx.Err()
}

func (*shop) Modules(context.Context) ([]string, error) { return nil, nil }

// setAddresses sets the addresses of the two workers.
func (s *shop) setAddresses(first, second string) {
	s.place.Store(&Place{Version: 1, Instance: 1, Workers: []Worker{{first, 1}, {second, 1}}})
}

type receiver struct {
	nopHandler
	conn *remote.Conn
}

func (r receiver) Receive(_ *link.Link, messages [][]byte) {
	for _, b := range messages {
		_ = r.conn.Receive(b)
	}
}

// start runs a worker at an address.
func (s *shop) start(worker int, address string) *link.Host {
	h := link.New(link.Options{
		Self: link.Peer{ID: WorkerID(1, worker), Incarnation: 1},
		Accept: func(l *link.Link, _ []byte) (link.Handler, error) {
			conn := remote.NewConn(shopProgram, l.Send, func(m task.Message) {
				if a, ok := m.(*task.Append); ok && s.onAppend != nil {
					s.onAppend(a)
				} else {
					s.received <- task.ReplyOf(m)
				}
			})
			return receiver{conn: conn}, l.Send(task.EncodeCatalog(nil, shopProgram))
		},
	})
	s.t.Cleanup(h.Close)
	s.net.Listen(address, h)
	return h
}

// awaitTable waits until the module is available, and returns its route table.
func (s *shop) awaitTable() *routeTable {
	s.t.Helper()
	_, g, err := s.c.Module(s.t.Context(), "Shop")
	if err != nil {
		s.t.Fatal(err)
	}
	return g.(*routeTable)
}

// requestTo returns a request that is addressed to the given task and is safe to retry.
func requestTo(taskID int) task.Message { return &task.Await{Task: taskID, Reply: task.NewFuture()} }

// awaitMessage waits for a message to reach a worker, and returns the Reply with which to answer that message.
func (s *shop) awaitMessage() task.Reply {
	s.t.Helper()
	select {
	case r := <-s.received:
		return r
	case <-time.After(5 * time.Second):
		s.t.Fatal("the call does not reach a worker, although all are running")
		return nil
	}
}

// TestFailureAfterTheNextView checks that the client resends a failed call, even if the route table was replaced while
// the call was in flight.
func TestFailureAfterTheNextView(t *testing.T) {
	withShop(t, func(t *testing.T, s *shop) {
		s.start(0, "a")
		s.start(1, "b")
		s.setAddresses("a", "b")
		first := s.awaitTable()
		first.Send(requestTo(0))
		reply := s.awaitMessage()
		s.start(1, "c")
		s.setAddresses("a", "c")
		first.m.invalidate(first)
		s.awaitTable()
		reply.Answer(nil, task.ErrCrashed)
		s.awaitMessage()
	})
}

// TestParkedAfterTheNextView sends a call through an outdated route table, which lacks a connection to the worker. The
// call must still be delivered, because the current table has that connection.
func TestParkedAfterTheNextView(t *testing.T) {
	withShop(t, func(t *testing.T, s *shop) {
		s.start(0, "a")
		s.setAddresses("a", "")
		first := s.awaitTable()
		s.start(1, "b")
		s.setAddresses("a", "b")
		first.m.invalidate(first)
		s.awaitTable()
		first.forward(queuedMessage{table: first, m: requestTo(1)})
		s.awaitMessage()
	})
}

// TestAllWorkersAreMissing checks that a call waits while the client has no worker to connect to.
func TestAllWorkersAreMissing(t *testing.T) {
	withShop(t, func(t *testing.T, s *shop) {
		s.start(0, "a")
		s.setAddresses("a", "")
		first := s.awaitTable()
		s.setAddresses("", "")
		first.m.invalidate(first)
		first.Send(requestTo(0))
		synctest.Wait()
		s.start(0, "b")
		s.setAddresses("b", "")
		s.awaitMessage()
	})
}

func TestParkedCallsAreRetried(t *testing.T) {
	withShop(t, func(t *testing.T, s *shop) {
		s.start(0, "a")
		s.setAddresses("a", "")
		s.awaitTable().Send(requestTo(1))
		time.Sleep(unavailableTimeout / 2)
		s.start(1, "b")
		s.setAddresses("a", "b")
		s.awaitMessage()
	})
}

// TestAddressOfAnotherWorker checks that the client recovers when a worker's recorded address temporarily belongs to
// another worker. This can happen when workers share a port range.
func TestAddressOfAnotherWorker(t *testing.T) {
	withShop(t, func(t *testing.T, s *shop) {
		s.start(1, "a")
		s.start(0, "b")
		s.setAddresses("a", "b")
		time.AfterFunc(5*time.Second, func() { s.setAddresses("b", "a") })
		s.awaitTable().Send(requestTo(0))
		s.awaitMessage()
	})
}

// TestAppendWithoutWorkers checks the error of an append when no worker responds. The error must say "nothing was
// stored". If the nodes are unreachable too, the error must list their addresses.
func TestAppendWithoutWorkers(t *testing.T) {
	for want, outage := range map[string]error{
		`nothing was stored: module Shop: none of its workers has responded (waited 30s); run "ramaworkshop status Shop" for details`: nil,
		"nothing was stored: module Shop: cannot locate its workers: cannot reach a node (tried a:1, b:1)": (&failover{
			unreachable: []string{"a:1", "b:1"},
		}).outage(),
	} {
		withShop(t, func(t *testing.T, s *shop) {
			s.c.outage = func() error { return outage }
			_, err := engine.NewRouter(s.c).Append("Shop", "*orders", "tea", task.FullAck)
			if !errors.Is(err, task.ErrNotStored) || errors.Is(err, api.ErrUnreachable) != (outage != nil) ||
				!strings.HasPrefix(err.Error(), want) {
				t.Errorf("the error is %v, want %s", err, want)
			}
		})
	}
}

// TestSilentWorkerOutlivesFailedConnect has a client wait for worker 1, which has not started yet. Meanwhile, a call of
// module.connect fails. The client must still reach worker 1 once it starts.
func TestSilentWorkerOutlivesFailedConnect(t *testing.T) {
	withShop(t, func(t *testing.T, s *shop) {
		s.start(0, "a")
		s.setAddresses("a", "b")
		v := s.awaitTable()
		abandoned, cancel := context.WithCancel(t.Context())
		cancel()
		moved := &Place{Instance: 1, Workers: []Worker{{"elsewhere", 2}, {"b", 1}}}
		before := &routeTable{conns: make([]*workerConn, 2), unresponsive: v.unresponsive}
		if _, err := v.m.connect(abandoned, moved, before); err == nil {
			t.Fatal("the attempt succeeded")
		}
		s.start(1, "b")
		v.Send(requestTo(1))
		s.awaitMessage()
	})
}
