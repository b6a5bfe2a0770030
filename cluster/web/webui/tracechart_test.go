package webui

import (
	"math/rand/v2"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
)

// TestTimeline draws traces with random durations. The chart's marks must be in chronological order, within bounds, and
// wide enough to see.
func TestTimeline(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var steps []telemetry.Step
		at := int64(1e18)
		for i := range 1 + rng.IntN(300) {
			at += rng.Int64N(int64(1) << rng.IntN(40))
			s := trace.Span{ID: uint64(i + 1), Parent: uint64(i), Kind: trace.Event, Task: i % 3, Began: at}
			if rng.IntN(9) > 0 {
				s.Ended = at + rng.Int64N(int64(1)<<rng.IntN(40))
			}
			if i%2 == 1 {
				s.Kind = trace.Hop
			}
			steps = append(steps, telemetry.Step{Span: s})
		}
		p := drawTrace(steps, map[uint64]bool{2: true}, func(s telemetry.Step) int { return s.Task })
		before := percents(0)
		for _, m := range p.Marks {
			if m.X < before || m.Wide <= 0 || m.X+m.Wide > 100.1 || m.Y+m.High > p.High {
				t.Fatalf("%+v stands behind %v, in a picture that is %d high", m, before, p.High)
			}
			before = m.X
		}
		for _, h := range p.Hops {
			if h.X1 < 0 || h.X2 > 100 || h.Y2 > p.High {
				t.Fatalf("%+v", h)
			}
		}
	}
}
