package client

import (
	"errors"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// TestFailedSearch checks that an append that may be stored is never sent to another partition unless all partitions
// have denied having it.
func TestFailedSearch(t *testing.T) {
	for _, c := range []struct {
		name string
		age  time.Duration
		err  error
	}{
		{"unavailable worker", 0, errors.New("unavailable")},
		{"receipts may have expired", time.Hour, nil},
	} {
		m, f := &module{expiryScheduled: true}, task.NewFuture()
		call := &appendCall{reply: f, began: time.Now().Add(-c.age), noReplyErr: task.ErrCrashed}
		a := &task.Append{Task: 1, Reply: call}
		prog := &task.Program{Tasks: 2, Depots: []task.Depot{{Definition: &depot.Definition{}, Routed: true}}}
		w := queuedMessage{table: &routeTable{m: m, prog: prog}, m: a, call: call}
		s := &appendSearch{msg: w, timeout: time.NewTimer(time.Hour), left: 2}
		searchReply{s, 0}.Answer(nil, c.err)
		searchReply{s, 1}.Answer(nil, nil)
		if err := resultError(t, f); len(m.parked) > 0 || !errors.Is(err, task.ErrUnanswered) {
			t.Errorf("%s: the append returns %v, and the queue has %+v", c.name, err, m.parked)
		}
	}
}
