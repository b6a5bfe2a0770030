package tui

import (
	"bytes"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
)

// How the learner gets from screen to screen, and what saves and verdicts do to them.

// openAtStart does what has waited for the first frame.
func (m *model) openAtStart() tea.Cmd {
	m.warnAboutSharing(m.progress)
	if len(m.progress.notes) > 0 {
		m.lay(notesOverlay(m.progress.notes))
	}
	if m.screen == benchScreen {
		return tea.Batch(m.readFile(m.bench.exercise, ""), m.findCluster(false))
	}
	return nil
}

// openItem shows a lesson or an exercise.
func (m *model) openItem(i int) tea.Cmd {
	if i < 0 || i >= len(m.course.items) {
		return nil
	}
	it := m.course.items[i]
	m.filter = nil
	m.leaveBench()
	if it.exercise == nil {
		found := ""
		if m.screen == homeScreen {
			found = m.home.filter
		}
		m.screen, m.bench = lessonScreen, nil
		m.lesson = lessonView{md: m.lesson.md, item: i, lesson: it.lesson.On(m.course.route), list: found}
		m.notice = m.lesson.samples.load(m.shop.f, m.lesson.lesson)
		m.lesson.look(found, m.pageBody())
		if len(m.lesson.words.Matches) == 0 {
			m.lesson.words = markdown.Search{} // it is in the title
		}
		return m.keepPlace(i)
	}
	m.showBench(i)
	return tea.Batch(m.keepPlace(i), m.readFile(it.exercise, ""), m.findCluster(false))
}

// showBench shows an exercise with what is known of it.
func (m *model) showBench(i int) {
	e := m.course.items[i].exercise
	m.screen = benchScreen
	m.bench = newBench(e.Title, panesWith(e, m.hasCluster || isOnCluster(e)))
	m.bench.deploys = isOnCluster(e)
	m.bench.exercise, m.bench.item, m.bench.file = e, i, m.shop.f.File(e)
	m.bench.task.md.SetBackticks(m.set.plainCode)
	if a := m.attempt(e); a.status() != "" {
		m.bench.take(a)
	}
}

// leaveBench stops what runs for the workbench only.
func (m *model) leaveBench() {
	if m.bench != nil {
		m.bench.stopMain()
		m.closeSample()
	}
}

func (m *model) goHome() {
	m.leaveBench()
	at := m.course.next(m.progress)
	switch m.screen {
	case lessonScreen:
		at = m.lesson.item
	case benchScreen:
		at = m.bench.item
	}
	found := ""
	if m.screen == lessonScreen {
		found = m.lesson.list
	}
	m.screen, m.bench, m.filter = homeScreen, nil, nil
	m.home.turnTo(m.course, at)
	if found != "" {
		m.findAgain(found, at)
	} else {
		m.home.begun = nil
	}
	if m.course.over(m.progress) {
		m.notice = "Course complete: you have passed or skipped every exercise. Press n for a summary."
	}
}

// findAgain shows what was found in the chapters, as it was when one of it was opened.
func (m *model) findAgain(word string, at int) {
	m.home.setFilter(m.course, word)
	for i, r := range m.home.rows(m.course) {
		if r.item == at {
			m.home.cursor = i
		}
	}
}

// leave leaves the innermost of what the learner is in on the workbench.
func (m *model) leave() {
	switch b := m.bench; {
	case b.enough != nil:
		b.enough()
		b.enough = nil
		m.notice = "Stopping Main. The run so far will appear shortly."
	case b.stopMain():
		m.notice = "Main was stopped."
	case b.Journal.Filter != "":
		b.Journal.Filter = ""
	case b.zoom:
		b.zoom = false
	case b.promptMode == promptStepping:
		m.focusPrompt()
	case b.teaches:
		b.turnTo(taskPane)
	default:
		m.goHome()
	}
}

// keepFilter ends the typing of a filter.
func (m *model) keepFilter() {
	m.filter = nil
	if m.over == nil && m.screen == homeScreen && len(m.home.rows(m.course)) == 0 && len(namesWith(m.home.filter)) > 0 {
		m.openNames(m.home.filter)
	}
}

