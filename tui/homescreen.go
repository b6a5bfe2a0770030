package tui

import (
	"slices"
	"strconv"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/course"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// homeScreen lists the chapters.
type homeScreen struct {
	basicScreen
	homeView
	workshop *workshopUI
}

func (s *homeScreen) keys() keymap {
	return append(under("Chapters", s.homeKeys()...), s.workshop.summaryKeys()...)
}

func (s *homeScreen) scope() scope.Set { return scope.Home | scope.Screen }
func (s *homeScreen) likely() string   { return "home.open" }

func (s *homeScreen) update(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case clickMsg:
		return s.click(msg)
	case wheelMsg:
		s.By(msg.lines)
	}
	return nil
}

func (s *homeScreen) arrange(msg tea.Msg) tea.Cmd {
	s.md.SetBackticks(s.ui.display.Backticks)
	if _, resized := msg.(tea.WindowSizeMsg); resized && s.filter == "" {
		s.unfold(s.workshop.Course, s.ui.pageBody().h)
	}
	s.bound(s.workshop.Course)
	return nil
}

func (s *homeScreen) move(d int) { s.cursor += d }

func (s *homeScreen) copied() (what, text string) {
	c := s.workshop.Course
	switch r, ok := s.selected(c); {
	case !ok:
		return "", ""
	case r.item < 0:
		return "the title", c.Chapters[r.chapter].Title
	case c.Items[r.item].Exercise != nil:
		return "the path", s.workshop.Folder.File(c.Items[r.item].Exercise)
	default:
		return "the title", c.Items[r.item].Title()
	}
}

func (s *homeScreen) searched() string { return s.filter }

// startSearch lets the learner type the filter. If only Rama's API has the word, enter looks it up there.
func (s *homeScreen) startSearch(text string) {
	c := s.workshop.Course
	s.ui.filter = &filter{
		Field: prompt.Suggest(text), find: func(text string) { s.setFilter(c, text) }, drop: s.dropFilter,
		keep: func() {
			if len(s.rows(c)) == 0 && len(namesWith(s.filter)) > 0 {
				s.ui.openNames(s.filter)
			}
		},
	}
}

// findAgain shows what was found in the chapters, as it was when one of it was opened.
func (s *homeScreen) findAgain(word string, at int) {
	s.setFilter(s.workshop.Course, word)
	for i, r := range s.rows(s.workshop.Course) {
		if r.item == at {
			s.cursor = i
		}
	}
}

// dropFilter shows everything again, or returns to the lesson in which the search began.
func (s *homeScreen) dropFilter() {
	c := s.workshop.Course
	r, ok := s.selected(c)
	s.setFilter(c, "")
	if from := s.begun; from != nil {
		s.begun = nil
		s.ui.open(from)
	} else if ok && r.item >= 0 {
		s.turnTo(c, r.item)
	}
}

// nextRoute switches to the next route (a selection of the course's lessons). After the last route, it returns to the
// whole course.
func (s *homeScreen) nextRoute() tea.Cmd {
	var route *lessons.Route
	return s.workshop.change(func(f *workshop.Folder) error {
		routes := f.Routes()
		route = routes[(max(0, slices.Index(routes, f.Route()))+1)%len(routes)]
		return f.SetRoute(route.ID)
	}, func() tea.Cmd {
		s.ui.notice = course.DescribeRoute(route) + " Press r for the next route."
		return nil
	})
}

// previewWidth is from which width on the chapters have a preview beside them.
const previewWidth = 110

func (s *homeScreen) render() picture {
	passed, all := s.workshop.Course.Tally(s.workshop.Progress, -1)
	title := draw.Title.Render(" ramaworkshop")
	if route := s.workshop.Course.Route; route != nil {
		title += draw.Muted.Render(" · " + route.ID)
	}
	hint := ""
	if s.ui.w >= previewWidth {
		hint = " (X stops)"
	}
	head := draw.Justify(title, s.workshop.sharingBadge(hint)+bar(passed, all)+"  "+strconv.Itoa(passed)+" of "+
		plural.Count(all, "exercise")+" passed ", s.ui.w)
	r := s.ui.pageBody()
	strip := " " + s.strip()
	if s.ui.filter != nil && s.ui.over == nil {
		strip = " " + s.ui.filter.Render("find: ", s.ui.w-2)
	}
	if s.ui.w < previewWidth {
		return picture{lines: s.ui.sheet(head, s.Render(r.w, r.h, s.workshop.Course, s.workshop.Progress), &s.Scroll, strip)}
	}
	left := r.w * 45 / 100
	list := draw.Box(s.Render(left, r.h, s.workshop.Course, s.workshop.Progress), left, r.h)
	preview := draw.Box(s.preview(r.w-left-3, r.h, s.workshop.Course, s.workshop.TaskText), r.w-left-3, r.h)
	for i := range list {
		list[i] += draw.Border.Render(" │ ") + preview[i]
	}
	return picture{lines: s.ui.sheet(head, list, &s.Scroll, strip)}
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

// strip tells more about what is selected.
func (s *homeScreen) strip() string {
	r, ok := s.selected(s.workshop.Course)
	if s.filter != "" {
		return "Showing matches for “" + s.filter + "”. " + s.leaves()
	}
	if !ok {
		return ""
	}
	if r.item < 0 {
		return "Press enter to expand or collapse the chapter."
	}
	it := s.workshop.Course.Items[r.item]
	if it.Exercise != nil {
		return s.ui.set.env.Tilde(s.workshop.Folder.File(it.Exercise))
	}
	result := s.workshop.Course.Result(r.item, s.workshop.Progress)
	switch n := len(it.Lesson.On(s.workshop.Course.Route).Exercises); {
	case it.IsFinale():
		return "A guided failover of your app on the local cluster."
	case result != "":
		return "A review: " + result + "."
	case n == 0:
		return "A lesson without exercises."
	default:
		return "A lesson with " + plural.Count(n, "exercise") + "."
	}
}

func (s *homeScreen) click(at clickMsg) tea.Cmd {
	r := s.ui.pageBody()
	row := s.Top + at.y - r.y
	if !r.has(at.x, at.y) || row >= len(s.rows(s.workshop.Course)) {
		return nil
	}
	if row == s.cursor {
		return s.ui.do(s.ui.keys.find("enter", scope.Home))
	}
	s.cursor = row
	return nil
}
