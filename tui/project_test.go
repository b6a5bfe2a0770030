package tui

import (
	"context"
	"io"
	"io/fs"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/charmbracelet/colorprofile"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/overview"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// fakeProject prints its own text. The review of the text "slow" ends only when it is cancelled.
type fakeProject struct {
	text      atomic.Value
	cancelled atomic.Bool
}

func (f *fakeProject) options(in io.Reader, out io.Writer) WorkbenchOptions {
	text := func() string { return f.text.Load().(string) }
	balance := func(n int64) []*journal.Entry {
		return tuitest.Journal(2, journal.Entry{Kind: journal.Write, Object: "$$p", Path: []any{"ana"}, New: n, At: "a.go:1:1"})
	}
	return WorkbenchOptions{In: in, Out: out, Env: []string{"TERM=xterm"}, NoMotion: true, Project: Project{
		File: "a.go",
		Read: func() ([]exercises.File, error) {
			if text() == "deleted" {
				return nil, &fs.PathError{Op: "stat", Path: "a.go", Err: fs.ErrNotExist}
			}
			return []exercises.File{{Name: "a.go", Text: []byte(text())}}, nil
		},
		Run: func(context.Context) (Ran, error) { return Ran{Output: "ran " + text(), Journal: balance(60)}, nil },
		Cost: func(context.Context) *cost.Report {
			return &cost.Report{Operations: []cost.Operation{{Name: "*deposits", Counts: cost.Counts{Hops: 3}}}}
		},
		Overview: func(context.Context) ([]*overview.Module, error) {
			if text() == "deleted" {
				return nil, fs.ErrNotExist
			}
			return []*overview.Module{{Name: text()}}, nil
		},
		Review: func(ctx context.Context, progress func(string, *review.Report)) (*review.Report, error) {
			if text() == "slow" {
				progress("races", &review.Report{Findings: []review.Finding{{Code: "race", Level: review.Error}}})
				<-ctx.Done()
				f.cancelled.Store(true)
				return nil, ctx.Err()
			}
			return &review.Report{
				Findings: []review.Finding{{
					Code: "not-idempotent", Level: review.Error, At: "a.go:1:1", Text: "ana has 120\x1b[2J.", Remedy: "Use an ID.",
					Lesson: "at-least-once", Replay: &review.Replay{GotLabel: "after a crash", WantLabel: "without the fault"},
				}},
				NotChecked: []review.Gap{{Text: "Refunds never ran."}},
			}, nil
		},
		Replay: func(_ context.Context, _ int, f review.Finding) (*FindingRuns, error) {
			return &FindingRuns{Finding: f, Got: balance(120), Want: balance(60)}, nil
		},
	}}
}

func TestWorkbench(t *testing.T) {
	t.Parallel()
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		f, d := &fakeProject{}, newDriver(t, size[0], size[1])
		f.text.Store("slow")
		d.run(func(ctx context.Context, in io.Reader, out io.Writer) error {
			o := f.options(in, out)
			o.Width, o.Height, o.Profile = d.w, d.h, colorprofile.NoTTY
			return Workbench(ctx, o)
		})
		d.sees("reviewing · races", "1. error: race").press("1").sees("ran slow").press("4").sees("60").press("9").sees("*deposits")
		f.text.Store("deposit()")
		d.press("2").sees("1. error: not-idempotent", "a.go:1:1  deposit()", "Use an ID.", "Refunds never ran.")
		if before, _, _ := strings.Cut(d.screen(), "1. error"); strings.Contains(before, "error found") {
			t.Errorf("the summary precedes the finding:\n%s", before)
		}
		if !d.poll(f.cancelled.Load) {
			t.Error("the save did not cancel the review")
		}
		d.press("l").sees("Lesson at-least-once").press("esc", "enter")
		d.sees("Compare runs", "without the fault", "after a crash", "\"ana\": 60")
		d.press("s").sees("This is the run after a crash").press("F").sees("Compare runs")
		f.text.Store("deleted")
		d.sees("not reviewed").press("2").sees("a.go does not exist")
		f.text.Store("deposit()")
		d.sees("1. error: not-idempotent", "//review:accept not-idempotent")
		d.press("O").sees("Overview of module deposit()")
		f.text.Store("withdraw()")
		d.sees("Overview of module withdraw()")
		f.text.Store("deleted")
		d.sees("There is no overview: file does not exist")
	}
}

