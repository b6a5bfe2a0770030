package trace

import (
	"testing"
)

// TestPicked checks the sampling of records. At a rate of one in 10, for example, exactly one of the offsets 0-9 must
// be picked, one of 10-19, and so on. The position within these blocks must vary.
func TestPicked(t *testing.T) {
	for _, oneIn := range []int64{0, 1, 2, 10, 1000} {
		places := map[int64]bool{}
		for block := range int64(50) {
			n := int64(0)
			for i := range max(1, oneIn) {
				if (Record{"*d", 3, block*max(1, oneIn) + i}).Picked(oneIn) {
					n++
					places[i] = true
				}
			}
			if n != min(1, oneIn) {
				t.Fatalf("%d of %d records in a row are traced", n, oneIn)
			}
		}
		if oneIn > 1 && len(places) < 2 {
			t.Errorf("one in %d is always the one at %v", oneIn, places)
		}
	}
}

// TestRingIsBounded checks that the ring keeps only the latest traces, and limits the number of spans per trace.
func TestRingIsBounded(t *testing.T) {
	var r Ring
	ended := 0
	r.Tell(func(Record, Span) { ended++ })
	for i := range int64(1000) {
		of := Record{"*d", 0, i}
		for id := range uint64(i%7*200 + 1) {
			r.Add(of, Span{ID: id + 1, Kind: Event, Began: 1, Ended: 2})
		}
		if got := r.Of(of); len(got.Spans) == 0 || len(got.Spans) > maxSpansPerTrace || len(got.Spans)+got.More != int(i%7*200+1) {
			t.Fatalf("record %d has %d spans and %d more", i, len(got.Spans), got.More)
		}
		n := 0
		for _, t := range r.traces {
			n += len(t.Spans)
		}
		if n != r.spans || n > maxSpans || len(r.traces) > maxTraces || len(r.traces) != len(r.order) {
			t.Fatalf("%d traces with %d spans, counted as %d", len(r.traces), n, r.spans)
		}
	}
	if ended == 0 || ended > 1000*maxSpansPerTrace {
		t.Errorf("%d spans were told", ended)
	}
	if got := r.Of(Record{"*d", 0, 1}); len(got.Spans) != 0 {
		t.Errorf("the second record still has %v", got)
	}
}

// TestAttemptsEnd checks that every attempt gets an end time. An attempt whose thread crashed ends when the next
// attempt starts.
func TestAttemptsEnd(t *testing.T) {
	var r Ring
	of := Record{"*d", 0, 7}
	r.Add(of, Span{ID: 1, Kind: Append, Began: 1, Ended: 2})
	r.Add(of, Span{ID: 2, Parent: 1, Kind: Attempt, Topology: "t", Began: 2})
	all := r.All()
	if _, _, inProgress := all[0].Took(); len(all) != 1 || !inProgress || all[0].Failed() != "" {
		t.Errorf("while it goes on: %+v", all)
	}
	r.Add(of, Span{ID: 3, Parent: 1, Kind: Attempt, Topology: "t", Began: 5})
	r.Add(of, Span{ID: 3, Parent: 1, Kind: Attempt, Topology: "t", Began: 5, Ended: 9, Failed: "no"})
	got := r.Of(of)
	if began, ended, inProgress := got.Took(); began != 1 || ended != 9 || inProgress || got.Failed() != "no" {
		t.Errorf("it took from %d to %d, goes on: %v, failed: %q", began, ended, inProgress, got.Failed())
	}
	if first := got.Spans[1]; first.Ended != 5 || first.Failed != unfinishedAttempt || len(got.Spans) != 3 {
		t.Errorf("the first attempt is %+v", first)
	}
}
