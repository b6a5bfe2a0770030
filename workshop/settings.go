package workshop

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// settings holds a folder's classroom options. They are not stored in the progress file, because earlier releases drop
// unknown fields when they rewrite that file.
type settings struct {
	Route string `json:"route,omitempty"`
	// Held lists the exercises whose solutions are hidden from the learner.
	Held []string `json:"held,omitempty"`
	// Name and FolderID identify the learner in exports. The first export generates the ID.
	Name     string `json:"name,omitempty"`
	FolderID string `json:"folder_id,omitempty"`
	// Share says where the progress is shared. It is the zero value if sharing is off.
	Share shareTarget `json:"share,omitzero"`
}

const settingsFile = "settings.json"

// settings reads the folder's settings. It returns the defaults if the file is missing or damaged.
func (f *Folder) settings() (s settings, err error) {
	b, err := f.Kept(settingsFile)
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err == nil {
		err = json.Unmarshal(textfile.Text(b), &s)
	}
	if err != nil {
		return settings{}, err
	}
	return s, nil
}

// checkSettings adds a warning for the learner if the settings file cannot be read.
func (f *Folder) checkSettings() {
	if _, err := f.settings(); err != nil {
		f.note(fmt.Sprintf("%s could not be read, so the whole course is listed and no solutions are held back: %v. "+
			`To replace the file, run "ramaworkshop route %s".`, f.state(settingsFile), err, lessons.FullRoute))
	}
}

func (f *Folder) changeSettings(change func(s *settings)) error {
	defer f.Publish()
	return f.locked(func() error {
		s, _ := f.settings() // overwrite a damaged file, which Open has already reported
		change(&s)
		b, _ := json.MarshalIndent(s, "", "  ") // plain fields cannot fail to encode
		return explain(f.Dir, writeChanged(f.state(settingsFile), append(b, '\n')))
	})
}

// Routes returns the available routes through the course. Only the built-in course has routes.
func (f *Folder) Routes() []*lessons.Route {
	if f.Catalog != exercises.All() {
		return nil
	}
	return lessons.Routes()
}

// Route returns the chosen route, or nil for the whole course.
func (f *Folder) Route() *lessons.Route {
	s, _ := f.settings() // Open has already reported a damaged settings file
	for _, r := range f.Routes() {
		if r.ID == s.Route && r.ID != lessons.FullRoute {
			return r
		}
	}
	return nil
}

// SetRoute chooses a route by its ID. The progress is not affected.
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

// HoldSolutions hides the solutions of the given exercises, or releases them if the second argument is false. It is not
// access control: learners can release the solutions themselves.
func (f *Folder) HoldSolutions(es []*exercises.Exercise, hold bool) error {
	return f.changeSettings(func(s *settings) {
		for _, e := range es {
			if s.Held = slices.DeleteFunc(s.Held, func(id string) bool { return id == e.ID }); hold {
				s.Held = append(s.Held, e.ID)
			}
		}
	})
}

// Held returns the IDs of the exercises whose solutions are hidden. Passing an exercise releases its solution.
func (f *Folder) Held(p *Progress) []string {
	s, _ := f.settings() // Open has already reported a damaged settings file
	return slices.DeleteFunc(s.Held, func(id string) bool { return p.Record(id).PassedAt != nil })
}

// Solution returns the reference solution of an exercise, or an error if it is held back.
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
