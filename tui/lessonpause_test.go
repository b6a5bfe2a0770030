package tui

import (
	"fmt"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
)

func (h *harness) openLesson(id string) *harness {
	h.run(h.workshop.openItem(h.workshop.Course.Find("lesson:" + id)))
	h.send(nil)
	return h
}

// readOn presses enter, or skips the question on the screen.
func (h *harness) readOn() {
	if h.lesson().question.IsAwaited() {
		h.press("S")
	} else {
		h.press("enter")
	}
}

// continueToEnd reads on until the open lesson has no pause left.
func (h *harness) continueToEnd() {
	for h.send(nil); h.lesson().reading.Pause() != nil || h.lesson().reading.Awaited() != nil; {
		h.readOn()
	}
}

func (h *harness) lacks(texts ...string) *harness {
	h.t.Helper()
	for _, text := range texts {
		if strings.Contains(compact(h.text()), compact(text)) {
			h.t.Fatalf("the screen shows %q:\n%s", text, h.text())
		}
	}
	return h
}

// TestEveryExperimentPauses scrolls through each lesson in a window that could hold all of it.
func TestEveryExperimentPauses(t *testing.T) {
	t.Parallel()
	h, pauses := newHarness(t, 80, 200), 0
	all := (*lessons.Route)(nil).Order(lessons.All())
	for _, l := range all[:suite.Few(t, 5, len(all))] {
		h.openLesson(l.ID)
		parts := l.Page().Parts
		for i, part := range parts[:len(parts)-1] {
			if part.Kind != lessons.ExperimentPart {
				continue
			}
			pauses++
			explanation := compact(markdown.PlainText(parts[i+1].Fragment))
			h.press("space", "pgdown", "end", "j", "]").send(tea.MouseWheelMsg{Button: tea.MouseWheelDown})
			h.has(pauseNote, "enter show the explanation").lacks(explanation, "lesson · all")
			if h.press("enter"); !strings.Contains(compact(h.text()), explanation) {
				t.Errorf("%s: enter does not show the explanation:\n%s", l.ID, h.text())
			}
		}
	}
	if pauses == 0 {
		t.Error("no lesson has paused")
	}
}

// TestPauseIsOnThePageOfItsExperiment turns the pages of each lesson in a small window.
func TestPauseIsOnThePageOfItsExperiment(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	h := newHarness(t, 80, 24)
	for _, l := range (*lessons.Route)(nil).Order(lessons.All()) {
		for h.openLesson(l.ID); h.lesson().reading.Pause() != nil; h.readOn() {
			if pause := h.lesson().reading.Pause(); h.lesson().atPause() && pause.Kind == lessons.ExperimentPart {
				h.has("Try it.", pauseNote)
			}
		}
	}
}

const firstAnswer = "reaches 12"

func TestEditingDoesNotContinue(t *testing.T) {
	t.Parallel()
	for _, size := range [][2]int{{80, 24}, {120, 60}} {
		d := startLive(t, size[0], size[1])
		d.sees("ramaworkshop").press("enter").sees("lesson · ").press("e", "1", "enter").sees("\n 12")
		d.press("esc", "G").sees(pauseNote).misses(firstAnswer).press("enter").sees(firstAnswer, "Try it.")
	}
}

func TestPauseEndsWhenReadOrSearched(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 120, 60).has("Try it.").lacks(firstAnswer) // the preview
	h.openLesson("first-module").press("/").typed("reaches 13").press("enter", "esc").lacks(firstAnswer)
	h.press("/", "e").lacks(firstAnswer).press("esc").lacks(firstAnswer)
	h.press("/").typed("backend").press("enter").has("1 of 1").lacks(firstAnswer).press("esc")
	h.press("/").typed("her count").press("enter").has("1 of 2").lacks(firstAnswer).press("n").has(firstAnswer).press("b")
	h.openLesson("first-module")
	h.press("/").typed("reaches").has("1 found").lacks(firstAnswer).press("enter").has(firstAnswer).press("b")
	h.openLesson("first-module").lacks(firstAnswer).press("n")
	if !is[*exerciseScreen](h) {
		t.Errorf("n does not move on:\n%s", h.text())
	}
	h.openLesson("first-module").lacks(firstAnswer).press("enter").has(firstAnswer).press("b")
	h.openLesson("first-module").has(firstAnswer).lacks(pauseNote)

	h.run(h.linkTo(lessons.Find(lessons.All(), "stream-topologies"))())
	h.send(nil)
	h.has("At first, the append returns 1.")
}

