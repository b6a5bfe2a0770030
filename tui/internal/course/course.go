// Package course orders the lessons and exercises, and finds the next one for a learner.
package course

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// Item is a place in the course: a lesson, or an exercise.
type Item struct {
	Chapter  int // the chapter in which the route takes the item
	home     int // the chapter that contains it
	Lesson   *lessons.Lesson
	Exercise *exercises.Exercise
}

// ID names an item in the file that keeps the place.
func (i Item) ID() string {
	if i.Exercise != nil {
		return "exercise:" + i.Exercise.ID
	}
	return "lesson:" + i.Lesson.ID
}

// Title returns the title of the lesson or exercise.
func (i Item) Title() string {
	if i.Exercise != nil {
		return i.Exercise.Title
	}
	return i.Lesson.Title
}

// Course is the lessons and exercises in the order in which they are taken.
type Course struct {
	Chapters []*lessons.Chapter
	Items    []Item
	// Order has the indexes of all items, in the order of the route. An item keeps its index when the route changes.
	Order []int
	// Route selects the items that are listed and that come next. The others can still be found and opened.
	Route *lessons.Route
	texts []string // of the items, as they are read; nil until something is looked for
}

// TextOf is the text of an item without its title, in one line as it is read.
func (c *Course) TextOf(n int) string {
	if c.texts == nil {
		c.texts = make([]string, len(c.Items))
		for i, it := range c.Items {
			if it.Exercise != nil {
				c.texts[i] = markdown.PlainText(lessons.Parse(markdown.StripTitle(it.Exercise.Task)))
			} else {
				c.texts[i] = markdown.PlainText(lessons.WithoutAnswers(it.Lesson.On(c.Route).Page().Parts...)...)
			}
		}
	}
	return c.texts[n]
}

// New puts every exercise after the lesson that names it; those that no lesson names come
// at the end of their chapter.
func New(chapters []*lessons.Chapter, catalog *exercises.Catalog) *Course {
	c := &Course{Chapters: chapters}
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
			c.Items = append(c.Items, Item{home: n, Lesson: l})
			for _, id := range l.Exercises {
				if e := catalog.Find(id); e != nil {
					c.Items = append(c.Items, Item{home: n, Exercise: e})
				}
			}
		}
		for _, e := range catalog.Exercises {
			if e.Chapter == ch.ID && !named[e.ID] {
				c.Items = append(c.Items, Item{home: n, Exercise: e})
			}
		}
	}
	c.arrange()
	return c
}

// OnRoute reports whether an item is on the chosen route.
func (c *Course) OnRoute(n int) bool { return c.Items[n].isOn(c.Route) }

func (i Item) isOn(r *lessons.Route) bool {
	if i.Exercise != nil {
		return r.HasExercise(i.Exercise.Chapter, i.Exercise.ID)
	}
	return r.HasLesson(i.Lesson.Chapter, i.Lesson.ID)
}

// Neighbour returns the nearest item of the route after (d = 1) or before (d = -1) an item, or -1.
func (c *Course) Neighbour(at, d int) int {
	for i := c.Rank(at) + d; i >= 0 && i < len(c.Order); i += d {
		if n := c.Order[i]; c.OnRoute(n) {
			return n
		}
	}
	return -1
}

// Find returns the index of the item with an ID, or -1.
func (c *Course) Find(id string) int {
	for n, i := range c.Items {
		if i.ID() == id {
			return n
		}
	}
	return -1
}

// LessonOf returns the lesson that an item belongs to, nil when there is none before it.
func (c *Course) LessonOf(n int) *lessons.Lesson {
	for ; n >= 0; n-- {
		if l := c.Items[n].Lesson; l != nil {
			return l
		}
	}
	return nil
}

// Next is the item that is taken up next: where the learner was, or, when that is done with, what is
// open behind it. When nothing is open it is where they were.
func (c *Course) Next(p *grading.Progress) int {
	at := c.savedPlace(p)
	if n := c.afterOutdatedPlace(at, p); n >= 0 {
		return n
	}
	if at >= 0 && c.OnRoute(at) && c.resumes(at, p) {
		return at
	}
	if n := c.After(at, p); n >= 0 {
		return n
	}
	if at < 0 || !c.OnRoute(at) {
		return c.Neighbour(len(c.Items), -1)
	}
	return at
}

// OnWay reports whether an item is reached with nothing passed over that is open. Others are only looked at until they
// are worked on: who opens one does not lose the place.
func (c *Course) OnWay(n int, p *grading.Progress) bool {
	from, to := c.Rank(c.Next(p)), c.Rank(n)
	return from <= to && !slices.ContainsFunc(c.Order[from:to], func(i int) bool { return c.open(i, p) })
}

// resumes reports whether an item is not done with: an exercise that is open, or a lesson that leads to one.
func (c *Course) resumes(at int, p *grading.Progress) bool {
	for ; at >= 0; at = c.Neighbour(at, 1) {
		if c.Items[at].Exercise != nil && c.OnRoute(at) {
			return c.open(at, p)
		}
	}
	return true // a lesson behind all exercises
}

