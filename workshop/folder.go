package workshop

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/rogpeppe/go-internal/robustio"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/merge"
)

// Folder is a learner's folder.
type Folder struct {
	// CourseName names a custom course. It is "" for the built-in one.
	CourseName string

	Dir      string
	Catalog  *exercises.Catalog
	Chapters []*lessons.Chapter
	// Notes are what the learner should know about opening it, in sentences.
	Notes []string
	noted []string
	tell  func(note string)
	// Created says that the folder was made just now.
	Created bool

	publisher publisher
	parsed    merge.Cache
	decoded   sync.Map // see readState
}

// DefaultDir is where the folder is when nobody says otherwise. It is ~/ramaworkshop, or ~/my-ramaworkshop if a clone
// of this repository had that name at the first start.
func DefaultDir() (string, error) {
	home, err := os.UserHomeDir()
	if err != nil {
		return "", fmt.Errorf("cannot find a home directory for the workshop folder: specify a folder (%w)", err)
	}
	exists := func(path string) bool {
		_, err := os.Stat(path)
		return err == nil
	}
	usual, other := &Folder{Dir: filepath.Join(home, "ramaworkshop")}, &Folder{Dir: filepath.Join(home, "my-ramaworkshop")}
	isClone := exists(filepath.Join(usual.Dir, "cmd", "ramaworkshop"))
	if !exists(usual.state("")) && (isClone || exists(other.state(""))) {
		return other.Dir, nil
	}
	return usual.Dir, nil
}

// Open opens the folder, makes it on first use, and adds the files of exercises that it does
// not have yet.
func Open(dir string) (*Folder, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	f := &Folder{Dir: dir}
	if st, err := os.Stat(dir); err == nil && !st.IsDir() {
		return nil, fmt.Errorf("%s is a file: the workshop needs its own folder; choose one with --dir", dir)
	}
	if _, err := os.Stat(f.state("")); errors.Is(err, fs.ErrNotExist) {
		err := f.mayCreate()
		around := Around(dir)
		switch {
		case err == nil:
			f.Created = true
		case around != "":
			f.Dir = around // the learner has named an exercise's folder, or a chapter's
		default:
			return nil, err
		}
	}
	if c, err := local.At(f.Dir); err == nil {
		c.IgnoreInGit()
	}
	if err := f.course(); err != nil {
		return nil, err
	}
	if err := f.fill(); err != nil {
		return nil, explain(dir, err)
	}
	if _, err := f.Progress(); err != nil {
		return nil, explain(dir, err)
	}
	if err := f.refresh(); err != nil {
		return nil, explain(dir, err)
	}
	f.WriteReadmes()
	f.checkSettings()
	f.checkLessonRecords()
	f.checkIdentity()
	return f, nil
}

// note tells the learner something once.
func (f *Folder) note(s string) {
	switch {
	case slices.Contains(f.noted, s):
		return
	case f.tell != nil:
		f.tell(s)
	default:
		f.Notes = append(f.Notes, s)
	}
	f.noted = append(f.noted, s)
}

// Tell hands over the notes so far, and each that comes: they are in Notes no more.
func (f *Folder) Tell(tell func(note string)) {
	for _, n := range f.Notes {
		tell(n)
	}
	f.tell, f.Notes = tell, nil
}

// explained is an error that says what to do.
type explained struct{ error }

func (e explained) Unwrap() error { return e.error }

// explain says what to do about a folder that cannot be used.
func explain(dir string, err error) error {
	var done explained
	switch {
	case err == nil || errors.As(err, &done):
		return err
	case notWritable(err):
		err = explainAccess(dir, err)
	case isFull(err):
		err = fmt.Errorf("the disk that contains %s is full: free some space and try again; nothing was lost (%w)", dir, err)
	case errors.Is(err, fs.ErrNotExist) && !exists(filepath.Join(dir, ".ramaworkshop")):
		err = fmt.Errorf("the folder %s no longer exists: if you moved it, restart ramaworkshop in the folder's new "+
			"location (%w)", dir, err)
	default:
		return err
	}
	return explained{err}
}

// mayCreate refuses to make a workshop out of a folder that holds something else.
func (f *Folder) mayCreate() error {
	es, err := os.ReadDir(f.Dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return explain(f.Dir, err)
	}
	es = slices.DeleteFunc(es, isFileManagerMetadata)
	if len(es) > 0 && !exists(f.state("")) { // another process may have made it just now
		return fmt.Errorf("%s contains other files: the workshop needs a new or empty folder", f.Dir)
	}
	return nil
}

// state is the path of a file of the workshop's own.
func (f *Folder) state(name string) string {
	return filepath.Join(f.Dir, ".ramaworkshop", filepath.FromSlash(name))
}

// Keep stores something that may be lost, such as where the learner was, under a name beside the progress.
func (f *Folder) Keep(name string, b []byte) error { return writeFile(f.state(name), b) }

// Kept returns what Keep has stored last.
func (f *Folder) Kept(name string) ([]byte, error) { return robustio.ReadFile(f.state(name)) }

// File is the path of an exercise's file.
func (f *Folder) File(e *exercises.Exercise) string {
	return filepath.Join(f.Dir, f.chapterDir(e.Chapter), e.ID, "main.go")
}

// Rel is File, relative to the folder.
func (f *Folder) Rel(e *exercises.Exercise) string {
	return filepath.Join(f.chapterDir(e.Chapter), e.ID, "main.go")
}

// chapterDir is a chapter's folder, with its number in front.
func (f *Folder) chapterDir(id string) string {
	for i, c := range f.Chapters {
		if c.ID == id {
			return fmt.Sprintf("%02d-%s", i+1, id)
		}
	}
	return id
}

