package tui

import (
	"context"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// searchingGrader simulates a long fault search. It reports progress, and then blocks on its finish channel.
type searchingGrader struct {
	exercises.Grader
	finish chan struct{}
}

func (g searchingGrader) Grade(
	ctx context.Context, e *exercises.Exercise, text []byte, o exercises.Options,
) (*exercises.Verdict, error) {
	o.Progress("Searching: 12 of 40 runs")
	select {
	case <-g.finish:
	case <-ctx.Done():
	}
	return g.Grader.Grade(ctx, e, text, o)
}

func TestSearchShowsItsProgress(t *testing.T) {
	t.Parallel()
	finish := make(chan struct{})
	d := start(t, 80, 24, func(o *Options) { o.Grader = searchingGrader{o.Grader, finish} })
	d.sees("ramaworkshop").press("/").sees("find:").press(countsID).sees("find: " + countsID)
	d.press("enter", "enter").sees("Searching: 12 of 40 runs")
	close(finish)
	d.misses("Searching")
}