// open reports whether an item is an exercise of the route that is neither passed nor skipped.
func (c *Course) open(n int, p *grading.Progress) bool {
	e := c.Items[n].Exercise
	return e != nil && !Settled(p.Status[e.ID]) && c.OnRoute(n)
}

// After is what follows an item for who is done with it, -1 for nothing. That is the first exercise behind it
// that is open, else the first that is open at all, with the lessons that lead to it. Behind a lesson the next
// one is read, too. A review is read after the exercises before it, and then leads to the next open exercise, if the
// course has one.
func (c *Course) After(at int, p *grading.Progress) int {
	if n := c.toReview(at, p); n >= 0 {
		return n
	}
	next := c.Neighbour(at, 1)
	lesson := at >= 0 && c.Items[at].Exercise == nil
	if lesson && next >= 0 && c.isReview(at) {
		from, to := c.Items[at].Chapter, c.Items[next].Chapter
		lesson = to == from || to > from && c.Over(p) // a postponed chapter is passed over below
	}
	behind := func(n int) bool { return c.open(n, p) || lesson && c.Items[n].Exercise == nil && c.OnRoute(n) }
	for _, n := range c.Order[c.Rank(at)+1:] {
		if behind(n) {
			if at >= 0 && c.AllLessons(at, n) {
				return next
			}
			return c.lead(n, at < 0)
		}
	}
	// Nothing later is open. Pass over a postponed chapter, which the learner has therefore already taken.
	rest := next
	for at >= 0 && rest >= 0 && c.Items[rest].Chapter < c.Items[at].Chapter {
		rest = c.Neighbour(rest, 1)
	}
	if rest >= 0 && c.Items[rest].Exercise == nil && c.AllLessons(rest, len(c.Items)) {
		return rest
	}
	for _, n := range c.Order[:max(0, c.Rank(at))] {
		if c.open(n, p) {
			return c.lead(n, false)
		}
	}
	return -1
}

// toReview returns the first lesson after an exercise, if only settled exercises and lessons lie between the exercise
// and a review in its chapter. Otherwise, it returns -1. The review is then read even if no open exercise follows it.
func (c *Course) toReview(at int, p *grading.Progress) int {
	if at < 0 || c.Items[at].Exercise == nil || !c.OnRoute(at) {
		return -1
	}
	first := c.Neighbour(at, 1)
	for first >= 0 && c.Items[first].Exercise != nil && !c.open(first, p) {
		first = c.Neighbour(first, 1)
	}
	for n := first; n >= 0 && c.Items[n].Exercise == nil; n = c.Neighbour(n, 1) {
		if c.Items[n].Chapter == c.Items[at].Chapter && c.isReview(n) {
			return first
		}
	}
	return -1
}

func (c *Course) isReview(lesson int) bool {
	return len(c.Items[lesson].Lesson.On(c.Route).Page().Questions) > 0
}

// lead is the first of the lessons right before an item: of all, or of those in its chapter.
func (c *Course) lead(n int, all bool) int {
	first := n
	for i := c.Neighbour(n, -1); i >= 0 && c.Items[i].Exercise == nil; i = c.Neighbour(i, -1) {
		if !all && c.Items[i].Chapter != c.Items[n].Chapter {
			break
		}
		first = i
	}
	return first
}

// AllLessons reports whether the route has only lessons between two items.
func (c *Course) AllLessons(from, to int) bool {
	for _, n := range c.Order[c.Rank(from)+1 : c.Rank(to)] {
		if c.Items[n].Exercise != nil && c.OnRoute(n) {
			return false
		}
	}
	return true
}

// Over reports whether nothing is left to take up: every exercise is passed or skipped.
func (c *Course) Over(p *grading.Progress) bool {
	for n := range c.Items {
		if c.open(n, p) {
			return false
		}
	}
	return true
}

// Settled reports whether nothing is left to do about an exercise.
func Settled(s grade.Status) bool { return s == workshop.Passed || s == workshop.Skipped }

// Tally counts the exercises of a chapter, or of all with -1, and those that are passed.
func (c *Course) Tally(p *grading.Progress, chapter int) (passed, all int) {
	for n, i := range c.Items {
		if i.Exercise == nil || !c.OnRoute(n) || chapter >= 0 && i.Chapter != chapter {
			continue
		}
		all++
		if p.Status[i.Exercise.ID] == workshop.Passed {
			passed++
		}
	}
	return passed, all
}

// IsNewcomer reports whether the learner has opened nothing in the built-in course yet.
func IsNewcomer(f *workshop.Folder, p *grading.Progress) bool {
	for _, status := range p.Status {
		if Settled(status) {
			return false
		}
	}
	return p.Place == "" && len(f.Routes()) > 0
}

// SetRoute selects a route, and reports whether it differs from the current one.
func (c *Course) SetRoute(r *lessons.Route) bool {
	if c.Route == r {
		return false
	}
	c.Route, c.texts = r, nil
	c.arrange()
	return true
}
