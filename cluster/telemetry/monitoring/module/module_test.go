package module

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const (
	minute = int64(60_000)
	hour   = 60 * minute
	day    = 24 * hour
)

// fixture runs the monitoring module with a fake clock.
type fixture struct {
	*Cluster
	t     *testing.T
	clock atomic.Int64
	n     int
}

func start(t *testing.T) *fixture {
	t.Helper()
	r := &fixture{t: t}
	r.clock.Store(20_000 * day)
	old := runenv.Set(runenv.Settings{Scheduler: func(uint64) sched.Scheduler { return &sched.Real{Now: r.clock.Load} }})
	r.Cluster = NewCluster()
	runenv.Set(old)
	t.Cleanup(func() { r.Close() })
	if err := r.Launch(t.Context(), Monitoring, Launch{Tasks: 2, Threads: 1}); err != nil {
		t.Fatal(err)
	}
	return r
}

// report sets the clock to the given time and appends a report. It waits until the module has processed that report.
func (r *fixture) report(at int64, report any) {
	r.t.Helper()
	r.clock.Store(at)
	if _, err := r.Depot("Monitoring", "*reports").Append(r.t.Context(), report); err != nil {
		r.t.Fatal(err)
	}
	r.n++
	if err := r.WaitForMicrobatch(r.t.Context(), "Monitoring", "reports", r.n); err != nil {
		r.t.Fatal(err)
	}
}

func (r *fixture) want(key string, width int64, latest int, want ...L) {
	r.t.Helper()
	got, err := r.Query("Monitoring", "series").Invoke(r.t.Context(), key, width, latest)
	all := L{}
	for _, p := range want {
		all = append(all, p)
	}
	if err != nil || !Equal(got, all) {
		r.t.Errorf("the latest %d of %s are %v, %v, and not %v", latest, key, got, err, want)
	}
}

// TestSeries checks that reports are summed per minute, hour and day. Some reports have more values than others, as
// happens when a later release adds a value.
func TestSeries(t *testing.T) {
	r := start(t)
	at := 20_000*day + 5*hour
	r.report(at, M{"a": L{1, 2}, "b": L{5}})
	r.report(at+10_000, M{"a": L{10, 20}})
	r.report(at+minute, M{"a": L{100, 200, 300}})
	r.report(at+hour, M{"a": L{1000}})
	r.want("a", minute, 2, L{at + hour, 1000})
	r.want("a", minute, 61, L{at, 11, 22}, L{at + minute, 100, 200, 300}, L{at + hour, 1000})
	r.want("a", hour, 60, L{at, 111, 222, 300}, L{at + hour, 1000})
	r.want("a", day, 60, L{20_000 * day, 1111, 222, 300})
	r.want("b", minute, 61, L{at, 5})
	r.want("c", minute, 61)
	r.want("a", 7, 61)
}

// TestMalformedReports checks that malformed records do not block the topology.
func TestMalformedReports(t *testing.T) {
	r := start(t)
	at := 20_000 * day
	for _, report := range []any{
		nil, 5, "a", L{1}, M{"a": 5}, M{"a": L{1, "x"}}, M{"a": L{1.5}}, M{7: L{1}}, M{"a": nil},
		M{"a": M{"node": 5}}, M{"a": M{7: L{1}}}, M{"a": M{"node": L{"x"}}},
	} {
		r.report(at, report)
	}
	r.report(at, M{"a": L{1}, "b": "b"})
	r.want("a", minute, 1, L{at, 1})
}

