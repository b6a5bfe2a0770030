package tui

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// fakeCluster is a cluster whose state the test controls.
type fakeCluster struct {
	mu       sync.Mutex
	snapshot clusterview.Snapshot
	exists   bool
	changed  chan struct{}
	watches  int // the number of active watches
}

func newFakeCluster() *fakeCluster {
	f := &fakeCluster{exists: true, changed: make(chan struct{})}
	f.snapshot.At = tuitest.Clock(0)
	f.snapshot.Nodes, f.snapshot.State = tuitest.Cluster()
	return f
}

func (f *fakeCluster) Exists() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.exists
}

func (f *fakeCluster) Watch(ctx context.Context, report func(clusterview.Snapshot)) {
	f.mu.Lock()
	f.watches++
	f.mu.Unlock()
	defer func() {
		f.mu.Lock()
		f.watches--
		f.mu.Unlock()
	}()
	for ctx.Err() == nil {
		f.mu.Lock()
		now, changed := f.snapshot, f.changed
		f.mu.Unlock()
		report(now)
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

func (f *fakeCluster) WatchObject(ctx context.Context, n int, report func(clusterview.Object)) {
	preview := func(elems ...pstate.PreviewElem) pstate.Preview {
		return pstate.Preview{Elems: elems, More: len(elems) > 10}
	}
	user := func(i int) pstate.PreviewElem {
		v := value.MapOf("name", "User "+strconv.Itoa(i), "lists", value.NewSet(int64(i), int64(i+1)), "location", "somewhere on earth")
		return pstate.PreviewElem{Key: "user" + strconv.Itoa(i*i), Value: v, Cut: i%2 == 1}
	}
	var users []pstate.PreviewElem
	for i := range 30 {
		users = append(users, user(i))
	}
	all := []clusterview.Object{
		{Module: "Words", Name: "*words", All: 8, Partitions: []clusterview.Partition{
			{End: 7, Records: []any{"c", "d", "e", "f", "g"}}, {}, {Start: 2, End: 3, Records: []any{"hello"}, Failing: []task.FailingRecord{
				{Topology: "count", Offset: 2, Attempts: 3, Why: &task.Failure{Topology: "count", At: "words.go:7:3", Text: "no number"}},
			}},
		}},
		{Module: "Words", Name: "*empty", All: 1, Partitions: []clusterview.Partition{{}}},
		{Module: "Words", Name: "$$users", All: 4, Schema: `MapSchema(String, FixedKeys{"lists": SetSchema(Long).Subindexed(), ` +
			`"location": String, "name": String})`, Partitions: []clusterview.Partition{
			{Preview: preview(users...)}, {Preview: preview(users[:2]...)}, {Silent: true},
			{Preview: preview(users[:9]...), Silent: true},
		}},
		{Module: "Words", Name: "$$total", All: 1, Schema: "Long", Single: true, Partitions: []clusterview.Partition{
			{Preview: preview(pstate.PreviewElem{Value: int64(42)})},
		}},
		{Module: "Words", Name: "$$few", All: 2, Schema: "MapSchema(String, Map)", Partitions: []clusterview.Partition{
			{Preview: preview(user(2))}, {Preview: preview(user(4))},
		}},
		{Module: "Words", Name: "$$secret", All: 1, Schema: "Long", Err: errors.New("$$secret is private")},
	}
	if f.Exists() {
		o := all[n%len(all)]
		o.Nth, o.Of = n%len(all), len(all)
		report(o)
	}
	<-ctx.Done()
}

func (f *fakeCluster) Changes(ctx context.Context) <-chan struct{} {
	out := make(chan struct{})
	go func() {
		defer close(out)
		for ctx.Err() == nil {
			f.mu.Lock()
			changed := f.changed
			f.mu.Unlock()
			select {
			case <-changed:
				select {
				case out <- struct{}{}:
				case <-ctx.Done():
				}
			case <-ctx.Done():
			}
		}
	}()
	return out
}

func (f *fakeCluster) watchCount() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.watches
}

// set replaces the fake cluster's snapshot with a changed copy, and notifies the watchers. The copy's timestamp is
// tuitest.Clock(seconds).
func (f *fakeCluster) set(seconds int, change func(now *clusterview.Snapshot, words *meta.Module)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.snapshot = nextSnapshot(f.snapshot, seconds, change)
	close(f.changed)
	f.changed = make(chan struct{})
}

// nextSnapshot returns a changed copy of prev, with the timestamp tuitest.Clock(seconds).
func nextSnapshot(
	prev clusterview.Snapshot, seconds int, change func(now *clusterview.Snapshot, words *meta.Module),
) clusterview.Snapshot {
	now := clusterview.Snapshot{At: tuitest.Clock(seconds), Nodes: append([]api.Node{}, prev.Nodes...)}
	now.State = tuitest.NextState(prev.State)
	change(&now, now.State.Modules["Words"])
	return now
}

func worker(n int, state meta.WorkerState, incarnation uint64, reason string) func(*clusterview.Snapshot, *meta.Module) {
	return func(_ *clusterview.Snapshot, words *meta.Module) {
		w := &words.Instances[0].Workers[n]
		w.State, w.Incarnation, w.Reason = state, incarnation, reason
	}
}

// withCluster opens an exercise in a folder that has a cluster.
func withCluster(t *testing.T, w, h int) (*driver, *fakeCluster) {
	f := newFakeCluster()
	d := start(t, w, h, func(o *Options) { o.Cluster = f }).open(countsID)
	if !d.poll(func() bool { return d.grader.gradings() > 0 }) {
		t.Fatal("the file is not graded")
	}
	return d.sees("7 Cluster").misses("grading"), f
}

// TestCluster checks that the pane shows a worker's crash and restart, and the loss of a node.
func TestCluster(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		w, h := size[0], size[1]
		name := func(s string) string { return fmt.Sprintf("%s-%dx%d", s, w, h) }
		t.Run(name("cluster"), func(t *testing.T) {
			t.Parallel()
			d, f := withCluster(t, w, h)
			d.press("7").sees("worker 1").golden(name("cluster"))
			f.set(5, worker(1, meta.Down, 1, "signal: killed"))
			d.sees("no leader for thread 1", "09:00:05 ✗").golden(name("cluster-down"))
			f.set(6, worker(1, meta.Starting, 2, "signal: killed"))
			f.set(7, worker(1, meta.Serving, 2, ""))
			d.sees("09:00:07").misses("no leader for")
			f.set(9, func(now *clusterview.Snapshot, words *meta.Module) {
				now.Nodes[0] = api.Node{Name: "node1", State: "failed"}
				now.Nodes[1].Leader = true
				worker(0, meta.Lost, 1, "its node is unavailable")(now, words)
			})
			d.sees("node2 is now the lead", "no leader for thread 0").golden(name("cluster-lost"))
			d.press("enter").sees("Cluster at 09:00:09", "launch Words by ann: took 216ms").press("q").misses("Cluster at 09:00:09")
			f.set(12, func(now *clusterview.Snapshot, _ *meta.Module) {
				*now = clusterview.Snapshot{At: tuitest.Clock(12), Err: clusterview.ErrNoCluster}
			})
			d.sees("The cluster no longer exists.", "ramaworkshop cluster up").golden(name("cluster-gone"))
		})
	}
}