// dropFilter shows everything again.
func (m *model) dropFilter() {
	if m.over != nil {
		m.over.find("")
		return
	}
	if from := m.home.begun; m.screen == homeScreen && from != nil {
		m.home.begun = nil
		m.home.setFilter(m.course, "")
		m.screen, m.lesson = lessonScreen, *from
		return
	}
	if m.screen == homeScreen {
		r, ok := m.home.selected(m.course)
		m.home.setFilter(m.course, "")
		if ok && r.item >= 0 {
			m.home.turnTo(m.course, r.item)
		}
		m.home.bound(m)
		return
	}
	if m.screen == lessonScreen {
		m.lesson.words = markdown.Search{}
		return
	}
	if m.bench != nil {
		m.bench.Journal.Filter = ""
	}
}

// findInAll looks for a word in all lessons and exercises; without one it is typed there. Dropping it leads back to the
// lesson.
func (m *model) findInAll() {
	m.closeSample()
	word := m.lesson.words.Word
	at := m.lesson.item
	m.lesson.list = ""
	from := m.lesson
	from.words = markdown.Search{}
	m.goHome()
	m.home.begun = &from
	if word == "" {
		m.filter = &draw.Input{}
		return
	}
	m.findAgain(word, at)
	m.home.bound(m)
}

// opened takes the file of an exercise that was opened, reset, or is to be checked.
func (m *model) opened(msg fileMsg) tea.Cmd {
	a := m.attempt(msg.exercise)
	if msg.say != "" {
		m.notice = msg.say
	}
	if msg.err != nil {
		a.missing(msg.err)
		m.take(msg.exercise, a)
		return nil
	}
	if a.outdated(msg.text, msg.at) {
		return m.readFile(msg.exercise, "")
	}
	return m.gradeOnce(msg.exercise, msg.text)
}

// gradeOnce grades a text unless that is done, or being done.
func (m *model) gradeOnce(e *exercises.Exercise, text []byte) tea.Cmd {
	a := m.attempt(e)
	if b := m.bench; b != nil && b.exercise == e && !b.ran.of(text, a.beside) {
		b.ran = nil
	}
	if a.grading && bytes.Equal(a.text, text) {
		return nil
	}
	if !a.grading && a.done != nil && bytes.Equal(a.done, text) {
		return m.gradeOnCluster(e)
	}
	return m.grade(e, text)
}

// saved takes a file that was saved. The verdict comes into view when the task was read just now, or
// what Main printed before the save; otherwise the learner keeps looking at what they look at. A reset is
// a save, too, and moves nothing.
func (m *model) saved(e *exercises.Exercise, text []byte) tea.Cmd {
	b, start := m.bench, m.isStart(e, text)
	if b != nil && b.exercise == e && !start {
		late := b.ran.of(text, m.attempt(e).beside) // Main was faster than the news of the save
		if b.Kind == runview.Live {
			b.raise(verdictPane)
		} else if b.focus == taskPane || b.Kind == runview.Main && !late {
			b.turnTo(verdictPane)
		} else if b.shown[taskPane] >= max(b.shown[clusterPane], b.shown[costPane]) {
			b.raise(verdictPane)
		}
	}
	if !bytes.Equal(m.attempt(e).text, text) {
		m.notice = ""
	}
	if b != nil && b.exercise == e && !start {
		return tea.Batch(m.moveTo(b.item), m.gradeOnce(e, text))
	}
	return m.gradeOnce(e, text)
}

// isStart reports whether a text is what the exercise begins with.
func (m *model) isStart(e *exercises.Exercise, text []byte) bool {
	start := e.Start
	if own, ok := m.progress.start[e.ID]; ok {
		start = own
	}
	return bytes.Equal(text, start)
}

// edited takes what the editor left. Mostly the save was noticed before.
func (m *model) edited(msg editedMsg) tea.Cmd {
	m.notice = msg.say
	switch {
	case msg.err != nil:
		return m.opened(msg.fileMsg)
	case bytes.Equal(m.attempt(msg.exercise).text, msg.text):
		return nil
	}
	return m.saved(msg.exercise, msg.text)
}

