package workshop

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// Skip marks the given exercises as skipped. An exercise that is already passed stays passed.
func (f *Folder) Skip(es ...*exercises.Exercise) error { return f.setSkipped(es, nil) }

func (f *Folder) setSkipped(skip, reopen []*exercises.Exercise) error {
	return f.locked(func() error {
		p, err := f.progress()
		if err != nil {
			return err
		}
		for _, e := range skip {
			r := p.Record(e.ID)
			r.Skipped, p.Exercises[e.ID] = r.PassedAt == nil, r
		}
		for _, e := range reopen {
			p.Record(e.ID).Skipped = false
		}
		return f.save(p)
	})
}

// SkipTo moves the learner to the start of a chapter. It marks the exercises of earlier chapters as skipped, and clears
// that mark on all other exercises. It returns the chapter's first lesson on the learner's route, or nil.
func (f *Folder) SkipTo(chapter *lessons.Chapter) (*lessons.Lesson, error) {
	order := lessons.StudyOrder(f.Chapters)
	earlier, route := order[:slices.Index(order, chapter)], f.Route()
	var skip, reopen []*exercises.Exercise
	for _, e := range f.Catalog.Exercises {
		if slices.ContainsFunc(earlier, func(c *lessons.Chapter) bool { return c.ID == route.ChapterOf(e.Chapter, e.ID) }) {
			skip = append(skip, e)
		} else {
			reopen = append(reopen, e)
		}
	}
	if err := f.setSkipped(skip, reopen); err != nil {
		return nil, err
	}
	if taken := route.LessonsOf(chapter); len(taken) > 0 {
		return taken[0], f.SetPlace("lesson:" + taken[0].ID)
	}
	return nil, nil
}
