package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
)

// homeKeys are the actions of the list of chapters.
func (s *homeScreen) homeKeys() []*action {
	return []*action{
		{
			id: "home.open", keys: []string{"enter"}, in: scope.Home, short: "open", rank: 1,
			long: "open the selected item",
			why: func() string {
				if _, ok := s.selected(s.workshop.Course); !ok {
					return "Nothing is selected."
				}
				return ""
			},
			do: func() tea.Cmd {
				r, _ := s.selected(s.workshop.Course)
				if r.item < 0 {
					s.fold(s.workshop.Course, !s.open[r.chapter])
					return nil
				}
				if it := s.workshop.Course.Items[r.item]; it.Exercise != nil || it.IsFinale() {
					return s.workshop.openItem(r.item)
				}
				lesson := newLessonScreen(s.workshop, r.item)
				lesson.showFound(s.filter)
				return s.workshop.openLesson(lesson)
			},
		},
		{
			id: "home.next", keys: []string{"n"}, in: scope.Home, short: "next", rank: 2,
			long: "open the next lesson or exercise",
			do: func() tea.Cmd {
				if s.workshop.Course.Finished(s.workshop.Progress) {
					return s.workshop.openSummary()
				}
				return s.workshop.openItem(s.workshop.Course.Next(s.workshop.Progress))
			},
		},
		{
			id: "home.unfold", keys: []string{"right", "l"}, in: scope.Home, long: "expand the chapter",
			do: func() tea.Cmd { s.fold(s.workshop.Course, true); return nil },
		},
		{
			id: "home.fold", keys: []string{"left", "h"}, in: scope.Home, long: "collapse the chapter",
			do: func() tea.Cmd { s.fold(s.workshop.Course, false); return nil },
		},
		{
			id: "home.filter", keys: []string{"/"}, in: scope.Home, short: "find", rank: 3,
			long: "search the titles and text of lessons and exercises",
			do: func() tea.Cmd {
				s.startSearch(s.filter)
				return nil
			},
		},
		{
			id: "home.route", keys: []string{"r"}, in: scope.Home, short: "route", rank: 4,
			long: "switch to the next route: full, half-day, two-day, core or design",
			why: func() string {
				if len(s.workshop.Folder.Routes()) == 0 {
					return "This course has no routes."
				}
				return ""
			},
			do: s.nextRoute,
		},
		{
			id: "home.tour", keys: []string{"T"}, in: scope.Home, short: "tour", rank: 4, long: "take the five-minute tour",
			do: func() tea.Cmd { return s.workshop.tour.open() },
		},
		s.workshop.stopSharingAction(),
		{
			id: "home.all", keys: []string{"esc"}, in: scope.Home, long: "clear the filter",
			why: func() string {
				if s.filter == "" && s.begun == nil {
					if s.workshop.Course.Finished(s.workshop.Progress) {
						return "You have completed the course. Press n for a summary."
					}
					return "No filter to clear. Press q to quit."
				}
				return ""
			},
			do: func() tea.Cmd { s.dropFilter(); return nil },
		},
	}
}
