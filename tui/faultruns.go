package tui

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
)

// Repeat is how a run is made once more.
type Repeat struct {
	// Chances are where something can go wrong in it; nil where it did not run event by event.
	Chances []sched.Chance
	// Faults is what went wrong in it, in the words of rama.Faults; "" for nothing.
	Faults string
	// Wrong is the error that it ended with, "" without one.
	Wrong string
	// Cut says that the journal ends before the run does, "" where it has all of it.
	Cut string
	// Under runs it event by event, with such faults.
	Under func(ctx context.Context, faults string) (Ran, error)
	// Command is what one types in a shell for that, up to the faults.
	Command string
}

// cut says that the journal of a run ends before that does.
func (r *Repeat) cut() string {
	if r == nil {
		return ""
	}
	return r.Cut
}

// ended says how the run ended, at the last entry of its journal.
func (r *Repeat) ended() string {
	s := "This is the last entry."
	if r == nil {
		return s
	}
	if r.Cut != "" {
		s = "End of the journal. " + r.Cut
	}
	if r.Wrong != "" {
		s += " The program ended with an error: " + cut(firstLine(r.Wrong), mostWrong) + ended(firstLine(r.Wrong))
	}
	return s
}

// command is what one types for a run with faults.
func (r *Repeat) command(faults string) string { return r.Command + " --faults '" + faults + "'" }

// chance is where a fault of a kind can be at an entry; ok is false where it cannot.
func (r *Repeat) chance(s story, e *journal.Entry, kind sched.FaultKind) (f sched.Fault, ok bool) {
	if e == nil {
		return f, false
	}
	id := e.ID
	if c := s.entry(e.Cause); kind != sched.Stop && e.Kind == journal.Event && c != nil && c.Kind == journal.Hop {
		id = c.ID // whose event this is
	}
	for _, c := range r.Chances {
		switch {
		case id < c.From || id > c.To || (kind == sched.Stop) == (c.Task == sched.AnyTask):
		case kind != sched.Stop:
			return sched.Fault{Kind: kind, Task: sched.AnyTask, N: c.N}, true
		case !ok || c.Task == e.Task: // a thread may have written on several of its tasks
			f, ok = sched.Fault{Kind: kind, Task: c.Task, N: c.N}, true
		}
	}
	return f, ok
}

// next is the position of the first entry behind another one where a fault of a kind can be, 0 without one.
func (r *Repeat) next(n int, kind sched.FaultKind) int {
	next := 0
	for _, c := range r.Chances {
		at, can := int(c.From), c.From <= c.To && (kind == sched.Stop) != (c.Task == sched.AnyTask)
		if can && at > n && (next == 0 || at < next) {
			next = at
		}
	}
	return next
}

// turn is next, and behind the last the first one: after a run one is at its end.
func (r *Repeat) turn(n int, kind sched.FaultKind) int {
	if next := r.next(n, kind); next > 0 {
		return next
	}
	return r.next(0, kind)
}

// with adds a fault to those of the run.
func (r *Repeat) with(f sched.Fault) string {
	if r.Faults == "" {
		return f.String()
	}
	return r.Faults + "; " + f.String()
}

// The two futures.
const (
	wasSide = iota // without the fault
	isSide         // with it
)

// futures are a run and the same one with a fault, from the same beginning.
type futures struct {
	fault   sched.Fault
	at      int // the entry, by its position, after which they part
	ran     [2]Ran
	of      [2]story // their journals
	command string
	rows    []twins
	hit     *journal.Entry // the append of the record that it is about, nil without one
	places  []spot
	same    []string // the PStates that are alike in the end
	cut     bool     // a journal ends before its run does: nobody knows the end
	outcome []string // sentences
}

// newFutures compares a run with the one under a fault.
func newFutures(was, is Ran, f sched.Fault, at int) *futures {
	fs := &futures{
		fault: f, at: at, ran: [2]Ran{was, is}, of: [2]story{was.Journal, is.Journal},
		command: was.Repeat.command(was.Repeat.with(f)), rows: align(was.Journal, is.Journal),
	}
	fs.hit = fs.of[wasSide].record(fs.of[wasSide].entry(int64(at)))
	if fs.cut = was.Repeat.cut() != "" || is.Repeat.cut() != ""; fs.cut {
		fs.cutRows()
	} else {
		fs.compareEnds()
		fs.nearestFirst()
	}
	fs.outcome = fs.tell()
	return fs
}

