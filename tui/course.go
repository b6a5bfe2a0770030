package tui

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// item is a place in the course: a lesson, or an exercise.
type item struct {
	chapter  int
	lesson   *lessons.Lesson
	exercise *exercises.Exercise
}

// id names an item in the file that keeps the place.
func (i item) id() string {
	if i.exercise != nil {
		return "exercise:" + i.exercise.ID
	}
	return "lesson:" + i.lesson.ID
}

func (i item) title() string {
	if i.exercise != nil {
		return i.exercise.Title
	}
	return i.lesson.Title
}

// course is the lessons and exercises in the order in which they are taken.
type course struct {
	chapters []*lessons.Chapter
	items    []item
	// route selects the items that are listed and that come next. The others can still be found and opened.
	route *lessons.Route
	texts []string // of the items, as they are read; nil until something is looked for
}

// textOf is the text of an item without its title, in one line as it is read.
func (c *course) textOf(n int) string {
	if c.texts == nil {
		c.texts = make([]string, len(c.items))
		for i, it := range c.items {
			c.texts[i] = markdown.PlainText(markdown.StripTitle(it.text(c.route)))
		}
	}
	return c.texts[n]
}

// newCourse puts every exercise after the lesson that names it; those that no lesson names come
// at the end of their chapter.
func newCourse(chapters []*lessons.Chapter, catalog *exercises.Catalog) *course {
	c := &course{chapters: chapters}
	named := map[string]bool{}
	for _, ch := range chapters {
		for _, l := range ch.Lessons {
			for _, id := range l.Exercises {
				named[id] = true
			}
		}
	}
	for _, ch := range lessons.StudyOrder(chapters) {
		n := slices.Index(chapters, ch)
		for _, l := range ch.Lessons {
			c.items = append(c.items, item{chapter: n, lesson: l})
			for _, id := range l.Exercises {
				if e := catalog.Find(id); e != nil {
					c.items = append(c.items, item{chapter: n, exercise: e})
				}
			}
		}
		for _, e := range catalog.Exercises {
			if e.Chapter == ch.ID && !named[e.ID] {
				c.items = append(c.items, item{chapter: n, exercise: e})
			}
		}
	}
	return c
}

// onRoute reports whether an item is on the chosen route.
func (c *course) onRoute(n int) bool {
	it := c.items[n]
	if it.exercise != nil {
		return c.route.HasExercise(it.exercise.Chapter, it.exercise.ID)
	}
	return c.route.HasLesson(it.lesson.Chapter, it.lesson.ID)
}

// neighbour returns the nearest item of the route after (d = 1) or before (d = -1) an item, or -1.
func (c *course) neighbour(at, d int) int {
	for n := at + d; n >= 0 && n < len(c.items); n += d {
		if c.onRoute(n) {
			return n
		}
	}
	return -1
}

func (c *course) find(id string) int {
	for n, i := range c.items {
		if i.id() == id {
			return n
		}
	}
	return -1
}

// lessonOf returns the lesson that an item belongs to, nil when there is none before it.
func (c *course) lessonOf(n int) *lessons.Lesson {
	for ; n >= 0; n-- {
		if l := c.items[n].lesson; l != nil {
			return l
		}
	}
	return nil
}

// next is the item that is taken up next: where the learner was, or, when that is done with, what is
// open behind it. When nothing is open it is where they were.
func (c *course) next(p *progress) int {
	at := c.find(p.place)
	if at >= 0 && c.onRoute(at) && c.resumes(at, p) {
		return at
	}
	if n := c.after(at, p); n >= 0 {
		return n
	}
	if at < 0 || !c.onRoute(at) {
		return c.neighbour(len(c.items), -1)
	}
	return at
}

// onWay reports whether an item is reached with nothing passed over that is open. Others are only looked at until they
// are worked on: who opens one does not lose the place.
func (c *course) onWay(n int, p *progress) bool {
	next := c.next(p)
	for i := next; i < n; i++ {
		if c.open(i, p) {
			return false
		}
	}
	return n >= next
}

// resumes reports whether an item is not done with: an exercise that is open, or a lesson that leads to one.
func (c *course) resumes(at int, p *progress) bool {
	for ; at < len(c.items); at++ {
		if c.items[at].exercise != nil && c.onRoute(at) {
			return c.open(at, p)
		}
	}
	return true // a lesson behind all exercises
}

// open reports whether an item is an exercise of the route that is neither passed nor skipped.
func (c *course) open(n int, p *progress) bool {
	e := c.items[n].exercise
	return e != nil && !settled(p.status[e.ID]) && c.onRoute(n)
}

// after is what follows an item for who is done with it, -1 for nothing. That is the first exercise behind it
// that is open, else the first that is open at all, with the lessons that lead to it. Behind a lesson the next
// one is read, too.
func (c *course) after(at int, p *progress) int {
	lesson := at >= 0 && c.items[at].exercise == nil
	behind := func(n int) bool { return c.open(n, p) || lesson && c.items[n].exercise == nil && c.onRoute(n) }
	for n := at + 1; n < len(c.items); n++ {
		if behind(n) {
			if at >= 0 && c.allLessons(at+1, n) {
				return c.neighbour(at, 1)
			}
			return c.lead(n, at < 0)
		}
	}
	// Nothing later is open. Pass over a postponed chapter, which the learner has therefore already taken.
	rest := c.neighbour(at, 1)
	for at >= 0 && rest >= 0 && c.items[rest].chapter < c.items[at].chapter {
		rest = c.neighbour(rest, 1)
	}
	if rest >= 0 && c.allLessons(rest, len(c.items)) {
		return rest
	}
	for n := range at {
		if c.open(n, p) {
			return c.lead(n, false)
		}
	}
	return -1
}

// lead is the first of the lessons right before an item: of all, or of those in its chapter.
func (c *course) lead(n int, all bool) int {
	first := n
	for i := c.neighbour(n, -1); i >= 0 && c.items[i].exercise == nil; i = c.neighbour(i, -1) {
		if !all && c.items[i].chapter != c.items[n].chapter {
			break
		}
		first = i
	}
	return first
}

// allLessons reports whether the route has only lessons from one item up to another.
func (c *course) allLessons(from, to int) bool {
	for n := from; n < to; n++ {
		if c.items[n].exercise != nil && c.onRoute(n) {
			return false
		}
	}
	return true
}

// over reports whether nothing is left to take up: every exercise is passed or skipped.
func (c *course) over(p *progress) bool {
	for n := range c.items {
		if c.open(n, p) {
			return false
		}
	}
	return true
}

// settled reports whether nothing is left to do about an exercise.
func settled(s grade.Status) bool { return s == workshop.Passed || s == workshop.Skipped }

// tally counts the exercises of a chapter, or of all with -1, and those that are passed.
func (c *course) tally(p *progress, chapter int) (passed, all int) {
	for n, i := range c.items {
		if i.exercise == nil || !c.onRoute(n) || chapter >= 0 && i.chapter != chapter {
			continue
		}
		all++
		if p.status[i.exercise.ID] == workshop.Passed {
			passed++
		}
	}
	return passed, all
}
