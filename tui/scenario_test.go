package tui

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func TestMain(m *testing.M) {
	program.ServeIfChild()
	suite.Configure(4)
	// Bubble Tea's reader ignores its context when it sends a key, so it blocks forever if the program ends first.
	suite.MainWithoutLeaks(m,
		goleak.IgnoreTopFunction("github.com/charmbracelet/ultraviolet.(*TerminalReader).sendEvents"))
}

func (d *driver) file(id string) string {
	d.t.Helper()
	b, err := os.ReadFile(d.folder.File(d.exercise(id)))
	if err != nil {
		d.t.Fatal(err)
	}
	return string(b)
}

// again starts the program anew on the same folder.
func (d *driver) again() *driver {
	d.t.Helper()
	return start(d.t, d.w, d.h, func(o *Options) { o.Folder = d.folder })
}

// The way of a newcomer: read, open the exercise, be wrong, look why, be right, go on.
func TestNewcomer(t *testing.T) {
	t.Parallel()
	d := start(t, 80, 24, nil)
	d.sees("Welcome! Your files are in ~/ramaworkshop", "One platform for a whole backend").press("enter")
	d.sees("A Rama backend is a module").press("G", "enter", "G", "enter")
	d.sees("Launch your first module", "~/ramaworkshop/01-overview/first-module/main.go", "○ not started")
	d.press("esc").sees("0 of 3 passed", "Predict partitions and threads").open(countsID)
	d.save(countsID, "package main\n").sees("▸2 Verdict", "want 2", "got nil", "▸ 19 ").misses("grading")
	d.press("enter").sees("▸4 PStates", `"a": nil → 1`, " task 14 · write")
	d.press("right").sees("entry 6 of 77").press("left", "left").sees("entry 4 of 77 · task 14 · bind")
	d.save(countsID, string(d.exercise(countsID).Solution)).sees("✓ passed. Press n to continue.", "▸4 PStates")
	d.press("n").sees("Ask the right task", "lesson ·").press("q")
	if err := d.wait(); err != nil {
		t.Errorf("quitting: %v", err)
	}
	d = d.again()
	d.sees(d.passed(1), "▸   Ask the right task", "← next", "✓ passed       Fix the counts")
	d.press("n").sees("lesson ·").press("ctrl+c")
	d.wait()
}

// Passing does not move on, and not passing says why it does not.
func TestGoingOn(t *testing.T) {
	t.Parallel()
	d := start(t, 80, 24, nil).open(countsID)
	d.press("n").sees("You have not passed this exercise yet. Press S to skip it").press("S").sees("Skipped. You can return to it later.")
	d.press("S").sees("You have already skipped this exercise. Press n to continue.").press("n").sees("Ask the right task")
	d.press("p").sees("Fix the counts").press("l").sees("Hopping to another task").press("esc").sees("↷ skipped")
}

// The newest save wins: what is still being graded is called off.
func TestNewestSaveWins(t *testing.T) {
	t.Parallel()
	d := start(t, 80, 24, nil).open(countsID)
	d.save(countsID, "// grader: wait\n").sees("◌ grading")
	if !d.poll(func() bool { d.grader.mu.Lock(); defer d.grader.mu.Unlock(); return len(d.grader.graded) > 0 }) {
		t.Fatal("the first save is not graded")
	}
	d.save(countsID, string(d.exercise(countsID).Solution)).sees("✓ passed. Press n to continue.")
	if !d.poll(func() bool { d.grader.mu.Lock(); defer d.grader.mu.Unlock(); return d.grader.called == 1 }) {
		t.Error("the grading of the first save was not called off")
	}
}

// A save of another exercise is graded, too, and does not take the learner away.
func TestSaveElsewhere(t *testing.T) {
	t.Parallel()
	d := start(t, 80, 24, nil).sees("Overview").settle()
	d.save(countsID, string(d.exercise(countsID).Solution)).sees("Fix the counts: ✓ passed", d.passed(1))
	d.press("enter").sees("lesson ·").save("route-selects", "x").sees("Route your selects: • not yet", "lesson ·")
}

