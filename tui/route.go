package tui

import (
	"fmt"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// describeRoute describes a route through the course in one sentence.
func describeRoute(r *lessons.Route) string {
	return fmt.Sprintf("Route %s: %s (estimated time: %s).", r.ID, r.Title, lessons.FormatMinutes(r.Minutes()))
}

// nextRoute switches to the next route (a selection of the course's lessons). After the last route, it returns to the
// whole course.
func (m *model) nextRoute() tea.Cmd {
	var route *lessons.Route
	return m.change(func(f *workshop.Folder) error {
		routes := f.Routes()
		route = routes[(max(0, slices.Index(routes, f.Route()))+1)%len(routes)]
		return f.SetRoute(route.ID)
	}, func(m *model) tea.Cmd {
		m.notice = describeRoute(route) + " Press r for the next route."
		return nil
	})
}

// route implements the "route" command of plain mode. It selects the named route through the course, or lists the
// routes if no name is given.
func (p *plain) route(args []string) error {
	if len(args) > 0 {
		p.change(func(f *workshop.Folder) error { return f.SetRoute(args[0]) },
			fmt.Sprintf(`Your route is %s. Type "list" to see it, or "next" to continue.`, args[0]))
		return nil
	}
	routes := p.shop.f.Routes()
	if len(routes) == 0 {
		p.say("This course has no routes.")
		return nil
	}
	for _, r := range routes {
		p.say("%s", describeRoute(r))
	}
	p.say(`Your route is %s. To change it, type "route" followed by a name.`,
		routes[max(0, slices.Index(routes, p.course.route))].ID)
	return nil
}
