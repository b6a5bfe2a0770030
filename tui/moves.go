package tui

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// move moves d lines, rows, checks or entries, whatever has the focus.
func (m *model) move(d int) {
	switch {
	case m.over != nil:
		m.over.by(d)
	case m.screen == homeScreen:
		m.home.cursor += d
		m.home.bound(m)
	case m.screen == lessonScreen && m.filter != nil:
		m.lesson.nextWord(d, m.pageBody())
	case m.screen == lessonScreen:
		m.lesson.by(d)
	default:
		m.bench.move(d, m.bench.focus, m.try())
	}
}

// try is the grading of the exercise that is shown, nil without one.
func (m *model) try() *attempt {
	if m.bench == nil || m.bench.exercise == nil {
		return nil
	}
	return m.attempt(m.bench.exercise)
}

// move moves in a pane.
func (b *bench) move(d int, id paneID, a *attempt) {
	switch id {
	case verdictPane:
		if b.project != nil {
			b.review.move(d, len(b.project.items()))
			b.showLine(b.selectedItem().At)
			return
		}
		b.verdict.move(d, a)
		if b.Kind == runview.Graded {
			b.followCheck(a, false)
		}
	case costPane:
		b.cost.move(d)
	case journalPane:
		if b.Journal.ShowOutput {
			b.Journal.OutputScroll.By(d)
			return
		}
		b.Playing = 0
		b.GoTo(b.Journal.Step(b.Travel.Visible, b.Travel.Pos, d))
	case partitionsPane:
		b.Partitions.Selection.Move(d)
	case pstatesPane:
		b.PStates.Selection.Move(d)
	default:
		b.scrollOf(id).By(d)
	}
}

// scrollOf is how far a pane is scrolled.
func (b *bench) scrollOf(id paneID) *draw.Scroll {
	if id == verdictPane && b.project != nil {
		return &b.review.Scroll
	}
	return map[paneID]*draw.Scroll{
		taskPane: &b.task.Scroll, verdictPane: &b.verdict.Scroll, partitionsPane: &b.Partitions.Scroll,
		pstatesPane: &b.PStates.Scroll, journalPane: b.Journal.ActiveScroll(), sourcePane: &b.Text.Scroll,
		clusterPane: &b.cluster.Scroll, costPane: &b.cost.Scroll,
	}[id]
}

// sideways scrolls the focused pane to the right.
func (b *bench) sideways(d int) {
	s := b.scrollOf(b.focus)
	s.Left = max(0, s.Left+min(d, s.Overflow))
}

// otherObject shows another depot or PState, or the other list of the journal pane.
func (b *bench) otherObject() {
	switch b.focus {
	case partitionsPane:
		b.Partitions.Object++
	case pstatesPane:
		b.PStates.Object++
	case journalPane:
		b.Journal.ShowOutput = !b.Journal.ShowOutput
	case clusterPane:
		b.showClusterData()
	}
}

// otherReason says why there is nothing else to show in the focused pane.
func (m *model) otherReason() string {
	b := m.bench
	mod := b.Travel.Module("")
	switch {
	case b.focus == journalPane, b.focus == clusterPane:
	case mod == nil:
		return "No module is running at this entry."
	case b.focus == partitionsPane && len(b.Partitions.VisibleDepots(mod, m.focused().w-2)) == len(mod.Depots):
		return "All depots are already shown."
	case b.focus == pstatesPane && len(stepper.PStateNames(mod)) < 2:
		return "There is no other PState."
	}
	return ""
}

// focused is the place of the focused pane.
func (m *model) focused() rect {
	for _, p := range layout(m.w, m.h, m.bench.arrangement).panes {
		if p.id == m.bench.focus {
			return p.inner()
		}
	}
	return rect{}
}

// page is how many lines of what has the focus are seen.
func (m *model) page() int {
	if m.over != nil || m.screen != benchScreen {
		return max(1, m.h-7)
	}
	return max(1, m.focused().h-1)
}

// checkReason says why the selected check leads nowhere.
func (m *model) checkReason() string {
	a := m.try()
	c := m.bench.verdict.selected(a)
	switch {
	case c == nil:
		return "No check is selected."
	case a.story().ByID(a.event(*c)) == nil && a.source.FileAt(c.position()).LineAt(c.position()) == 0:
		return "This check applies to the whole run. Panes 3 to 5 show what happened."
	}
	return ""
}

// followCheck makes the panes show the selected check of the graded run: its line, its entry and the wrong value. If
// the check has no entry, or if overview is set and no fault is involved, they summarize the run.
func (b *bench) followCheck(a *attempt, overview bool) {
	var c checks
	if selected := b.verdict.selected(a); selected != nil && selected.Status != grade.Passed {
		c = *selected
	}
	e := a.story().ByID(a.event(c))
	b.Playing = 0
	if e != nil && (!overview || c.Faults != "") {
		b.GoTo(int(e.ID))
	} else {
		b.Travel.GoToEnd()
		if a.status() == grade.Passed { // else the end is near what is wrong
			b.Travel.StartAtFirstPart()
		} else if c.Name != "" {
			later := a.verdict.Checks[slices.Index(a.verdict.Checks, c.Check)+1:]
			b.Travel.StartAtTest(c.Check, later, a.verdict.Labels)
		}
		b.Moved()
		b.Partitions.Summarize(b.Travel)
	}
	c.At = c.position()
	if e != nil {
		c.At = cmp.Or(c.At, e.At)
	}
	b.showLine(c.At)
	var labels grade.Labels
	if a.verdict != nil && b.verdict.cursor == 0 {
		labels = a.verdict.Labels
	}
	b.Travel.MarkWrong(labels)
}

