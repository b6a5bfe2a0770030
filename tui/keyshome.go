package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// homeKeys are the actions of the list of chapters.
func homeKeys() []*action {
	return []*action{
		{
			id: "home.open", keys: []string{"enter"}, in: onHome, short: "open", rank: 1,
			long: "open the selected item",
			why: func(m *model) string {
				if _, ok := m.home.selected(m.course); !ok {
					return "Nothing is selected."
				}
				return ""
			},
			do: func(m *model) tea.Cmd {
				r, _ := m.home.selected(m.course)
				if r.item < 0 {
					m.home.fold(m.course, !m.home.open[r.chapter])
					return nil
				}
				return m.openItem(r.item)
			},
		},
		{
			id: "home.next", keys: []string{"n"}, in: onHome, short: "next", rank: 2,
			long: "open the next lesson or exercise",
			do: func(m *model) tea.Cmd {
				if m.course.over(m.progress) {
					return m.openSummary()
				}
				return m.openItem(m.course.next(m.progress))
			},
		},
		{
			id: "home.unfold", keys: []string{"right", "l"}, in: onHome, long: "expand the chapter",
			do: func(m *model) tea.Cmd { m.home.fold(m.course, true); return nil },
		},
		{
			id: "home.fold", keys: []string{"left", "h"}, in: onHome, long: "collapse the chapter",
			do: func(m *model) tea.Cmd { m.home.fold(m.course, false); return nil },
		},
		{
			id: "home.filter", keys: []string{"/"}, in: onHome, short: "find", rank: 3,
			long: "search the titles and text of lessons and exercises",
			do: func(m *model) tea.Cmd {
				m.filter = draw.NewInput(m.home.filter)
				return nil
			},
		},
		{
			id: "home.route", keys: []string{"r"}, in: onHome, short: "route", rank: 4,
			long: "switch to the next route: the whole course, half a day or two days",
			why: func(m *model) string {
				if len(m.shop.f.Routes()) == 0 {
					return "This course has no routes."
				}
				return ""
			},
			do: (*model).nextRoute,
		},
		{
			id: "home.tour", keys: []string{"T"}, in: onHome, short: "tour", rank: 4, long: "take the five-minute tour",
			do: func(m *model) tea.Cmd { m.openTour(); return m.recordTour() },
		},
		stopSharingAction(),
		{
			id: "home.all", keys: []string{"esc"}, in: onHome, long: "clear the filter",
			why: func(m *model) string {
				if m.home.filter == "" && m.home.begun == nil {
					if m.course.over(m.progress) {
						return "You have completed the course. Press n for a summary."
					}
					return "No filter to clear. Press q to quit."
				}
				return ""
			},
			do: func(m *model) tea.Cmd { m.dropFilter(); return nil },
		},
	}
}

// lessonKeys are the actions of a lesson.
func lessonKeys() []*action {
	return []*action{
		{
			id: "lesson.more", keys: []string{"enter"}, in: onLesson | onMarked, short: "continue", rank: 1,
			long: "page down; at the end, go to the next lesson or exercise",
			do: func(m *model) tea.Cmd {
				if m.lesson.alone {
					m.closeSample()
					return nil
				}
				if m.lesson.more() {
					m.pageDown()
					return nil
				}
				return m.do(m.keys.find("n", onLesson))
			},
		},
		{
			id: "lesson.next", keys: []string{"n"}, in: onLesson, short: "skip ahead", rank: 4,
			long: "go to the next lesson or exercise",
			do: func(m *model) tea.Cmd {
				if n := m.course.after(m.lesson.item, m.progress); n >= 0 {
					return m.openItem(n)
				}
				return m.openSummary()
			},
		},
		{
			id: "lesson.previous", keys: []string{"p"}, in: onLesson | onMarked, long: "go to the previous lesson or exercise",
			why: func(m *model) string { return firstReason(m.lesson.item) },
			do:  func(m *model) tea.Cmd { return m.openItem(m.course.neighbour(m.lesson.item, -1)) },
		},
		{
			id: "lesson.page", keys: []string{"space"}, in: onLesson | onMarked,
			long: "page down",
			do:   func(m *model) tea.Cmd { m.pageDown(); return nil },
		},
		{
			id: "lesson.notes", keys: []string{"d"}, in: onLesson | onMarked,
			long: "expand or fold the notes on differences from Rama",
			why: func(m *model) string {
				if m.lesson.hasNotes(m.pageBody().w) {
					return ""
				}
				return "This lesson has no notes on differences from Rama."
			},
			do: func(m *model) tea.Cmd { m.lesson.toggleNotes(m.pageBody().w); return nil },
		},
		{
			id: "lesson.right", keys: []string{"right"}, in: onLesson | onMarked,
			long: "scroll right, or step through a running sample",
			do:   func(m *model) tea.Cmd { return m.lessonSideways("right", 8) },
		},
		{
			id: "lesson.left", keys: []string{"left"}, in: onLesson | onMarked, long: "scroll left, or step backward",
			do: func(m *model) tea.Cmd { return m.lessonSideways("left", -8) },
		},
		{
			id: "lesson.back", keys: []string{"esc"}, in: onLesson, short: "back", rank: 3,
			long: "close the sample, or return to your exercise or to the chapters",
			do: func(m *model) tea.Cmd {
				if m.closeSample() {
					return nil
				}
				if from := m.lesson.from; from != nil {
					return m.openItem(*from)
				}
				m.goHome()
				return nil
			},
		},
		{
			id: "lesson.home", keys: []string{"b"}, in: onLesson | onMarked, long: "return to the chapters",
			do: func(m *model) tea.Cmd { m.goHome(); return nil },
		},
		{
			id: "lesson.find", keys: []string{"/"}, in: onLesson | onMarked, short: "find", rank: 5,
			long: "search this lesson",
			do: func(m *model) tea.Cmd {
				m.closeSample()
				m.filter = draw.NewInput(m.lesson.words.Word)
				return nil
			},
		},
		{
			id: "lesson.find.next", keys: []string{"n"}, in: onMarked, short: "next match", rank: 2,
			long: "go to the next match (while searching)",
			do:   func(m *model) tea.Cmd { m.lesson.nextWord(1, m.pageBody()); return nil },
		},
		{
			id: "lesson.find.before", keys: []string{"N"}, in: onMarked, short: "previous", rank: 3,
			long: "go to the previous match (while searching)",
			do:   func(m *model) tea.Cmd { m.lesson.nextWord(-1, m.pageBody()); return nil },
		},
		{
			id: "lesson.find.end", keys: []string{"esc"}, in: onMarked, short: "clear", rank: 4,
			long: "clear the search (while searching)",
			do:   func(m *model) tea.Cmd { m.dropFilter(); return nil },
		},
		{
			id: "lesson.find.all", keys: []string{"tab"}, in: onLesson | onMarked | onMarking, short: "search all", rank: 8,
			long: "search all lessons and exercises",
			do:   func(m *model) tea.Cmd { m.findInAll(); return nil },
		},
	}
}
