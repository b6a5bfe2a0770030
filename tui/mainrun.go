package tui

import (
	"bytes"
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// mainRunner runs the Main of a file.
type mainRunner func(ctx context.Context, file string) (Ran, error)

// hasMain reports whether the learner's file has a Main, as it was saved last.
func (m *model) hasMain() bool {
	a := m.try()
	switch {
	case a == nil:
		return false
	case a.text == nil: // it was not read yet
		return exercises.HasMain(m.bench.exercise.Start, nil)
	}
	return exercises.HasMain(a.text, a.beside)
}

// mainSignature is what a program that can be run has.
const mainSignature = "func Main(ctx context.Context) error"

// inMain says that something can be done in a run of Main, which a graded run is not.
func (m *model) inMain(can string) string {
	if m.hasMain() {
		return "Press x to run Main, then " + can + " in that run."
	}
	return "Add a " + mainSignature + " and press x to run it, then " + can + " in that run."
}

// ranMsg: Main has ended.
type ranMsg struct {
	seq  int
	text []byte
	// beside are the other files of its package.
	beside []exercises.File
	ran    Ran
	err    error
	skip   []journal.Work // what was to be skipped
	// stopped says that it was ended, and that what it did is wanted.
	stopped bool
}

// of reports whether it is these files that ran.
func (r *ranMsg) of(text []byte, beside []exercises.File) bool {
	return r != nil && bytes.Equal(r.text, text) && slices.EqualFunc(r.beside, beside, exercises.File.Equal)
}

func (m *model) mainReason() string {
	switch {
	case !m.hasMain():
		return "This file has no Main to run. The file is graded when you save it. To use the x key, add " +
			"a " + mainSignature + "."
	case m.set.runMain == nil:
		return "Main cannot be run from here. In a shell, run: ramaworkshop run " + m.set.env.tilde(m.bench.file)
	}
	return ""
}

// startMain runs the Main of the file, with run. One that still runs is called off.
func (m *model) startMain(run mainRunner) tea.Cmd { return m.startRun(run, nil) }

// startRun runs the file, with run, which skips the records that fail.
func (m *model) startRun(run mainRunner, skip []journal.Work) tea.Cmd {
	b := m.bench
	b.stopMain()
	ctx, end := context.WithCancelCause(m.jobs.ctx)
	cancel, enough := func() { end(nil) }, m.set.enough
	m.runs++
	b.main, b.cancelMain, b.predicts = m.runs, cancel, false
	b.anew, b.injects, b.enough = false, false, nil
	if enough != nil {
		b.enough = func() { end(enough) }
	}
	m.notice = draw.BusyGlyph + " Main is running. Press esc to stop it."
	seq, e, file := m.runs, b.exercise, b.file
	return m.jobs.do(func(context.Context) tea.Msg {
		defer cancel()
		msg := ranMsg{seq: seq, skip: skip}
		if e != nil {
			msg.text, msg.err = m.shop.f.Read(e)
		}
		if e != nil && msg.err == nil {
			msg.beside, msg.err = m.shop.f.Beside(e)
		}
		if msg.err == nil {
			msg.ran, msg.err = run(ctx, file)
		}
		if msg.stopped = ctx.Err() != nil; msg.stopped && (enough == nil || context.Cause(ctx) != enough) {
			return nil
		}
		return msg
	})
}

// stopMain calls Main off and reports whether it ran.
func (b *bench) stopMain() bool {
	if b.main == 0 {
		return false
	}
	b.cancelMain()
	b.main, b.enough = 0, nil
	return true
}

// ranMain shows what Main printed; what happened in it can be stepped through.
func (m *model) ranMain(msg ranMsg) {
	b := m.bench
	if b == nil || b.main == 0 || b.main != msg.seq {
		return
	}
	b.main, b.enough = 0, nil
	if msg.stopped && (msg.err != nil || msg.ran.Output == "" && len(msg.ran.Journal) == 0) {
		m.notice = "Main was stopped before it did anything."
		return
	}
	if msg.err != nil {
		m.notice = "Could not run Main: " + draw.OneLine(msg.err.Error())
		return
	}
	if b.anew {
		m.showAnew(msg.ran)
		return
	}
	src := newSource(fileName, string(msg.text), msg.beside)
	if b.exercise == nil {
		b.versions.ran = msg.ran.Files
		src = rerunSource(b.Source, msg.ran)
	}
	b.record(stepper.NewTravel(msg.ran.Journal), src, msg.ran.FullOutput())
	if b.exercise != nil {
		b.Kind = runview.Main
	}
	b.Failed, b.ran = msg.ran.Wrong != "", &msg
	b.Again, b.Skipped = msg.ran.Again, msg.skip
	b.SetRepeat(msg.ran.Repeat)
	if len(b.Skipped) > 0 {
		m.tellSkip()
		return
	}
	if b.injects && !msg.stopped && b.Repeat != nil && len(b.Repeat.Chances) > 0 {
		m.notice = ""
		m.showFaultMenu()
		return
	}
	m.notice = "Main finished. Press x to rerun, o for journal entries, or 1 for the task."
	if msg.stopped {
		m.notice = "Main was stopped; this is the run so far. Press x to rerun, or o for the journal."
	}
	if b.predicts {
		err := b.startPredict()
		if err == nil {
			m.notice = predictHello
			return
		}
		m.notice = draw.Capitalize(err.Error()) + "."
		if b.Failed {
			m.notice = "Main failed before it printed anything, so there is nothing to predict."
		}
	}
	b.Partitions.Summarize(b.Travel)
	b.Journal.ShowOutput = true
	b.turnTo(journalPane)
}