// TestRing checks that a ring buffer wraps around, and that overwritten points are not returned.
func TestRing(t *testing.T) {
	r := start(t)
	began := 20_000 * day
	for i := range int64(4) {
		r.report(began+i*1499*minute, M{"a": L{i}})
	}
	r.want("a", minute, 1500, L{began + 2*1499*minute, 2}, L{began + 3*1499*minute, 3})
	r.want("a", minute, 1_000_000, L{began + 2*1499*minute, 2}, L{began + 3*1499*minute, 3})
	// Minute 4500 overwrites minute 0, because the ring buffer wraps around every 1500 minutes.
	r.report(began+4500*minute, M{"a": L{9}})
	places, err := r.PState("Monitoring", "$$series").Select(t.Context(), Key("a"), SortedMapRange(0, 1500), MapKeys)
	if err != nil || len(places) != 4 {
		t.Errorf("after 5 points on 4 places there are %v, %v", places, err)
	}
}

// TestClockJumps checks that a temporary clock jump loses only the points that were written while the clock was wrong.
func TestClockJumps(t *testing.T) {
	for _, jump := range []int64{-20_000 * day, -3 * hour, 3 * hour, 20_000 * day} {
		r := start(t)
		at := 20_000*day + 12*hour
		r.report(at, M{"a": L{1}})
		r.report(at+minute+jump, M{"a": L{100}})
		r.report(at+2*minute, M{"a": L{2}})
		points := []L{{at, 1}, {at + 2*minute, 2}}
		// After a jump back of only 3 hours, expect the second report too. Its wrong timestamp is still within the
		// queried 600 minutes.
		if jump == -3*hour {
			points = []L{{at + minute + jump, 100}, {at, 1}, {at + 2*minute, 2}}
		}
		r.want("a", minute, 600, points...)
	}
}

// TestForgotten checks that a series that receives no more reports is eventually deleted.
func TestForgotten(t *testing.T) {
	forgotten = 5
	clock := StartSimTime()
	defer clock.Close()
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(t.Context(), Monitoring, Launch{Tasks: 2, Threads: 1}); err != nil {
		t.Fatal(err)
	}
	in := c.Depot("Monitoring", "*reports")
	for _, series := range []string{"a", "b"} {
		if _, err := in.Append(t.Context(), M{series: L{1}}); err != nil {
			t.Fatal(err)
		}
	}
	clock.Advance(time.Second)
	silent := c.PState("Monitoring", "$$silent")
	for _, series := range []string{"a", "b"} {
		if n, err := silent.SelectOne(t.Context(), Key(series)); err != nil || !Equal(n, 0) {
			t.Fatal(series, n, err)
		}
	}
	clock.Advance(4 * time.Hour)
	if _, err := in.Append(t.Context(), M{"b": L{1}}); err != nil {
		t.Fatal(err)
	}
	clock.Advance(3 * time.Hour)
	for series, want := range map[string]int{"a": 0, "b": 3} {
		got, err := c.PState("Monitoring", "$$series").Select(t.Context(), Key(series), MapKeys)
		if err != nil || (len(got) > 0) != (want > 0) {
			t.Errorf("%s has %v, %v", series, got, err)
		}
	}
}

// TestPeaks checks that a point keeps the highest sum of the nodes' simultaneous samples.
func TestPeaks(t *testing.T) {
	r := start(t)
	at := 20_000 * day
	for _, s := range []struct {
		second int64
		node   string
		gauges L
	}{
		{5, "x", L{100, 1}}, {5, "y", L{20, 2}},
		{15, "y", L{400, 2}}, {15, "x", L{100, 1}}, {16, "x", L{100, 1}}, // a node counts once in an interval
		{25, "x", L{300, 9}}, // the earlier sample of y is outdated
		{65, "x", L{0, 1}}, {65, "y", L{0, 1}},
	} {
		r.report(at+1000*s.second, M{"a": M{s.node: s.gauges}})
	}
	r.want("a", 10_000, 30, L{at, 120, 3}, L{at + 10_000, 500, 3}, L{at + 20_000, 300, 9}, L{at + minute, 0, 2})
	r.want("a", minute, 60, L{at, 500, 9}, L{at + minute, 0, 2})
	r.want("a", day, 60, L{at, 500, 9})
}
