package workshop

import (
	"errors"
	"os"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// These directories hold start files by exercise ID. An assembled start takes precedence.
const (
	carriedStarts   = "starts"    // the answer that passed the exercise that this one continues
	assembledStarts = "assembled" // the result of assembleApps, where that differs
)

func (f *Folder) storedStart(dir, id string) (program, bool) {
	p, err := stored(f.state(dir + "/" + id))
	if err != nil {
		p, err = stored(f.state(dir + "/" + id + ".go"))
	}
	return p, err == nil
}

// carry makes the files that passed e the start of the exercises that continue it.
func (f *Folder) carry(e *exercises.Exercise, p program) error {
	for _, next := range f.Catalog.Exercises {
		if next.Continues != e.ID {
			continue
		}
		if old, ok := f.storedStart(carriedStarts, next.ID); ok && old.equal(p) {
			continue
		}
		if err := f.setStart(carriedStarts, next, p); err != nil {
			return err
		}
	}
	if !hasApp(e) {
		return nil
	}
	return f.carryApp()
}

// carryApp brings the start files of the to-do app up to date with the passed answers.
func (f *Folder) carryApp() (err error) {
	if f.Catalog != exercises.All() {
		return nil
	}
	for id, p := range f.assembleApps() {
		if e := f.Catalog.Find(id); !f.start(e).equal(p) {
			err = errors.Join(err, f.setStart(assembledStarts, e, p))
		}
	}
	return err
}

// setStart stores the start files of an exercise in dir. They replace the learner's files at once, unless the learner
// has edited or passed those. In that case, a reset brings them.
func (f *Folder) setStart(dir string, e *exercises.Exercise, p program) error {
	progress, err := f.progress()
	if err != nil {
		return err
	}
	own, err := f.replaceable(e)
	edited := err != nil || isDangling(f.File(e)) || own.main != nil && !own.equal(f.start(e))
	assembled := assembledStarts + "/" + e.ID
	for _, old := range []string{dir + "/" + e.ID, assembled, assembled + ".go"} {
		if err := os.RemoveAll(f.state(old)); err != nil {
			return err
		}
	}
	if _, err := store(f.state(dir), e.ID, p); err != nil {
		return err
	}
	record := progress.Record(e.ID)
	passedHere := record.PassedAt != nil && record.Graded != "" // an imported pass has no files
	if edited || passedHere || own.equal(p) {
		return nil
	}
	return f.put(e, p)
}
