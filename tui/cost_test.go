package tui

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

func costlyAnswer(id, name string) string {
	all := exercises.All().Find(id).Costly()
	return string(all[slices.IndexFunc(all, func(a exercises.Wrong) bool { return a.Name == name })].Text)
}

// TestCostPane checks that a correct but wasteful solution passes, with a note about its cost. Pressing enter on the
// note must jump to the expensive event. There, the Source pane must show how many rows the line reads.
func TestCostPane(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		d := start(t, size[0], size[1], func(o *Options) { o.Grader = g }).open("cart-total")
		d.press("2").sees("unmodified start file") // its failed check scrolls the source
		d.press("9").sees("When the exercise passes, this pane shows")
		d.save("cart-total", costlyAnswer("cart-total", "every-cart")).sees("passed, with 1 note on cost")
		d.press("9").sees("grows-with-data").golden(fmt.Sprintf("cost-%dx%d", size[0], size[1]))
		d.press("6").sees("↳ reads").press("2", "6").misses("↳ reads").press("9")
		d.press("G").sees("rows read with 100 and 800 items")
		d.press("enter").sees("This is the expensive event").sees("Workload · ").sees("↳ reads 101 rows")
	}
}

func TestLineCostsAfterThePrompt(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const id = "mend-the-counts"
	g := program.NewGrader()
	defer g.Close()
	d := startLive(t, 120, 36, func(o *Options) { o.Grader = g }).open("exercise:" + id)
	d.save(id, string(d.exercise(id).Solution)).sees("✓ passed")
	d.press("8", `append Item{"a", "b"}`, "enter").sees("processed: task")
	d.press("esc", "9").sees("▸9").press("6").sees("▸6", "↳ ", " per ")
}

func TestCostInPlainMode(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	f, env := newFolder(t)
	e := f.Catalog.Find("cart-total")
	if err := os.WriteFile(f.File(e), []byte(costlyAnswer(e.ID, "every-cart")), 0o644); err != nil {
		t.Fatal(err)
	}
	got := typing(t, func(in io.Reader, out io.Writer) error {
		return Run(t.Context(), Options{Folder: f, Grader: g, Env: env, In: in, Out: out, Plain: true})
	}, "open cart-total", "cost", "check", "cost", "cost 2", "cost 1", "quit")
	for _, want := range []string{
		"There is no cost report.", "Cost note 1: Each call of total reads", "Reference: hops 0, tasks 1",
		"Grows: rows read from", "Line 30: reads", `There is no cost note "2".`, "main.go:30:",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in\n%s", want, got)
		}
	}
}

// TestCostLinesAreText checks that escape sequences in a cost report's names are not printed. The names come from the
// learner's program.
func TestCostLinesAreText(t *testing.T) {
	const name = "*d\x1b[2J"
	r := &cost.Report{Operations: []cost.Operation{{Name: name}}, Notes: []cost.Note{{Text: name, At: name}}}
	if got := strings.Join(CostLines(r, func(at string) string { return at }, true), "\n"); strings.Contains(got, "\x1b") {
		t.Errorf("got %q", got)
	}
}
