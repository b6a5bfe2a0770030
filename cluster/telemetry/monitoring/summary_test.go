package monitoring

import (
	"context"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// fakeMonitoring is a fake monitoring module that has data at only one resolution, given by the width field. It returns
// every report with the timestamp 0, so all reports fall into one interval.
type fakeMonitoring struct {
	engine.Client
	width   time.Duration
	reports []any
}

func (r fakeMonitoring) Invoke(_ context.Context, _, _ string, args []any) (any, error) {
	var points []any
	for _, report := range r.reports {
		if numbers, ok := report.(*value.Map).Get(args[0]); ok && args[1] == r.width.Milliseconds() {
			points = append(points, value.NewList(append([]any{int64(0)}, value.ElemsOf(numbers.(*value.List))...)...))
		}
	}
	return value.NewList(points...), nil
}

// TestFollowersAreCounted checks that a module's memory and disk totals include followers on other nodes, even if the
// leader was up for only part of the reporting interval.
func TestFollowersAreCounted(t *testing.T) {
	leader := telemetry.Worker{
		Module: "M", Workers: 1, NumTasks: 1, Up: 2 * time.Second, Memory: 100 << 10, Disk: 10 << 10,
		Topologies: []telemetry.Topology{{Name: "s", Kind: telemetry.Stream}, {Name: "q", Kind: telemetry.Query}},
		Threads: []task.Stats{{
			Tasks:      []task.TaskStats{{Ran: time.Second}},
			Topologies: []task.TopologyStats{{Records: 40, Failed: 2, Behind: 7}, {Records: 6}},
		}},
	}
	report := func(node string, leaders []telemetry.Worker) []any {
		f := Feed{Node: node, Every: 10 * time.Second}
		if leaders != nil {
			return f.Report(time.Now(), leaders)
		}
		return f.Report(time.Now(), nil, Follower{telemetry.Usage{Module: "M", Node: node, Memory: 50 << 10, Disk: 10 << 10}, 2})
	}
	c := fakeMonitoring{width: Recent.Width(), reports: append(report("b", nil), report("c", nil)...)}
	if s, err := SummaryOf(t.Context(), c, "M", Recent); err != nil || len(s.Points) != 0 {
		t.Errorf("without a leader the summary is %+v, %v", s, err)
	}
	c.reports = append(c.reports, report("a", []telemetry.Worker{leader})...)
	want := Summary{At: time.UnixMilli(0), Processed: 20, Queries: 3, Failed: 1, Behind: 7, Memory: 200 << 10, Disk: 30 << 10}
	if s, err := SummaryOf(t.Context(), c, "M", Recent); err != nil || len(s.Points) != 1 || s.Points[0] != want {
		t.Errorf("the summary is %+v, %v", s, err)
	}
	for key, memory := range map[telemetry.Key]float64{
		telemetry.OfModule("M"): 200 << 10, telemetry.OfNode("a"): 100 << 10, telemetry.OfNode("b"): 50 << 10,
	} {
		if s, err := Loads(t.Context(), c, key, Recent); err != nil || len(s.Points) != 1 || s.Points[0].Memory != memory {
			t.Errorf("%s is %+v, %v", key, s, err)
		}
	}
}

// TestEarlierPoint checks that a telemetry.Point from an earlier release can be read. Such a point lacks the memory and
// disk usage of follower replicas.
func TestEarlierPoint(t *testing.T) {
	p := make(telemetry.Point, 30)
	p[0], p[28], p[29] = 1000, 5000, 7000
	if l := p.Load(); l.Memory != 5<<10 || l.Disk != 7<<10 {
		t.Errorf("%+v", l)
	}
}

func TestReportsAreAligned(t *testing.T) {
	f := Feed{Every: 10 * time.Second}
	for second, want := range map[int64]time.Duration{100: 5, 104: 1, 105: 10, 109: 6} {
		if got := f.Wait(time.Unix(second, 0)); got != want*time.Second {
			t.Errorf("at second %d the wait is %v", second, got)
		}
	}
	early := time.UnixMilli(104_999)
	if f.Report(early, nil); f.Wait(early) != 10_001*time.Millisecond {
		t.Errorf("after an early report the wait is %v", f.Wait(early))
	}
}

// TestSeriesWithoutPeaks checks that a series of v0.12.0, which has no samples, is shown with its means.
func TestSeriesWithoutPeaks(t *testing.T) {
	point := listOf(telemetry.Point{10_000, 50, 70 * 10_000})
	c := fakeMonitoring{width: Recent.Width(), reports: []any{value.MapOf("depot/M/%2Ain", point)}}
	s, err := RecordsOf(t.Context(), c, "M", "*in", Recent.WithPeaks())
	if err != nil || len(s.Points) != 1 || s.Points[0].Records != 70 || !s.LacksPeaks {
		t.Errorf("the series is %+v, %v", s, err)
	}
}