func TestHintsAndSolution(t *testing.T) {
	t.Parallel()
	d := start(t, 80, 24, nil).open(countsID)
	d.press("s").sees("You have 2 hints left. Press h for a hint, or s again to see the solution.")
	d.press("h").sees("Hint 1 of 2", "ask which task it runs on").press("h").sees("Hint 2 of 2", "No more hints")
	d.press("h").sees("No more hints. Press s to see the solution.").press("s")
	d.sees("Solution: Fix the counts", `+         HashPartition("*k1"),`).press("q").misses("Solution:")
	if p, _ := d.folder.Progress(); p.Record(countsID).Hints != 2 {
		t.Errorf("%d hints recorded", p.Record(countsID).Hints)
	}
}

// Only code scrolls sideways in a solution: its signs and the sentence above it stay. The key for that is told where a
// line is cut.
func TestLongLinesOfASolution(t *testing.T) {
	t.Parallel()
	e := &exercises.Exercise{Title: "X", Solution: []byte("short\n" + strings.Repeat("x", 90) + "end\n")}
	for _, c := range []struct {
		w    int
		keys []string
		want []string
	}{
		{80, nil, []string{"your file (-) to the solution (+)", "- old", "+ short", "+ xxx", draw.MoreGlyph, "→ scroll right"}},
		{80, []string{"right", "right", "right", "right"}, []string{"your file (-) to the solution (+)", "- ", "+ xxx", "xend"}},
		{120, nil, []string{"your file (-) to the solution (+)", "- old", "+ short", "+ xxx", "xend"}},
	} {
		h := newHarness(t, c.w, 24)
		h.lay(solutionOverlay(e, workshop.Comparison{From: "old\n", To: string(e.Solution), Subject: workshop.OwnFile}))
		h.draw()
		h.press(c.keys...).has(c.want...)
		if cut := strings.Contains(h.text(), "x"+draw.MoreGlyph); cut != strings.Contains(h.text(), "→ scroll right") {
			t.Errorf("%d columns: lines are cut: %v, in\n%s", c.w, cut, h.text())
		}
	}
}

// A reset can be undone as a whole.
func TestResetAndUndo(t *testing.T) {
	t.Parallel()
	d := start(t, 80, 24, nil).open(countsID)
	d.press("u").sees("Nothing to undo")
	d.save(countsID, "package mine\n").sees("▸2 Verdict", "not yet").press("R").sees("Restored the start file.")
	if d.file(countsID) != string(d.exercise(countsID).Start) {
		t.Error("it is not the start file")
	}
	d.press("u").sees("Reset undone: your file is restored.")
	if d.file(countsID) != "package mine\n" {
		t.Errorf("the file is %q", d.file(countsID))
	}
	// The watcher reports the undo as a save, which would turn from the task to the verdict. It has caught up once the
	// screen shows a later save.
	const later = "package mine // later\n"
	d.press("6").sees("package mine").save(countsID, later).sees("// later")
	d.press("1", "R").sees("Restored the start file.", "▸1 Exercise").settle().sees("▸1 Exercise")
	d.press("R").sees("the file is already the start file").save(countsID, "package new\n").sees("▸2 Verdict")
	d.press("u").sees("restored. Press U to redo")
	if d.file(countsID) != later {
		t.Errorf("the file is %q", d.file(countsID))
	}
	d.press("U").sees("Restored your file as it was before the undo.")
	if d.file(countsID) != "package new\n" {
		t.Errorf("what the undo replaced is lost: the file is %q", d.file(countsID))
	}
}

// What is our fault is said to be, and leaves the learner's progress alone.
func TestCouldNotJudge(t *testing.T) {
	t.Parallel()
	d := start(t, 80, 24, nil).open(countsID)
	for ask, want := range map[string]string{
		"panic": "the grader failed: a mistake in the grader", "error": "context deadline exceeded",
		"unsure": "the grader checked nothing",
	} {
		d.save(countsID, "// grader: "+ask+"\n").sees("? could not be graded", "This does not count", want)
	}
	if p, _ := d.folder.Progress(); p.Record(countsID).Attempts != 0 {
		t.Errorf("%d attempts were counted", p.Record(countsID).Attempts)
	}
	d.save(countsID, "// grader: broken\n").sees("it compiles", "undefined: depott", "main.go:12:3")
	d.press("3").sees("No run recorded: the file does not compile")
}

// A file that is gone is no dead end.
func TestFileGone(t *testing.T) {
	t.Parallel()
	d := start(t, 80, 24, nil).sees("Overview")
	if err := os.Remove(d.folder.File(d.exercise(countsID))); err != nil {
		t.Fatal(err)
	}
	d.open(countsID).press("2").sees("The file is missing. Save it again, or press R to restore the start file", "• not yet · file missing")
	d.press("R").sees("Restored the start file.", "This is the verdict for the unmodified start file")
}

