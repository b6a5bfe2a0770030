// Package class is the teacher's side of progress sharing: it receives, reads and summarizes learners' exports.
package class

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Summary describes the progress files that a group of learners have exported. Its strings come from those files, and
// must be escaped before they are printed.
type Summary struct {
	// Learners lists all learners. Stuck learners come first, starting with the one who has gone longest without
	// progress. The others are sorted by the position of their current exercise in the course.
	Learners []*Learner `json:"learners"`
	// Findings lists the checks that learners are currently failing, with the most common first.
	Findings []CommonFinding `json:"findings"`
	Skipped  []SkippedFile   `json:"skipped"`
	// Unreadable is the error message for a path that could not be read. It is set only if no learners were found. The
	// message also appears in Skipped.
	Unreadable string `json:"-"`
}

// Learner is one learner's progress, as of the most recent file that the learner exported.
type Learner struct {
	// Name is the learner's name. If the export has no learner name, the file name is used.
	Name       string     `json:"name"`
	File       string     `json:"file"`
	ExportedAt *time.Time `json:"exported_at,omitempty"`
	Route      string     `json:"route,omitempty"`
	Passed     int        `json:"passed"`
	Skipped    int        `json:"skipped"`
	// Current is the exercise that the learner is working on, or nil if no exercise is left.
	Current *workshop.Position `json:"current,omitempty"`
	Stuck   bool               `json:"stuck"`
	// Minutes is the time without progress, measured from Current.Since to ExportedAt.
	Minutes int `json:"minutes"`
	// SeenAt is the time of the last export. For a shared file, it is the modification time, because the learner's clock
	// may be wrong.
	SeenAt *time.Time `json:"-"`

	export *workshop.Export // shared with the cache of the Reader, so it must not be modified
	// normalizedName is the form of the name that is used to compare learners. It is "" if the learner gave no name.
	normalizedName string
}

// CommonFinding is a failed check, and the number of learners who currently fail it.
type CommonFinding struct {
	Exercise string `json:"exercise"`
	workshop.Finding
	Learners int `json:"learners"`
}

// SkippedFile is a file that could not be read as a learner's exported progress.
type SkippedFile struct {
	File   string `json:"file"`
	Reason string `json:"reason"`
}

// Read reads the learners' progress files once, and summarizes them. The parameters correspond to the fields of
// Reader.
func Read(catalog *exercises.Catalog, paths []string, stuckAfter time.Duration) *Summary {
	return (&Reader{Catalog: catalog, Paths: paths, StuckAfter: stuckAfter}).Read()
}

// Hidden is the placeholder that HideNames puts in place of a name.
const Hidden = "(hidden)"

// HideNames replaces the names of all learners and files with Hidden.
func (c *Summary) HideNames() {
	for _, l := range c.Learners {
		l.Name, l.File = Hidden, Hidden
	}
	for i := range c.Skipped {
		c.Skipped[i].File = Hidden
	}
}

// Order returns the exercises in the order of the route that most learners take, or else in that of the catalog.
func (c *Summary) Order(catalog *exercises.Catalog) []*exercises.Exercise {
	learners := map[string]int{}
	for _, l := range c.Learners {
		learners[l.Route]++
	}
	for _, r := range lessons.Routes() {
		if 2*learners[r.ID] > len(c.Learners) {
			return workshop.StudyOrder(catalog, r)
		}
	}
	return catalog.Exercises
}

// summarize fills in c.Learners and c.Findings from the learners' exported progress.
func (c *Summary) summarize(all []*Learner, catalog *exercises.Catalog) {
	c.keepLatest(all)
	sequence := c.Order(catalog)
	order := func(l *Learner) int {
		switch {
		case l.Stuck:
			return -1 - l.Minutes
		case l.Current == nil:
			return len(catalog.Exercises)
		}
		return slices.Index(sequence, catalog.Find(l.Current.Exercise)) + 1
	}
	slices.SortStableFunc(c.Learners, func(a, b *Learner) int {
		return cmp.Or(cmp.Compare(order(a), order(b)),
			cmp.Compare(workshop.NormalizeName(a.Name), workshop.NormalizeName(b.Name)),
			cmp.Compare(a.File, b.File))
	})
	c.countFindings(catalog)
}

