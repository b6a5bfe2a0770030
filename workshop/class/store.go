package class

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/rogpeppe/go-internal/robustio"

	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/protocol"
)

const (
	// classStateFile holds a classState. It is hidden, so that a Reader ignores it.
	classStateFile = ".class-state"
	// maxRemovals is the number of removals that a class remembers.
	maxRemovals = 4 * maxLearners
)

// classStore keeps the files of a Server, and applies each learner's requests in the order of their sequence
// numbers. The number of the last upload is in the learner's file, and that of a removal is in the classStateFile.
type classStore struct {
	dir string
	// learners has a lock for each first character of a learner's ID. A request holds it from start to end.
	learners [256]sync.Mutex

	mu       sync.Mutex
	state    classState
	files    map[string]bool // the names of the learners' files, including those being created
	listedAt time.Time       // when files was read from the directory
	writing  map[string]bool // the names of the files that are being written

	saving sync.Mutex // orders the writes of the classStateFile
}

type classState struct {
	// ID lets learners recognize the class after its address or join code has changed.
	ID string `json:"id"`
	// Removals is sorted by age, oldest first.
	Removals []removal `json:"removals,omitempty"`
}

type removal struct {
	Learner  string `json:"learner"`
	Sequence int64  `json:"sequence"`
}

var errClassFull = fmt.Errorf("the class has reached its limit of %d learners; the teacher can delete unused files",
	maxLearners)

// openClassStore replaces a missing or damaged classStateFile. It fails if dir is not writable.
func openClassStore(dir string) (*classStore, error) {
	s := &classStore{dir: dir, writing: map[string]bool{}}
	b, _ := robustio.ReadFile(filepath.Join(dir, classStateFile))
	if json.Unmarshal(b, &s.state) != nil || s.state.ID == "" {
		s.state = classState{ID: rand.Text()}
	}
	return s, s.save()
}

func (s *classStore) save() error {
	s.saving.Lock()
	defer s.saving.Unlock()
	s.mu.Lock()
	b, _ := json.Marshal(s.state) // plain fields cannot fail to encode
	s.mu.Unlock()
	return durable.WriteFile(filepath.Join(s.dir, classStateFile), b, 0o600)
}

func (s *classStore) lastRemoval(id string) removal {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.IndexFunc(s.state.Removals, func(r removal) bool { return r.Learner == id }); i >= 0 {
		return s.state.Removals[i]
	}
	return removal{Learner: id}
}

// put stores x, unless a request with the same or a higher sequence number has arrived before it.
func (s *classStore) put(id string, sequence int64, x *workshop.Export) error {
	s.learners[id[0]].Lock()
	defer s.learners[id[0]].Unlock()
	name, removed := protocol.LearnerFile(id), s.lastRemoval(id)
	file := filepath.Join(s.dir, name)
	last := max(workshop.StoredSequence(file), removed.Sequence)
	switch {
	case sequence <= last:
		return protocol.Superseded{Sequence: last}
	case !s.reserve(name):
		return errClassFull
	}
	defer s.release(name)
	x.Sequence = sequence
	b, err := json.Marshal(x)
	if err != nil {
		return err
	}
	return durable.WriteFile(file, b, 0o600)
}

// remove deletes a learner's file, unless it has a higher sequence number. It records the removal even if there is no
// file, because the first upload may still be on its way.
func (s *classStore) remove(id string, sequence int64) error {
	s.learners[id[0]].Lock()
	defer s.learners[id[0]].Unlock()
	name, removed := protocol.LearnerFile(id), s.lastRemoval(id)
	file := filepath.Join(s.dir, name)
	stored := workshop.StoredSequence(file)
	if sequence < stored {
		return protocol.Superseded{Sequence: stored}
	}
	if err := os.Remove(file); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	removed.Sequence = max(removed.Sequence, sequence)
	s.mu.Lock()
	delete(s.files, name)
	others := slices.DeleteFunc(s.state.Removals, func(r removal) bool { return r.Learner == id })
	s.state.Removals = append(others[max(0, len(others)+1-maxRemovals):], removed)
	s.mu.Unlock()
	return s.save()
}

// reserve reports whether the class has room for a learner's file. If so, the caller must write it and call release.
func (s *classStore) reserve(name string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.listedAt) >= time.Second { // the teacher may have deleted files
		s.files, s.listedAt = map[string]bool{}, time.Now()
		stored, _ := fs.Glob(os.DirFS(s.dir), protocol.LearnerFile("*")) // the pattern is valid
		for _, file := range stored {
			s.files[file] = true
		}
		for file := range s.writing {
			s.files[file] = true
		}
	}
	if !s.files[name] && len(s.files) >= maxLearners {
		return false
	}
	s.files[name], s.writing[name] = true, true
	return true
}

func (s *classStore) release(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.writing, name)
}
