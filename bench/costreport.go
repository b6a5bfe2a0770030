package bench

import (
	"context"
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// costReport measures how long a learner waits for the cost report after an exercise has been graded. It times the
// first report, which also has to compute the cost of the reference solution.
func costReport(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "cost-report", Unit: "ms", AtMost: 1000, Peer: "grading the same file",
		What: "time from the verdict to the first cost report of the slowest exercise",
	}
	g := program.NewGrader()
	defer g.Close()
	if err := g.Warm(); err != nil {
		return f, err
	}
	var all []float64
	for _, e := range exercises.All().Exercises {
		if e.Workload == nil {
			continue
		}
		start := time.Now()
		if _, err := g.Grade(ctx, e, e.Solution, exercises.Options{}); err != nil {
			return f, err
		}
		grading := millis(start)
		start = time.Now()
		if r, err := e.Cost(ctx, g, e.Solution, exercises.Options{}); err != nil || r == nil {
			return f, fmt.Errorf("the solution of %s has no cost report (%v)", e.ID, err)
		}
		took := millis(start)
		if all = append(all, took); took > f.Value {
			f.Value, f.PeerValue = took, grading
		}
		if took > f.AtMost {
			f.note("%s %.0f ms", e.ID, took)
		}
	}
	f.note("median of %d exercises %.0f ms", len(all), median(all))
	return f, nil
}
