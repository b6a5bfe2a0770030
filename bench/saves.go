package bench

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// saveTime is the grading latency of one answer: the time from saving it until the verdict is recorded.
type saveTime struct {
	id     string
	median float64 // in milliseconds
	// ranSearch is true if the grader ran a fault search and reported its progress.
	ranSearch bool
}

// savedAnswer is a file that a benchmark saves, and the status that its verdict must have.
type savedAnswer struct {
	exercise *exercises.Exercise
	name     string
	text     []byte
	want     grade.Status
}

func solutionOf(e *exercises.Exercise) savedAnswer {
	return savedAnswer{e, e.ID, e.Solution, grade.Passed}
}

// timeSaves measures how long a learner waits for a verdict after saving a file. It saves each answer several times, in
// a temporary workshop folder.
func timeSaves(ctx context.Context, g *program.Grader, all []savedAnswer, times int) ([]saveTime, error) {
	dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	folder, err := workshop.Open(dir)
	if err != nil {
		return nil, err
	}
	if err := g.Warm(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	saves, err := folder.Watch(ctx)
	if err != nil {
		return nil, err
	}
	defer func() {
		cancel()
		for range saves { // wait for the watcher to exit and close the channel
		}
	}()
	var out []saveTime
	for _, answer := range all {
		e := answer.exercise
		var took []float64
		var searches atomic.Bool
		for i := range times {
			text := fmt.Appendf(slices.Clone(answer.text), "\n// save %d\n", i)
			// Pause between saves, as a learner would. The grader uses this time to start the child process for its
			// next job.
			time.Sleep(150 * time.Millisecond)
			start := time.Now()
			if err := os.WriteFile(folder.File(e), text, 0o644); err != nil {
				return nil, err
			}
			saved, ok := <-saves
			// Wait until the file watcher reports this save. It may report other files first, because passing an
			// exercise updates the next exercise's file.
			for ok && (saved.Exercise.ID != e.ID || !bytes.Equal(saved.Text, text)) {
				saved, ok = <-saves
			}
			if !ok {
				return nil, ctx.Err()
			}
			v, err := g.Grade(ctx, saved.Exercise, saved.Text, exercises.Options{
				Progress: func(string) { searches.Store(true) },
			})
			if err == nil && v.Status != answer.want {
				err = fmt.Errorf("the verdict of %s is not %q: %+v", answer.name, answer.want, v.Result)
			}
			if err == nil {
				err = folder.Graded(e, saved.Text, v.Status)
			}
			if err != nil {
				return nil, err
			}
			took = append(took, millis(start))
		}
		out = append(out, saveTime{answer.name, median(took), searches.Load()})
	}
	return out, nil
}

// saveAll measures the time from saving a solution to its verdict, for every exercise that needs no cluster.
func saveAll(ctx context.Context) (Figure, error) {
	const searchLimit = 2000
	f := Figure{
		Name: "save-all", Unit: "ms", AtMost: 150, Peer: compilerPeer,
		What: "median time from save to verdict of the slowest exercise that shows no progress of a fault search",
	}
	g := program.NewGrader()
	defer g.Close()
	local := lists.Filter(exercises.All().Exercises, func(e *exercises.Exercise) bool { return e.Commands == "" })
	var solutions []savedAnswer
	for _, e := range local {
		solutions = append(solutions, solutionOf(e))
	}
	timed, err := timeSaves(ctx, g, solutions, 3)
	if err != nil {
		return f, err
	}
	sortSlowestFirst(timed)
	f.note("median of %d exercises %.0f ms", len(timed), timed[len(timed)/2].median)
	slowest := measuredExercise
	for _, t := range timed {
		switch {
		case t.ranSearch && t.median > searchLimit:
			f.miss("the fault search of %s takes longer than %d ms", t.id, searchLimit)
		case !t.ranSearch && t.median > f.Value:
			f.Value, slowest = t.median, t.id
		}
		if t.median > f.AtMost {
			f.note("%s %.0f ms%s", t.id, t.median, map[bool]string{true: " with progress"}[t.ranSearch])
		}
	}
	for _, e := range lists.Filter(local, func(e *exercises.Exercise) bool { return e.IsBrief }) {
		if err := f.timeBrief(ctx, g, e); err != nil {
			return f, err
		}
	}
	err = f.timeCompiler(ctx, g, exercises.All().Find(slowest))
	return f, err
}

// timeBrief times each right design of a brief, and each answer with a wrong result. An answer that fails only the
// large workload goes through all checks, so it has the limit of a pass.
func (f *Figure) timeBrief(ctx context.Context, g *program.Grader, e *exercises.Exercise) error {
	complete := []savedAnswer{solutionOf(e)}
	var wrong []savedAnswer
	for _, a := range e.Right() {
		complete = append(complete, savedAnswer{e, a.Name, a.Text, grade.Passed})
	}
	for _, a := range e.Wrong() {
		answer := savedAnswer{e, a.Name, a.Text, grade.NotYet}
		if slices.Contains(grade.BudgetCodes(), a.Finding) {
			complete = append(complete, answer)
		} else {
			wrong = append(wrong, answer)
		}
	}
	for _, group := range []struct {
		name    string
		answers []savedAnswer
		limit   float64
	}{{"wrong results", wrong, 300}, {"passes and budgets", complete, 1000}} {
		timed, err := timeSaves(ctx, g, group.answers, 3)
		if err != nil {
			return err
		}
		sortSlowestFirst(timed)
		f.note("%s, %s: median %.0f ms, at most %.0f ms", e.ID, group.name, timed[len(timed)/2].median, timed[0].median)
		if timed[0].median > group.limit {
			f.miss("%s of %s takes longer than %.0f ms", timed[0].id, e.ID, group.limit)
		}
	}
	return nil
}

func sortSlowestFirst(timed []saveTime) {
	slices.SortFunc(timed, func(a, b saveTime) int { return cmp.Compare(b.median, a.median) })
}
