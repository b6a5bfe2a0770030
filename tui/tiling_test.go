package tui

import (
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
)

// TestPanesStayInPlace checks that neither the focus, nor a verdict, nor stepping moves or resizes a box.
func TestPanesStayInPlace(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for _, size := range [][2]int{{112, 20}, {120, 36}, {130, 50}, {200, 50}} {
		h := newHarness(t, size[0], size[1]).open(countsID)
		boxes := func() (rs []rect) {
			for _, p := range layout(h.w, h.h, h.bench().arrangement).panes {
				rs = append(rs, p.rect)
			}
			return rs
		}
		want := boxes()
		if h.h >= stackedHeight && !(h.bench().sees(pane.Task) && h.bench().sees(pane.Partitions) && h.bench().sees(pane.Source)) {
			t.Errorf("%v: the exercise, the tasks and the source must be visible at first:\n%s", size, h.text())
		}
		h.save(countsID, solution(h))
		for _, key := range strings.Fields("1 2 3 left 4 5 6 9 T 0 } 2") {
			h.press(key)
			if got := boxes(); !slices.Equal(got, want) {
				t.Errorf("%v: after %s the boxes are %v, want %v", size, key, got, want)
			}
		}
	}
}

// TestVerdictComesIntoView checks that a save shows the verdict, even while the focus is in another box.
func TestVerdictComesIntoView(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 120, 36).open(countsID).press("3")
	h.edit(countsID, "package main // changed\n")
	if !h.bench().sees(pane.Verdict) || h.bench().focus != pane.Partitions {
		t.Errorf("got\n%s", h.text())
	}
}

func TestTerminalWithoutSize(t *testing.T) {
	t.Parallel()
	for reported, want := range map[[2]int][2]int{{0, 0}: {80, 24}, {132, 0}: {132, 24}, {59, 15}: {59, 15}} {
		got := assumeSize(nil, tea.WindowSizeMsg{Width: reported[0], Height: reported[1]})
		if got != (tea.WindowSizeMsg{Width: want[0], Height: want[1]}) {
			t.Errorf("%v becomes %v, want %v", reported, got, want)
		}
	}
}

func TestFocusAndFooter(t *testing.T) {
	t.Parallel()
	// This text follows the exercise's description.
	h := newHarness(t, 120, 36).open(countsID).has("File   ")
	for range h.bench().panes {
		_, title, _ := strings.Cut(h.text(), "┏")
		title, _, _ = strings.Cut(title, "┓")
		if strings.Count(h.text(), "┏") != 1 || !strings.Contains(title, "▸"+h.bench().find(h.bench().focus).Title()) {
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
	h.save(countsID, string(h.exercise().Exercise.Solution)).press("3").has("Summary: ", `$$counts["b"]`)
	h.press("T").has("Summary: ", "written on task")
	h.press("left").has("entry 116 of 117", "queue")
}

func TestSkippedChapters(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24)
	var first []*exercises.Exercise
	for _, it := range h.workshop.Course.Items {
		if it.Chapter == 0 && it.Exercise != nil {
			first = append(first, it.Exercise)
		}
	}
	h.open(first[0].ID).press("S", "esc").has("↷ 1 skipped · 0 of")
	for _, e := range first[1:] {
		h.open(e.ID).press("S")
	}
	if got := chapterTally(h.workshop.Course, h.workshop.Progress, 0); !strings.Contains(got, "↷ skipped") {
		t.Errorf("got %q", got)
	}
}

func TestHintsKeepJoiners(t *testing.T) {
	t.Parallel()
	const hint = "می\u200cخواهم क्\u200dष 👩\u200d💻"
	h := newHarness(t, 80, 24).open(countsID)
	e := *h.exercise().Exercise
	e.Hints = []string{hint}
	h.exercise().Exercise = &e
	h.press("h").has(hint).fits()
}