// showLine marks a position in the Source pane and scrolls to it, without moving the focus.
func (b *bench) showLine(at string) {
	b.ShowFile(at)
	b.Text.Mark = b.Source.LineAt(at)
	if b.Text.Mark > 0 {
		const linesAbove = 4
		b.Text.Scroll = draw.Scroll{Top: max(0, b.Text.Mark-1-linesAbove)}
	}
}

// showCheck goes to the entry that the selected check is about, and shows what it did; without
// one it goes to the line.
func (m *model) showCheck() {
	b, a := m.bench, m.try()
	c := b.verdict.selected(a)
	b.Playing = 0
	e := a.story().ByID(a.event(*c))
	if e == nil {
		b.markLine(c.position())
		m.notice = "The check refers to this line. Press e to edit it, or 2 for the verdict."
		return
	}
	if b.Kind != runview.Graded {
		b.recordGraded(a)
	}
	b.followCheck(a, false)
	if a.source.LineOf(e) > 0 {
		b.Text.Mark = 0
	}
	b.turnTo(paneOf(e))
	m.notice = "The check refers to this entry. Press ← or → to step, or 2 for the verdict."
}

// paneOf is the pane that shows what an entry did.
func paneOf(e *journal.Entry) paneID {
	switch e.Kind {
	case journal.Write:
		return pstatesPane
	case journal.Error:
		return journalPane
	case journal.Branch, journal.Stop, journal.Unchanged:
		return sourcePane
	}
	return partitionsPane
}

func (m *model) lastReason(i int) string {
	if m.course.after(i, m.progress) < 0 {
		return "You have passed or skipped every exercise. Press b to return to the chapters."
	}
	return ""
}

func firstReason(i int) string {
	if i == 0 {
		return "Already at the start of the course."
	}
	return ""
}

func (m *model) editorReason() string {
	if len(m.set.editor.args) == 0 {
		return "No editor found. Set $EDITOR, or open the file yourself: press y in the Exercise pane to copy its path."
	}
	return ""
}

// pageDown moves a page on.
func (m *model) pageDown() {
	if m.over == nil && m.screen == lessonScreen {
		m.lesson.turn(m.pageBody().w)
		return
	}
	m.move(m.page())
}

func (m *model) lessonWidest() int { return max(0, m.lesson.widest(m.pageBody().w)) }

// copied is what y copies, and what that is called.
func (m *model) copied() (what, text string) {
	switch m.screen {
	case lessonScreen:
		return "the title", m.lesson.lesson.Title
	case homeScreen:
		r, ok := m.home.selected(m.course)
		switch {
		case !ok:
			return "", ""
		case r.item < 0:
			return "the title", m.course.chapters[r.chapter].Title
		case m.course.items[r.item].exercise != nil:
			return "the path", m.shop.f.File(m.course.items[r.item].exercise)
		}
		return "the title", m.course.items[r.item].title()
	}
	return m.bench.copied(m.try())
}

func (b *bench) copied(a *attempt) (what, text string) {
	e := b.Travel.Current()
	switch b.focus {
	case taskPane:
		return "the path", b.file
	case verdictPane:
		if b.project != nil {
			it := b.selectedItem()
			return "the finding", strings.TrimSpace(it.At + "\n" + it.body())
		}
		return "the finding", finding(b.verdict.selected(a))
	case costPane:
		if b.project != nil {
			a = &attempt{cost: b.project.cost}
		}
		if a.cost != nil {
			return "the cost report", strings.Join(CostLines(a.cost, func(at string) string { return at }, true), "\n")
		}
	case sourcePane:
		if s := b.Source.TextOf(e); s != "" {
			return "the statement", e.At + "  " + s
		}
	case pstatesPane:
		if m := b.Travel.Module(""); m != nil && e != nil {
			if names := stepper.PStateNames(m); len(names) > 0 {
				p := m.PStates[names[b.PStates.Object%len(names)]]
				return "the contents of task " + strconv.Itoa(e.Task), valueview.Format(p.Tasks[e.Task])
			}
		}
	case clusterPane:
		if happened := b.cluster.History(); len(happened) > 0 {
			return "the latest event", happened[0].Text
		}
	default:
		if e != nil {
			return "the entry", fmt.Sprintf("%s: %s", b.Travel.Status(), b.Travel.Visible.Describe(e))
		}
	}
	return "", ""
}

// finding is a check as text.
func finding(c *checks) string {
	if c == nil {
		return ""
	}
	s := c.Name
	if c.Status == grade.Passed {
		return s
	}
	for _, part := range [][2]string{{"want ", c.Want}, {"got ", c.Got}, {"", c.Finding}, {"", c.History}, {"", c.At}} {
		if part[1] != "" {
			s += "\n" + part[0] + part[1]
		}
	}
	return s
}
