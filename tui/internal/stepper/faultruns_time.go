package stepper

import (
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// location is a place in a PState, in the form that a Difference uses.
type location struct {
	name string
	task int
}

func writtenBy(e *journal.Entry) location {
	var path []string
	for _, k := range e.Path {
		path = append(path, valueview.Format(k))
	}
	return location{subscripted(e.Object, path), e.Task}
}

// timeline has the clock readings of a run, and the number of writes to each location.
type timeline struct {
	times  map[int64]bool
	writes map[location]int
}

func newTimeline(entries Entries) timeline {
	t := timeline{map[int64]bool{}, map[location]int{}}
	for _, e := range entries {
		// A clock that the program has set to a small number cannot be distinguished from a count.
		if t.times[e.Millis] = e.Millis >= sched.SimStart; e.Kind == journal.Write {
			t.writes[writtenBy(e)]++
		}
	}
	return t
}

// writesTo counts the writes to the location of d, and to the values that contain it.
func (t timeline) writesTo(d Difference) (n int) {
	for i := range len(d.Path) + 1 {
		n += t.writes[location{subscripted(d.PState, d.Path[:i]), d.Task}]
	}
	return n
}

// separateTimestamps removes the differences that only show the time that recovery took: both values are readings of
// their run's clock, the faulty run's is later, and that run has lost no write to the location.
func (f *FaultRuns) separateTimestamps() {
	original, faulty := newTimeline(f.Journals[Original]), newTimeline(f.Journals[Faulty])
	f.Differences = slices.DeleteFunc(f.Differences, func(d Difference) bool {
		was, _ := d.change.Old.(int64) // 0 is never a reading
		is, _ := d.change.New.(int64)
		delayed := is > was && original.times[was] && faulty.times[is] && faulty.writesTo(d) >= original.writesTo(d)
		if delayed {
			f.delayed = append(f.delayed, d)
		}
		return delayed
	})
	for _, d := range f.delayed {
		if name := d.PState + " (except for timestamps)"; !slices.Contains(f.SamePStates, name) &&
			!slices.ContainsFunc(f.Differences, func(o Difference) bool { return o.PState == d.PState }) {
			f.SamePStates = append(f.SamePStates, name)
		}
	}
}

// describeTimestamps returns a sentence about the differences that separateTimestamps removed, or "".
func (f *FaultRuns) describeTimestamps() string {
	const cause = " later, because the fault delayed processing."
	switch len(f.delayed) {
	case 0:
		return ""
	case 1:
		return "The timestamp " + f.delayed[0].Name() + " is" + cause
	}
	return strconv.Itoa(len(f.delayed)) + " timestamps, such as " + f.delayed[0].Name() + ", are" + cause
}
