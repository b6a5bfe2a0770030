package remote

import (
	"errors"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/diff"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// connPair returns the two ends of a connection between a client and a worker. The worker's incoming messages are
// appended to *got.
func connPair(t *testing.T) (client, worker *Conn, got *[]task.Message) {
	t.Helper()
	p := &task.Program{
		Name: "M", Tasks: 4, Threads: 2, Depots: []task.Depot{{Definition: &depot.Definition{Name: "*d"}}},
		PStates: []task.PState{{Definition: &pstate.Definition{Name: "$$p"}}},
	}
	got = &[]task.Message{}
	to := func(c **Conn) func(b []byte) error { return func(b []byte) error { return (*c).Receive(b) } }
	client = NewConn(p, to(&worker), nil)
	worker = NewConn(p, to(&client), func(m task.Message) { *got = append(*got, m) })
	return client, worker, got
}

// recordingReply is a Reply that records its answers.
type recordingReply struct {
	vs  []any
	err error
}

func (f *recordingReply) Answer(v any, err error) {
	if err != nil {
		f.err = err
		return
	}
	f.vs = append(f.vs, v)
}

func allPath(t *testing.T, fn *path.Func) *path.Compiled {
	t.Helper()
	nav := []path.Nav{{Name: "All"}}
	if fn != nil {
		nav = append(nav, path.Nav{Name: "View", Fn: fn})
	}
	c, err := path.Compile(nav)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestAnswersComeBack(t *testing.T) {
	client, _, got := connPair(t)
	a, b := &recordingReply{}, &recordingReply{}
	client.Send(&task.Info{Task: 1, Reply: a})
	client.Send(&task.Info{Task: 2, Reply: b})
	task.ReplyOf((*got)[1]).Answer(nil, task.ErrClosed)
	task.ReplyOf((*got)[0]).Answer(task.Offsets{Start: 1, End: 5}, nil)
	if len(a.vs) != 1 || a.vs[0] != (task.Offsets{Start: 1, End: 5}) || !errors.Is(b.err, task.ErrClosed) {
		t.Errorf("got %+v and %+v", a, b)
	}
}

// TestWatchesEndWithTheirClient checks that a watch receives replies until its client disconnects or sends Unwatch.
func TestWatchesEndWithTheirClient(t *testing.T) {
	client, worker, got := connPair(t)
	f := &recordingReply{}
	client.Send(&task.Watch{Task: 3, Path: allPath(t, nil), ID: 7, Feed: f})
	feed := task.ReplyOf((*got)[0])
	for n := range int64(3) {
		feed.Answer(task.Update{N: n, Diff: diff.Diff{Kind: diff.KindResync, Value: n}}, nil)
	}
	if len(f.vs) != 3 || f.err != nil {
		t.Fatalf("got %+v", f)
	}
	worker.Gone(task.ErrLost)
	if u, ok := (*got)[1].(*task.Unwatch); !ok || u.Task != 3 || u.ID != 7 || u.Resync {
		t.Errorf("the task got %+v", (*got)[1])
	}
	client.Send(&task.Unwatch{Task: 3, ID: 7})
	if len(client.calls) != 0 {
		t.Errorf("%d watches are not forgotten", len(client.calls))
	}
}

func TestGoneAnswersWhoWaits(t *testing.T) {
	client, _, _ := connPair(t)
	before, after := &recordingReply{}, &recordingReply{}
	client.Send(&task.Info{Task: 1, Reply: before})
	client.Gone(task.ErrLost)
	client.Send(&task.Info{Task: 1, Reply: after})
	if !errors.Is(before.err, task.ErrLost) || !errors.Is(after.err, task.ErrMoved) {
		t.Errorf("got %v and %v", before.err, after.err)
	}
}

func TestGoFunctionsStayHere(t *testing.T) {
	client, _, got := connPair(t)
	f := &recordingReply{}
	client.Send(&task.Select{Path: allPath(t, &path.Func{Name: "mine"}), Reply: f})
	if f.err == nil || !strings.Contains(f.err.Error(), "mine, which exists only in this program") || len(*got) != 0 || len(client.calls) != 0 {
		t.Errorf("got %v, and the worker %v", f.err, *got)
	}
}

func TestMalformed(t *testing.T) {
	client, _, got := connPair(t)
	for _, b := range []string{"", "\x00", "\x01", "\x01junk", "\x02", "\x02\x05junk", "\x03", "\x03\x05junk", "\x09\x01"} {
		worker := NewConn(client.prog, func([]byte) error { return nil }, func(m task.Message) { *got = append(*got, m) })
		if err := worker.Receive([]byte(b)); err == nil {
			t.Errorf("%q was taken", b)
		}
	}
	if len(*got) > 0 {
		t.Errorf("tasks got %v", *got)
	}
}
