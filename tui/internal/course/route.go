package course

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// DescribeRoute describes a route through the course in one sentence.
func DescribeRoute(r *lessons.Route) string {
	return fmt.Sprintf("Route %s: %s (estimated time: %s).", r.ID, r.Title, lessons.FormatMinutes(r.Minutes()))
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