// An edit or a wider window moves the explanation up to the line of an earlier match.
func TestMovedLinesDoNotContinue(t *testing.T) {
	t.Parallel()
	text := strings.Repeat(strings.Repeat("word ", 15)+"\n\n", 4) +
		"<!-- sample: s -->\n```go\n1\n2\n3\n4\n5\n```\n\n**Try it.** Predict the zebra.\n\nIt is striped."
	h := newHarness(t, 60, 30).useCourse(text).openLesson("one").press("/").typed("zebra").press("enter")
	h.send(tea.WindowSizeMsg{Width: 80, Height: 30})
	h.lacks("striped").press("e", "ctrl+k", "ctrl+k", "ctrl+k", "ctrl+k", "ctrl+k", "ctrl+k").lacks("striped")
	h.press("esc", "n").lacks("striped")
}

// A running sample replaces the text, so the page keys scroll its code, also while the lesson is at a pause.
func TestPagingThroughARunningSample(t *testing.T) {
	t.Parallel()
	var code strings.Builder
	for i := range 40 {
		fmt.Fprintf(&code, "// line %02d\n", i)
	}
	text := "<!-- sample: s -->\n```go\n" + code.String() + "1\n```\n\n**Try it.** Predict the zebra.\n\nIt is striped."
	for _, down := range []rune{tea.KeySpace, tea.KeyPgDown} {
		h := newHarness(t, 80, 24)
		h.set.console = realConsoles()
		h.useCourse(text).openLesson("one")
		h.Update(tea.KeyPressMsg{Code: 'x', Text: "x"}) // press would wait for the run to end
		if !h.lesson().alone || strings.Contains(h.text(), "line 39") {
			t.Fatalf("the sample is not alone, or needs no scrolling:\n%s", h.text())
		}
		for _, key := range []rune{down, tea.KeyPgUp} {
			seen := ""
			for range 40 {
				seen += h.text()
				h.Update(tea.KeyPressMsg{Code: key})
			}
			for line := range strings.Lines(code.String()) {
				if !strings.Contains(seen, strings.TrimSpace(line)) {
					t.Errorf("with %v, no page shows %q", tea.KeyPressMsg{Code: key}, line)
				}
			}
			h.has("Try it.").lacks("striped")
		}
	}
}

func TestUndoInASample(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24)
	h.set.console = realConsoles()
	h.openLesson("first-module").press("e", "ctrl+z", "1", "2", "ctrl+j", "ctrl+k").lacks("NilToVal(120)")
	h.press("ctrl+z", "ctrl+z").has("NilToVal(120)").press("left", "ctrl+z", "7").has("NilToVal(170)")
	h.press("ctrl+z", "ctrl+z", "ctrl+z", "esc").has("NilToVal(0)").lacks("edited")
}

func TestPaneShowsTheChangedSelect(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const del = "\x1b[3~"
	d := startLive(t, 80, 24)
	d.sees("ramaworkshop").press("/").sees("find:").press("lesson:selects").sees("find: lesson:selects")
	d.press("enter", "enter").sees("lesson · ").press("x").sees("All → 5 values")
	d.press("e", del, del, del, del, del, "go", "enter").sees(`Key("go") → 2 values`).misses("All → ")
	d.press("e", "up", "\x01", "\x0b", "p.Select(MapKeys)", "enter").sees("MapKeys → 2 values")
	d.press("x").sees("MapKeys → 2 values").press("R").sees("All → 5 values")
}
