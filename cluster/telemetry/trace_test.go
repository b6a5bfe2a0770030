package telemetry

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/trace"
)

// TestClocksOfWorkersDiffer checks that a trace shows each event after the hop that caused it, even if the workers'
// clocks disagree.
func TestClocksOfWorkersDiffer(t *testing.T) {
	for _, skew := range []int64{0, -5000, 5000} {
		// The record moves from worker 0 to worker 1 and back. Each hop ends 10 time units after its parent event
		// began, and the next event begins 1 unit later.
		first := []trace.Span{
			{ID: 1, Kind: trace.Append, Began: 1000, Ended: 1000},
			{ID: 2, Parent: 1, Kind: trace.Event, Began: 1000, Ended: 1005},
			{ID: 3, Parent: 2, Kind: trace.Hop, Began: 1005, Ended: 1010},
			{ID: 6, Parent: 5, Kind: trace.Event, Began: 1022, Ended: 1030},
		}
		second := []trace.Span{
			{ID: 4, Parent: 3, Kind: trace.Event, Began: 1011 + skew, Ended: 1015 + skew},
			{ID: 5, Parent: 4, Kind: trace.Hop, Began: 1015 + skew, Ended: 1021 + skew},
		}
		record := trace.Record{Depot: "*d", Offset: 4}
		w := WayOf([]Traced{
			{Worker: 0, Traces: []trace.Trace{{Record: record, Spans: first}}},
			{Worker: 1, Traces: []trace.Trace{{Record: record, Spans: second, More: 2}}},
			{Worker: 2}, // this worker did not respond
		})
		if w.Record != record || w.More != 2 || len(w.Steps) != 6 {
			t.Fatalf("got %+v", w)
		}
		for i, s := range w.Steps {
			if s.ID != uint64(i+1) {
				t.Errorf("clock %+d: step %d is %+v", skew, i, s)
			}
			if s.Worker == 0 && s.Began != first[min(i, 3)].Began {
				t.Errorf("clock %+d: worker 0, whose clock counts, did %+v", skew, s)
			}
		}
	}
}

// TestClockIsSet checks that the skew correction terminates even if a clock jumped during the trace.
func TestClockIsSet(t *testing.T) {
	w := WayOf([]Traced{
		{Worker: 0, Traces: []trace.Trace{{Spans: []trace.Span{
			{ID: 1, Kind: trace.Hop, Began: 10, Ended: 10}, {ID: 4, Parent: 3, Kind: trace.Event, Began: 1, Ended: 2},
		}}}},
		{Worker: 1, Traces: []trace.Trace{{Spans: []trace.Span{
			{ID: 2, Parent: 1, Kind: trace.Event, Began: 11, Ended: 12}, {ID: 3, Parent: 2, Kind: trace.Hop, Began: 12, Ended: 12},
		}}}},
	})
	if len(w.Steps) != 4 {
		t.Errorf("got %+v", w)
	}
}
