package tui

import (
	"cmp"
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// workbench shows a subject in panes, with a prompt below them. The screens of exercises, projects, recordings and
// samples are built on it.
type workbench struct {
	basicScreen
	arrangement
	subject subject.Subject
	// ctx ends when the workbench is closed.
	ctx    context.Context
	cancel context.CancelFunc
	// back leaves the workbench. It is nil if there is nothing to go back to.
	back func()

	// Run is the run that the panes show: recorded, or the run of the prompt or of a cluster.
	*runview.Run
	recorded *runview.Run // the subject's own run
	job      *job         // nil unless a program is running for the panes
	choosing bool         // letters answer the question of the finale

	prompt     promptDock
	conn       *connection
	quiz       quiz
	inspectors inspectors
	clojure    *translation // of the source
}

func newWorkbench(u *window, s subject.Subject, t func(a arrangement, w, h int) tiling) *workbench {
	b := &workbench{basicScreen: basicScreen{u}, subject: s, Run: s.Recorded(), recorded: s.Recorded()}
	b.ctx, b.cancel = context.WithCancel(u.jobs.ctx)
	panes := slices.DeleteFunc(s.Panes(), func(p pane.Pane) bool { return p.ID == pane.Cluster })
	b.arrangement = arrangement{panes: panes, focus: panes[0].ID, shown: map[pane.ID]int{}, tiling: t}
	b.prompt.bench, b.quiz.bench, b.inspectors.bench, b.conn = b, b, b, newConnection(b)
	return b
}

// addClusterPane shows the subject's Cluster pane, if it has one.
func (b *workbench) addClusterPane() { b.panes = b.subject.Panes() }

func (b *workbench) title() string { return b.subject.Title() }

func (b *workbench) keys() keymap {
	return slices.Concat(under("Panes", b.paneKeys()...),
		under(stepperSection, append(b.stepperKeys(), b.paceKeys()...)...),
		under("Predicting output", b.quiz.keys()...), under("Prompt", b.prompt.keys()...),
		under("Fault injection", b.faultKeys()...), under("Comparing runs", b.futuresKeys()...))
}

func (b *workbench) scope() scope.Set {
	switch {
	case b.prompt.isFocused():
		return scope.Repl
	case b.quiz.prediction != nil:
		return b.quiz.scope()
	}
	s := cmp.Or(b.find(b.focus).Keys, scope.OtherPane) | b.subject.Keys() | scope.Stepper | scope.Screen
	if b.Kind == runview.Cluster {
		s |= scope.RealData
	}
	if b.choosing {
		s |= scope.Choice
	}
	return s
}

func (b *workbench) typing() func(tea.Msg) tea.Cmd {
	switch {
	case b.prompt.isFocused():
		return func(msg tea.Msg) tea.Cmd {
			b.ui.notice = ""
			return b.prompt.live.pane.Update(msg)
		}
	case b.quiz.prediction != nil:
		return b.ui.typeInto(b.quiz.answer, func() { b.ui.notice = "" })
	}
	return nil
}

func (b *workbench) update(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case clickMsg:
		return b.click(msg)
	case wheelMsg:
		if p, ok := b.paneAt(msg.x, msg.y); ok {
			if !b.inspectors.move(p.id, msg.lines) {
				b.scrollOf(p.id).By(msg.lines)
			}
		} else if b.prompt.live != nil {
			b.prompt.live.pane.Scroll(-msg.lines)
		}
	case playMsg:
		return b.playOn(msg.seq)
	case *prompt.Offer:
		if b.prompt.isFocused() {
			return b.prompt.live.pane.Update(msg)
		}
	}
	return nil
}

func (b *workbench) arrange(msg tea.Msg) tea.Cmd {
	b.prompt.arrange()
	return b.arrangePanes(msg)
}

