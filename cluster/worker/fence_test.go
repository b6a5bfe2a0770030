package worker

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/remote"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

func TestFence(t *testing.T) {
	db, err := storage.Open(storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	prog := &task.Program{Tasks: 2, Threads: 2}
	var message []byte
	remote.NewConn(prog, func(b []byte) error { message = b; return nil }, nil).Send(&task.Broken{})
	delivered := 0
	leader := func() *peer {
		w := &Worker{cfg: Config{Term: &Term{Store: db}}}
		return &peer{w: w, i: 1, conn: remote.NewConn(prog, nil, func(task.Message) { delivered++ })}
	}

	p := leader()
	old := &fencedHandler{caller{w: p.w, conn: p.conn}, p, 5}
	for _, incarnation := range []uint64{5, 6} {
		if err := p.raiseFence(incarnation); err != nil {
			t.Fatal(err)
		}
		if old.Receive(nil, [][]byte{message}); delivered != 1 {
			t.Errorf("after incarnation %d has connected, %d messages of incarnation 5 are delivered", incarnation, delivered)
		}
	}
	if next := leader(); next.raiseFence(5) == nil || next.raiseFence(6) != nil {
		t.Error("the next leader does not know the fence")
	}
}
