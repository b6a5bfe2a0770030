package worker

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/remote"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

type answers []error

func (a *answers) Answer(_ any, err error) { *a = append(*a, err) }

// TestSendOnEndedLink sends a message on a closed link. The sender must get task.ErrLost rather than the link's own
// error, because only lost messages are retried.
func TestSendOnEndedLink(t *testing.T) {
	var net link.Memory
	host := link.New(link.Options{Self: link.Peer{ID: "worker", Incarnation: 1}, Dial: net.Dial})
	defer host.Close()
	p := &peer{w: &Worker{alive: t.Context()}, link: host.Dial("nowhere", "", nil, discardHandler{})}
	p.link.Close()
	prog := &task.Program{Tasks: 2, Threads: 2, Depots: []task.Depot{{Definition: &depot.Definition{Name: "*d"}}}}
	p.conn = remote.NewConn(prog, p.send, func(m task.Message) { t.Errorf("unexpected message %v", m) })

	var got answers
	p.conn.Send(&task.Await{Task: 1, Reply: &got})
	p.conn.Lost(task.ErrLost)
	if len(got) != 1 || !errors.Is(got[0], task.ErrLost) {
		t.Errorf("the answers are %v, want only ErrLost", got)
	}
	if err := p.send(make([]byte, link.Longest+1)); err == nil {
		t.Error("a message that is too long was accepted")
	}
}

// TestCallsFailWhilePeerStaysDown makes calls after the link has been lost, in virtual time.
func TestCallsFailWhilePeerStaysDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var net link.Memory
		host := link.New(link.Options{Self: link.Peer{ID: "worker", Incarnation: 1}, Dial: net.Dial})
		defer host.Close()
		alive, stop := context.WithCancel(t.Context())
		defer stop()
		w := &Worker{alive: alive, host: host, part: engine.Part{Program: &task.Program{}}}
		w.cfg.Report = func(error) {}
		p := &peer{w: w, link: host.Dial("nowhere", "", nil, discardHandler{})}
		prog := &task.Program{Tasks: 2, Threads: 2, Depots: []task.Depot{{Definition: &depot.Definition{Name: "*d"}}}}
		p.conn = remote.NewConn(prog, p.send, func(m task.Message) { t.Errorf("unexpected message %v", m) })
		p.link.Close()
		p.Gone(p.link, link.ErrLost)
		for range 3 {
			reply := task.NewFuture()
			p.conn.Send(&task.Await{Task: 1, Reply: reply})
			time.Sleep(redialTimeout)
			synctest.Wait()
			if _, err := reply.Result(); !errors.Is(err, task.ErrLost) {
				t.Fatalf("got %v, want ErrLost", err)
			}
		}
	})
}