// TestLostWorkerIsSeen checks that a lost worker and its module stay visible when the pane is too small for all
// modules.
func TestLostWorkerIsSeen(t *testing.T) {
	t.Parallel()
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		d, f := withCluster(t, size[0], size[1])
		add := func(now *clusterview.Snapshot, _ *meta.Module) {
			for i, name := range []string{"Accounts", "Bids", "Clicks", "Drafts"} {
				m := newFakeCluster().snapshot.State.Modules["Words"]
				m.Name, m.Instances[0].Number = name, uint64(i+2)
				now.State.Modules[name] = m
			}
		}
		f.set(1, add)
		d.press("7").sees("Accounts is running")
		f.set(5, func(now *clusterview.Snapshot, words *meta.Module) {
			add(now, words)
			now.Nodes[1].State = "failed"
			worker(1, meta.Lost, 1, "its node is unavailable")(now, words)
			now.State.Modules["Drafts"].Instances[0].Workers[1].State = meta.Lost
		})
		d.sees("Drafts is degraded", "worker 1  node2  lost").settle()
		if n := strings.Count(d.screen(), "✗ worker 1  node2  lost"); n != 2 {
			t.Errorf("%d of 2 lost workers are seen:\n%s", n, d.screen())
		}
		d.sees("no leader for thread 1").golden(fmt.Sprintf("cluster-many-%dx%d", size[0], size[1]))
	}
}

