package workshop

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// maxExportBytes is the maximum size of an exported progress file. Progress for the whole course takes less than 200
// kB.
const maxExportBytes = 1 << 20

// ClassReader reads the progress files that learners have exported. On repeated reads, it parses only the files that
// have changed. It is not safe for concurrent use.
type ClassReader struct {
	Catalog *exercises.Catalog
	// Paths lists progress files, or directories that contain progress files.
	Paths []string
	// StuckAfter is the time without progress after which a learner counts as stuck.
	StuckAfter time.Duration

	cache map[string]cachedExport
}

type cachedExport struct {
	export *export
	info   fs.FileInfo
	// Two quick writes can leave a file with the same modification time, which would hide the second write. So the file
	// is read once more at recheckAt, even if it looks unchanged. After that, recheckAt is zero.
	recheckAt time.Time
}

// File modification times can be as coarse as two seconds, on FAT file systems.
const coarsestTimestamp = 2 * time.Second

// Read returns the current state of the class.
func (r *ClassReader) Read() *Class {
	c := &Class{Learners: []*Learner{}, Findings: []CommonFinding{}, Skipped: []SkippedFile{}}
	var all []*Learner
	cache := map[string]cachedExport{}
	for _, file := range c.files(r.Paths) {
		if x, err := r.load(file); err != nil {
			c.skip(file, err)
		} else {
			l := newLearner(file, x.export, r.Catalog, r.StuckAfter)
			if x.export.ShareID != "" {
				modified := x.info.ModTime()
				l.SeenAt = &modified
			}
			cache[file], all = x, append(all, l)
		}
	}
	r.cache = cache
	for _, s := range c.Skipped {
		if len(all) == 0 && slices.Contains(r.Paths, s.File) {
			c.Unreadable = s.Reason
		}
	}
	c.summarize(all, r.Catalog)
	return c
}

func (r *ClassReader) load(file string) (x cachedExport, err error) {
	if x.info, err = os.Stat(file); err != nil {
		return x, err
	}
	switch old, ok := r.cache[file]; {
	case !ok || !os.SameFile(old.info, x.info) || old.info.Size() != x.info.Size() ||
		!old.info.ModTime().Equal(x.info.ModTime()):
		x.recheckAt = time.Now().Add(coarsestTimestamp)
	case old.recheckAt.IsZero() || time.Now().Before(old.recheckAt):
		return old, nil
	}
	x.export, err = readExport(file, r.Catalog)
	return x, err
}

func (c *Class) skip(file string, err error) {
	if p := (*fs.PathError)(nil); errors.As(err, &p) {
		err = p.Err // drop the path, which SkippedFile.File already has
	}
	c.Skipped = append(c.Skipped, SkippedFile{file, err.Error()})
}

// files expands each directory in paths to its entries, except for hidden ones. The result has no duplicates.
func (c *Class) files(paths []string) (out []string) {
	seen := map[string]bool{}
	add := func(path string) {
		if abs, _ := filepath.Abs(path); !seen[cmp.Or(abs, path)] {
			seen[cmp.Or(abs, path)] = true
			out = append(out, path)
		}
	}
	for _, path := range paths {
		if st, err := os.Stat(path); err != nil || !st.IsDir() {
			add(path)
			continue
		}
		entries, err := os.ReadDir(path)
		if err != nil {
			c.skip(path, err)
		}
		for _, e := range entries {
			if !strings.HasPrefix(e.Name(), ".") {
				add(filepath.Join(path, e.Name()))
			}
		}
	}
	return out
}

// readExport returns the trimmed export in a file.
func readExport(path string, catalog *exercises.Catalog) (*export, error) {
	b, err := readExportFile(path)
	if err != nil {
		return nil, err
	}
	x, err := parseExport(b, catalog)
	if err == nil {
		x.trim(catalog)
	}
	return x, err
}

func readExportFile(path string) ([]byte, error) {
	switch st, err := os.Stat(path); {
	case err != nil:
		return nil, err
	case st.IsDir():
		return nil, errors.New("it is a subdirectory; to read its files, pass it as an argument")
	case !st.Mode().IsRegular(): // opening a pipe could block forever
		return nil, errors.New("it is not a regular file")
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	b, err := io.ReadAll(io.LimitReader(file, maxExportBytes+1))
	if err != nil {
		return nil, err
	}
	if len(b) > maxExportBytes {
		return nil, errors.New("it is larger than 1 MiB, which is too large for a progress export")
	}
	return b, nil
}

var errOtherCourse = errors.New("none of its exercises are in this course; for another course, pass its folder " +
	"with --dir")

func parseExport(b []byte, catalog *exercises.Catalog) (*export, error) {
	x := &export{}
	err := json.Unmarshal(textfile.Text(b), x)
	var syntax *json.SyntaxError
	switch {
	case errors.As(err, &syntax):
		return nil, fmt.Errorf("it is damaged or is not JSON: %w", err)
	case x.Version > progressVersion && x.Exercises != nil:
		return nil, errors.New("it was exported by a newer version of ramaworkshop")
	case err != nil || x.Version < 1 || x.Exercises == nil:
		return nil, errors.New(`it is not in the format that "ramaworkshop progress export" writes`)
	}
	ids := slices.Collect(maps.Keys(x.Exercises))
	if x.Current != nil {
		ids = append(ids, x.Current.Exercise)
	}
	if len(ids) > 0 && !slices.ContainsFunc(ids, func(id string) bool { return catalog.Find(id) != nil }) {
		return nil, errOtherCourse
	}
	return x, nil
}

// maxImported is the number of origins that a trimmed export keeps.
const maxImported = 100

// trim reduces x to what the summary of a class needs, so that its size depends only on the course. Of each exercise in
// the course, it keeps the counts, the times and the first failed check.
func (x *export) trim(catalog *exercises.Catalog) {
	// Earlier releases exported neither ExportedAt nor Current. For such a file, derive the current exercise from the
	// progress records.
	if x.ExportedAt == nil && x.Current == nil {
		x.Current = x.position(catalog, nil)
	}
	short := func(s string) string { return fmt.Sprintf("%.*s", maxFindingLength, s) }
	records := map[string]*Record{}
	for _, e := range catalog.Exercises {
		r := x.Exercises[e.ID]
		if r == nil {
			continue
		}
		kept := &Record{
			PassedAt: r.PassedAt, Skipped: r.Skipped, Attempts: r.Attempts, Hints: r.Hints,
			FailingSince: r.FailingSince, ActiveAt: r.ActiveAt,
		}
		if f := r.finding(); f != nil {
			kept.Checks = []grade.Check{
				{Name: short(f.Check), Status: NotYet, Code: short(f.Code), Finding: short(f.Text)},
			}
		}
		records[e.ID] = kept
	}
	x.Exercises, x.Imported = records, slices.Clone(x.Imported[:min(len(x.Imported), maxImported)])
	texts := []*string{&x.Name, &x.FolderID, &x.Route, &x.ShareID}
	for i := range x.Imported {
		texts = append(texts, &x.Imported[i])
	}
	if at := x.Current; at != nil {
		texts = append(texts, &at.Exercise, &at.Chapter)
		if at.Since != nil {
			at.Since = new(*at.Since) // it can point into a Plateau
		}
		if f := at.Finding; f != nil {
			texts = append(texts, &f.Check, &f.Code, &f.Text, &f.Description)
		}
	}
	for _, s := range texts {
		*s = short(*s)
	}
}
