package monitoring

import (
	"fmt"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// TestReport checks that a report counts only the activity since the previous report. A worker's first sample must
// therefore be ignored, unless the worker has just started.
func TestReport(t *testing.T) {
	f := Feed{Node: "node1", Every: 10 * time.Second}
	now := time.Now()
	appended := func(after, up time.Duration, incarnation uint64, n int64) any {
		t.Helper()
		w := telemetry.Worker{
			Module: "Words", Workers: 1, Incarnation: incarnation, Up: up, Depots: []string{"*words"},
			Threads: []task.Stats{{Depots: []task.DepotStats{{Appended: n}}}},
		}
		rs := f.Report(now.Add(after), []telemetry.Worker{w, {Module: "Gone"}})
		p, ok := rs[0].(*value.Map).Get(string(telemetry.OfDepot("Words", "*words")))
		if !ok {
			return nil
		}
		return p.(*value.List).At(1)
	}
	for i, c := range []struct {
		after, up   time.Duration
		incarnation uint64
		n           int64
		want        any
	}{
		{0, time.Hour, 1, 1000, nil},
		{10 * time.Second, time.Hour + 10*time.Second, 1, 1005, int64(5)},
		{20 * time.Second, 3 * time.Second, 2, 7, int64(7)},
		{30 * time.Second, 13 * time.Second, 2, 7, int64(0)},
		{30 * time.Second, 13 * time.Second, 2, 7, nil},
	} {
		if got := appended(c.after, c.up, c.incarnation, c.n); got != c.want {
			t.Errorf("report %d has %v records, not %v", i, got, c.want)
		}
	}
}

// TestNodeTime checks the time span that a node's report covers. With workers that have run for 1, 2 and 3 seconds, the
// report must cover 3 seconds, not 6.
func TestNodeTime(t *testing.T) {
	f := Feed{Node: "node1", Every: 10 * time.Second}
	var ws []telemetry.Worker
	for i := range 3 {
		ws = append(ws, telemetry.Worker{Module: "M", Worker: i, Workers: 3, Up: time.Duration(i+1) * time.Second,
			Threads: []task.Stats{{}}})
	}
	p, _ := f.Report(time.Now(), ws)[0].(*value.Map).Get(string(telemetry.OfNode("node1")))
	if got := p.(*value.List).At(0); got != int64(3000) {
		t.Errorf("it was %v ms", got)
	}
}

// TestSilentWorker checks that a node's totals do not dip while a worker is briefly unresponsive, and that the missed
// activity is counted later. A worker that stays unresponsive must be dropped from the totals.
func TestSilentWorker(t *testing.T) {
	f := Feed{Node: "node1", Every: 10 * time.Second}
	began := time.Now()
	for i, c := range []struct {
		silent   bool
		appended int64
		// want has two numbers: the workers' total memory in kB, and the number of appends since the previous report.
		want string
	}{
		{false, 0, "300, 0"}, {false, 10, "300, 10"}, {true, 0, "300, 0"}, {true, 0, "300, 0"}, {false, 50, "300, 40"},
		{true, 0, "300, 0"}, {true, 0, "300, 0"}, {true, 0, "300, 0"}, {true, 0, "100, 0"}, {true, 0, "100, 0"},
	} {
		up := time.Duration(i+1) * 10 * time.Second
		ws := []telemetry.Worker{
			{Module: "M", Instance: 1, Workers: 2, Up: up, Memory: 100 << 10, Threads: []task.Stats{{}}},
			{Module: "M", Instance: 1, Worker: 1, Workers: 2},
		}
		if !c.silent {
			ws[1].Up, ws[1].Memory, ws[1].Depots = up, 200<<10, []string{"*d"}
			ws[1].Threads = []task.Stats{{Depots: []task.DepotStats{{Appended: c.appended}}}}
		}
		sums := map[telemetry.Key]telemetry.Point{}
		for _, r := range f.Report(began.Add(up), ws) {
			for k, v := range r.(*value.Map).All() {
				numbers, ok := v.(*value.List)
				if !ok { // a sample
					continue
				}
				for _, n := range numbers.Elems() {
					key := telemetry.Key(k.(string))
					sums[key] = append(sums[key], n.(int64))
				}
			}
		}
		node, depot := sums[telemetry.OfNode("node1")].Load(), sums[telemetry.OfDepot("M", "*d")].Records()
		if got := fmt.Sprintf("%.0f, %d", node.Memory/1024, depot.Appended); got != c.want {
			t.Errorf("report %d: %s, want %s", i, got, c.want)
		}
	}
}

// TestManySeries checks that a report with very many series is split into several records.
func TestManySeries(t *testing.T) {
	f := Feed{Node: "node1", Every: 10 * time.Second}
	w := telemetry.Worker{Module: "M", Workers: 1, Up: time.Second, Threads: []task.Stats{{Depots: make([]task.DepotStats, 2500)}}}
	for i := range 2500 {
		w.Depots = append(w.Depots, string(rune(0x4e00+i)))
	}
	rs := f.Report(time.Now(), []telemetry.Worker{w})
	n := 0
	for _, r := range rs {
		n += r.(*value.Map).Len()
	}
	if len(rs) != 6 || n != 2505+2504 {
		t.Errorf("%d records with %d series", len(rs), n)
	}
}