// arrangePanes is the part of arrange that follows the layout.
func (b *workbench) arrangePanes(msg tea.Msg) tea.Cmd {
	watch := b.conn.follow()
	b.noRun = b.nothingRecorded() != ""
	notes := b.subject.Annotate(b.Run, b.focus)
	focus := b.focus
	if b.prompt.isFocused() {
		focus = ""
	}
	b.ui.display.Focus = focus
	b.Partitions.Selection.Focused, b.PStates.Selection.Focused = focus == pane.Partitions, focus == pane.PStates
	b.Journal.Focused = focus == pane.Journal
	b.Partitions.CanSkip, b.Partitions.KeyName = b.Again != nil && b.job == nil && focus != "", b.Source.KeyName
	b.Partitions.Placement = nil
	if notes.Placement {
		b.Partitions.Placement = b.Source
	}
	b.Text.Notes = b.lineCosts()
	for line, texts := range notes.Notes {
		b.Text.Notes[line] = append(texts, b.Text.Notes[line]...)
	}
	frames := 0
	if b.sees(pane.Partitions) {
		frames = maxFrames
	}
	if b.Playing != 0 {
		frames = min(frames, int(b.ui.pace().interval/frameTime))
	}
	return tea.Batch(watch, b.inspectors.arrange(), b.ui.fly(b.Run, msg, frames), b.translateSource())
}

// interrupt stops the prompt's code. An open prompt offers ctrl+c for that even if it does not have the focus.
func (b *workbench) interrupt() bool { return b.promptRows > 1 && b.prompt.live.pane.StopRunning() }

func (b *workbench) close() {
	b.stopJob()
	b.cancel()
	if l := b.prompt.live; l != nil {
		l.bench = nil
		if l != b.ui.live {
			l.pane.Close()
		}
	}
}

func (b *workbench) layout() frame { return layout(b.ui.w, b.ui.h, b.arrangement) }

// sees reports whether the given pane is visible.
func (b *workbench) sees(id pane.ID) bool {
	return !b.ui.tooSmall() && slices.ContainsFunc(b.layout().panes, func(p placed) bool { return p.id == id })
}

// turnTo focuses a pane and puts it on top of those that share its place.
func (b *workbench) turnTo(id pane.ID) {
	if !b.has(id) {
		return
	}
	if id == pane.Verdict && b.Kind == runview.Live {
		b.show(b.recorded)
		b.prompt.mode = promptClosed
	}
	b.focus = id
	b.raise(id)
}

// raise puts a pane on top of those that share its place, unless one of them has the focus.
func (b *workbench) raise(id pane.ID) {
	b.turns++
	b.shown[id] = b.turns
}

// showSource focuses the program. Of one without modules only the journal has more to show.
func (b *workbench) showSource() {
	if len(b.Travel.Modules) == 0 {
		b.turnTo(pane.Journal)
	}
	b.turnTo(pane.Source)
}

// cycle focuses the pane d further on.
func (b *workbench) cycle(d int) {
	i := slices.Index(b.paneIDs(), b.focus)
	b.turnTo(b.panes[(i+d+len(b.panes))%len(b.panes)].ID)
}

// show puts a run into the panes.
func (b *workbench) show(r *runview.Run) {
	if b.Run != r {
		b.Playing = 0
		b.Run = r
	}
}

// showRecorded shows the subject's run after it has been replaced.
func (b *workbench) showRecorded() {
	b.show(b.recorded)
	b.quiz.prediction, b.below, b.asking = nil, 0, false
}

// markLine shows and marks a position in the Source pane.
func (b *workbench) markLine(at string) {
	b.ShowLine(at)
	b.turnTo(pane.Source)
}

// leave leaves the innermost of what the learner is in on the workbench.
func (b *workbench) leave() {
	switch {
	case b.job != nil && b.job.enough != nil:
		b.job.end(b.job.enough)
		b.job.enough = nil
		b.ui.notice = "Stopping Main. The run so far will appear shortly."
	case b.stopJob():
		b.ui.notice = "Main was stopped."
	case b.inspectors.returns():
		b.inspectors.of(b.focus).Do(browse.Back)
	case b.Journal.Filter != "":
		b.Journal.Filter = ""
	case b.zoom:
		b.zoom = false
	case b.prompt.mode == promptStepping:
		b.prompt.focus()
	default:
		b.back()
	}
}
