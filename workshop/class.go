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
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// Class summarizes the exported progress of a group. Its strings come from the learners' files, and must be escaped
// before they are printed.
type Class struct {
	// Learners lists those who are stuck first, the longest first, and then the others in the order of the course.
	Learners []*Learner `json:"learners"`
	// Findings counts the last findings of all exercises that are not passed, the most common first.
	Findings []CommonFinding `json:"findings"`
	Skipped  []SkippedFile   `json:"skipped"`
}

// Learner is the latest export of one learner.
type Learner struct {
	// Name is the file's name if the export has no name.
	Name       string     `json:"name"`
	File       string     `json:"file"`
	ExportedAt *time.Time `json:"exported_at,omitempty"`
	Route      string     `json:"route,omitempty"`
	Passed     int        `json:"passed"`
	Skipped    int        `json:"skipped"`
	// Current is nil if no exercise is left.
	Current *Position `json:"current,omitempty"`
	Stuck   bool      `json:"stuck"`
	// Minutes is the time from Current.Since to the export.
	Minutes int `json:"minutes"`

	export *export
}

// CommonFinding is a finding and the number of learners who have it.
type CommonFinding struct {
	Exercise string `json:"exercise"`
	Finding
	Learners int `json:"learners"`
}

// SkippedFile is a file that is not a usable export.
type SkippedFile struct {
	File   string `json:"file"`
	Reason string `json:"reason"`
}

// StuckAttempts is the number of attempts at an exercise after which a learner counts as stuck.
const StuckAttempts = 6

// maxExport is the size limit of an export. One of the whole course is below 200 kB.
const maxExport = 1 << 20

// ReadClass reads exports of the course with the given catalog. A path names a file, or a directory of files. A learner
// counts as stuck if their current exercise had been failing for stuckAfter at the time of the export.
func ReadClass(catalog *exercises.Catalog, paths []string, stuckAfter time.Duration) *Class {
	c := &Class{Learners: []*Learner{}, Findings: []CommonFinding{}, Skipped: []SkippedFile{}}
	var all []*Learner
	for _, file := range c.files(paths) {
		if x, err := readExport(file, catalog); err != nil {
			c.skip(file, err)
		} else {
			all = append(all, newLearner(file, x, catalog, stuckAfter))
		}
	}
	c.keepLatest(all)
	order := func(l *Learner) int {
		switch {
		case l.Stuck:
			return -1 - l.Minutes
		case l.Current == nil:
			return len(catalog.Exercises)
		}
		return slices.Index(catalog.Exercises, catalog.Find(l.Current.Exercise)) + 1
	}
	slices.SortStableFunc(c.Learners, func(a, b *Learner) int {
		return cmp.Or(cmp.Compare(order(a), order(b)), cmp.Compare(foldName(a.Name), foldName(b.Name)))
	})
	c.countFindings(catalog)
	return c
}

func (c *Class) skip(file string, err error) {
	if p := (*fs.PathError)(nil); errors.As(err, &p) {
		err = p.Err // the path is in File
	}
	c.Skipped = append(c.Skipped, SkippedFile{file, err.Error()})
}

// files replaces each directory with its entries, except for hidden ones. It lists a path once.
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

func readExport(path string, catalog *exercises.Catalog) (*export, error) {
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
	b, err := io.ReadAll(io.LimitReader(file, maxExport+1))
	if err != nil {
		return nil, err
	}
	if len(b) > maxExport {
		return nil, errors.New("it is larger than 1 MiB, which is too large for a progress export")
	}
	x := &export{}
	err = json.Unmarshal(textfile.Text(b), x)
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
		return nil, errors.New("none of its exercises are in this course; for another course, pass its folder with --dir")
	}
	return x, nil
}

func newLearner(file string, x *export, catalog *exercises.Catalog, stuckAfter time.Duration) *Learner {
	l := &Learner{
		Name: cmp.Or(strings.TrimSpace(x.Name), strings.TrimSuffix(filepath.Base(file), ".json")), File: file,
		ExportedAt: x.ExportedAt, Route: x.Route, Current: x.Current, export: x,
	}
	if x.ExportedAt == nil && x.Current == nil { // of an earlier release
		l.Current = x.position(catalog, nil)
	}
	for _, e := range catalog.Exercises {
		if r := x.Record(e.ID); r.PassedAt != nil {
			l.Passed++
		} else if r.Skipped {
			l.Skipped++
		}
	}
	if at := l.Current; at != nil {
		l.Stuck = at.Attempts >= StuckAttempts
		if at.Since != nil && x.ExportedAt != nil { // both are from the learner's clock
			failing := max(0, x.ExportedAt.Sub(*at.Since))
			l.Minutes, l.Stuck = int(failing/time.Minute), l.Stuck || failing >= stuckAfter
		}
	}
	return l
}

// keepLatest sets Learners to the latest of each learner's exports.
func (c *Class) keepLatest(all []*Learner) {
	work := func(l *Learner) int { // orders the exports of one second
		n := l.Passed + l.Skipped
		for id := range l.export.Exercises {
			n += l.export.Record(id).Attempts + l.export.Record(id).Hints
		}
		return n
	}
	exported := func(l *Learner) time.Time { return *cmp.Or(l.ExportedAt, &time.Time{}) }
	slices.SortStableFunc(all, func(a, b *Learner) int {
		return cmp.Or(exported(b).Compare(exported(a)), cmp.Compare(work(b), work(a)))
	})
	var groups [][]*Learner
	for _, l := range all {
		i := slices.IndexFunc(groups, func(g []*Learner) bool { return slices.ContainsFunc(g, l.sameAs) })
		if i < 0 {
			groups, c.Learners = append(groups, []*Learner{l}), append(c.Learners, l)
			continue
		}
		groups[i] = append(groups[i], l)
		if kept := c.Learners[i]; kept.export.Name == "" && l.export.Name != "" {
			kept.Name, kept.export.Name = l.Name, l.Name
		}
	}
}

// sameAs reports whether two exports are from one learner. A name is not enough, because two learners can share it. A
// folder ID is not enough, because a class can start from copies of one folder.
func (l *Learner) sameAs(other *Learner) bool {
	a, b := l.export, other.export
	sameFolder := a.FolderID != "" && a.FolderID == b.FolderID
	if a.Name == "" || b.Name == "" {
		return sameFolder
	}
	if foldName(a.Name) != foldName(b.Name) {
		return false
	}
	for id := range a.Exercises { // an import on another machine keeps the times of passes
		if x, y := a.Record(id).PassedAt, b.Record(id).PassedAt; x != nil && y != nil && x.Equal(*y) {
			return true
		}
	}
	return a.FolderID == b.FolderID
}

func foldName(name string) string { return strings.ToLower(strings.Join(strings.Fields(name), " ")) }

func (c *Class) countFindings(catalog *exercises.Catalog) {
	for _, e := range catalog.Exercises {
		index := map[string]int{}
		for _, l := range c.Learners {
			r := l.export.Record(e.ID)
			f := r.finding()
			if l.Current != nil && l.Current.Exercise == e.ID {
				f = l.Current.Finding
			}
			if f == nil || r.PassedAt != nil {
				continue
			}
			if _, ok := index[f.Label()]; !ok {
				index[f.Label()] = len(c.Findings)
				c.Findings = append(c.Findings, CommonFinding{Exercise: e.ID, Finding: *f})
			}
			c.Findings[index[f.Label()]].Learners++
		}
	}
	slices.SortStableFunc(c.Findings, func(a, b CommonFinding) int { return cmp.Compare(b.Learners, a.Learners) })
}
