package stepper

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// Travel is a position in a journal, together with the state that the entries up to that position produce. Moving
// forward applies entries, and moving back undoes them.
type Travel struct {
	// Visible holds the entries that the user may see: all of them, unless Covered is set.
	Visible Entries
	// All holds every entry of the journal.
	All Entries
	// Pos is the number of entries applied. Change it only with GoTo and the methods that call it.
	Pos  int
	fold *journal.Fold
	// Keys colours the partitioning keys of the run.
	Keys *valueview.KeyColors
	// before makes the state that the journal begins with, where it is only a part of what happened.
	before []*journal.Entry
	// Truncated explains why the journal ends before the run does. It is "" for a complete journal.
	Truncated string
	// Sampled is set if the entries only rebuild a sample of a real cluster.
	Sampled *Sampled

	// Live is set if more entries may follow. Every task then keeps its box, even while it is idle.
	Live bool
	// Matches, if not nil, are marked in the panes.
	Matches *journal.Matches
	// MarkFrom is a position. The records and changes after it stay marked. 0 marks nothing, unless Live is set.
	MarkFrom     int
	markValues   map[partition]any // the result of atMark, for the position markValuesAt
	markValuesAt int

	// IDs is the argument of NameIDs.
	IDs []grade.NamedID

	wrong   *journal.Matches // the value that is marked at the position wrongAt; see MarkWrong
	wrongAt int
	// wrongValue is what the check found there, which a later write may have stored.
	wrongValue any
	// laterResult is what the record or query at wrongAt returns between there and the failed check, or nil.
	laterResult *journal.Entry

	// Covered is set during a Prediction, which hides the entries that the user has not reached yet.
	Covered bool
	// Limit is the highest position that can be reached.
	Limit int

	// Modules lists the names of the modules in launch order.
	Modules []string
	// Launches is the number of launches. A module may be launched more than once.
	Launches int
	// rest is where a run is at first: at its end, or at that of its first part. A grader launches the module that an
	// exercise is about, and often more behind it.
	rest    int
	touched map[string]map[int]bool // the tasks of each where something happens at all
	highest int                     // the highest number of those
	counted *loads                  // nil until somebody asks

	unreached map[*SourceFile]map[int]bool // the results of unreachedLines
	index     *history.Index               // nil until a history is shown

	kinds    map[journal.Kind]bool // the kinds of entry that occur in the run
	appended map[string]bool       // the names of the depots that receive a record
	routed   *routes               // nil until the boxes or lanes need it
}

// NewTravel returns a Travel positioned at the end of the entries.
func NewTravel(entries []*journal.Entry) *Travel { return NewTravelFrom(nil, entries) }

// NewTravelFrom is like NewTravel for a part of a journal. The entries in before produce the initial state.
func NewTravelFrom(before, entries []*journal.Entry) *Travel {
	t := &Travel{
		All: entries, before: before, Keys: valueview.NewKeyColors(slices.Concat(before, entries)),
		touched: map[string]map[int]bool{}, kinds: map[journal.Kind]bool{}, appended: map[string]bool{},
	}
	t.begin()
	t.uncover()
	for _, e := range before {
		t.survey(e)
	}
	for _, e := range entries {
		t.survey(e)
	}
	t.rest = len(entries)
	t.GoTo(len(entries))
	return t
}

// StartAtFirstPart moves the initial position to just before the first launch that follows an append, query or read.
// Graders often launch further modules after the one that an exercise is about.
func (t *Travel) StartAtFirstPart() {
	worked := false
	for i, e := range t.All {
		switch e.Kind {
		case journal.Launch:
			if worked {
				t.rest = i
				t.GoTo(i)
				return
			}
		case journal.Append, journal.Ask, journal.Select:
			worked = true
		}
	}
}

// begin goes to before the first entry.
func (t *Travel) begin() {
	t.fold, t.Pos = journal.At(t.before, len(t.before)), 0
	t.fold.Last = nil
	t.fold.Remember()
}

// GoTo moves to position n, clamped to the range from 0 to Limit.
func (t *Travel) GoTo(n int) {
	n = max(0, min(n, t.Limit))
	if n > len(t.Visible) {
		t.Visible = t.All[:n]
	}
	for ; t.Pos > n; t.Pos-- {
		t.fold.Back()
	}
	for ; t.Pos < n; t.Pos++ {
		t.fold.Apply(t.Visible[t.Pos])
	}
	t.applyNames()
}

// Step moves forward by d entries, or back if d is negative.
func (t *Travel) Step(d int) { t.GoTo(t.Pos + d) }

// GoToEnd moves to Limit.
func (t *Travel) GoToEnd() { t.GoTo(t.Limit) }

// IsEmpty reports whether the journal has no entries.
func (t *Travel) IsEmpty() bool { return len(t.All) == 0 }

// AtEnd reports whether the position is Limit.
func (t *Travel) AtEnd() bool { return t.Pos == t.Limit }

