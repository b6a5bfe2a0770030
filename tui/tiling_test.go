package tui

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

func TestHeightsFollowContent(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name                string
		focus               paneID
		verdict, cost, want int
	}{
		{"both fit", taskPane, 5, 5, 15},
		{"short verdict", taskPane, 6, 40, 8},
		{"long verdict", taskPane, 40, 8, 20},
		{"both are long", taskPane, 40, 40, 15},
		{"focused verdict", verdictPane, 18, 40, 20},
		{"focused report", costPane, 40, 40, minBoxHeight},
	} {
		a := arrangement{panes: exercisePanes, focus: c.focus}
		a.needs[verdictPane], a.needs[costPane] = c.verdict, c.cost
		if got := a.topHeight(stacked(50, onePane(verdictPane), onePane(costPane)), 30); got != c.want {
			t.Errorf("%s: the verdict gets %d of 30 lines, want %d", c.name, got, c.want)
		}
	}
}

func TestLongTaskIsWidened(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 120, 36).open(countsID)
	e := *h.bench.exercise
	e.Task = strings.Repeat("word ", 300)
	h.bench.exercise = &e
	h.press("1").has("Hints  Press h").fits()
	if w := h.press("2").focused().w; w != 58 {
		t.Errorf("the focused verdict has %d columns, want 58", w)
	}
}

func TestFocusAndFooter(t *testing.T) {
	t.Parallel()
	// This text is the last line of the exercise's description.
	h := newHarness(t, 120, 36).open(countsID).has("Hints  Press h")
	for range h.bench.panes {
		_, title, _ := strings.Cut(h.text(), "┏")
		title, _, _ = strings.Cut(title, "┓")
		if strings.Count(h.text(), "┏") != 1 || !strings.Contains(title, "▸"+h.bench.paneTitle(h.bench.focus)) {
			t.Errorf("the heavy border is not that of the focused pane:\n%s", h.text())
		}
		if keys := strings.Split(h.footer(), "  "); len(keys) != 7 {
			t.Errorf("the footer has %d keys: %s", len(keys), h.footer())
		}
		h.press("tab")
	}
}

func TestSummaryUntilTheFirstStep(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24).open(countsID)
	h.save(countsID, string(h.bench.exercise.Solution)).press("3").has("Summary: ", "written on task")
	h.press("left").has("entry 116 of 117", "queue")
}

func TestSkippedChapters(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24)
	var first []*exercises.Exercise
	for _, it := range h.course.items {
		if it.chapter == 0 && it.exercise != nil {
			first = append(first, it.exercise)
		}
	}
	h.open(first[0].ID).press("S", "esc").has("↷ 1 skipped · 0 of")
	for _, e := range first[1:] {
		h.open(e.ID).press("S")
	}
	if got := chapterTally(h.course, h.progress, 0); !strings.Contains(got, "↷ skipped") {
		t.Errorf("got %q", got)
	}
}

func TestHintsKeepJoiners(t *testing.T) {
	t.Parallel()
	const hint = "می\u200cخواهم क्\u200dष 👩\u200d💻"
	h := newHarness(t, 80, 24).open(countsID)
	e := *h.bench.exercise
	e.Hints = []string{hint}
	h.bench.exercise = &e
	h.press("h").has(hint).fits()
}
