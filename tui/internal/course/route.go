package course

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// DescribeRoute describes a route through the course in one sentence.
func DescribeRoute(r *lessons.Route) string {
	return fmt.Sprintf("Route %s: %s (estimated time: %s).", r.ID, r.Contents(), lessons.FormatMinutes(r.Minutes()))
}

// arrange sets c.Order, and assigns each item to the chapter in which the route takes it.
func (c *Course) arrange() {
	c.Order = nil
	for n := range c.Items {
		c.Order = append(c.Order, n)
		c.Items[n].Chapter = c.Items[n].home
	}
	if c.Route != nil {
		for chapter, ch := range c.Chapters {
			taken := c.Route.LessonsOf(ch)
			for n := range c.Items {
				if slices.Contains(taken, c.LessonOf(n)) {
					c.Items[n].Chapter = chapter
				}
			}
		}
		order := c.Route.Order(c.Chapters)
		if n := c.Finale(); n >= 0 {
			order = slices.Insert(order, slices.Index(order, c.LessonOf(n-1))+1, lessons.Finale())
		}
		slices.SortStableFunc(c.Order, func(a, b int) int {
			return slices.Index(order, c.LessonOf(a)) - slices.Index(order, c.LessonOf(b))
		})
	}
}

// Rank returns the position of an item in c.Order. It returns -1 and len(c.Items), the two ends, unchanged.
func (c *Course) Rank(item int) int {
	if i := slices.Index(c.Order, item); i >= 0 {
		return i
	}
	return item
}

// savedPlace returns the item at which the learner stopped, or -1. On another route or release, they may have reached
// a lesson that this route postpones until after an exercise that is still open. Resuming there would pass over
// exercises, so the result is then the next item that has kept its chapter. A place on the route that this one follows
// does not count, because the learner has yet to begin this one.
func (c *Course) savedPlace(p *grading.Progress) int {
	postponed := func(n int) bool { return c.Items[n].Chapter != c.Items[n].home }
	at := c.Find(p.Place)
	if at >= 0 && c.Route != nil && c.Route.Follows != "" && c.Items[at].isOn(lessons.FindRoute(c.Route.Follows)) {
		return -1
	}
	if at < 0 || !postponed(at) || c.Items[at].Exercise != nil && c.OnRoute(at) {
		return at
	}
	before := at
	for before >= 0 && (postponed(before) || c.Items[before].Exercise == nil) {
		before = c.Neighbour(before, -1)
	}
	if before < 0 || !c.open(before, p) {
		return at
	}
	for n := at + 1; n < len(c.Items); n++ {
		if c.OnRoute(n) && !postponed(n) {
			return n
		}
	}
	return at
}

// afterOutdatedPlace returns where to resume if the route omits a saved lesson, in a part that the learner has
// finished, and otherwise -1. The result is the first of the lessons that lead to the next item that is due.
func (c *Course) afterOutdatedPlace(at int, p *grading.Progress) int {
	if at < 0 || c.Items[at].Lesson == nil || c.OnRoute(at) || c.resumes(at, p) {
		return -1
	}
	if n := c.firstDue(c.Order[c.Rank(at):], p); n >= 0 {
		return c.lead(n, false, p)
	}
	return -1
}
