package workshop

import (
	"os"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// These directories hold start files by exercise ID. An assembled start takes precedence.
const (
	carriedStarts   = "starts"    // the answer that passed the exercise that this one continues
	assembledStarts = "assembled" // the result of MergeApp, where that differs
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
	if hasApp(e) {
		if err := f.recordPass(e, p); err != nil {
			return err
		}
	}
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
	return nil
}

// setStart stores the start files of an exercise in dir. They replace the learner's files at once, unless the learner
// has edited or passed those. In that case, a reset brings them.
func (f *Folder) setStart(dir string, e *exercises.Exercise, p program) error {
	progress, err := f.progress()
	if err != nil {
		return err
	}
	own, err := f.replaceable(e)
	start, record := f.start(e), progress.Record(e.ID)
	base := f.base(e, own)
	edited := err != nil || isDangling(f.File(e)) || own.main != nil && !own.isBetween(base, start)
	if own.equal(start) { // after a crash below, the files must still count as unedited
		if err := f.setBase(e, start.files()); err != nil {
			return err
		}
	}
	if dir == carriedStarts || !start.equal(p) {
		assembled := assembledStarts + "/" + e.ID
		for _, old := range []string{dir + "/" + e.ID, assembled, assembled + ".go"} {
			if err := os.RemoveAll(f.state(old)); err != nil {
				return err
			}
		}
		if _, err := store(f.state(dir), e.ID, p); err != nil {
			return err
		}
	}
	passedHere := record.PassedAt != nil && record.Graded != "" // an imported pass has no files
	if edited || passedHere || own.equal(p) || len(f.inTheWay(e, own.beside, p)) > 0 {
		return nil
	}
	return f.put(e, p)
}

// isBetween reports whether p is from, to, or what a put of to leaves of from if it is interrupted.
func (p program) isBetween(from, to program) bool {
	for _, file := range p.files() {
		if !slices.ContainsFunc(slices.Concat(from.files(), to.files()), file.Equal) {
			return false
		}
	}
	return !slices.ContainsFunc(from.beside, func(file exercises.File) bool {
		return hasFile(to.beside, file.Name) && !hasFile(p.beside, file.Name)
	})
}