// AtInitial reports whether the position is the one at which the run was opened.
func (t *Travel) AtInitial() bool { return t.Pos == t.rest }

// AtCheck reports whether the position is the one that a failed check has chosen.
func (t *Travel) AtCheck() bool { return t.wrongAt > 0 && t.Pos == t.wrongAt }

// cover hides what comes after the position, and ends the way at an entry.
func (t *Travel) cover(limit int) { t.Visible, t.Covered, t.Limit = t.All[:t.Pos], true, limit }

func (t *Travel) uncover() { t.Visible, t.Covered, t.Limit = t.All, false, len(t.All) }

// Current returns the last entry applied, or nil at position 0.
func (t *Travel) Current() *journal.Entry {
	if t.Sampled != nil {
		return nil
	}
	return t.fold.Last
}

// Seek moves to the next (d = 1) or previous (d = -1) entry of a kind, and reports whether there is one.
func (t *Travel) Seek(d int, kind journal.Kind) bool {
	for n := t.Pos + d; n >= 1 && n <= t.Limit; n += d {
		if t.All[n-1].Kind == kind {
			t.GoTo(n)
			return true
		}
	}
	return false
}

// Status describes the position, for example "entry 3 of 20 · task 1 · write".
func (t *Travel) Status() string { return t.StatusIn(brief.Symbols) }

// StatusIn is Status in a notation.
func (t *Travel) StatusIn(n brief.Notation) string {
	e := t.Current()
	switch {
	case t.IsEmpty():
		return "no run recorded"
	case e == nil && t.Covered:
		return "start of the run"
	case e == nil:
		return "start of the run" + n.And() + CountEntries(len(t.Visible))
	}
	s := "entry " + strconv.Itoa(t.Pos)
	if !t.Covered {
		s += " of " + strconv.Itoa(len(t.Visible))
	}
	if HasTask(e) {
		s += n.And() + "task " + strconv.Itoa(e.Task)
	} else if e.Kind == journal.Replica {
		s += n.And() + "worker " + strconv.Itoa(e.Partition)
	}
	if t.AtCheck() && HasTask(e) { // the user has not stepped here
		s = "task " + strconv.Itoa(e.Task)
	}
	return s + n.And() + e.Kind.String()
}

// HasTask reports whether an entry happened on a task.
func HasTask(e *journal.Entry) bool {
	return e.Module != "" && !isTestPState(e.Module) && e.Kind != journal.Launch && e.Kind != journal.Updated &&
		e.Kind != journal.Replica
}

// CountEntries returns "1 entry" or, for example, "2 entries".
func CountEntries(n int) string {
	if n == 1 {
		return "1 entry"
	}
	return strconv.Itoa(n) + " entries"
}

// Module returns the state of the named module. If there is no such module, as for "", it returns that of the marked
// values, or else of the most recent entry that has a module. It returns nil before the first launch.
func (t *Travel) Module(name string) *journal.Module {
	if m := t.fold.Modules[name]; m != nil {
		return m
	}
	if m, _ := t.marked(); m != nil {
		return t.fold.Modules[m.Module]
	}
	for n := t.Pos; n > 0; n-- {
		if name := t.All[n-1].Module; name != "" {
			return t.fold.Modules[name]
		}
	}
	if len(t.before) > 0 { // the first that is going to do something
		for _, e := range slices.Concat(t.All, t.before) {
			if m := t.fold.Modules[e.Module]; m != nil {
				return m
			}
		}
	}
	return nil
}

// survey notes in which modules, and on which of their tasks, something happens in the whole
// journal, so that the rows of a pane stay where they are while the position moves.
func (t *Travel) survey(e *journal.Entry) {
	tasks := t.touched[e.Module]
	t.kinds[e.Kind] = true
	if e.Kind == journal.Append {
		t.appended[e.Object] = true
	}
	if e.Kind == journal.Launch {
		t.Launches++
	}
	if !HasTask(e) && e.Module != "" {
		if tasks == nil {
			t.Modules = append(t.Modules, e.Module)
			t.touched[e.Module] = map[int]bool{}
		}
		return
	}
	if tasks == nil {
		return
	}
	tasks[e.Task] = true
	if e.Kind == journal.Hop {
		tasks[e.To] = true
	}
	t.highest = max(t.highest, e.Task)
}

// Location is a position in a source file.
type Location struct {
	file string
	// Line and col count from 1.
	Line, col int
}

// ParseLocation parses a position such as "main.go:12:3". The column is optional.
func ParseLocation(at string) (Location, bool) {
	file, line, col := dataflow.Pos(at).Split()
	if line < 1 {
		return Location{}, false
	}
	return Location{filepath.Base(file), line, col}, true
}

// isTestPState reports whether a module of a journal is a TestPState: that is a PState by itself, which has no tasks.
func isTestPState(module string) bool { return strings.HasPrefix(module, "TestPState ") }
