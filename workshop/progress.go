package workshop

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/rogpeppe/go-internal/robustio"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// Status of an exercise in a learner's progress, beyond those of a verdict.
const (
	Passed     = grade.Passed
	NotYet     = grade.NotYet
	NotStarted = grade.Status("not-started")
	Skipped    = grade.Status("skipped")
)

// progressVersion is the version of the progress file.
const progressVersion = 1

// Progress is what a learner has done, by exercise.
type Progress struct {
	Version   int                `json:"version"`
	Exercises map[string]*Record `json:"exercises"`
}

// Record is what a learner has done with one exercise.
type Record struct {
	PassedAt *time.Time `json:"passed_at,omitempty"`
	Skipped  bool       `json:"skipped,omitempty"`
	// Attempts counts the versions of the file that were graded.
	Attempts int `json:"attempts,omitempty"`
	// Hints is how many hints were looked at.
	Hints int `json:"hints,omitempty"`
	// HintOrder lists the indexes of those hints, in the order in which they were shown.
	HintOrder []int `json:"hint_order,omitempty"`
	// Checks summarizes the last verdict, if that was not a pass.
	Checks []grade.Check `json:"checks,omitempty"`
	// FailingSince is the time of the first such verdict, and ActiveAt is the time of the last attempt or hint.
	FailingSince *time.Time `json:"failing_since,omitempty"`
	ActiveAt     *time.Time `json:"active_at,omitempty"`
	// Plateau is nil if the exercise is passed, or if no failed version has compiled.
	Plateau *Plateau `json:"plateau,omitempty"`
	// Graded is the version that was graded last.
	Graded string `json:"graded,omitempty"`
	// Undo are the versions that resets replaced, the latest last; Redo are those that undos did.
	Undo []string `json:"undo,omitempty"`
	Redo []string `json:"redo,omitempty"`
}

// Progress reads the progress file. One that cannot be read is put aside, with a note.
func (f *Folder) Progress() (*Progress, error) {
	p, err := f.readProgress()
	if isDamaged(err) {
		err = f.locked(func() (err error) {
			p, err = f.progress()
			return err
		})
	}
	return p, err
}

// damaged is the error for a file of progress or choices that cannot be parsed. It says why.
type damaged struct{ error }

func isDamaged(err error) bool { return errors.As(err, &damaged{}) }

func (f *Folder) readProgress() (*Progress, error) {
	p := &Progress{Version: progressVersion, Exercises: map[string]*Record{}}
	path := f.state("progress.json")
	b, err := robustio.ReadFile(path) // on Windows, a read fails while another process replaces the file
	if errors.Is(err, fs.ErrNotExist) {
		return p, nil
	}
	if err != nil {
		return nil, err
	}
	read, err := parseProgress(b)
	switch {
	case err != nil:
		return nil, damaged{err}
	case read.Version > progressVersion:
		return nil, fmt.Errorf("%s was written by a newer version of ramaworkshop: use the newer version", path)
	}
	for id, r := range read.Exercises {
		if r != nil {
			p.Exercises[id] = r
		}
	}
	return p, nil
}

// parseProgress reads a progress file of any version.
func parseProgress(b []byte) (*Progress, error) {
	p := &Progress{}
	b = textfile.Text(b)
	if err := json.Unmarshal(b, p); err != nil {
		at := int64(len(b))
		var syntax *json.SyntaxError
		var kind *json.UnmarshalTypeError
		switch {
		case errors.As(err, &syntax):
			at = syntax.Offset
		case errors.As(err, &kind):
			at = kind.Offset
		}
		return nil, fmt.Errorf("line %d: %w", 1+bytes.Count(b[:min(at, int64(len(b)))], []byte("\n")), err)
	}
	if p.Version < 1 {
		return nil, errors.New("the version field is missing or invalid")
	}
	return p, nil
}

