package tui

import (
	"encoding/json"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// shop is the learner's folder for commands that run at the same time: one after the other.
type shop struct {
	f *workshop.Folder

	mu    sync.Mutex
	reads int
}

// progress is what the screens show of the folder.
type progress struct {
	status map[string]grade.Status
	hints  map[string]int
	seen   map[string][]int // which hints those are, in the order in which they were shown
	undo   map[string]bool
	redo   map[string]bool
	start  map[string][]byte // what the exercises begin with that continue another
	notes  []string
	place  string // the item that was open last
	seq    int    // of two readings the one with the higher number is the later one
}

// read reads the progress.
func (s *shop) read() (*progress, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.readLocked()
}

func (s *shop) readLocked() (*progress, error) {
	stored, err := s.f.Progress()
	if err != nil {
		return nil, err
	}
	p := &progress{
		status: map[string]grade.Status{}, hints: map[string]int{}, undo: map[string]bool{},
		redo: map[string]bool{}, start: map[string][]byte{}, seen: map[string][]int{},
	}
	for _, e := range s.f.Catalog.Exercises {
		p.status[e.ID] = s.f.Status(stored, e)
		r := stored.Record(e.ID)
		p.seen[e.ID] = r.SeenHints(e)
		p.hints[e.ID] = len(p.seen[e.ID])
		p.undo[e.ID], p.redo[e.ID] = len(r.Undo) > 0, len(r.Redo) > 0
		if e.Continues != "" {
			p.start[e.ID] = s.f.Start(e)
		}
	}
	p.notes, s.f.Notes = s.f.Notes, nil
	p.place = s.place()
	s.reads++
	p.seq = s.reads
	return p, nil
}

// do changes the folder and returns the progress after it.
func (s *shop) do(change func(f *workshop.Folder) error) (*progress, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := change(s.f); err != nil {
		return nil, err
	}
	return s.readLocked()
}

// graded records a verdict.
func (s *shop) graded(
	e *exercises.Exercise, text []byte, beside []exercises.File, result grade.Result,
) (*progress, error) {
	return s.do(func(f *workshop.Folder) error { return f.SaveResult(e, text, result, beside...) })
}

// The place where the learner was is a file of its own: it changes often, and losing it costs
// nothing.
type placeFile struct {
	Version int    `json:"version"`
	Item    string `json:"item"`
}

const placeName = "place.json"

func (s *shop) place() string {
	b, err := s.f.Kept(placeName)
	if err != nil {
		return ""
	}
	var p placeFile
	if json.Unmarshal(b, &p) != nil || p.Version != 1 {
		return ""
	}
	return p.Item
}

func (s *shop) setPlace(id string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	b, err := json.Marshal(placeFile{1, id})
	if err != nil {
		return err
	}
	return s.f.Keep(placeName, append(b, '\n'))
}
