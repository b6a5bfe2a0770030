package tui

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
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
					valueview.WalkDiff(v[wasSide], v[isSide], func(path []string, was, is string) {
						f.places = append(f.places, spot{ps, strings.Join(path, " › "), t, [2]string{was, is}})
					})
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
					path = append(path, valueview.Format(k))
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

// future runs it again with a fault at an entry, and compares both.
func (r Ran) future(ctx context.Context, f sched.Fault, at int) (*futures, error) {
	is, err := r.Repeat.Under(ctx, r.Repeat.with(f))
	if err != nil {
		return nil, err
	}
	return newFutures(r, is, f, at), nil
}
