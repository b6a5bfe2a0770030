package tui

import (
	"context"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// fakeMain stands for running a Main: what it prints is how often that was.
func fakeMain(n *int) func(ctx context.Context, file string) (Ran, error) {
	return func(context.Context, string) (Ran, error) {
		*n++
		return Ran{Output: "run " + strconv.Itoa(*n) + "\n", Journal: mendedVerdict().Journal}, nil
	}
}

// x runs Main and shows what it printed; its run can be gone through, and a save ends all that.
func TestRunMain(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	h.press("x").has("Main cannot be run from here.", "File   ~/ramaworkshop/03-streams/mend-the-counts/main.go")
	n := 0
	h.set.runMain = fakeMain(&n)
	h.press("1").has("x run")
	h.press("x").has("▸5 Journal", "output of Main", "run 1", "Main finished.")
	h.press("x").has("run 2").press("o", "g").has("Main · entry 1 of 117").press("o")
	h.press("2", "enter").has(" task 14 · write", "The check refers to this entry.")
	h.press("x").has("run 3")
	h.edit(countsID, "// changed\nfunc Main(\n")
	h.has("▸2 Verdict", "not yet").press("5").has("entries · o for output").press("o")
	h.has("output of the graded run", "Grading does not run Main; press x to run it.")
}

func TestFailedMainIsReported(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	h.set.runMain = func(context.Context, string) (Ran, error) { return Ran{Wrong: "stack overflow"}, nil }
	h.press("x").has("Main finished with an error.")
}

// What Main printed stays when the verdict on the save before comes, or the news of that save; a later save, or c, shows
// the graded run.
func TestMainStaysWhenGraded(t *testing.T) {
	h, n := newHarness(t, 80, 24).open(countsID), 0
	h.set.runMain = fakeMain(&n)
	h.workshop.Session.Edited(h.write(countsID, "// one\nfunc Main(\n"))
	events := slices.Collect(h.workshop.Session.Settle())
	verdict := slices.IndexFunc(events, func(ev grading.Event) bool { return ev.Kind == grading.Verdict })
	h.report(events[:verdict]...) // the grading takes its time
	h.press("x").has("output of Main", "run 1")
	h.report(events[verdict:]...)
	h.has("▸5 Journal", "output of Main", "run 1", "not yet. Press 2 for the verdict.")

	const second = "// two\nfunc Main(\n"
	h.write(countsID, second)
	h.press("x").has("run 2")
	h.edit(countsID, second).has("▸5 Journal", "output of Main", "run 2")

	h.edit(countsID, "// three\nfunc Main(\n")
	h.has("▸2 Verdict").press("5").has("entries · o for output")
	h.press("x").has("run 3").press("c").has("▸2 Verdict").press("5").has("entries · o for output")
}

func TestRunMainFails(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	h.set.runMain = func(context.Context, string) (Ran, error) {
		return Ran{Output: "a", Wrong: "main.go:1:1: no"}, nil
	}
	h.press("x").has(" a ", " main.go:1:1: no")
	h.set.runMain = func(context.Context, string) (Ran, error) { return Ran{}, errors.New("no processes") }
	h.press("x").has("Could not run Main: no processes")
}

// esc stops a Main that does not end, and so does running it again.
func TestRunMainStops(t *testing.T) {
	t.Parallel()
	began := make(chan struct{}, 2)
	d := start(t, 80, 24, func(o *Options) {
		o.RunMain = func(ctx context.Context, _ string) (Ran, error) {
			began <- struct{}{}
			<-ctx.Done()
			return Ran{}, ctx.Err()
		}
	}).open(countsID)
	d.press("x").sees("Main is running. Press esc to stop it.")
	<-began
	d.press("x")
	<-began
	d.press("esc").sees("Main was stopped.", "▸1 Exercise").press("esc").sees("0 of 5 passed")
	d.press("q").wait()
}

// What a Main did that was stopped is shown, unless it is stopped twice.
func TestRunMainIsEnough(t *testing.T) {
	t.Parallel()
	began, stuck, enough := make(chan struct{}, 1), make(chan struct{}), errors.New("enough")
	did := Ran{Output: "until now\n", Journal: mendedVerdict().Journal}
	runs := 0
	d := start(t, 80, 24, func(o *Options) {
		o.Enough = enough
		o.RunMain = func(ctx context.Context, _ string) (Ran, error) {
			runs++
			began <- struct{}{}
			if <-ctx.Done(); context.Cause(ctx) != enough {
				return Ran{}, ctx.Err()
			}
			switch runs {
			case 1:
				return did, nil
			case 2:
				return Ran{}, nil
			}
			<-stuck
			return did, nil
		}
	}).open(countsID)
	d.press("x").sees("Main is running. Press esc to stop it.")
	<-began
	d.press("esc").sees("Main was stopped; this is the run so far.", "▸5 Journal", "until now")
	d.press("x")
	<-began
	d.press("esc").sees("Main was stopped before it did anything.", "until now").press("1", "x")
	<-began
	d.press("esc").sees("will appear shortly").press("esc").sees("Main was stopped.", "▸1 Exercise")
	close(stuck)
	d.press("q").wait()
}

func TestPlainRunMain(t *testing.T) {
	f, env := newFolder(t)
	n := 0
	out := typing(t, func(in io.Reader, out io.Writer) error {
		return Run(t.Context(), Options{
			Folder: f, Grader: &fakeGrader{}, Env: env, In: in, Out: out, Plain: true, RunMain: fakeMain(&n),
		})
	}, "run", "open predict-tasks", "run", "open "+countsID, "run", "step", "back", "output", "check", "output")
	for _, want := range []string{
		"No exercise is open.", "This file has no Main to run.", "Main is running.\nrun 1\n",
		"> back\nEntry 116 of 117", "> output\nrun 1\n", "> output\nNo output.",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("%q is not in\n%s", want, out)
		}
	}
}
