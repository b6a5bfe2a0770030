package workshop

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// HoldSolutions hides the solutions of the given exercises if hold is true, and makes them available again otherwise.
// This is not access control, because learners can change the setting themselves.
func (f *Folder) HoldSolutions(es []*exercises.Exercise, hold bool) error {
	return f.changeSettings(func(s *settings) {
		for _, e := range es {
			if s.Held = slices.DeleteFunc(s.Held, func(id string) bool { return id == e.ID }); hold {
				s.Held = append(s.Held, e.ID)
			}
		}
	})
}

// Held returns the IDs of the exercises whose solutions are hidden. A solution is no longer hidden once the learner has
// passed the exercise.
func (f *Folder) Held(p *Progress) []string {
	s, _ := f.settings() // Open has already reported a damaged settings file
	return slices.DeleteFunc(s.Held, func(id string) bool { return p.Record(id).PassedAt != nil })
}

// Solution returns the reference solution of an exercise. It returns an error if that solution is still hidden from the
// learner (see Held).
func (f *Folder) Solution(e *exercises.Exercise) ([]byte, error) {
	p, err := f.Progress()
	if err != nil {
		return nil, err
	}
	if slices.Contains(f.Held(p), e.ID) {
		return nil, fmt.Errorf("the solution of %s is held back until you pass the exercise or your teacher releases it",
			e.ID)
	}
	return e.Solution, nil
}