func newLearner(file string, x *workshop.Export, catalog *exercises.Catalog, stuckAfter time.Duration) *Learner {
	l := &Learner{
		Name: cmp.Or(strings.TrimSpace(x.Name), strings.TrimSuffix(filepath.Base(file), ".json")), File: file,
		ExportedAt: x.ExportedAt, Route: x.Route, Current: x.Current, export: x,
		normalizedName: workshop.NormalizeName(x.Name), SeenAt: x.ExportedAt,
	}
	for _, e := range catalog.Exercises {
		if r := x.Record(e.ID); r.PassedAt != nil {
			l.Passed++
		} else if r.Skipped {
			l.Skipped++
		}
	}
	if l.Current != nil {
		at := *l.Current
		at.Finding, l.Current = at.Finding.Described(catalog.Find(at.Exercise)), &at
		stuck, failing := at.Stuck(x.ExportedAt, stuckAfter)
		l.Stuck, l.Minutes = stuck, int(failing/time.Minute)
	}
	return l
}

// keepLatest fills in c.Learners, using only the most recent progress file of each learner.
func (c *Summary) keepLatest(all []*Learner) {
	// work measures a learner's activity. It breaks the tie between two progress files with the same timestamp.
	work := func(l *Learner) int {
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
		i := slices.IndexFunc(groups, func(g []*Learner) bool {
			return slices.ContainsFunc(g, l.sameAs) && !slices.ContainsFunc(g, l.distinctFrom)
		})
		if i < 0 {
			groups, c.Learners = append(groups, []*Learner{l}), append(c.Learners, l)
			continue
		}
		groups[i] = append(groups[i], l)
		if kept := c.Learners[i]; kept.normalizedName == "" && l.normalizedName != "" {
			kept.Name, kept.normalizedName = l.Name, l.normalizedName
		}
	}
}

// sameAs reports whether two progress exports come from the same learner. It considers both the name and the workshop
// folder's ID, because neither is unique: learners can share a name, or start from copies of one folder.
func (l *Learner) sameAs(other *Learner) bool {
	a, b := l.export, other.export
	sameFolder := a.FolderID == b.FolderID && (a.ShareID == b.ShareID || a.ShareID == "" || b.ShareID == "")
	if l.normalizedName == "" || other.normalizedName == "" {
		return sameFolder && a.FolderID != ""
	}
	if l.normalizedName != other.normalizedName {
		return false
	}
	// A learner who moves to another machine gets a new folder ID, but imports the old progress with its timestamps. So
	// if a and b passed an exercise at exactly the same time, they are the same learner.
	for id := range a.Exercises {
		if x, y := a.Record(id).PassedAt, b.Record(id).PassedAt; x != nil && y != nil && x.Equal(*y) {
			return true
		}
	}
	return sameFolder || imported(a, b) || imported(b, a)
}

// distinctFrom reports whether two exports come from different learners, even if their names and early progress match.
// That is the case for copies of one folder that are shared separately, or that each have work that the other lacks.
func (l *Learner) distinctFrom(other *Learner) bool {
	a, b := l.export, other.export
	switch {
	case imported(a, b) || imported(b, a):
		return false
	case a.ShareID != "" && b.ShareID != "":
		return a.ShareID != b.ShareID
	}
	return aheadOf(a, b) && aheadOf(b, a)
}

// imported reports whether the folder of x has imported progress from the folder of other.
func imported(x, other *workshop.Export) bool {
	return slices.Contains(x.Imported, other.ShareID) ||
		x.FolderID != other.FolderID && slices.Contains(x.Imported, other.FolderID)
}

// aheadOf reports whether x has a pass, an attempt or a hint that other lacks.
func aheadOf(x, other *workshop.Export) bool {
	for id := range x.Exercises {
		a, b := x.Record(id), other.Record(id)
		if a.Attempts > b.Attempts || a.Hints > b.Hints || a.PassedAt != nil && b.PassedAt == nil {
			return true
		}
	}
	return false
}

func (c *Summary) countFindings(catalog *exercises.Catalog) {
	for _, e := range catalog.Exercises {
		index := map[string]int{}
		for _, l := range c.Learners {
			r := l.export.Record(e.ID)
			f := r.Finding()
			if l.Current != nil && l.Current.Exercise == e.ID {
				f = l.Current.Finding
			}
			if f == nil || r.PassedAt != nil {
				continue
			}
			if _, ok := index[f.Label()]; !ok {
				index[f.Label()] = len(c.Findings)
				c.Findings = append(c.Findings, CommonFinding{Exercise: e.ID, Finding: *f.Described(e)})
			}
			c.Findings[index[f.Label()]].Learners++
		}
	}
	slices.SortStableFunc(c.Findings, func(a, b CommonFinding) int { return cmp.Compare(b.Learners, a.Learners) })
}
