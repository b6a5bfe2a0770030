package client

import (
	"context"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// fixedMap is a Map that always reports the same workers.
type fixedMap struct{ place Place }

func (f *fixedMap) Place(ctx context.Context, _ string, knownVersion uint64) (*Place, error) {
	if knownVersion < f.place.Version {
		return &f.place, nil
	}
	<-ctx.Done()
	return nil, ctx.Err()
}

func (*fixedMap) Modules(context.Context) ([]string, error) { return nil, nil }

type nopHandler struct{}

func (nopHandler) Receive(*link.Link, [][]byte) {}
func (nopHandler) Gone(*link.Link, error)       {}

// TestOneIsSilent checks that one unresponsive worker does not block access to the other workers. When the unresponsive
// worker comes back, the client must use it again.
func TestOneIsSilent(t *testing.T) {
	var net link.Memory
	start := func(worker int, address string) {
		h := link.New(link.Options{
			Self: link.Peer{ID: WorkerID(1, worker), Incarnation: 1},
			Accept: func(l *link.Link, _ []byte) (link.Handler, error) {
				prog := &task.Program{Name: "Shop", Tasks: 2, Threads: 2}
				return nopHandler{}, l.Send(task.EncodeCatalog(nil, prog))
			},
		})
		t.Cleanup(h.Close)
		net.Listen(address, h)
	}
	start(1, "a")
	host := link.New(link.Options{Self: link.Peer{ID: "client", Incarnation: 1}, Dial: net.Dial})
	defer host.Close()
	c := New(&fixedMap{Place{Version: 1, Instance: 1, Workers: []Worker{{"b", 1}, {"a", 1}}}}, host)
	defer c.Close()
	began := time.Now()
	if _, _, err := c.Module(t.Context(), "Shop"); err != nil || time.Since(began) > unavailableTimeout/3 {
		t.Fatalf("after %v: %v", time.Since(began), err)
	}
	m := c.modules["Shop"]
	serving := func() (n int) {
		v, err := m.awaitTable(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for range v.available() {
			n++
		}
		return n
	}
	if n := serving(); n != 1 {
		t.Errorf("%d workers serve", n)
	}
	start(0, "b")
	for serving() != 2 {
		if time.Since(began) > unavailableTimeout {
			t.Fatal("the second worker does not serve")
		}
		time.Sleep(10 * time.Millisecond)
	}
}
