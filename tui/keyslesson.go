package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
)

// lessonKeys are the actions of a lesson.
func (s *lessonScreen) lessonKeys() []*action {
	return []*action{
		s.chooseAction(), s.skipQuestionAction(), s.retakeAction(),
		{
			id: "lesson.more", keys: []string{"enter"}, in: scope.Lesson | scope.Marked, short: "continue", rank: 1,
			long: "page down, continue after a pause, or go to the next lesson or exercise",
			footer: func() (key, word string) {
				if s.atPause() && s.question == nil {
					return "enter", "show " + s.afterPause()
				}
				return "enter", "continue"
			},
			why: s.awaitedReason, do: s.readOn,
		},
		{
			id: "lesson.next", keys: []string{"n"}, in: scope.Lesson, short: "skip ahead", rank: 4,
			long: "go to the next lesson or exercise",
			do:   func() tea.Cmd { return s.workshop.openAfter(s.item) },
		},
		s.workshop.previousAction("lesson.previous", scope.Lesson|scope.Marked, s.item),
		{
			id: "lesson.page", keys: []string{"space"}, in: scope.Lesson | scope.Marked,
			long: "page down",
			do:   func() tea.Cmd { s.pageDown(); return nil },
		},
		{
			id: "lesson.notes", keys: []string{"d"}, in: scope.Lesson | scope.Marked | scope.SampleRun,
			except: scope.Question,
			long:   "expand or fold the notes on differences from Rama",
			why: func() string {
				if s.hasNotes(s.body().w) {
					return ""
				}
				return "This lesson has no notes to expand."
			},
			do: func() tea.Cmd { s.toggleNotes(s.body().w); return nil },
		},
		{
			id: "lesson.right", keys: []string{"right"}, in: scope.Lesson | scope.Marked,
			long: "scroll right, or step through a running sample",
			do:   func() tea.Cmd { return s.sideways("right", 8) },
		},
		{
			id: "lesson.left", keys: []string{"left"}, in: scope.Lesson | scope.Marked, long: "scroll left, or step backward",
			do: func() tea.Cmd { return s.sideways("left", -8) },
		},
		{
			id: "lesson.back", keys: []string{"esc"}, in: scope.Lesson, short: "back", rank: 3,
			long: "close the sample, or return to your exercise or to the chapters",
			do: func() tea.Cmd {
				if s.closeSample() {
					return nil
				}
				if from := s.from; from != nil {
					return s.workshop.openItem(*from)
				}
				s.goHome()
				return nil
			},
		},
		{
			id: "lesson.home", keys: []string{"b"}, in: scope.Lesson | scope.Marked, except: scope.Question,
			long: "return to the chapters",
			do:   func() tea.Cmd { s.goHome(); return nil },
		},
		{
			id: "lesson.find", keys: []string{"/"}, in: scope.Lesson | scope.Marked, short: "find", rank: 5,
			long: "search this lesson",
			do: func() tea.Cmd {
				s.closeSample()
				s.ui.filter = &filter{
					Field: prompt.Suggest(s.words.Word), scope: scope.Marking, drop: s.dropFilter,
					find: func(word string) { s.look(word, s.body()) },
				}
				return nil
			},
		},
		{
			id: "lesson.find.next", keys: []string{"n"}, in: scope.Marked, short: "next match", rank: 2,
			long: "go to the next match (while searching)",
			do:   func() tea.Cmd { s.nextWord(1, s.body()); return nil },
		},
		{
			id: "lesson.find.before", keys: []string{"N"}, in: scope.Marked, short: "previous", rank: 3,
			long: "go to the previous match (while searching)",
			do:   func() tea.Cmd { s.nextWord(-1, s.body()); return nil },
		},
		{
			id: "lesson.find.end", keys: []string{"esc"}, in: scope.Marked, short: "clear", rank: 4,
			long: "clear the search (while searching)",
			do:   func() tea.Cmd { s.dropFilter(); return nil },
		},
		{
			id: "lesson.find.all", keys: []string{"tab"}, in: scope.Lesson | scope.Marked | scope.Marking,
			short: "search all", rank: 8,
			long:  "search all lessons and exercises; while a sample runs, focus the next pane",
			offer: func() bool { return s.bench == nil },
			do: func() tea.Cmd {
				if s.bench != nil {
					s.bench.cycle(1)
				} else {
					s.findInAll()
				}
				return nil
			},
		},
	}
}

// readOn shows more of the lesson, or opens what follows it.
func (s *lessonScreen) readOn() tea.Cmd {
	switch {
	case s.alone:
		s.closeSample()
	case s.more():
		s.pageDown()
	case s.atPause():
		s.resume()
	default:
		return s.ui.do(s.ui.keys.find("n", scope.Lesson))
	}
	return nil
}
