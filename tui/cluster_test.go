package tui

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest/fakecluster"
)

// fakeCluster is a cluster whose state the test controls.
type fakeCluster struct {
	mu       sync.Mutex
	snapshot clusterview.Snapshot
	exists   bool
	changed  chan struct{}
	watches  [2]int // the number of active watches of the nodes, by depth
	// visits is the count of the word "hello" in the samples.
	visits int64
	lanes  clusterview.Lanes
	health status.Health
}

func newFakeCluster() *fakeCluster {
	f := &fakeCluster{exists: true, changed: make(chan struct{})}
	f.snapshot.At = fakecluster.Clock(0)
	f.snapshot.Nodes, f.snapshot.State = fakecluster.Cluster()
	return f
}

func (f *fakeCluster) Exists() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.exists
}

func (f *fakeCluster) Watch(ctx context.Context, depth clusterview.Depth, report func(clusterview.Snapshot)) {
	f.mu.Lock()
	f.watches[depth]++
	f.mu.Unlock()
	defer func() {
		f.mu.Lock()
		f.watches[depth]--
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

func (f *fakeCluster) WatchModule(
	ctx context.Context, module string, resized <-chan clusterview.Lanes, report func(clusterview.Sample),
) {
	for ctx.Err() == nil {
		f.mu.Lock()
		s, changed := f.sample(cmp.Or(module, "Words")), f.changed
		f.mu.Unlock()
		report(s)
		select {
		case <-time.After(time.Second): // as on a real cluster; after a slow read, the inspector skips samples
		case lanes := <-resized:
			f.mu.Lock()
			f.lanes = lanes
			f.mu.Unlock()
		case <-changed:
		case <-ctx.Done():
		}
	}
}

func (f *fakeCluster) sample(module string) clusterview.Sample {
	if f.snapshot.State == nil {
		return clusterview.Sample{Err: f.snapshot.Err}
	}
	instance := *f.snapshot.State.Modules["Words"].Now()
	instance.Tasks, instance.Threads = 4, 2
	s := clusterview.Sample{
		At: f.snapshot.At, Module: module, Modules: []string{"Other", "Words"}, Instance: &instance,
		Program: &task.Program{
			Name: module, Tasks: 4, Depots: []task.Depot{{Definition: &depot.Definition{Name: "*words"}}},
			Microbatches: []task.Microbatch{{Topology: task.Topology{Name: "count"}, Sources: []task.Source{{}}}},
			PStates: []task.PState{
				{Definition: &pstate.Definition{Name: "$$counts", Schema: &pstate.Schema{Kind: pstate.ClassSchema}}},
				{Definition: &pstate.Definition{Name: "$$secret", Schema: &pstate.Schema{Kind: pstate.ClassSchema}, Private: true}},
			},
		},
		Tasks: []clusterview.TaskSample{
			wordSample("hello", 1+f.visits, false), wordSample("\x1b[2J", 1, false), wordSample("many", 7, true), {},
		},
	}
	health := f.health
	if instance.Workers[1].State != meta.Serving {
		s.Tasks[1].Silent = 12 * time.Second
		health.Failing = []status.Failing{{
			Topology: "count", Depot: "*words", Partition: 2, Offset: 6, Attempts: 3, Why: "words.go:7:3: no number",
		}}
	}
	s.Problems = status.Evidence{}.Problems(f.snapshot.State.Modules["Words"], &health)
	// The sample stands in for all the data.
	data := clusterview.NewData()
	data.Update(s)
	s.Reader = browse.OfJournal(data.Travel.Module(""))
	s.Reader.Sources = browse.SourcesOf(s.Program)
	s.Reader.Objects[2].Private = true
	return s
}

func wordSample(word string, count int64, more bool) clusterview.TaskSample {
	return clusterview.TaskSample{Partitions: map[string]clusterview.Partition{
		"*words":   {Page: browse.Page{Elements: []browse.Element{{Key: count - 1, Value: word}}, Size: int(count)}},
		"$$counts": {Page: browse.Page{Elements: []browse.Element{{Key: word, Value: count}}, MoreAfter: more}},
	}}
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

func (f *fakeCluster) watchCount() [2]int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.watches
}

// set replaces the fake cluster's snapshot with a changed copy, and notifies the watchers. The copy's timestamp is
// fakecluster.Clock(seconds).
func (f *fakeCluster) set(seconds int, change func(now *clusterview.Snapshot, words *meta.Module)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.snapshot = nextSnapshot(f.snapshot, seconds, change)
	close(f.changed)
	f.changed = make(chan struct{})
}

// nextSnapshot returns a changed copy of prev, with the timestamp fakecluster.Clock(seconds).
func nextSnapshot(
	prev clusterview.Snapshot, seconds int, change func(now *clusterview.Snapshot, words *meta.Module),
) clusterview.Snapshot {
	now := clusterview.Snapshot{At: fakecluster.Clock(seconds), Nodes: append([]api.Node{}, prev.Nodes...)}
	now.State = fakecluster.NextState(prev.State)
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
	suite.OnlyMedium(t)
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
			d.press("enter").sees("Cluster at 09:00:09", "Start or reconnect node node1")
			d.press("space", "space").sees("launch Words by ann: took 216ms").press("q").misses("Cluster at 09:00:09")
			f.set(12, func(now *clusterview.Snapshot, _ *meta.Module) {
				*now = clusterview.Snapshot{At: fakecluster.Clock(12), Err: clustercmd.ErrNoCluster}
			})
			d.sees("The cluster no longer exists.", "ramaworkshop cluster up").golden(name("cluster-gone"))
		})
	}
}