// fill writes the files that are not there.
func (f *Folder) fill() error {
	if err := os.MkdirAll(f.state("history"), 0o755); err != nil {
		return err
	}
	if err := f.writeModule(); err != nil {
		return err
	}
	for _, e := range f.Catalog.Exercises {
		f.removeIfLost(e)
	}
	complete, err := f.complete()
	if err != nil || complete && maps.Equal(f.recordedPlaces(), placesOf(f.Catalog)) {
		return err
	}
	err = f.locked(func() error {
		if err := f.renumber(); err != nil {
			return err
		}
		if err := f.relocate(); err != nil {
			return err
		}
		for _, e := range f.Catalog.Exercises {
			if _, err := os.Stat(f.File(e)); err == nil {
				continue
			} else if !errors.Is(err, fs.ErrNotExist) {
				return err
			}
			if err := f.begin(e); err != nil {
				return err
			}
		}
		return f.recordPlaces()
	})
	if complete && notWritable(err) { // a read-only folder can still be viewed
		return nil
	}
	return err
}

// renumber gives the folders of chapters the numbers that they have now: when a chapter has come in between, what was
// written for those behind it goes on.
func (f *Folder) renumber() error {
	dirs, err := os.ReadDir(f.Dir)
	if err != nil {
		return err
	}
	for _, c := range f.Chapters {
		now := filepath.Join(f.Dir, f.chapterDir(c.ID))
		for _, d := range dirs {
			number, id, _ := strings.Cut(d.Name(), "-")
			if _, err := strconv.Atoi(number); err != nil || id != c.ID || !d.IsDir() || !absent(now) {
				continue
			}
			if err := durable.Rename(filepath.Join(f.Dir, d.Name()), now); err != nil {
				return err
			}
		}
	}
	return nil
}

// begin writes what an exercise begins with, and nothing over what is there. Where it has been passed, that is what was
// graded last: who deletes such a file loses more than a start.
func (f *Folder) begin(e *exercises.Exercise) error {
	if err := f.inherit(e); err != nil {
		return err
	}
	start := f.start(e)
	if vs, err := f.versions(e); err == nil && len(vs) > 0 {
		p, err := f.progress()
		if err != nil {
			return err
		}
		r := p.Record(e.ID)
		last, err := stored(f.version(e, cmp.Or(r.Graded, vs[len(vs)-1])))
		if err == nil && r.PassedAt != nil {
			start = last
			f.note(fmt.Sprintf("%s was missing, so the last graded version was restored. To get the start file instead, run "+
				`"ramaworkshop reset %s".`, f.Rel(e), e.ID))
		}
	}
	for _, file := range append(start.beside, exercises.File{Name: "main.go", Text: start.main}) {
		path := filepath.Join(filepath.Dir(f.File(e)), file.Name)
		if !absent(path) {
			continue
		}
		if err := f.writeGenerated(path, file.Text); err != nil {
			return err
		}
	}
	if !f.Created && start.equal(f.start(e)) {
		return f.setBase(e, start.files())
	}
	return nil
}

// inherit lets an exercise that is new to the folder go on with what the learner has written for the one that it
// continues, when they had passed that before.
func (f *Folder) inherit(e *exercises.Exercise) error {
	if f.Given(e) == nil {
		return nil
	}
	p, err := f.progress()
	if err != nil {
		return err
	}
	r := p.Record(e.Continues)
	if r.PassedAt == nil || r.Graded == "" {
		return nil
	}
	own, err := stored(f.version(f.Catalog.Find(e.Continues), r.Graded))
	if err != nil {
		return nil // it is not kept any more
	}
	_, err = store(f.state(carriedStarts), e.ID, own)
	return err
}

// complete reports whether every exercise has its file.
func (f *Folder) complete() (bool, error) {
	for _, e := range f.Catalog.Exercises {
		if _, err := os.Stat(f.File(e)); errors.Is(err, fs.ErrNotExist) {
			return false, nil
		} else if err != nil {
			return false, err
		}
	}
	return true, nil
}

// Read returns what a learner has written for an exercise.
func (f *Folder) Read(e *exercises.Exercise) ([]byte, error) {
	b, err := textfile.ReadFile(f.File(e))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf(`%s is missing: run "ramaworkshop reset %s" to restore the start file (%w)`,
			f.Rel(e), e.ID, err)
	}
	return b, err
}

// Beside returns the other files of the exercise's package, which a learner has added.
func (f *Folder) Beside(e *exercises.Exercise) ([]exercises.File, error) {
	return exercises.Beside(f.File(e))
}

// Start returns what a learner begins an exercise with: its start file, or, where it continues
// another one, the learner's own file as it passed there. For the to-do app, see CarryApp.
func (f *Folder) Start(e *exercises.Exercise) []byte { return f.start(e).main }

func (f *Folder) start(e *exercises.Exercise) program {
	if hasApp(e) || e.IsAppClient() {
		if p, ok := f.storedStart(assembledStarts, e.ID); ok {
			return p
		}
	}
	if e.Continues != "" {
		if p, ok := f.storedStart(carriedStarts, e.ID); ok {
			return p
		}
	}
	return program{main: e.Start}
}

// Given returns the exercise whose solution another one begins with, because the learner has passed none there; nil
// where there is no such thing.
func (f *Folder) Given(e *exercises.Exercise) *exercises.Exercise {
	carried := f.state(carriedStarts + "/" + e.ID)
	if e.Continues == "" || exists(carried) || exists(carried+".go") {
		return nil
	}
	return f.Catalog.Find(e.Continues)
}

// Changed reports whether a learner's files differ from those that the exercise began with.
func (f *Folder) Changed(e *exercises.Exercise) bool {
	p, err := f.program(e)
	return err == nil && !p.equal(f.start(e))
}