// A project has no exercise, course or folder, so no action may depend on one.
func TestWorkbenchKeys(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	f := &fakeProject{}
	f.text.Store("deposit()")
	o := f.options(nil, nil)
	files, _ := o.Read()
	stages := []subject.Results{{}}
	o.Examine(t.Context(), func(r subject.Results) bool { stages = append(stages, r); return true })
	for _, r := range []subject.Results{stages[0], stages[len(stages)-1]} {
		for _, p := range subject.NewProject(o.Project, files, nil).Panes() {
			open := func() *model {
				m := newModel(newSettings(o.Env, "vi", true, false), &jobs{ctx: t.Context()})
				s := newProjectScreen(m.window, subject.NewProject(o.Project, files, nil))
				m.open(s)
				if s.examine(); r.Ran != nil {
					s.showResults(r)
				}
				s.turnTo(p.ID)
				return m
			}
			first := open()
			for i, a := range first.keys.in(first.scope()) {
				m := open()
				m.do(m.keys.in(m.scope())[i])
				m.refresh(nil)
				if strings.Count(m.content, "\n")+1 != m.h {
					t.Errorf("after %s in %s, the screen has the wrong height", a.id, p.ID)
				}
			}
		}
	}
}

func TestPlainWorkbench(t *testing.T) {
	f := &fakeProject{}
	f.text.Store("slow")
	got := typing(t, func(in io.Reader, out io.Writer) error {
		o := f.options(in, out)
		slowReview := o.Review
		o.Plain, o.Review = true, func(ctx context.Context, _ func(string, *review.Report)) (*review.Report, error) {
			return slowReview(ctx, func(string, *review.Report) { f.text.Store("deposit()") })
		}
		return Workbench(t.Context(), o)
	}, "cost", "finding 2", "finding 1", "future", "quit")
	for _, want := range []string{
		"ran slow", "ran deposit()", "1. error: not-idempotent", "At a.go:1:1: deposit()", "Use an ID.", "Refunds never ran.",
		"*deposits: hops 3", "no such finding", "60 in the original run, and 120", "This is the run without the fault",
	} {
		if !strings.Contains(got, want) || strings.Contains(got, "\x1b") {
			t.Fatalf("want %q and no escape sequence in\n%s", want, got)
		}
	}
}

func TestPlainWorkbenchReportsDeletion(t *testing.T) {
	t.Parallel()
	f := &fakeProject{}
	f.text.Store("slow")
	got := typing(t, func(in io.Reader, out io.Writer) error {
		o := f.options(in, out)
		slowReview := o.Review
		o.Plain, o.Review = true, func(ctx context.Context, _ func(string, *review.Report)) (*review.Report, error) {
			return slowReview(ctx, func(string, *review.Report) { f.text.Store("deleted") })
		}
		return Workbench(t.Context(), o)
	}, "check", "quit")
	if strings.Count(got, "a.go does not exist; restore it") != 2 {
		t.Errorf("want the advice after the deletion and after check:\n%s", got)
	}
}

func TestWorkbenchOpensFindingAtItsLine(t *testing.T) {
	entries := make([]journal.Entry, 80)
	for i := range entries {
		entries[i] = journal.Entry{Kind: journal.Write, Object: "$$p", Path: []any{"ana"}, New: int64(i)}
	}
	entries[50].At = "a.go:7:1"
	entries[60].At, entries[60].Path = "a.go:7:1", []any{"bob"}
	f := FindingRuns{
		Finding: review.Finding{At: "a.go:7:1", Place: `$$p["ana"]`, Replay: &review.Replay{}},
		Got:     tuitest.Journal(4, entries...), Want: tuitest.Journal(1, entries...),
	}
	for _, width := range []int{80, 120} {
		v := stepper.NewFaultRunsView(f.Comparison())
		v.Render(width, 24)
		if n := v.SelectedPosition(); n == 0 || f.Got[n-1].New != entries[50].New {
			t.Errorf("at width %d, the comparison opens at entry %d", width, n)
		}
	}
}

func TestWorkbenchHelpOmitsTheCourse(t *testing.T) {
	p := places(t)["project Verdict"]
	help := strings.ToLower(tuitest.PlainLines(helpLines(p.keymap, p.scope, 200)))
	for _, word := range []string{"exercise", "your progress", "grade", "not started"} {
		if strings.Contains(help, word) {
			t.Errorf("the help mentions %q:\n%s", word, help)
		}
	}
}
