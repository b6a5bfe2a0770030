package telemetry

import (
	"bytes"
	"context"
	"io"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil/promlint"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// sampleReport returns a worker's report after the given uptime. The worker's module has two workers and four tasks.
func sampleReport(seconds int64) Worker {
	w := Worker{
		Module: "Words", Workers: 2, NumTasks: 4, Up: time.Duration(seconds) * time.Second, Memory: 20 << 10, Disk: 2 << 10,
		Depots: []string{"*words"}, Topologies: []Topology{{"count", Stream}, {"total", Query}},
	}
	for i := range 2 {
		t := task.Stats{
			Thread: 2 * i, Turns: 5 * seconds, Waiting: 3,
			Tasks:      []task.TaskStats{{Task: 2 * i, Events: seconds, Ran: time.Duration(seconds) * time.Millisecond}},
			Depots:     []task.DepotStats{{Appended: seconds, Records: 10}},
			Topologies: make([]task.TopologyStats, 2),
		}
		for range seconds {
			t.Ran.Add(time.Millisecond)
			t.Stored.Add(2 * time.Millisecond)
			t.Topologies[0].Records++
			t.Topologies[0].Took.Add(100 * time.Microsecond)
		}
		t.Topologies[0].Behind = 7
		w.Threads = append(w.Threads, t)
	}
	return w
}

// TestSince calls Since for each of a module's two workers, and checks that the results add up to the module's totals.
func TestSince(t *testing.T) {
	before, now := sampleReport(10), sampleReport(20)
	sum := map[Key]Point{}
	for range 2 {
		for k, p := range now.Since(&before, "node1") {
			sum[k] = sum[k].Plus(p)
		}
	}
	l := sum[OfModule("Words")].Load()
	if l.Time != 10*time.Second || l.Threads != 4 || l.Ran != 40*time.Millisecond || l.Stored != 80*time.Millisecond ||
		l.Turns != 200 || l.Storing.Count() != 40 || l.Waiting != 12 || l.Memory != 40<<10 || l.Disk != 4<<10 {
		t.Errorf("the module did %+v", l)
	}
	w := sum[OfTopology("Words", "count")].Work()
	if w.Time != 10*time.Second || w.Records != 40 || w.Took.Sum != 4*time.Millisecond || w.Behind != 28 {
		t.Errorf("the topology did %+v", w)
	}
	r := sum[OfDepot("Words", "*words")].Records()
	if r.Time != 10*time.Second || r.Appended != 40 || r.Stored != 40 {
		t.Errorf("the depot has got %+v", r)
	}
	if got := sum[OfTasks("Words")]; !reflect.DeepEqual(got, Point{20_000, 0, 20_000, 0}) {
		t.Errorf("the tasks ran %v", got)
	}
	if got := now.Since(nil, "node1")[OfDepot("Words", "*words")].Records(); got.Appended != 40 {
		t.Errorf("since it began, the depot has got %+v", got)
	}
	if got := now.Since(&now, "node1"); got != nil {
		t.Errorf("in no time there was %v", got)
	}
	if got := (Point{1000, 5}).Work(); got.Events != 5 || got.Hops != 0 || got.Failing != 0 {
		t.Errorf("a point of an earlier release is %+v", got)
	}
}

func TestSpread(t *testing.T) {
	var s task.Histogram
	for _, took := range []time.Duration{-1, 0, 64_000, 64_001, 128_000, time.Hour} {
		s.Add(took)
	}
	if s.Counts[0] != 3 || s.Counts[1] != 2 || s.Counts[len(s.Counts)-1] != 1 || s.Count() != 6 {
		t.Errorf("%+v", s)
	}
	if q := s.Quantile(0.5); q != task.HistogramBound(0) {
		t.Errorf("half took up to %v", q)
	}
	if q := (&task.Histogram{}).Quantile(0.5); q != 0 {
		t.Errorf("half of nothing took %v", q)
	}
}

// TestMetrics checks that metrics follow Prometheus's naming rules even for unusual module names, and that they reveal
// an unresponsive worker.
func TestMetrics(t *testing.T) {
	w, silent, large := sampleReport(10), Worker{Module: "Gone"}, sampleReport(10)
	w.Worker = 1
	w.Group = &Group{Term: 4, Commit: 90, Followers: []Follower{{ID: 2, Voter: true, Current: true, Active: true}, {ID: 3, Voter: true, Lag: 17}, {ID: 4, Lag: 90}}}
	large.Module, large.NumTasks = "a\"\n\xff", 512
	r := httptest.NewRecorder()
	node := func(context.Context) Node {
		return Node{HasLeader: true, LiveNodes: 2, Restarts: []Restarts{{"Gone", 0, 3}, {large.Module, 0, 0}},
			Replication: []Replication{{Module: "Words", Factor: 3, UnderReplicated: []int{0, 1}, Local: []Replica{{1, 1, true, true}, {0, 2, false, false}}}}}
	}
	Metrics(node, func(context.Context) []Worker { return []Worker{w, silent, large} }).ServeHTTP(r, httptest.NewRequest("GET", "/", nil))
	b, err := io.ReadAll(r.Body)
	if err != nil || r.Code != 200 {
		t.Fatal(r.Code, err)
	}
	own := b[bytes.Index(b, []byte("# HELP ramaworkshop_")):]
	if problems, err := promlint.New(bytes.NewReader(own)).Lint(); err != nil || len(problems) > 0 {
		t.Error(problems, err)
	}
	for _, want := range []string{
		`ramaworkshop_worker_up{module="Gone",worker="0"} 0`,
		`ramaworkshop_worker_up{module="a\"\n?",worker="0"} 1`,
		`ramaworkshop_task_run_seconds_total{module="Words",task="2"} 0.01`,
		`ramaworkshop_topology_duration_seconds_bucket{module="Words",topology="count",worker="1",le="0.000128"} 20`,
		`ramaworkshop_depot_records{depot="*words",module="Words",worker="1"} 20`,
		"ramaworkshop_cluster_has_leader 1", "ramaworkshop_node_is_leader 0", "ramaworkshop_cluster_live_nodes 2",
		`ramaworkshop_worker_restarts_total{module="Gone",worker="0"} 3`,
		`ramaworkshop_module_under_replicated_workers{module="Words"} 2`,
		`ramaworkshop_replica_is_leader{module="Words",replica="1",worker="1"} 1`,
		`ramaworkshop_replica_up{module="Words",replica="2",worker="0"} 0`,
		`ramaworkshop_worker_term{module="Words",worker="1"} 4`,
		`ramaworkshop_worker_working_replicas{module="Words",worker="1"} 2`,
		`ramaworkshop_follower_lag_entries{module="Words",replica="3",worker="1"} 17`,
		`ramaworkshop_follower_active{module="Words",replica="4",worker="1"} 0`,
		"go_goroutines ", "process_cpu_seconds_total ",
	} {
		if !strings.Contains(string(b), want+"\n") && !strings.Contains(string(b), "\n"+want) {
			t.Errorf("there is no %s", want)
		}
	}
	if strings.Contains(string(b), `lag_entries{module="Words",replica="4"`) {
		t.Error("a follower that the leader has never heard from has a lag")
	}
	if strings.Contains(string(b), `task_events_total{module="a`) {
		t.Error("each of 512 tasks has metrics")
	}
}
