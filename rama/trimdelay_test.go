package rama_test

import (
	"sync/atomic"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// TestTrimDelayAndRetry checks two cases of depot trimming. First, shortening the trim delay must affect a timer that
// is already running. Second, the depot must be trimmed after a failing topology recovers, even if nothing more is
// appended.
func TestTrimDelayAndRetry(t *testing.T) {
	var fixed atomic.Bool
	isBad := func(n int64) bool { return n == 7 && !fixed.Load() }
	c, sim := simulatedOn(t, 1)
	launched(t, c, sourced(SourceOptions{}, func(s *Setup) {
		s.SetOption("*in", "depot.max.entries.per.partition", 10)
	}, Keys("*n"), If(Call(isBad, "*n"), Throw("bad"))), 1)
	for i := range 40 {
		if _, err := c.Depot("M", "*in").Append(t.Context(), M{"n": i}, AppendAck); err != nil {
			t.Fatal(err)
		}
	}
	startsAt := func(millis, want int64) {
		t.Helper()
		sim.Advance(millis)
		if info, err := c.Depot("M", "*in").PartitionInfo(t.Context(), 0); err != nil || info.Start != want {
			t.Fatalf("the partition starts at %d, want %d: %v", info.Start, want, err)
		}
	}
	if err := Engine(c).SetOption(t.Context(), "M", "*in", "depot.trim.delay.seconds", int64(5)); err != nil {
		t.Fatal(err)
	}
	startsAt(4000, 0)
	startsAt(2000, 7)
	fixed.Store(true)
	startsAt(70_000, 28)
}
