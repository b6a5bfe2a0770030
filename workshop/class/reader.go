package class

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Reader reads the progress files that learners have exported. On repeated reads, it parses only the files that
// have changed. It is not safe for concurrent use.
type Reader struct {
	Catalog *exercises.Catalog
	// Paths lists progress files, or directories that contain progress files.
	Paths []string
	// StuckAfter is the time without progress after which a learner counts as stuck.
	StuckAfter time.Duration

	cache map[string]cachedExport
}

type cachedExport struct {
	export *workshop.Export
	info   fs.FileInfo
	// Two quick writes can leave a file with the same modification time, which would hide the second write. So the file
	// is read once more at recheckAt, even if it looks unchanged. After that, recheckAt is zero.
	recheckAt time.Time
}

// File modification times can be as coarse as two seconds, on FAT file systems.
const coarsestTimestamp = 2 * time.Second

// Read returns the current state of the class.
func (r *Reader) Read() *Summary {
	c := &Summary{Learners: []*Learner{}, Findings: []CommonFinding{}, Skipped: []SkippedFile{}}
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

func (r *Reader) load(file string) (x cachedExport, err error) {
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
	x.export, err = workshop.ReadExport(file, r.Catalog)
	return x, err
}

func (c *Summary) skip(file string, err error) {
	if p := (*fs.PathError)(nil); errors.As(err, &p) {
		err = p.Err // drop the path, which SkippedFile.File already has
	}
	c.Skipped = append(c.Skipped, SkippedFile{file, err.Error()})
}

// files expands each directory in paths to its entries, except for hidden ones. The result has no duplicates.
func (c *Summary) files(paths []string) (out []string) {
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