// Notes about the folder are shown once.
func TestNotes(t *testing.T) {
	t.Parallel()
	f, _ := newFolder(t)
	broken := filepath.Join(f.Dir, ".ramaworkshop", "progress.json")
	if err := os.WriteFile(broken, []byte("{"), 0o644); err != nil {
		t.Fatal(err)
	}
	f, err := workshop.Open(f.Dir)
	if err != nil {
		t.Fatal(err)
	}
	d := start(t, 80, 24, func(o *Options) { o.Folder = f })
	d.sees("Before you continue", "could not be read").press("q").misses("Before you continue").sees("Overview")
	d.press("q").wait()
	d.again().sees("Overview").settle().misses("Before you continue")
}

// What cannot be done says why; q closes what lies over the screen and quits otherwise.
func TestReasons(t *testing.T) {
	t.Parallel()
	d := start(t, 80, 24, nil).sees("Overview")
	d.press("esc").sees("No filter to clear. Press q to quit.").press("?").sees("Keys").press("q").misses("Keys ·")
	d.open("predict-tasks").press("E").sees("Split editing requires tmux or Zellij")
	d.press("x").sees("This file has no Main to run")
	d.press("$", "right").sees("This is the last entry.").press("0", "left").sees("Already at the start of the run.")
	d.press("m").sees("This run launches only one module.").press("ctrl+p").sees("─ Commands ").press("undo")
	d.sees("Nothing to undo").press("enter").sees("Nothing to undo").misses("─ Commands ")
	d.press("q").wait()
}

// The journal can be filtered, and what it lists is gone through with the arrows.
func TestJournalFilter(t *testing.T) {
	t.Parallel()
	d := start(t, 80, 24, nil).open(countsID).press("5", "/", "appended", "enter")
	d.sees("entries matching “appended”", "*depot #0").misses("ack-return").press("g").sees("entry 2 of 77")
	d.press("j").sees("entry 11 of 77 · task 13 · append").press("esc").sees("ack-return", "entries · o for output")
	d.press("o").sees("output of the graded run", "No output.")
}

func TestEndOfContext(t *testing.T) {
	t.Parallel()
	d := start(t, 80, 24, nil).open(countsID).save(countsID, "// grader: wait\n").sees("◌ grading")
	d.cancel()
	if err := d.wait(); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

// Nothing is graded before the first frame. BenchmarkFirstFrame checks how long that takes.
func TestFirstFrame(t *testing.T) {
	d := start(t, 80, 24, nil).sees("Overview")
	d.grader.mu.Lock()
	defer d.grader.mu.Unlock()
	if len(d.grader.graded) > 0 {
		t.Errorf("graded %v", d.grader.graded)
	}
}

// A terminal without the kitty keyboard protocol sends esc as a single byte.
func TestBareEscape(t *testing.T) {
	t.Parallel()
	start(t, 80, 24, nil).open(countsID).press("\x1b").sees("exercises passed")
}

// A failure of ours restores the terminal and is told as what it is.
func TestPanic(t *testing.T) {
	old := os.Stderr
	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	os.Stderr = null // the library prints the stack there
	defer func() { os.Stderr = old; null.Close() }()
	d := start(t, 80, 24, nil).open(countsID).save(countsID, "// grader: poison\n")
	if err := d.wait(); err == nil || !strings.Contains(err.Error(), "internal error") {
		t.Errorf("got %v", err)
	}
	d.restored()
}

// restored checks that the terminal was left as it was.
func (d *driver) restored() {
	d.t.Helper()
	for _, pair := range [][2]string{
		{"\x1b[?1049h", "\x1b[?1049l"}, {"\x1b[?25l", "\x1b[?25h"}, {"\x1b[?1002h", "\x1b[?1002l"}, {"\x1b[?2004h", "\x1b[?2004l"},
	} {
		if !d.poll(func() bool {
			raw := d.wrote()
			return strings.LastIndex(raw, pair[0]) < strings.LastIndex(raw, pair[1])
		}) {
			d.t.Errorf("%q is not taken back", pair[0])
		}
	}
}

func TestRestored(t *testing.T) {
	t.Parallel()
	d := start(t, 80, 24, nil).sees("Overview").press("q")
	if err := d.wait(); err != nil {
		t.Error(err)
	}
	d.restored()
}
