package grading

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Progress is what the screens show of the folder.
type Progress struct {
	Status map[string]grade.Status
	Hints  map[string]int
	Seen   map[string][]int // which hints those are, in the order in which they were shown
	Undo   map[string]bool
	Redo   map[string]bool
	Notice map[string]string // see workshop.Folder.AppNotices
	Route  *lessons.Route    // nil for the whole course
	Held   []string          // the exercises whose solutions are held back
	Notes  []string
	Place  string // the item that was open last
	Seq    int    // of two readings the one with the higher number is the later one
	// Lessons is not part of a reading. The front end keeps it up to date.
	Lessons workshop.LessonRecords

	Sharing      workshop.Sharing
	ShareWarning string // set in the first reading after sharing has failed
}

// Holds reports whether the solution of an exercise is held back.
func (p *Progress) Holds(e *exercises.Exercise) bool { return slices.Contains(p.Held, e.ID) }

// Progress reads the progress.
func (s *Session) Progress() (*Progress, error) {
	return s.Do(func(*workshop.Folder) error { return nil })
}

func (s *Session) readLocked() (*Progress, error) {
	stored, err := s.Folder.Progress()
	if err != nil {
		return nil, err
	}
	p := &Progress{
		Status: map[string]grade.Status{}, Hints: map[string]int{}, Undo: map[string]bool{},
		Redo: map[string]bool{}, Seen: map[string][]int{},
	}
	for _, e := range s.Folder.Catalog.Exercises {
		p.Status[e.ID] = s.Folder.Status(stored, e)
		r := stored.Record(e.ID)
		p.Seen[e.ID] = r.SeenHints(e)
		p.Hints[e.ID] = len(p.Seen[e.ID])
		p.Undo[e.ID], p.Redo[e.ID] = len(r.Undo) > 0, len(r.Redo) > 0
	}
	p.Notice = s.Folder.AppNotices()
	p.Route, p.Held = s.Folder.Route(), s.Folder.Held(stored)
	p.Notes, s.Folder.Notes = s.Folder.Notes, nil
	p.ShareWarning, p.Sharing = s.Folder.ShareWarning(), s.Folder.Sharing()
	p.Place = s.Folder.Place()
	s.reads++
	p.Seq = s.reads
	return p, nil
}

// Do changes the folder and returns the progress after it. change must not call a method that can block.
func (s *Session) Do(change func(f *workshop.Folder) error) (*Progress, error) {
	s.folderMu.Lock()
	defer s.folderMu.Unlock()
	if err := change(s.Folder); err != nil {
		return nil, err
	}
	return s.readLocked()
}

// SetPlace stores the item that the learner has open.
func (s *Session) SetPlace(id string) error {
	s.folderMu.Lock()
	defer s.folderMu.Unlock()
	return s.Folder.SetPlace(id)
}
