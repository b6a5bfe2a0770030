package tui

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// TestLookingAheadKeepsThePlace checks that the learner can peek at a later exercise without losing their place in the
// course. The suggested next step changes only when they press the n key or save an answer.
func TestLookingAheadKeepsThePlace(t *testing.T) {
	next := func(h *harness) string {
		return h.workshop.Course.Items[h.workshop.Course.Next(h.workshop.Progress)].ID()
	}
	h := newHarness(t, 80, 24)
	first := next(h)
	h.press("/").typed("counts").press("enter", "enter", "b")
	if next(h) != first {
		t.Errorf("after a look ahead %s is next, not %s", next(h), first)
	}
	h.open(countsID).press("l", "esc", "t").press("b")
	if next(h) != first {
		t.Errorf("after a look at an exercise %s is next, not %s", next(h), first)
	}
	h = newHarness(t, 80, 24)
	for range 3 { // press "n" repeatedly, like a learner who reads the course in order
		h.press("n")
	}
	if next(h) == first {
		t.Errorf("who reads on stays at %s", first)
	}
	h.open(countsID)
	h.edit(countsID, "package main\n")
	if next(h) != "exercise:"+countsID {
		t.Errorf("who has saved is at %s", next(h))
	}
	if h.open("predict-tasks").press("b"); next(h) != "exercise:"+countsID {
		t.Errorf("after a look back %s is next", next(h))
	}
	p, err := h.workshop.Session.Progress()
	if err != nil || p.Place != "exercise:"+countsID {
		t.Errorf("the folder has %q, %v", p.Place, err)
	}
}

// TestAddAndRemoveMain checks that the x key (run Main) notices when the learner adds or removes the Main function.
func TestAddAndRemoveMain(t *testing.T) {
	h := newHarness(t, 80, 24).open("predict-tasks")
	h.set.runMain = fakeMain(new(int))
	h.press("x").has("This file has no Main to run", "func Main(ctx")
	h.press("F").has("Add a func Main(ctx")
	h.save("predict-tasks", "package main\n\nfunc Main(ctx context.Context) error { return nil }\n")
	h.press("F").has("Press x to run Main, then").press("1", "x").has("run 1")
	h.open(countsID)
	h.save(countsID, "package main\n\n// func Main(\n").press("x").has("This file has no Main to run")
	beside := filepath.Join(filepath.Dir(h.exercise().Prompt().File), "b.go")
	if err := os.WriteFile(beside, []byte("package main\nfunc main() {}\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	h.press("c", "x").has("run 2")
}

// TestPassBehindAnOverlay checks the "passed" notice while a hint or the help screen is open. The keys that the notice
// suggests must work there.
func TestPassBehindAnOverlay(t *testing.T) {
	for _, c := range []struct{ key, want string }{
		{"h", "✓ passed. Press n to continue."},
		{"?", "✓ passed. Press esc to close this view. Press n to continue."},
	} {
		h := newHarness(t, 80, 24).open(countsID).press(c.key)
		at := h.exercise().Item
		h.save(countsID, solution(h)).has(c.want)
		if c.key == "?" {
			h.press("esc")
		}
		if h.press("n"); is[*exerciseScreen](h) && h.exercise().Item == at {
			t.Errorf("%s: n does not go on:\n%s", c.key, h.text())
		}
	}
}

// twoLaunches returns a journal in which a grader launches the module twice, with a different record each time.
func twoLaunches() []*journal.Entry {
	r := journal.NewRecorder(0, nil)
	launch := journal.Entry{Kind: journal.Launch, Module: "M", Partition: 1, Vals: []any{"*d"}}
	for i, text := range []string{"first", "second"} {
		launch.To = 4 - i
		r.Add(launch)
		r.Add(journal.Entry{Kind: journal.Append, Module: "M", Object: "*d", Task: 1, Partition: 1, New: text})
	}
	return r.Entries()
}

// TestGradedRunStartsAtFirstLaunch covers a grader that launches the learner's module twice. The stepper must show the
// first launch initially, and the m key must cycle through the launches.
func TestGradedRunStartsAtFirstLaunch(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	v := &exercises.Verdict{Journal: twoLaunches()}
	v.Status, v.Checks = grade.Passed, []grade.Check{{Name: "a", Status: grade.Passed}}
	h.graded(v, grading.ByLoad)
	h.press("1").has("Recorded a run of the start file.")
	h.press("3").has("first", "Summary: 1 record", "m next launch").press("m").has("entry 3 of 4").press("right").has("second")
	h.press("m").has("entry 1 of 4")
	v.Status = grade.NotYet
	h.graded(v, grading.ByLoad)
	if !h.bench().Travel.AtEnd() {
		t.Error("a run that is not right yet does not rest at its end, where it is wrong")
	}
}

// TestJournalStaysWithItsEntry checks that the journal pane returns to the current entry after showing other content,
// such as search results.
func TestJournalStaysWithItsEntry(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID).press("5", "$")
	at := strconv.Itoa(h.bench().Travel.Pos) + " "
	for _, keys := range [][]string{{"/", "l", "a", "u", "n", "c", "h", "enter", "esc"}, {"o", "o"}} {
		if h.press(keys...); !strings.Contains(h.text(), draw.HereGlyph+" "+at) {
			t.Errorf("%v: the entry is not in\n%s", keys, h.text())
		}
	}
}

// TestLongLinesOfPanes checks horizontal scrolling. If a line is too long for the pane, the footer must show the key
// that scrolls right. If all lines fit, the pane must not scroll.
func TestLongLinesOfPanes(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	h.bench().Source = stepper.NewSourceFile("main.go", "short\n"+strings.Repeat("x", 80)+"end\n")
	h.press("6").has("short", "L scroll right").press("L", "L", "L", "L").has("xend").press("L").has("Cannot scroll further right.", "xend")
	h.press("H", "H", "H").has("short")
	h.bench().Source = stepper.NewSourceFile("main.go", "short\nlines\n")
	h.draw()
	h.press("L").has("Cannot scroll further right.", "short", "lines")
}
