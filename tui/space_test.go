package tui

import (
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

func TestVerdictKeepsItsColumns(t *testing.T) {
	t.Parallel()
	a := newHarness(t, 80, 24).open(countsID).press("2").bench().arrangement
	columns := func(w, h int) int {
		panes := layout(w, h, a).panes
		return panes[slices.IndexFunc(panes, func(p placed) bool { return p.id == pane.Verdict })].inner().w
	}
	for _, a.tiling = range []func(arrangement, int, int) tiling{exerciseTiling, projectTiling, clusterExerciseTiling} {
		for _, a.asking = range []bool{false, true} {
			for w := 2 * 80; w <= 400; w++ {
				for _, h := range []int{24, 31, 32, 47, 48, 100} {
					if got := columns(w, h); got < columns(80, 24) {
						t.Fatalf("at %d × %d the verdict has %d columns", w, h, got)
					}
				}
			}
		}
	}
}

func TestPanesWithBlankRowsHideNothing(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	h := newHarness(t, 80, 24).open(countsID)
	r := journal.NewRecorder(0, nil)
	r.Add(journal.Entry{Kind: journal.Launch, Module: "M", To: 1, Partition: 1, Vals: []any{"$$p"}})
	r.Add(journal.Entry{
		Kind: journal.Write, Module: "M", Object: "$$p", Path: []any{"a"}, New: int64(1),
		Steps: slices.Repeat([]path.Step{{Nav: "Stay", Visited: 1}}, 12),
	})
	b := h.bench()
	for range 2 {
		for _, id := range []pane.ID{pane.Task, pane.Verdict, pane.PStates, pane.Journal, pane.Source} {
			for _, w := range []int{40, 56, 78, 130} {
				for rows := 8; rows < 60; rows++ {
					lines := b.paneLines(id, w, rows)
					text, s := tuitest.PlainLines(lines), b.scrollOf(id)
					hides := s.Above || s.Below || strings.Contains(text, "more steps")
					if len(lines) > rows || hides && len(lines) < rows {
						t.Fatalf("%s uses %d of %d rows:\n%s", id, len(lines), rows, text)
					}
				}
			}
		}
		h.record(stepper.NewTravel(r.Entries()), b.Source, "")
	}
}

func TestTaskIsNotClippedAboveAnEmptyPane(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for _, size := range [][2]int{{120, 36}, {160, 40}, {200, 50}} {
		for _, id := range []string{"three-nodes", "launch-the-app", "sign-up", "first-update"} {
			newHarness(t, size[0], size[1]).open(id).has("File   ", "3 Partitions").fits()
		}
	}
}
