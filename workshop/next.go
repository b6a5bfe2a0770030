package workshop

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// Next returns the first exercise of the route that is neither passed nor skipped, or nil if there is none.
func (f *Folder) Next(p *Progress) *exercises.Exercise { return f.NextAfter(p, nil) }

// NextAfter returns the route's next exercise that is neither passed nor skipped, or nil. The search starts after the
// given exercise and wraps around.
func (f *Folder) NextAfter(p *Progress, after *exercises.Exercise) *exercises.Exercise {
	return p.nextAfter(f.Catalog, f.Route(), after)
}

func (p *Progress) nextAfter(c *exercises.Catalog, r *lessons.Route, after *exercises.Exercise) *exercises.Exercise {
	from := slices.Index(c.Exercises, after) + 1
	for _, e := range slices.Concat(c.Exercises[from:], c.Exercises[:from]) {
		if p.Record(e.ID).isUnfinished() && r.HasExercise(e.Chapter, e.ID) {
			return e
		}
	}
	return nil
}

// isUnfinished reports whether the exercise is neither passed nor skipped.
func (r *Record) isUnfinished() bool { return r.PassedAt == nil && !r.Skipped }

// placeFile is the format of place.json, which records the last open lesson or exercise. This information is kept out
// of the progress file, because it changes often and losing it does little harm.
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
	b, _ := json.Marshal(placeFile{1, item}) // plain fields cannot fail to encode
	return f.Keep(placeName, append(b, '\n'))
}

// NextLesson returns the lesson to read next, or nil if no exercise is left. Normally, the result is the lesson that
// contains the next exercise. If unread lessons without exercises come directly before that lesson, the result is the
// first of the unread lessons.
func (f *Folder) NextLesson(p *Progress) *lessons.Lesson {
	next, route, place := f.Next(p), f.Route(), f.Place()
	if next == nil {
		return nil
	}
	started := f.Status(p, next) != NotStarted || place == "exercise:"+next.ID
	var unread *lessons.Lesson
	for _, c := range f.Chapters {
		for _, l := range c.Lessons {
			if route.HasLesson(c.ID, l.ID) && (unread == nil || started || place == "lesson:"+l.ID) {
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
