package workshop

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// keepVersions is how many versions of an exercise's files are kept; older ones go, unless an undo
// or a redo needs them.
const keepVersions = 200

// versionName is what a version is called: a file, or a folder of several.
var versionName = regexp.MustCompile(`^(\d+)(\.go)?$`)

// versions lists the kept versions of an exercise's files, the oldest first.
func (f *Folder) versions(e *exercises.Exercise) ([]string, error) {
	es, err := os.ReadDir(f.version(e, ""))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var out []string
	for _, d := range es {
		if versionName.MatchString(d.Name()) {
			out = append(out, d.Name())
		}
	}
	slices.SortFunc(out, func(a, b string) int { return number(a) - number(b) })
	return out, err
}

func number(version string) int {
	n, _ := strconv.Atoi(versionName.FindStringSubmatch(version)[1])
	return n
}

func (f *Folder) version(e *exercises.Exercise, name string) string {
	return filepath.Join(f.state("history"), e.ID, name)
}

// keep stores a version of an exercise's files, unless it is there. An undo and a redo in turn store nothing new,
// and so drive nothing out of the history. fresh says that it was not there.
func (f *Folder) keep(e *exercises.Exercise, p program) (name string, fresh bool, err error) {
	vs, err := f.versions(e)
	if err != nil {
		return "", false, err
	}
	for _, v := range slices.Backward(vs) {
		if old, err := stored(f.version(e, v)); err == nil && old.equal(p) {
			return v, false, nil
		}
	}
	n := 1
	if len(vs) > 0 {
		n = number(vs[len(vs)-1]) + 1
	}
	name, err = store(f.version(e, ""), fmt.Sprintf("%06d", n), p)
	if err != nil {
		return "", false, err
	}
	return name, true, f.prune(e, vs)
}

// prune drops the oldest versions.
func (f *Folder) prune(e *exercises.Exercise, vs []string) error {
	if len(vs) < keepVersions {
		return nil
	}
	p, err := f.progress()
	if err != nil {
		return err
	}
	r := p.Record(e.ID)
	for _, v := range vs[:len(vs)-keepVersions+1] {
		if slices.Contains(r.Undo, v) || slices.Contains(r.Redo, v) {
			continue
		}
		for _, suffix := range []string{linksSuffix, baseSuffix, ""} {
			if err := os.RemoveAll(f.version(e, v+suffix)); err != nil {
				return err
			}
		}
	}
	return nil
}

// Reset restores the start file. Undo then restores the replaced file or, if it was missing, its last graded version.
func (f *Folder) Reset(e *exercises.Exercise) error {
	return f.exchange(e, func(r *Record, now string) (program, error) {
		start := f.start(e)
		if now == "" && r.Graded != "" && exists(f.version(e, r.Graded)) { // the file was deleted
			now = r.Graded
		}
		if now != "" {
			if old, err := stored(f.version(e, now)); err != nil || old.equal(start) {
				return start, err
			}
			r.Undo = append(r.Undo, now)
		}
		return start, nil
	})
}

// HasGradedAnswer reports whether the last graded version of an exercise is stored, and is not the start file.
func (f *Folder) HasGradedAnswer(e *exercises.Exercise) bool {
	p, err := f.Progress()
	if err != nil || p.Record(e.ID).Graded == "" {
		return false
	}
	graded, err := stored(f.version(e, p.Record(e.ID).Graded))
	return err == nil && !graded.equal(f.start(e))
}

// ErrNothingToUndo is the error of Undo without a reset before it, and of Redo without an undo.
var ErrNothingToUndo = errors.New("nothing to undo")

// nothingToRedo is ErrNothingToUndo, worded for Redo.
type nothingToRedo struct{}

func (nothingToRedo) Error() string { return "nothing to redo" }
func (nothingToRedo) Unwrap() error { return ErrNothingToUndo }

// Undo brings back what the last reset replaced, and before that what the one before it did. Redo brings back
// what Undo replaces: neither loses what was written in between.
func (f *Folder) Undo(e *exercises.Exercise) error {
	return f.exchange(e, func(r *Record, now string) (program, error) {
		p, err := f.step(e, now, &r.Undo, &r.Redo)
		if errors.Is(err, ErrNothingToUndo) {
			err = fmt.Errorf("%w: you have not reset your file for exercise %s, or have already undone the reset", err, e.ID)
		}
		return p, err
	})
}

// Redo takes the last Undo back.
func (f *Folder) Redo(e *exercises.Exercise) error {
	return f.exchange(e, func(r *Record, now string) (program, error) {
		p, err := f.step(e, now, &r.Redo, &r.Undo)
		if errors.Is(err, ErrNothingToUndo) {
			err = fmt.Errorf("%w: you have not undone a reset of your file for exercise %s", nothingToRedo{}, e.ID)
		}
		return p, err
	})
}

// step goes from the version that is there now to the last of from, and adds the present one to the others.
// Where the learner has that version already, it goes on to the one before.
func (f *Folder) step(e *exercises.Exercise, now string, from, to *[]string) (program, error) {
	for len(*from) > 0 && (*from)[len(*from)-1] == now {
		*from = (*from)[:len(*from)-1]
	}
	if len(*from) == 0 {
		return program{}, ErrNothingToUndo
	}
	next := (*from)[len(*from)-1]
	*from = (*from)[:len(*from)-1]
	if now != "" {
		*to = append(*to, now)
	}
	p, err := stored(f.version(e, next))
	p.links = f.keptLinks(e, next)
	readState(f, versionBaseFile(e, next), &p.base)
	return p, err
}

// exchange replaces the learner's files. What is there is kept first, as the version now, "" when there is none;
// and it is on record how to get it back before it is gone.
func (f *Folder) exchange(e *exercises.Exercise, choose func(r *Record, now string) (program, error)) error {
	if hasApp(e) {
		defer f.WriteReadmes()
	}
	return f.locked(func() error {
		if _, err := linkTarget(f.File(e)); err != nil { // fail before the history changes
			return err
		}
		old, err := f.replaceable(e)
		now := ""
		if err == nil && old.main != nil {
			if now, _, err = f.keep(e, old); err == nil {
				err = f.keepLinks(e, now, old)
			}
			if err == nil && hasApp(e) {
				err = f.writeState(versionBaseFile(e, now), f.base(e, old).files())
			}
		}
		if err != nil {
			return explain(f.Dir, err)
		}
		var next program
		err = f.change(e.ID, func(r *Record) error {
			next, err = choose(r, now)
			return err
		})
		if err != nil {
			return err
		}
		if err := os.RemoveAll(f.state(baseFile(e))); err != nil { // a crash must not leave the base of other files
			return explain(f.Dir, err)
		}
		return explain(f.Dir, f.put(e, next))
	})
}
