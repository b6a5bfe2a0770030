package tui

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// job is a program that runs for the panes. The user can stop it with esc.
type job struct {
	end context.CancelCauseFunc
	// enough is the cause that ends the program and has it show what it did; nil when that cannot be.
	enough error
}

// startJob replaces the workbench's job. The result of the work is dropped if the job has been stopped.
func (b *workbench) startJob(work func(ctx context.Context) applyMsg) tea.Cmd {
	b.stopJob()
	ctx, end := context.WithCancelCause(b.ctx)
	j := &job{end: end}
	b.job = j
	return b.ui.background(func(context.Context) applyMsg {
		defer end(nil)
		apply := work(ctx)
		return func() tea.Cmd {
			if b.job != j {
				return nil
			}
			b.job, b.ui.notice = nil, ""
			return apply()
		}
	})
}

// stopJob cancels the job and reports whether there was one.
func (b *workbench) stopJob() bool {
	if b.job == nil {
		return false
	}
	b.job.end(nil)
	b.job = nil
	return true
}

// runProgram runs the subject's program as a job, and passes the result to show unless the program could not run.
// stopped is set if the user ended it early.
func (b *workbench) runProgram(run subject.Runner, show func(ran Ran, stopped bool)) tea.Cmd {
	cmd := b.startJob(func(ctx context.Context) applyMsg {
		ran, err := b.subject.Run(ctx, run)
		stopped := ctx.Err() != nil
		switch {
		case stopped && (err != nil || ran.Output == "" && len(ran.Journal) == 0):
			return b.ui.notify("Main was stopped before it did anything.")
		case err != nil:
			return b.ui.notify("Could not run Main: " + draw.OneLine(err.Error()))
		}
		return func() tea.Cmd { show(ran, stopped); return nil }
	})
	b.job.enough = b.ui.set.enough
	b.ui.notice = draw.BusyGlyph + " Main is running. Press esc to stop it."
	return cmd
}

// storeMain makes a run of Main the recorded run, and shows it.
func (b *workbench) storeMain(ran Ran) {
	b.subject.Store(ran)
	b.showRecorded()
}

// showOutput shows what Main printed.
func (b *workbench) showOutput(stopped bool) {
	b.ui.notice = "Main finished. Press x to rerun, o for journal entries, or 1 for the task."
	if stopped {
		b.ui.notice = "Main was stopped; this is the run so far. Press x to rerun, or o for the journal."
	} else if b.Failed {
		b.ui.notice = "Main finished with an error. Press x to rerun, or o for journal entries."
	}
	b.Partitions.Summarize(b.Travel)
	b.Journal.ShowOutput = true
	b.turnTo(pane.Journal)
}
