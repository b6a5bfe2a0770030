package lessons

import "slices"

// postponed maps a built-in chapter to the chapter after which it is taken. Chapters keep their numbers, because those
// are part of the paths in learners' folders.
var postponed = map[string]string{"production": "capstone"}

// StudyOrder returns the chapters in the order in which a learner takes them.
func StudyOrder(chapters []*Chapter) []*Chapter {
	order := slices.Clone(chapters)
	for _, c := range chapters {
		from, to := slices.Index(order, c), slices.IndexFunc(order, func(o *Chapter) bool { return o.ID == c.after })
		if c.after != "" && to > from {
			order = slices.Insert(slices.Delete(order, from, from+1), to, c)
		}
	}
	return order
}

// LessonsOf returns the lessons that a learner on the route takes in a chapter, in order.
func (r *Route) LessonsOf(c *Chapter) (taken []*Lesson) {
	if r == nil {
		return c.Lessons
	}
	for _, b := range r.Blocks {
		if b.Chapter != c.ID {
			continue
		}
		if b.Lessons == nil {
			return c.Lessons
		}
		for _, id := range b.Lessons {
			taken = append(taken, Find(All(), id))
		}
	}
	return taken
}

// ChapterOf returns the chapter in which a learner on the route takes an exercise of the given chapter.
func (r *Route) ChapterOf(chapter, exercise string) string {
	if r != nil {
		for _, b := range r.Blocks {
			if slices.Contains(b.Exercises, exercise) {
				return b.Chapter
			}
		}
	}
	return chapter
}

// Order returns all lessons of the chapters, with those of the route in the order in which it takes them. Any other
// lesson keeps its position in its chapter.
func (r *Route) Order(chapters []*Chapter) (order []*Lesson) {
	for _, c := range StudyOrder(chapters) {
		taken := r.LessonsOf(c)
		rest := taken
		for _, l := range c.Lessons {
			if slices.Contains(taken, l) {
				order, rest = append(order, rest[0]), rest[1:]
			} else if !r.HasLesson(c.ID, l.ID) {
				order = append(order, l)
			}
		}
		order = append(order, rest...)
	}
	return order
}
