package tui

import (
	"slices"
	"strconv"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// lessonScreen shows a lesson. While a sample runs, it has a workbench whose first pane is the lesson. The lesson's
// keys apply while that pane has the focus.
type lessonScreen struct {
	basicScreen
	lessonView
	workshop *workshopUI
	item     int
	from     *int       // the exercise that it was opened from, nil for none
	list     string     // what was looked for in the chapters, where it was opened
	bench    *workbench // nil unless a sample runs
	// seenWhole is the latest question whose last choice has been on the screen.
	seenWhole *subject.Asked
}

func newLessonScreen(w *workshopUI, item int) *lessonScreen {
	return readLesson(w, item, w.Course.Items[item].Lesson)
}

// readLesson returns the screen of a lesson, from which the course continues after an item.
func readLesson(w *workshopUI, item int, l *lessons.Lesson) *lessonScreen {
	reading, err := w.Read(l)
	w.ui.notice = draw.ErrorNotice(err)
	s := &lessonScreen{basicScreen: basicScreen{w.ui}, workshop: w, item: item}
	s.reading = reading
	s.samples = sampleView{Samples: reading.Samples, highlighted: map[string][]string{}, changed: map[string]int{}}
	s.md.SetBackticks(w.ui.display.Backticks)
	return s
}

// showFound marks what was looked for in the chapters.
func (s *lessonScreen) showFound(word string) {
	s.list = word
	s.look(word, s.body())
	if len(s.words.Matches) == 0 {
		s.words = markdown.Search{} // it is in the title
	} else {
		s.reading.Resumed = nil
	}
}

func (s *lessonScreen) title() string { return s.reading.Lesson.Title }

// hasFocus reports whether the text has the focus.
func (s *lessonScreen) hasFocus() bool { return s.bench == nil || s.bench.focus == pane.Task }

func (s *lessonScreen) keys() keymap {
	k := slices.Concat(under("Lesson", s.lessonKeys()...), under("Samples", s.sampleKeys()...),
		under("Panes", digitKeys(scope.Lesson, func(string, pane.ID) string { return "" }, s.focusDigit)...),
		under("Prompt", s.ui.promptAction(scope.Lesson, s.openPrompt)), s.workshop.summaryKeys())
	if s.bench != nil {
		return append(k, s.bench.keys()...)
	}
	return k
}

func (s *lessonScreen) scope() scope.Set {
	switch {
	case !s.hasFocus() || s.bench != nil && s.bench.prompt.isFocused():
		return s.bench.scope()
	case s.samples.editing:
		return scope.Sample
	case s.words.Word != "":
		return scope.Marked | scope.Screen
	case s.question != nil:
		return scope.Question | scope.Lesson | scope.Screen
	}
	return scope.Lesson | scope.Screen
}

func (s *lessonScreen) typing() func(tea.Msg) tea.Cmd {
	switch {
	case s.scope() == scope.Sample:
		return s.samples.update
	case s.bench != nil:
		return s.bench.typing()
	}
	return nil
}

func (s *lessonScreen) update(msg tea.Msg) tea.Cmd {
	if _, click := msg.(clickMsg); click && s.scope() == scope.Sample {
		return nil
	}
	if s.bench != nil {
		return s.bench.update(msg)
	}
	if wheel, ok := msg.(wheelMsg); ok {
		s.by(wheel.lines)
	}
	return nil
}

func (s *lessonScreen) arrange(msg tea.Msg) (cmd tea.Cmd) {
	if s.ui.tooSmall() {
		return nil
	}
	s.md.SetBackticks(s.ui.display.Backticks)
	s.arrangeSample()
	if s.bench != nil {
		cmd = s.bench.arrangePanes(msg)
	}
	r := s.body()
	if s.ui.filter == nil {
		s.continueToMatch(r)
	}
	if _, resized := msg.(tea.WindowSizeMsg); resized && s.question != nil && !s.alone {
		s.reading.Resumed = s.question
	}
	s.showResumed(r)
	s.fit(r.w, r.h, s.runningLine())
	if edit := s.ui.keys.find("e", s.scope()); s.samples.hasKeys != (edit != nil && edit.id == "sample.edit") {
		s.samples.hasKeys = !s.samples.hasKeys
		s.fit(r.w, r.h, s.runningLine()) // a folded note names its key, which can change its height
	}
	if s.question != nil && s.choiceLines.to <= s.Top+s.h {
		s.seenWhole = s.question
	}
	if s.question != nil && s.question == s.reading.Awaited() {
		s.reading.Reach(s.question)
	}
	if !s.alone && !s.more() && s.words.Word == "" {
		s.reading.Finish()
	}
	return cmd
}

// body is the part of the window that the text is in.
func (s *lessonScreen) body() rect {
	if s.bench == nil {
		return s.ui.pageBody()
	}
	r := s.bench.layout().panes[0].inner()
	return rect{r.x + 1, r.y, r.w - 2, max(1, r.h)}
}

func (s *lessonScreen) render() (p picture) {
	r := s.body()
	where := s.progress()
	if s.alone {
		where = "esc for the text"
	}
	chapter := s.workshop.chapterPrefix(s.item)
	if s.reading.Lesson == lessons.MissedQuestions() {
		chapter = ""
	}
	head := draw.Justify(" "+chapter+draw.Title.Render(s.title()),
		s.workshop.sharingBadge("")+draw.Muted.Render("lesson · "+where)+" ", s.ui.w)
	if s.bench != nil {
		p = s.bench.renderWith(head)
	} else {
		p.lines = s.ui.sheet(head, s.Render(r.w, r.h), &s.Scroll, " "+s.strip())
	}
	if s.cursor != nil {
		p.cursor = tea.NewCursor(r.x+s.cursor.X, r.y+s.cursor.Y)
	}
	return p
}

// strip says what enter does: more of the text, or what comes after the lesson.
func (s *lessonScreen) strip() string {
	if s.ui.filter != nil && s.ui.over == nil {
		say := ""
		if s.words.Word != "" {
			say = draw.Muted.Render(" · " + strconv.Itoa(len(s.words.Matches)) + " found")
		}
		return s.ui.filter.Render("find: ", s.ui.w-20) + say
	}
	if s.words.Word != "" {
		return s.words.Status()
	}
	enter := "Press " + draw.Key.Render("enter")
	if s.samples.editing {
		return enter + " to run the sample."
	}
	if s.question != nil {
		return s.questionStrip()
	}
	if s.more() {
		return enter + " to continue reading."
	}
	if s.atPause() {
		return enter + " for " + s.afterPause() + "."
	}
	n := s.workshop.Course.After(s.item, s.workshop.Progress)
	if n < 0 {
		return enter + " for the course summary."
	}
	next := s.workshop.Course.Items[n]
	if next.IsFinale() {
		return enter + " for the finale, in which your app survives the loss of a node."
	}
	kind := "the next lesson"
	if next.Exercise != nil {
		kind = "the exercise"
	}
	return enter + " for " + kind + ": " + draw.Selected.Render(next.Title())
}

func (s *lessonScreen) likely() string {
	if s.scope()&scope.Question != 0 && s.showsChoices() && !s.question.Skipped {
		return "question.choose"
	}
	if s.hasFocus() {
		return "lesson.more"
	}
	return s.bench.likely()
}

func (s *lessonScreen) rank(a *action) int {
	if s.hasFocus() {
		return a.rank
	}
	return s.bench.rank(a)
}

func (s *lessonScreen) move(d int) {
	switch {
	case !s.hasFocus():
		s.bench.move(d)
	case s.ui.filter != nil:
		s.nextWord(d, s.body())
	default:
		s.by(d)
	}
}

func (s *lessonScreen) page() int {
	switch {
	case !s.hasFocus():
		return s.bench.page()
	case s.alone:
		return s.codeRows
	}
	return s.ui.textPage()
}

func (s *lessonScreen) pageDown() {
	if s.hasFocus() {
		s.turn(s.body().w)
	} else {
		s.bench.pageDown()
	}
}

func (s *lessonScreen) copied() (what, text string) {
	if s.hasFocus() {
		return "the title", s.title()
	}
	return s.bench.copied()
}

func (s *lessonScreen) interrupt() bool { return s.bench != nil && s.bench.interrupt() }
func (s *lessonScreen) close()          { s.closeSample() }
func (s *lessonScreen) goHome()         { s.workshop.goHome(s.item, s.list) }
func (s *lessonScreen) dropFilter()     { s.words = markdown.Search{} }

// findInAll looks for a word in all lessons and exercises; without one it is typed there. Dropping it leads back to the
// lesson.
func (s *lessonScreen) findInAll() {
	word, home := s.words.Word, s.workshop.home
	s.list, s.words = "", markdown.Search{}
	s.workshop.goHome(s.item, word)
	home.begun = s
	if word == "" {
		home.startSearch("")
	}
}