// TestClusterObjects checks that the o key cycles through the depots and PStates, and then returns to the overview.
func TestClusterObjects(t *testing.T) {
	t.Parallel()
	d, f := withCluster(t, 80, 24)
	d.press("7").sees("worker 1").press("o").sees("task 2 · 1 record").golden("cluster-depot")
	if !d.poll(func() bool { return f.watchCount() == 0 }) {
		t.Error("the cluster is watched while a depot is shown")
	}
	d.press("o").sees("*empty of Words · 2 of 6", "No partition contains any records.")
	d.press("o").sees("$$users of Words · 3 of 6", "task 2 · worker not responding").golden("cluster-pstate-80x24")
	d.press("enter").sees("$$users (snapshot)", `"somewhere on earth"`).press("q").misses("(snapshot)")
	d.press("o").sees("task 0", "  42")
	d.press("o").sees("$$few of Words").golden("cluster-pstate-few").press("o").sees("$$secret is private.").press("o").sees("● worker 1")
	f.mu.Lock()
	f.exists = false // simulate workers that do not respond
	f.mu.Unlock()
	d.press("o").sees("Waiting for the workers").press("o").sees("● worker 1")
	f.mu.Lock()
	f.exists = true
	f.mu.Unlock()
	// From another pane, the 7 key must return to whatever the cluster pane showed last. Inside the cluster pane, it
	// must go to the overview.
	d.press("o").sees("*words of").press("o").sees("*empty of").press("7").sees("● worker 1").press("o").sees("*words of")
	d.press("1").sees("▸1 Exercise").press("7").sees("*words of").press("7").sees("● worker 1")

	d, _ = withCluster(t, 120, 36)
	d.press("7").sees("worker 1").press("o").sees("*words of").press("o").sees("*empty of").press("o").sees("$$users").golden("cluster-pstate-120x36")
}

// TestHiddenClusterIsNotPolled checks that the cluster is not polled while its pane is hidden.
func TestHiddenClusterIsNotPolled(t *testing.T) {
	t.Parallel()
	d, f := withCluster(t, 80, 24)
	if f.watchCount() != 0 {
		t.Error("it is watched before its pane was seen")
	}
	watched := func(want int) {
		t.Helper()
		if !d.poll(func() bool { return f.watchCount() == want }) {
			t.Errorf("%d watches, want %d", f.watchCount(), want)
		}
	}
	d.press("7").sees("worker 1")
	watched(1)
	d.press("1").sees("▸1 Exercise")
	watched(0)
	// Check that changes made while the pane was hidden are not shown as new events.
	f.set(5, worker(1, meta.Serving, 7, ""))
	d.press("7").sees("worker 1").settle().misses("exited", "connecting")
	watched(1)
	d.press("esc").sees("exercises passed")
	watched(0)
}

// TestClusterStartedLater checks that the pane finds a cluster that was started after the exercise was opened. Until
// then, the pane must explain how to start a cluster.
func TestClusterStartedLater(t *testing.T) {
	t.Parallel()
	f := newFakeCluster()
	f.exists = false
	d := start(t, 80, 24, func(o *Options) { o.Cluster = f }).open(countsID).misses("7 Cluster")
	d.press("7").sees("There is no cluster in ~/ramaworkshop.", "ramaworkshop cluster up")
	f.mu.Lock()
	f.exists = true
	f.mu.Unlock()
	d.press("7").sees("▸7 Cluster", "Words is running")
}

// TestClusterShowsTrouble checks that topology problems are shown next to the running workers.
func TestClusterShowsTrouble(t *testing.T) {
	t.Parallel()
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		d, f := withCluster(t, size[0], size[1])
		d.press("7").sees("worker 1").misses("✗", "ramaworkshop status")
		f.set(2, func(now *clusterview.Snapshot, _ *meta.Module) {
			now.WebUI = "http://127.0.0.1:8888"
			now.Health = map[string]status.Health{"Words": {
				Failing: []status.Failing{
					{Topology: "count", Depot: "*words", Partition: 2, Offset: 7, Attempts: 3, Why: "words.go:7:3: no number"}, {},
				},
				Migrations: []status.Migration{
					{Object: "$$users", Tasks: 4, Done: 1, Error: "words.go:20:5: a user has no name"},
					{Object: "$$counts", Tasks: 4, Done: 3}, {Object: "$$done", Tasks: 4, Done: 4},
				},
			}}
		})
		d.sees("2 records are failing, the first in", "✗ migration of $$users stopped", "migrating $$counts: 3 of 4", "ramaworkshop status Words",
			"http://127.0.0.1:8888").misses("$$done")
		d.golden(fmt.Sprintf("cluster-ails-%dx%d", size[0], size[1]))
	}
}