// progress is Progress for those who have locked the folder.
func (f *Folder) progress() (*Progress, error) {
	p, why := f.readProgress()
	if !isDamaged(why) {
		return p, why
	}
	aside, err := f.moveAside("progress.json")
	if err != nil {
		return nil, err
	}
	f.note(fmt.Sprintf("The progress file could not be read, so it was moved to %s. Your exercise files are unchanged. "+
		`Run "ramaworkshop check --all" to rebuild your progress. The error was: %v.`, aside, why))
	return f.readProgress()
}

// moveAside gives a damaged file of the folder's state an unused name, and returns its new path.
func (f *Folder) moveAside(name string) (aside string, err error) {
	path := f.state(name)
	aside = fmt.Sprintf("%s.broken-%s", path, time.Now().Format("20060102-150405"))
	for n := 2; exists(aside); n++ {
		aside = fmt.Sprintf("%s.broken-%s-%d", path, time.Now().Format("20060102-150405"), n)
	}
	return aside, explain(f.Dir, durable.Rename(path, aside))
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// Record returns the record of an exercise, an empty one at first.
func (p *Progress) Record(id string) *Record {
	if r := p.Exercises[id]; r != nil {
		return r
	}
	return &Record{}
}

// update changes an exercise's record.
func (f *Folder) update(id string, change func(r *Record)) error {
	return f.locked(func() error {
		return f.change(id, func(r *Record) error {
			change(r)
			return nil
		})
	})
}

// change is update for those who have locked the folder. With an error the record stays as it is.
func (f *Folder) change(id string, change func(r *Record) error) error {
	p, err := f.progress()
	if err != nil {
		return err
	}
	p.rewindFutureTimes()
	r := p.Record(id)
	if err := change(r); err != nil {
		return err
	}
	p.Exercises[id] = r
	return f.save(p)
}

func (f *Folder) save(p *Progress) error {
	defer f.Publish()
	b, err := json.MarshalIndent(p, "", "  ")
	if err != nil {
		return err
	}
	return explain(f.Dir, writeFile(throughLink(f.state("progress.json")), append(b, '\n')))
}

// Status returns how far a learner is with an exercise.
func (f *Folder) Status(p *Progress, e *exercises.Exercise) grade.Status {
	r := p.Record(e.ID)
	switch {
	case r.PassedAt != nil:
		return Passed
	case r.Skipped:
		return Skipped
	case r.Attempts > 0 || f.Changed(e):
		return NotYet
	}
	return NotStarted
}

// Graded records a verdict on the version of an exercise's file, and of those beside it. What is passed once stays
// passed. A start file that nobody has touched is graded to show what it does: that is no attempt.
func (f *Folder) Graded(e *exercises.Exercise, file []byte, s grade.Status, beside ...exercises.File) error {
	return f.graded(e, program{main: file, beside: beside}, s, func(*Record) {})
}

// graded is Graded with a further change to the record, which is stored in the same write.
func (f *Folder) graded(e *exercises.Exercise, p program, s grade.Status, also func(r *Record)) error {
	if s == grade.CouldNotJudge || s != Passed && p.equal(f.start(e)) {
		return nil
	}
	return f.locked(func() error {
		name, fresh, err := f.keep(e, p)
		if err == nil && hasApp(e) { // even if it fails: first-update is deployed before it passes
			err = f.recordRemoval(e, f.base(e, p), p)
		}
		if err := f.skipUnwritable("Your file was not added to its history", err); err != nil {
			return err
		}
		if s == Passed {
			if err := f.skipUnwritable("Your file was not copied to the next exercise", f.carry(e, p)); err != nil {
				return err
			}
		}
		return f.change(e.ID, func(r *Record) error {
			// Older releases did not say which version was graded last.
			if name == "" || name != r.Graded && (fresh || r.Graded != "" || r.Attempts == 0) {
				r.Attempts++
				r.touch()
			}
			r.Graded = name
			if s == Passed && r.PassedAt == nil {
				r.PassedAt, r.Skipped, r.Plateau = timestamp(), false, nil
			}
			also(r)
			return nil
		})
	})
}
