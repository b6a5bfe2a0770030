package tui

import (
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/costview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

func TestPassComparesDesigns(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const id = "bike-hire"
	g := program.NewGrader()
	defer g.Close()
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		d := start(t, size[0], size[1], func(o *Options) { o.Grader = g }).open("exercise:" + id)
		e := d.exercise(id)
		d.press("9").sees("When the exercise passes").misses("outbox")
		d.press("s", "s").sees("Solution: Bike hire").misses("In exchange", "next design").press("esc")

		// An answer that exceeds the budget has a cost report, but no comparison.
		scans := e.Wrong()[slices.IndexFunc(e.Wrong(), func(w exercises.Wrong) bool { return w.Name == "client-scans" })]
		d.save(id, string(scans.Text)).press("9").sees("Load of tasks").misses("Your design", "outbox")

		d.save(id, string(e.Solution)).sees("Press 9 to compare designs")
		d.press("9").sees("*commands (by bike) ─▶ stream locks", "yours  one stream", "outbox").misses("reference")
		d.press("s").sees("Design 1 of 3: one stream", "Return waits for both", "s next design")
		d.press("s", "s").sees("Design 3 of 3: outbox").press("G").sees("func SecondsOn")
		d.press("s").sees("Design 1 of 3").press("esc")

		d.save(id, string(e.Start)).sees("not yet").press("9").sees("When the exercise passes")
		d.press("s").sees("Design 1 of 3")
	}
}

func TestDesignsInPlainMode(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	f, env := newFolder(t)
	e := f.Catalog.Find("bike-hire")
	session := func() string {
		return typing(t, func(in io.Reader, out io.Writer) error {
			return Run(t.Context(), Options{Folder: f, Grader: g, Env: env, In: in, Out: out, Plain: true})
		}, "open bike-hire", "check", "cost", "design", "design stream and microbatch", "quit")
	}
	if got := session(); !strings.Contains(got, "hidden until you pass") || strings.Contains(got, "outbox") ||
		strings.Contains(got, "*finished") {
		t.Errorf("before the pass:\n%s", got)
	}
	if err := os.WriteFile(f.File(e), e.Solution, 0o644); err != nil {
		t.Fatal(err)
	}
	got := session()
	for _, want := range []string{
		`"design NAME" to read one`, "*commands (by bike) to stream locks to $$bikes",
		"Return, rows written: yours 5, one stream 5, stream and microbatch 4, outbox 6.", "Name one of the designs",
		`DepotAppend("*finished"`,
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in\n%s", want, got)
		}
	}
}

// The names in a comparison come from the learner's program, and from a course.
func TestComparisonFitsAndIsText(t *testing.T) {
	const escape = "\x1b[2J"
	many := strings.Repeat("*depot (by key), ", 9) + "*last"
	c := &exercises.Comparison{
		Designs: []exercises.ComparedDesign{
			{Name: "yours", Flows: [][]string{{many, "stream s" + escape, many}}, BusiestTaskShare: 0.06},
			{Name: "a stream and then a microbatch", TradeOff: "It lags." + escape, BusiestTaskShare: 0.03},
			{Name: "b" + escape, TradeOff: "It waits.", BusiestTaskShare: 0.03},
		},
		Rows:  []exercises.ComparedRow{{Operation: "Buy" + escape, Counter: cost.RowsWritten, Values: []float64{1, 2, 3}}},
		Scale: cost.Scale{ManyTasks: 64, Items: escape},
	}
	for _, w := range []int{46, 56, 78} {
		lines := costview.ComparisonLines(c, w)
		text := strings.Join(append(costview.ComparisonSentences(c), lines...), "\n")
		if strings.Contains(text, escape) || !strings.Contains(text, "busiest task: yours 6%") {
			t.Errorf("got %q", text)
		}
		for _, l := range lines {
			if l = ansi.Strip(l); draw.Width(l) > w || strings.Count(l, "*depot") != strings.Count(l, "(by key)") {
				t.Errorf("in %d columns, a line is too long or splits a depot: %q", w, l)
			}
		}
	}
}
