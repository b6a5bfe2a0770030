package workshop

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// Next returns the first exercise that the learner has neither passed nor skipped, or nil if there is none. It
// considers only the chosen route through the course (see Folder.Route).
func (f *Folder) Next(p *Progress) *exercises.Exercise { return f.NextAfter(p, nil) }

// NextAfter is like Next, but starts searching after the given exercise, and wraps around at the end of the course.
func (f *Folder) NextAfter(p *Progress, after *exercises.Exercise) *exercises.Exercise {
	return p.nextAfter(f.Catalog, f.Route(), after)
}

// StudyOrder returns all exercises in the order in which a learner on a route meets them.
func StudyOrder(c *exercises.Catalog, r *lessons.Route) (order []*exercises.Exercise) {
	if c != exercises.All() { // only the built-in course postpones anything
		return c.Exercises
	}
	for _, l := range r.Order(lessons.All()) {
		for _, id := range l.Exercises {
			order = append(order, c.Find(id))
		}
	}
	return order
}

// placeOnRoute returns e if it is nil or on the route. Otherwise, it returns the last earlier exercise that the route
// takes in its own chapter, or nil. The position of e itself is not reliable, because its lesson may be postponed.
func placeOnRoute(c *exercises.Catalog, r *lessons.Route, e *exercises.Exercise) *exercises.Exercise {
	if e == nil || r.HasExercise(e.Chapter, e.ID) {
		return e
	}
	course := StudyOrder(c, nil)
	for _, earlier := range slices.Backward(course[:slices.Index(course, e)+1]) {
		if r.HasExercise(earlier.Chapter, earlier.ID) && r.ChapterOf(earlier.Chapter, earlier.ID) == earlier.Chapter {
			return earlier
		}
	}
	return nil
}

func (p *Progress) nextAfter(c *exercises.Catalog, r *lessons.Route, after *exercises.Exercise) *exercises.Exercise {
	order := StudyOrder(c, r)
	from := slices.Index(order, placeOnRoute(c, r, after)) + 1
	for _, e := range slices.Concat(order[from:], order[:from]) {
		if p.Record(e.ID).isUnfinished() && r.HasExercise(e.Chapter, e.ID) {
			return e
		}
	}
	return nil
}

// isUnfinished reports whether the exercise is neither passed nor skipped.
func (r *Record) isUnfinished() bool { return r.PassedAt == nil && !r.Skipped }

// placeFile is the format of place.json, which records the lesson or exercise that was open last. This information
// changes often, and losing it does little harm, so it is kept out of the progress file.
type placeFile struct {
	Version int    `json:"version"`
	Item    string `json:"item"`
}

const placeName = "place.json"

// Place returns where the learner was last, as "lesson:ID" or "exercise:ID", or "" if that is unknown.
func (f *Folder) Place() string {
	var p placeFile
	if b, err := f.Kept(placeName); err != nil || json.Unmarshal(b, &p) != nil || p.Version != 1 {
		return ""
	}
	return p.Item
}

// SetPlace records the lesson or exercise that the learner has open, as "lesson:ID" or "exercise:ID".
func (f *Folder) SetPlace(item string) error {
	b, _ := json.Marshal(placeFile{1, item}) // cannot fail for a number and a string
	return f.Keep(placeName, append(b, '\n'))
}

// NextLesson returns the lesson to read next. Normally, that is the lesson of the next exercise. But if unread lessons
// without exercises directly precede it, they come first. If no exercise is left, it is the first unread review, or
// nil.
func (f *Folder) NextLesson(p *Progress, records LessonRecords) *lessons.Lesson {
	next, route, place := f.Next(p), f.Route(), f.Place()
	if next == nil {
		for _, l := range route.Order(f.Chapters) {
			if route.HasLesson(l.Chapter, l.ID) && records.IsUnreadReview(l, route) {
				return l
			}
		}
		return nil
	}
	started := f.Status(p, next) != NotStarted || place == "exercise:"+next.ID
	var unread *lessons.Lesson
	for _, c := range lessons.StudyOrder(f.Chapters) {
		for _, l := range route.LessonsOf(c) {
			if r := records.Review(l, route); r != nil && r.Complete && len(l.Exercises) == 0 {
				unread = nil
				continue
			}
			if unread == nil || started || place == "lesson:"+l.ID {
				unread = l
			}
			for _, id := range l.Exercises {
				if id == next.ID {
					return cmp.Or(unread, l)
				} else if route.HasExercise(c.ID, id) {
					unread = nil
				}
			}
		}
	}
	return nil
}