// graded takes a verdict, unless a later save is being graded.
func (m *model) graded(msg gradedMsg) {
	a := m.attempt(msg.exercise)
	m.update(msg.progress)
	if msg.seq != a.seq {
		return
	}
	before := a.verdict
	a.finish(msg.verdict, msg.err)
	a.beside = msg.beside
	a.untouched = m.isStart(msg.exercise, a.done) && len(a.beside) == 0 && msg.exercise.Commands == ""
	byItself := a.byItself
	defer func() { a.byItself = false }()
	if byItself && a.sameAs(before) {
		return
	}
	m.take(msg.exercise, a)
	if byItself && m.notice == "" && m.bench.focus == taskPane && !m.sees(verdictPane) && !m.atPrompt() {
		m.notice = statusSign(a.status()).glyph + " " + statusSign(a.status()).word + ". Press 2 for the verdict."
	}
	if m.notice == "" && a.sameAs(before) {
		m.notice = "Graded again: the verdict has not changed."
	}
}

// take shows a verdict where its exercise is shown, and tells of it elsewhere.
func (m *model) take(e *exercises.Exercise, a *attempt) {
	b := m.bench
	if b == nil || b.exercise != e {
		m.notice = e.Title + ": " + statusSign(a.status()).glyph + " " + statusSign(a.status()).word
		return
	}
	if b.ran == nil {
		restore := b.keepLive()
		b.take(a)
		restore()
	} else {
		b.verdict = verdictView{}
	}
	switch {
	case a.status() == grade.Passed:
		if m.over != nil && m.over.kind == onHints {
			m.over = nil // they have done what they are for
		}
		m.notice = "✓ passed. " + m.goOn()
		if m.scope()&onBench == 0 { // where keys go elsewhere
			m.notice = "✓ passed. Press esc to close this view. " + m.goOn()
		}
	case m.atPrompt(): // the header has the verdict, and the key 2 would be typed
	case a.untouched && m.notice != "": // after a reset, the notice explains how to undo it
	case b.focus != verdictPane && b.focus != taskPane:
		m.notice = statusSign(a.status()).glyph + " " + statusSign(a.status()).word + ". Press 2 for the verdict."
	}
}

// update takes a reading of the progress, unless there is a later one.
func (m *model) update(p *progress) {
	m.warnAboutSharing(p)
	if p == nil || p.seq < m.progress.seq {
		return
	}
	p.place = m.progress.place
	m.progress = p
	if m.course.route != p.route {
		m.course.route, m.course.texts = p.route, nil
		m.home.turnTo(m.course, m.course.next(p))
	}
	if len(p.notes) > 0 {
		m.lay(notesOverlay(p.notes))
	}
}

// changed takes what came of a change to the folder.
func (m *model) changed(msg changedMsg) tea.Cmd {
	if msg.err != nil {
		m.notice = draw.OneLine(msg.err.Error())
		return nil
	}
	m.update(msg.progress)
	return msg.after(m)
}

// goOn says how to go on from the exercise that is shown.
func (m *model) goOn() string {
	if m.bench.exercise == nil {
		return "Press n to continue."
	}
	switch n := m.course.after(m.bench.item, m.progress); {
	case n < 0 && m.course.allLessons(m.bench.item+1, len(m.course.items)):
		return "This was the last exercise. Press esc to return to the chapters."
	case n < 0:
		return "No exercises remain. Press esc to return to the chapters."
	case n < m.bench.item:
		return "Press n to return to an unfinished part of the course: " + m.course.items[n].title() + "."
	}
	return "Press n to continue."
}

// told says something when a change is made.
func told(say string) func(m *model) tea.Cmd {
	return func(m *model) tea.Cmd {
		m.notice = say
		return nil
	}
}

// reloaded says something and grades the file as it is now.
func reloaded(e *exercises.Exercise, say string) func(m *model) tea.Cmd {
	return func(m *model) tea.Cmd {
		return m.readFile(e, say)
	}
}
