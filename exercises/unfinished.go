package exercises

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// Loose returns a message for each unfinished part of a course. It reports incomplete exercises, and missing or broken
// links between lessons and exercises.
func (c *Catalog) Loose(chapters []*lessons.Chapter) []string {
	var out []string
	linked := map[string]bool{}
	for _, ch := range chapters {
		for _, l := range ch.Lessons {
			for _, id := range l.Exercises {
				if linked[id] = true; c.Find(id) == nil {
					out = append(out, fmt.Sprintf("lesson %s refers to exercise %s, which does not exist", l.ID, id))
				}
			}
		}
	}
	for _, e := range c.Exercises {
		if !linked[e.ID] {
			out = append(out, fmt.Sprintf("no lesson refers to exercise %s: add <!-- exercises: %s --> below the title of a "+
				"lesson", e.ID, e.ID))
		}
		if len(e.Hints) == 0 && len(e.Flaws()) == 0 {
			out = append(out, fmt.Sprintf(`exercise %s has no hints: add a "## Hint" section to its exercise.md`,
				e.ID))
		}
		if len(e.Wrong()) == 0 && len(e.Unread()) == 0 {
			out = append(out, fmt.Sprintf("exercise %s has no wrong answers: add some in wrong/ to test that the grader "+
				"detects mistakes",
				e.ID))
		}
	}
	return out
}
