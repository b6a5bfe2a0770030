package monitoring

import (
	"errors"
	"math"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/monitoring/module"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
)

// TestSeries checks that the metric series show a hot task, failures, a backlog and a slow disk. It checks every time
// window, such as the last hour or day.
func TestSeries(t *testing.T) {
	c, err := engine.New(engine.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	ctx := t.Context()
	if _, err := Loads(ctx, c, telemetry.OfModule("Words"), Windows[0]); !errors.Is(err, ErrNone) {
		t.Error("without the module there are series:", err)
	}
	m, err := ramabridge.Module(module.Monitoring)
	if err == nil {
		err = c.Launch(ctx, m, engine.Launch{Tasks: 2, Threads: 1})
	}
	if err != nil {
		t.Fatal(err)
	}
	w := telemetry.Worker{
		Module: "Words", Workers: 1, NumTasks: 4, Up: 10 * time.Second, Depots: []string{"*words"},
		Topologies: []telemetry.Topology{{Name: "count", Kind: telemetry.Stream}},
		Threads: []task.Stats{{
			Turns: 1, Depots: []task.DepotStats{{Appended: 50, Records: 70}},
			Tasks:      []task.TaskStats{{Task: 1, Ran: time.Second}, {Task: 2, Ran: 3 * time.Second}},
			Topologies: []task.TopologyStats{{Records: 40, Failed: 10, Failing: 2, Behind: 30}},
		}},
	}
	w.Threads[0].Ran.Add(4 * time.Second)
	w.Threads[0].Stored.Add(time.Second)
	f := Feed{Node: "node1", Every: 10 * time.Second}
	if err := Send(ctx, c, f.Report(time.Now(), []telemetry.Worker{w})); err != nil {
		t.Fatal(err)
	}
	if err := c.WaitForMicrobatch(ctx, Module, "reports", 1); err != nil {
		t.Fatal(err)
	}
	checkNear := func(what string, got, want float64) {
		t.Helper()
		if math.Abs(got-want) > 0.01*want {
			t.Errorf("%s is %v, not %v", what, got, want)
		}
	}
	for _, window := range Windows {
		for _, key := range []telemetry.Key{
			telemetry.OfModule("Words"), telemetry.OfWorker("Words", 0), telemetry.OfNode("node1"),
		} {
			s, err := Loads(ctx, c, key, window)
			if err != nil || len(s.Points) != 1 || s.Seconds != window.Width().Seconds() {
				t.Fatalf("%s of a %s is %+v, %v", key, window.Name, s, err)
			}
			checkNear("the load", s.Points[0].Load, 0.4)
			checkNear("the wait for storage", s.Points[0].Storing, 0.1)
			checkNear("how long it took to store", s.Points[0].Store.Mean, 1)
		}
	}
	work, err := WorkOf(ctx, c, "Words", "count", Windows[0])
	if err != nil || len(work.Points) != 1 {
		t.Fatal(work, err)
	}
	checkNear("records", work.Points[0].Records, 4)
	checkNear("failures", work.Points[0].Failed, 1)
	checkNear("what fails", work.Points[0].Failing, 2)
	checkNear("what waits", work.Points[0].Behind, 30)
	records, err := RecordsOf(ctx, c, "Words", "*words", Windows[0])
	if err != nil || len(records.Points) != 1 {
		t.Fatal(records, err)
	}
	checkNear("appends", records.Points[0].Appended, 5)
	checkNear("what is stored", records.Points[0].Records, 70)
	shares, err := SharesOf(ctx, c, "Words", Windows[0])
	if err != nil || len(shares.Points) != 1 || len(shares.Tasks) != 4 || shares.Points[0].Task != 2 {
		t.Fatal(shares, err)
	}
	checkNear("the share of task 1", shares.Tasks[1], 0.25)
	checkNear("the share of task 2", shares.Tasks[2], 0.75)
	checkNear("the most to the mean", shares.Points[0].Most/shares.Points[0].Mean, 3)

	// The peak remains after the backlog has been processed.
	w.Up, w.Threads = 2*w.Up, []task.Stats{{Topologies: []task.TopologyStats{{Records: 70}}}}
	if err := Send(ctx, c, f.Report(time.Now(), []telemetry.Worker{w})); err != nil {
		t.Fatal(err)
	}
	if err := c.WaitForMicrobatch(ctx, Module, "reports", 2); err != nil {
		t.Fatal(err)
	}
	for _, window := range Windows {
		s, err := SummaryOf(ctx, c, "Words", window.WithPeaks())
		if err != nil || len(s.Points) == 0 || s.Points[0].Behind != 30 || s.LacksPeaks {
			t.Errorf("the peaks of the %s are %+v, %v", window.Label, s, err)
		}
	}
}
