package workshop

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// Designs returns the named designs of a brief, or an error if the learner has never passed it.
func (f *Folder) Designs(e *exercises.Exercise) ([]exercises.Design, error) {
	p, err := f.Progress()
	switch {
	case err != nil:
		return nil, err
	case len(e.Designs()) == 0:
		return nil, fmt.Errorf("the exercise %s has no named designs", e.ID)
	case p.Record(e.ID).PassedAt == nil:
		return nil, fmt.Errorf("the designs of %s are hidden until you pass the exercise", e.ID)
	}
	return e.Designs(), nil
}

// Design returns the one of Designs that has a name.
func (f *Folder) Design(e *exercises.Exercise, name string) (exercises.Design, error) {
	designs, err := f.Designs(e)
	if err != nil {
		return exercises.Design{}, err
	}
	var names []string
	for _, d := range designs {
		if strings.EqualFold(d.Name, name) {
			return d, nil
		}
		names = append(names, fmt.Sprintf("%q", d.Name))
	}
	return exercises.Design{}, fmt.Errorf("name one of the designs of %s: %s", e.ID, strings.Join(names, ", "))
}
