package workshop

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// Routes returns the course's routes, which are shortened versions of it for classes with limited time. Only the
// built-in course has any.
func (f *Folder) Routes() []*lessons.Route {
	if f.Catalog != exercises.All() {
		return nil
	}
	return lessons.Routes()
}

// Route returns the subset of the course that was chosen for this folder. It returns nil if the folder uses the whole
// course.
func (f *Folder) Route() *lessons.Route {
	s, _ := f.settings() // Open has already reported a damaged settings file
	for _, r := range f.Routes() {
		if r.ID == s.Route && r.ID != lessons.FullRoute {
			return r
		}
	}
	return nil
}

// SetRoute selects the route with the given ID. The learner's progress is not affected.
func (f *Folder) SetRoute(id string) error {
	var ids []string
	for _, r := range f.Routes() {
		ids = append(ids, r.ID)
	}
	switch {
	case id == lessons.FullRoute || slices.Contains(ids, id):
		return f.changeSettings(func(s *settings) { s.Route = id })
	case ids == nil:
		return errors.New("this course has no routes; only the built-in course does")
	}
	return fmt.Errorf("unknown route %q; the routes are: %s", id, strings.Join(ids, ", "))
}
