package tui

import (
	"net/url"
	"os"
	"strconv"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// render draws the window: exactly its height in lines, none wider than it.
func (m *model) render() []string {
	if m.w <= 0 || m.h <= 0 {
		return nil
	}
	if m.tooSmall() {
		return m.renderSmall()
	}
	m.cursor = nil
	var lines []string
	switch m.screen {
	case homeScreen:
		lines = m.renderHome()
	case lessonScreen:
		lines = m.renderLesson()
	case tourScreen:
		lines = m.renderTour()
	default:
		lines = m.renderBench()
	}
	lines = draw.Box(lines, m.w, m.h)
	if m.over != nil {
		m.cursor = nil
	}
	switch {
	case m.over != nil:
		over, r := m.over.Render(m.w, m.h)
		if m.filter != nil {
			typed := draw.Muted.Render("┌─ ") + m.filter.Render("find: ", r.w-26) + " "
			if o := m.over.outline; o != nil && o.Search != nil {
				typed += draw.Muted.Render("· "+o.Search.Status()) + " "
			}
			over[0] = draw.Fit(typed+draw.Muted.Render(draw.Rule(r.w-1-draw.Width(typed))+"┐"), r.w)
		}
		lines = lay(lines, over, r)
	case m.palette.open:
		over, r := m.palette.Render(m, m.w, m.h)
		lines = lay(lines, over, r)
	}
	lines[m.h-1] = draw.Fit(m.footer(), m.w)
	m.renderNotice(lines)
	return lines
}

// renderNotice puts what the program has to say above the keys, on as many lines as it needs.
func (m *model) renderNotice(lines []string) {
	if m.notice == "" || m.filter != nil || m.predicting() {
		return
	}
	say := draw.TruncateLines(draw.Wrap(m.notice, m.w-2), 3, m.w-2)
	end := m.h - 1
	if m.hasPanes() {
		end -= m.bench.promptRows
	}
	for i, l := range say {
		lines[end-len(say)+i] = draw.Fit(" "+draw.Notice.Render(l), m.w)
	}
}

// renderSmall says how large the window has to be.
func (m *model) renderSmall() []string {
	text := "Terminal too small: " + strconv.Itoa(m.w) + " × " + strconv.Itoa(m.h) + ". ramaworkshop requires at least " +
		strconv.Itoa(minWidth) + " × " + strconv.Itoa(minHeight) + ". Resize it, or press q to quit."
	return draw.Box(draw.Wrap(text, m.w), m.w, m.h)
}

// pageBody is the part of a screen of one text that the text is in.
func (m *model) pageBody() rect {
	if b := m.bench; b != nil && b.teaches {
		r := layout(m.w, m.h, b.arrangement).panes[0].inner()
		return rect{r.x + 1, r.y, r.w - 2, max(1, r.h)}
	}
	return rect{1, 2, m.w - 2, max(1, m.h-5)}
}

// sheet draws a screen of one text, which is scrolled as s says.
func (m *model) sheet(head string, body []string, s *draw.Scroll, strip string) []string {
	r := m.pageBody()
	lines := []string{draw.Fit(head, m.w), draw.Border.Render(draw.Rule(m.w))}
	var text []string
	for _, l := range draw.Box(body, r.w, r.h) {
		text = append(text, " "+l+" ")
	}
	lines = append(lines, s.AddIndicators(text)...)
	return append(lines, draw.Border.Render(draw.Rule(m.w)), draw.Fit(strip, m.w))
}

// previewWidth is from which width on the chapters have a preview beside them.
const previewWidth = 110

func (m *model) renderHome() []string {
	passed, all := m.course.tally(m.progress, -1)
	title := draw.Title.Render(" ramaworkshop")
	if route := m.course.route; route != nil {
		title += draw.Muted.Render(" · " + route.ID)
	}
	head := draw.Justify(title, m.sharingBadge()+bar(passed, all)+"  "+strconv.Itoa(passed)+" of "+
		plural.Count(all, "exercise")+" passed ", m.w)
	r := m.pageBody()
	strip := " " + m.homeStrip()
	if m.filter != nil && m.over == nil {
		strip = " " + m.filter.Render("find: ", m.w-2)
	}
	if m.w < previewWidth {
		return m.sheet(head, m.home.Render(r.w, r.h, m.course, m.progress), &m.home.Scroll, strip)
	}
	left := r.w * 45 / 100
	list := draw.Box(m.home.Render(left, r.h, m.course, m.progress), left, r.h)
	preview := draw.Box(m.home.preview(r.w-left-3, r.h, m.course, m.taskText), r.w-left-3, r.h)
	for i := range list {
		list[i] += draw.Border.Render(" │ ") + preview[i]
	}
	return m.sheet(head, list, &m.home.Scroll, strip)
}

// bar shows a share as a bar.
func bar(n, of int) string {
	const cells = 10
	if of == 0 {
		return ""
	}
	full := n * cells / of
	return draw.Success.Render(draw.Repeat("▰", full)) + draw.Muted.Render(draw.Repeat("▱", cells-full))
}

// homeStrip tells more about what is selected.
func (m *model) homeStrip() string {
	r, ok := m.home.selected(m.course)
	if m.home.filter != "" {
		return "Showing matches for “" + m.home.filter + "”. " + m.home.leaves()
	}
	if !ok {
		return ""
	}
	if r.item < 0 {
		return "Press enter to expand or collapse the chapter."
	}
	it := m.course.items[r.item]
	if it.exercise != nil {
		return m.set.env.tilde(m.shop.f.File(it.exercise))
	}
	switch n := len(it.lesson.On(m.course.route).Exercises); n {
	case 0:
		return "A lesson without exercises."
	default:
		return "A lesson with " + plural.Count(n, "exercise") + "."
	}
}

func (m *model) renderLesson() []string {
	if m.bench != nil {
		return m.renderBench()
	}
	text := m.lessonLines()
	return m.sheet(m.lessonHead(), text, &m.lesson.Scroll, " "+m.lessonStrip())
}

func (m *model) lessonHead() string {
	r, v := m.pageBody(), &m.lesson
	chapter := m.course.chapters[m.course.items[v.item].chapter].Title
	where := v.Progress(len(v.lines(r.w)), r.h)
	if v.alone {
		where = "esc for the text"
	}
	return draw.Justify(" "+draw.Muted.Render(chapter+" · ")+draw.Title.Render(v.lesson.Title),
		m.sharingBadge()+draw.Muted.Render("lesson · "+where)+" ", m.w)
}

// lessonStrip says what enter does: more of the text, or what comes after the lesson.
func (m *model) lessonStrip() string {
	if m.filter != nil && m.over == nil {
		say := ""
		if m.lesson.words.Word != "" {
			say = draw.Muted.Render(" · " + strconv.Itoa(len(m.lesson.words.Matches)) + " found")
		}
		return m.filter.Render("find: ", m.w-20) + say
	}
	if m.lesson.words.Word != "" {
		return m.lesson.words.Status()
	}
	enter := "Press " + draw.Key.Render("enter")
	if m.lesson.samples.editing {
		return enter + " to run the sample."
	}
	if m.lesson.more() {
		return enter + " to continue reading."
	}
	n := m.course.after(m.lesson.item, m.progress)
	if n < 0 {
		return "This is the end of the last lesson. " + enter + " for a summary."
	}
	next := m.course.items[n]
	kind := "the next lesson"
	if next.exercise != nil {
		kind = "the exercise"
	}
	return enter + " for " + kind + ": " + draw.Selected.Render(next.title())
}

// fileLink is a link to a file.
func fileLink(path string) string {
	u := url.URL{Scheme: "file", Host: hostname(), Path: path}
	return u.String()
}

var hostname = sync.OnceValue(func() string {
	h, err := os.Hostname()
	if err != nil || strings.ContainsAny(h, " /") {
		return ""
	}
	return h
})

// taskText returns the task of an exercise, with the learner's folder in its commands.
func (m *model) taskText(e *exercises.Exercise) string { return inFolder(e, m.shop.f.Dir, m.set.env) }

// taskInfo is what the task is shown with.
func (m *model) taskInfo() taskInfo {
	e := m.bench.exercise
	in := taskInfo{
		text: m.taskText(e), path: m.set.env.tilde(m.bench.file), editor: m.set.editor,
		newcomer: true,
	}
	for _, status := range m.progress.status {
		in.newcomer = in.newcomer && status != workshop.Passed
	}
	if m.set.links {
		in.link = fileLink(m.bench.file)
	}
	return in
}

func mainRuns() string { return draw.Muted.Render(draw.BusyGlyph + " Main is running · esc to stop") }

// benchStatus is the status of the exercise at the head of its screen: the verdict on the file as
// it is, and whether it was passed before.
func (m *model) benchStatus() string {
	a := m.try()
	if a == nil {
		return ""
	}
	s := a.summary()
	if m.bench.main != 0 {
		return mainRuns()
	}
	if a.grading {
		return draw.Muted.Render(a.working())
	}
	if a.untouched && a.asked && a.status() == workshop.NotYet {
		return s + draw.Muted.Render(" · start file")
	}
	if s == "" || a.untouched && a.status() == workshop.NotYet {
		return statusSign(m.progress.status[m.bench.exercise.ID]).String()
	}
	if st := m.progress.status[m.bench.exercise.ID]; st == workshop.Passed && a.status() != workshop.Passed {
		s += draw.Muted.Render(" · passed earlier")
	}
	return s
}