// cutRows leaves out the last entries that only one run has: the other one's journal may have ended before them.
func (f *futures) cutRows() {
	n := len(f.rows)
	for n > 0 && (f.rows[n-1].of[wasSide] == 0 || f.rows[n-1].of[isSide] == 0) {
		n--
	}
	f.rows = f.rows[:n]
}

// spot is somewhere in a PState where two runs end differently.
type spot struct {
	pstate, path string
	task         int
	of           [2]string // what is there, "" for nothing
}

// compareEnds finds where the PStates differ in the end.
func (f *futures) compareEnds() {
	ends := [2]*journal.Fold{journal.At(f.of[wasSide], len(f.of[wasSide])), journal.At(f.of[isSide], len(f.of[isSide]))}
	for _, name := range slices.Sorted(maps.Keys(ends[wasSide].Modules)) {
		was, is := ends[wasSide].Modules[name], ends[isSide].Modules[name]
		for _, ps := range pstateNames(was) {
			before := len(f.places)
			for t := range was.Tasks {
				var v [2]any
				v[wasSide] = was.PStates[ps].Tasks[t]
				if is != nil && is.PStates[ps] != nil {
					v[isSide] = is.PStates[ps].Tasks[t]
				}
				if v[wasSide] != nil || v[isSide] != nil {
					f.unlike(spot{pstate: ps, task: t}, v[wasSide], v[isSide], nil)
				}
			}
			if len(f.places) == before {
				f.same = append(f.same, ps)
			}
		}
	}
}

// nearestFirst lists first where the record wrote that the fault is about.
func (f *futures) nearestFirst() {
	type at struct {
		pstate, path string
		task         int
	}
	wrote := map[at]bool{}
	for _, s := range f.of {
		for _, e := range s {
			if e.Kind == journal.Write && f.hit != nil && s.record(e) == s.entry(f.hit.ID) {
				var path []string
				for _, k := range e.Path {
					path = append(path, show(k))
				}
				wrote[at{e.Object, strings.Join(path, " › "), e.Task}] = true
			}
		}
	}
	first := func(p spot) int {
		if wrote[at{p.pstate, p.path, p.task}] {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(f.places, func(a, b spot) int { return first(a) - first(b) })
}

// unlike adds the places where two values differ. What is only in one is told as a whole.
func (f *futures) unlike(p spot, was, is any, path []string) {
	at := func(path []string, was, is string) {
		p.path, p.of = strings.Join(path, " › "), [2]string{was, is}
		f.places = append(f.places, p)
	}
	switch {
	case was != nil && is != nil && ofAKind(was, is):
		for _, e := range pairs(was, is) {
			w, g := e.of[wasSide], e.of[isSide]
			switch {
			case e.same:
			case w == nil && g.bare:
				at(named(path, g, is), "", inSet)
			case g == nil && w.bare:
				at(named(path, w, was), inSet, "")
			case w == nil:
				f.unlike(p, nil, g.v, named(path, g, is))
			case g == nil:
				f.unlike(p, w.v, nil, named(path, w, was))
			default:
				f.unlike(p, w.v, g.v, named(path, w, was))
			}
		}
	case was == nil && len(path) == 0 && keyed(is):
		for e := range elements(is) {
			f.unlike(p, nil, e.v, named(path, &e, is))
		}
	case is == nil && len(path) == 0 && keyed(was):
		for e := range elements(was) {
			f.unlike(p, e.v, nil, named(path, &e, was))
		}
	default:
		if a, b := there(was), there(is); a != b {
			at(path, a, b)
		}
	}
}

// inSet stands for an element of a set, which has no value beside itself.
const inSet = "present"

// there is a value in words, "" for none.
func there(v any) string {
	if v == nil {
		return ""
	}
	return show(v)
}
