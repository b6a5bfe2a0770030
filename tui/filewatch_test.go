package tui

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// TestSavedWhileStepping checks that saving the file while stepping shows a notice. The old run must stay on the screen
// until the learner presses x to run the program again.
func TestSavedWhileStepping(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	file := filepath.Join(t.TempDir(), "main.go")
	save := func(text string) {
		t.Helper()
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	read := func() ([]exercises.File, error) {
		text, err := os.ReadFile(file)
		return []exercises.File{{Name: "main.go", Text: text}}, err
	}
	save("package first\n")
	ran, _ := read()
	var rerun stepper.RerunFunc
	rerun = func(_ context.Context, skip []journal.Work) (Ran, error) {
		files, err := read()
		text := string(files[0].Text)
		if strings.Contains(text, "broken") {
			return Ran{Wrong: "main.go:1:1: it is broken\n", Files: files, Text: text, Again: rerun}, err
		}
		return Ran{Journal: tuitest.Clicks(4, 3), Text: text, Files: files, Again: rerun}, err
	}
	for _, w := range []int{60, 120} {
		save("package first\n")
		d := startStepper(t, w, 16, StepOptions{
			Title: "main.go", Entries: tuitest.Clicks(4, 2), Source: Source{"main.go", string(ran[0].Text)},
			Ran: ran, Reread: read, Again: rerun,
		})
		d.sees("start of the run · 5 entries", "stepper").press("right", "right").sees("entry 2 of 5")
		save("package broken\n")
		d.sees("main.go has changed since this run · press x to rerun", "x rerun").press("left").sees("entry 1 of 5")
		d.press("x").sees("Rerun failed (old run shown): main.go:1:1: it is broken", "entry 1 of 5", "changed since this run")
		save("package second\n")
		d.press("x").sees("main.go was rerun.", "stepper").misses("changed since this run")
		d.press("right").sees("entry 1 of 7").press("4").sees("package second")
		save("package first\n")
		d.sees("changed since this run")
		save("package second\n")
		d.misses("changed since this run").press("q").wait()
	}
}

// TestJournalPlaces checks scrolling in the Journal pane, which shows either the program's output or the list of
// entries. The output must end at the last printed line. The list must keep its position when the user switches away
// and back.
func TestJournalPlaces(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24).open(countsID)
	h.record(stepper.NewTravel(tuitest.Clicks(4, 100)), stepper.NewSourceFile("main.go", ""), "")
	h.press("$", "5", "o").has("line 99").press("o").has("▸ 201").press("o", "g").has("line 0 ").press("G").has("line 99")
	h.press("o").has("▸ 201", "line 99").press("g").has("▸   1").press("G").has("▸ 201")
	h.press("0").has(" 1  ", "line 0").press("end").has("entry 201 of 201").press("g", "o")
	for range 100 {
		h.press("right")
	}
	h.has("line 49 ")
	if strings.Contains(h.text(), "line 50") {
		t.Errorf("it has printed more than up to here:\n%s", h.text())
	}
}

// TestTaskNumbers checks that task numbers are never truncated.
func TestTaskNumbers(t *testing.T) {
	t.Parallel()
	for _, w := range []int{60, 80, 120} {
		h := newHarness(t, w, 24).open(countsID)
		h.record(stepper.NewTravel(tuitest.Clicks(4096, 3)), stepper.NewSourceFile("main.go", ""), "")
		h.press("5", "g")
		want := "t4095 append"
		if w >= 80 {
			want = "task 4095 append"
		}
		h.has(want)
	}
}

// TestScrolledLanes checks that pressing G in the Partitions pane selects the last task and scrolls it into view.
func TestScrolledLanes(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24).open(countsID)
	h.record(stepper.NewTravel(tuitest.Clicks(64, 64)), stepper.NewSourceFile("main.go", ""), "")
	h.press("3", "G")
	h.has("▸task 63").press("T", "G").has("▸ 63")
}

// TestFilterAgain checks that reopening the filter keeps its previous text unless the user types a replacement.
func TestFilterAgain(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24).open(countsID).press("5", "/").typed("appended").press("enter").has("entries matching “appended”")
	h.press("/").has("find: appended").press("enter").has("entries matching “appended”")
	h.press("/", "a").has("find: a▏").press("backspace", "esc")
	h.press("/").typed("appended").press("enter", "/", "right", "s").has("find: appendeds▏").press("esc")
	h.press("/").typed("appended").press("enter", "/", "backspace").has("find: ▏").press("esc").has("entries · o for output")
}

// TestSuspendEverywhere checks that ctrl+z suspends the program on every screen, even during text input. The
// exception is the editor of a sample, in which it undoes.
func TestSuspendEverywhere(t *testing.T) {
	for name, p := range places(t) {
		if a := p.find("ctrl+z", p.scope); a == nil || (a.id == "suspend") == (p.scope == scope.Sample) {
			t.Errorf("on %s ctrl+z is %v", name, a)
		}
	}
}

// TestNoRowOfTheEntry checks the Partitions pane for journal entries that have no task, such as a launch. The pane must
// highlight nothing until the learner selects a task.
func TestNoRowOfTheEntry(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24).open(countsID)
	h.record(stepper.NewTravel(tuitest.Clicks(8, 8)), stepper.NewSourceFile("main.go", ""), "")
	pane := func() string { return strings.Join(strings.Split(h.text(), "\n")[3:20], "\n") }
	if h.press("T", "0", "right"); strings.Contains(pane(), draw.HereGlyph) {
		t.Errorf("a launch is marked on a task:\n%s", pane())
	}
	h.press("j").has("▸  0").press("j").has("▸  1").press("right").has("▸  7").press("k").has("▸  6", "▹  7")
	if h.press("right"); strings.Contains(pane(), draw.HereGlyph) {
		t.Errorf("a print is marked on a task:\n%s", pane())
	}
}
