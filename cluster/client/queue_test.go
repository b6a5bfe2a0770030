package client

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// emptyMap is a fake worker locator (see Map) that never finds a worker.
type emptyMap struct{}

func (emptyMap) Place(ctx context.Context, _ string, _ uint64) (*Place, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func (emptyMap) Modules(context.Context) ([]string, error) { return nil, nil }

// resultError returns f's error without waiting. The test fails if f has not completed.
func resultError(t *testing.T, f *task.Future) error {
	t.Helper()
	select {
	case <-f.Done():
		_, err := f.Result()
		return err
	default:
		t.Fatal("nobody has answered")
		return nil
	}
}

// TestWaitsNoLonger checks that requests for an unavailable worker time out. For an append, the error must say whether
// the record was stored.
func TestWaitsNoLonger(t *testing.T) {
	c := New(emptyMap{}, nil)
	defer c.Close()
	m := &module{c: c, name: "Shop", changed: make(chan struct{})}
	var fs [4]*task.Future
	for i := range fs {
		fs[i] = task.NewFuture()
	}
	old := time.Now().Add(-unavailableTimeout)
	m.enqueue(&m.parked, queuedMessage{m: &task.Append{Task: 3, Reply: fs[0]}, since: old})
	m.enqueue(&m.waiting, queuedMessage{m: &task.Select{Task: 3, Reply: fs[1]}, since: old})
	m.enqueue(&m.waiting, queuedMessage{m: &task.Await{Task: 3, Reply: fs[2]}, since: old})
	m.enqueue(&m.parked, queuedMessage{m: &task.Append{Task: 3, Reply: fs[3]}})
	m.enqueue(&m.parked, queuedMessage{m: &task.Append{Task: 3}, since: old}) // expects no reply, so it never expires
	m.expireQueued()
	for i, want := range []struct{ kept, known bool }{{false, true}, {false, false}, {true, true}} {
		err := resultError(t, fs[i])
		if kept, known := task.AppendOutcome(err); kept != want.kept || known != want.known ||
			!strings.Contains(err.Error(), "module Shop: the worker for task 3 is unavailable (waited 30s)") {
			t.Errorf("%d: stored %v, known %v: %v", i, kept, known, err)
		}
	}
	if len(m.parked) != 2 || len(m.waiting) != 0 {
		t.Errorf("%d and %d wait", len(m.parked), len(m.waiting))
	}
}

// TestGivenUp checks that a queued append is dropped if its caller gives up waiting before the worker becomes
// available.
func TestGivenUp(t *testing.T) {
	c := New(emptyMap{}, nil)
	defer c.Close()
	m := &module{c: c, name: "Shop", changed: make(chan struct{})}
	v := &routeTable{m: m, place: &Place{}, prog: &task.Program{Tasks: 1, Threads: 1}, conns: []*workerConn{nil}}
	abandoned, waiting := task.NewFuture(), task.NewFuture()
	m.enqueue(&m.waiting, queuedMessage{table: v, m: &task.Append{Reply: abandoned}})
	m.enqueue(&m.waiting, queuedMessage{table: v, m: &task.Append{Reply: waiting}})
	abandoned.GiveUp()
	if !m.activate(v) {
		t.Fatal("the view does not serve")
	}
	if err := resultError(t, abandoned); !errors.Is(err, task.ErrNotStored) {
		t.Error(err)
	}
	if len(m.parked) != 1 || task.ReplyOf(m.parked[0].m) != waiting {
		t.Errorf("%v wait", m.parked)
	}
}

// watchFeed is a fake receiver for the updates of a watched value. The established flag simulates a watch that has
// already received its first value.
type watchFeed struct {
	*task.Future
	established bool
}

func (f watchFeed) Established() bool  { return f.established }
func (watchFeed) SentOver(func() bool) {}

// TestWatchOutlastsOutage checks that an established watch survives an outage of any length, whereas a request for a
// new watch times out.
func TestWatchOutlastsOutage(t *testing.T) {
	c := New(emptyMap{}, nil)
	defer c.Close()
	m := &module{c: c, name: "Shop", changed: make(chan struct{})}
	established, fresh := watchFeed{task.NewFuture(), true}, watchFeed{task.NewFuture(), false}
	for _, f := range []watchFeed{established, fresh} {
		m.enqueue(&m.waiting, queuedMessage{m: &task.Watch{Feed: f}, since: time.Now().Add(-time.Hour)})
	}
	m.expireQueued()
	if resultError(t, fresh.Future) == nil || len(m.waiting) != 1 || task.ReplyOf(m.waiting[0].m) != established {
		t.Errorf("%v wait", m.waiting)
	}
}
