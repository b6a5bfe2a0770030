// Package course orders the lessons, the exercises and the finale, and finds the next one for a learner.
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

// IsFinale reports whether the item is the finale. Its lesson is shown only while the finale cannot start.
func (i Item) IsFinale() bool { return i.Lesson == lessons.Finale() }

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
		if catalog == exercises.All() && ch.ID == lessons.FindRoute(lessons.CoreRoute).FinaleChapter {
			c.Items = append(c.Items, Item{home: n, Lesson: lessons.Finale()})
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
	if i.IsFinale() {
		return r.HasFinale()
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

// AllLessons reports whether the route has only lessons between two items.
func (c *Course) AllLessons(from, to int) bool {
	for _, n := range c.Order[c.Rank(from)+1 : c.Rank(to)] {
		if c.Items[n].Exercise != nil && c.OnRoute(n) {
			return false
		}
	}
	return true
}

// open reports whether an item is an exercise of the route that is neither passed nor skipped.
func (c *Course) open(n int, p *grading.Progress) bool {
	e := c.Items[n].Exercise
	return e != nil && !Settled(p.Status[e.ID]) && c.OnRoute(n)
}

// Over reports whether every exercise is passed or skipped.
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

// Skipped counts the skipped exercises of a chapter.
func (c *Course) Skipped(p *grading.Progress, chapter int) (skipped int) {
	for n, it := range c.Items {
		if it.Chapter == chapter && it.Exercise != nil && c.OnRoute(n) && p.Status[it.Exercise.ID] == workshop.Skipped {
			skipped++
		}
	}
	return skipped
}

// Result describes how far the learner is with a review or the finale. It returns "" for any other item.
func (c *Course) Result(n int, p *grading.Progress) string {
	if l := c.Items[n].Lesson; l != nil {
		return p.Lessons.Result(l, c.Route)
	}
	return ""
}

// IsNewcomer reports whether the learner has opened nothing in the built-in course yet.
func IsNewcomer(f *workshop.Folder, p *grading.Progress) bool {
	for _, status := range p.Status {
		if Settled(status) {
			return false
		}
	}
	return p.Place == "" && len(p.Lessons) == 0 && len(f.Routes()) > 0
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