// TestLostWorkerIsSeen checks that a lost worker and its module stay visible when the pane is too small for all
// modules.
func TestLostWorkerIsSeen(t *testing.T) {
	suite.OnlyMedium(t)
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

// TestClusterData checks that the o key shows the cluster's data in the Partitions and PStates panes.
func TestClusterData(t *testing.T) {
	t.Parallel()
	d, f := withCluster(t, 80, 24)
	d.press("7").sees("worker 1").press("o").sees("task 0 · node1", "task 1 · node2", "partial: $$counts", "not sampled")
	f.set(5, func(*clusterview.Snapshot, *meta.Module) { f.visits++ })
	d.sees("Words · sampled at 09:00:05", `+ #1 "hello"`, `~ "hello"`).golden("cluster-data")
	d.press("left").sees("A real cluster has no journal")
	d.press("enter").sees("*words · 1 record", `#1  "hello"`).press("/", "7", "enter").sees("offset from 1 to 1")
	d.press("esc").misses("*words · 1 record")
	f.set(9, worker(1, meta.Lost, 1, ""))
	d.sees("silent for 12s", "1 record is failing in count", "words.go:7:3: no number")
	d.press("4").press("/", "hel", "enter").sees(`▸  "hello"`, "task 0 · node1 · topology waiting")
	f.set(10, func(*clusterview.Snapshot, *meta.Module) { f.visits++ })
	d.sees("3  (was 2)").golden("cluster-data-pstates")
	d.press("o").sees("is private: only its module")
	d.press("m").sees("Other has 2 problems · sampled")
	d.press("5").misses("sampled at")
}

func TestFromAKeyToItsRecords(t *testing.T) {
	t.Parallel()
	d, f := withCluster(t, 80, 24)
	readsLanes := func(want bool) {
		t.Helper()
		if !d.poll(func() bool {
			f.mu.Lock()
			defer f.mu.Unlock()
			return (f.lanes.Height > 0) == want
		}) {
			t.Fatalf("the lanes are read: %v", !want)
		}
	}
	d.press("7").sees("worker 1").press("o").sees("task 0 · node1").press("v").sees("Select a key in the PStates")
	readsLanes(true)
	d.press("4", "/", "$$nope", "enter").sees("it has *words, $$counts, $$secret")
	readsLanes(false)
	d.press("/", "$$secret", "enter").sees("is private").press("/", "$$counts many", "enter").sees(`▸  "many"`)
	d.press("v").sees(`Records that contain "many"`, "1 found · done").golden("cluster-records")
	d.press("enter").sees("*words · 1 record").press("esc").sees("1 found").press("esc").sees("task 2 · node1 · live")
	for state, b := range map[string]status.Microbatch{"paused": {Paused: true}, "blocked": {Failed: 2, Why: "by zero"}} {
		b.Topology = "count"
		f.set(5, func(*clusterview.Snapshot, *meta.Module) { f.health.Microbatches = []status.Microbatch{b} })
		d.press("4").sees("node1 · topology "+state).misses("· live").press("3").sees("! Topology count is "+state, b.Why)
	}
}

// TestNodeMenu checks that the menu only fills the prompt.
func TestNodeMenu(t *testing.T) {
	t.Parallel()
	f := newFakeCluster()
	f.snapshot.LocalNodes = []string{"node1", "node2"}
	d := start(t, 80, 24, func(o *Options) { o.Cluster, o.Console = f, fakeConsoles() }).open("lose-a-node").sees("not yet")
	d.press("7").sees("worker 1").press("a").sees("heal node2")
	d.press("down", "enter").sees("> cluster kill node2", "TodoAppModule · REAL CLUSTER (local)").settle().misses("◌ cluster")
	d.press("esc", "7", "a").sees("heal node2").press("/", "h", "e", "a", "l").sees("find: heal", "heal node1")
}

// TestHiddenClusterKeepsItsHistory also checks that the workers are not polled while the pane is hidden.
func TestHiddenClusterKeepsItsHistory(t *testing.T) {
	t.Parallel()
	d, f := withCluster(t, 80, 24)
	watched := func(want [2]int) {
		t.Helper()
		if !d.poll(func() bool { return f.watchCount() == want }) {
			t.Errorf("the watches are %v, want %v", f.watchCount(), want)
		}
	}
	hidden, shown := [2]int{clusterview.EventsOnly: 1}, [2]int{clusterview.Everything: 1}
	watched(hidden)
	d.press("7").sees("worker 1")
	watched(shown)
	d.press("1").sees("▸1 Exercise")
	watched(hidden)
	f.set(5, worker(1, meta.Serving, 7, ""))
	d.press("7").sees("09:00:05 ✗ worker 1 of Words on node2 exited").misses("connecting")
	watched(shown)
	d.press("esc").sees("exercises passed")
	watched([2]int{})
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
	suite.OnlyMedium(t)
	t.Parallel()
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		d, f := withCluster(t, size[0], size[1])
		d.press("7").sees("worker 1").misses("✗", "ramaworkshop status")
		f.set(2, func(now *clusterview.Snapshot, _ *meta.Module) {
			now.WebUI = "http://127.0.0.1:8888"
			now.Health = map[string]status.Health{"Words": {
				Failing: []status.Failing{
					{Topology: "count", Depot: "*words", Partition: 2, Offset: 7, Attempts: 3, Why: "words.go:7:3: no number"},
					{Topology: "count", Blame: status.BlameBatch},
				},
				Migrations: []status.Migration{
					{Object: "$$users", Tasks: 4, Done: 1, Error: "words.go:20:5: a user has no name"},
					{Object: "$$counts", Tasks: 4, Done: 3}, {Object: "$$done", Tasks: 4, Done: 4},
				},
			}}
		})
		d.sees("2 records are failing in count", "! The migration of $$users has stopped", "migrating $$counts: 3 of 4", "ramaworkshop status Words",
			"http://127.0.0.1:8888").misses("$$done")
		d.golden(fmt.Sprintf("cluster-ails-%dx%d", size[0], size[1]))
	}
}
