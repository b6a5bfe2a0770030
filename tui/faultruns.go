package tui

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
)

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

// future runs it again with a fault at an entry, and compares both.
func (r Ran) future(ctx context.Context, f sched.Fault, at int) (*futures, error) {
	is, err := r.Repeat.Under(ctx, r.Repeat.with(f))
	if err != nil {
		return nil, err
	}
	return newFutures(r, is, f, at), nil
}
