package stepper

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// Indexes of the two runs in a FaultRuns.
const (
	Original = iota // without the fault
	Faulty          // with the fault
)

// FaultRuns compares a program's original run with a rerun that injects an extra fault. Each array field has one
// element per run, indexed by Original or Faulty.
type FaultRuns struct {
	fault sched.Fault
	// Fork is the journal position after which the two runs diverge.
	Fork int
	// Focus is the position in the Faulty journal at which the view opens, or 0 to open at the final state.
	Focus int
	// Runs holds the results of the two runs.
	Runs [2]Ran
	// Journals holds the journal entries of the two runs.
	Journals [2]Entries
	// Labels complete the phrase "the run ...".
	Labels [2]string
	// repartitioned is set if the runs have different numbers of tasks, so that their partitions are not comparable.
	repartitioned bool
	// Command is the shell command that reproduces the run with the fault.
	Command string
	// Rows lists the rows of the side-by-side view, which pair corresponding entries of the two runs.
	Rows           []AlignedRow
	affectedRecord *journal.Entry // the Append entry for the record affected by the fault, or nil
	// Differences lists the locations at which the final PStates differ.
	Differences []Difference
	delayed     []Difference // timestamps that are merely later
	ids         *idnames.Table
	// SamePStates lists the PStates that end up identical.
	SamePStates []string
	truncated   bool // set if either journal is truncated, which leaves the final state unknown
	// Outcome is a list of sentences that describe the fault's effect.
	Outcome []string
}

// NewFaultRuns compares an original run with a rerun that has the additional fault f. fork is the last journal position
// before the two runs diverge.
func NewFaultRuns(original, rerun Ran, f sched.Fault, fork int) *FaultRuns {
	fs := &FaultRuns{
		fault: f, Fork: fork, Runs: [2]Ran{original, rerun}, Journals: [2]Entries{original.Journal, rerun.Journal},
		Command: original.Repeat.CommandWith(original.Repeat.FaultsWith(f)),
		Rows:    align(original.Journal, rerun.Journal), ids: idnames.New(original.Journal, rerun.Journal),
	}
	for _, n := range original.IDs {
		fs.ids.Set(n.UUID(), n.Name)
	}
	fs.Labels = [2]string{"without the fault", fs.faultLabel()}
	fs.affectedRecord = fs.Journals[Original].record(fs.Journals[Original].ByID(int64(fork)))
	if fs.truncated = original.Repeat.Truncated() != "" || rerun.Repeat.Truncated() != ""; fs.truncated {
		fs.trimUnpairedRows()
	} else {
		fs.compareFinalStates()
		fs.separateTimestamps()
		fs.sortDifferences()
	}
	fs.Outcome = fs.describeOutcome()
	fs.Outcome[0] = fs.describeSurvival() + fs.Outcome[0]
	return fs
}

// CompareRuns compares a correct run with one that shows a problem. The runs may differ in a fault, in the order of
// events or in the number of tasks. outcome describes the problem.
func CompareRuns(want, got Entries, labels [2]string, outcome, command string) *FaultRuns {
	f := &FaultRuns{
		Runs: [2]Ran{{Journal: want}, {Journal: got}}, Journals: [2]Entries{want, got}, Rows: align(want, got),
		Labels:  [2]string{draw.OneLine(labels[Original]), draw.OneLine(labels[Faulty])},
		Outcome: []string{draw.OneLine(outcome)}, Command: command, ids: idnames.New(want, got),
	}
	f.Fork = max(0, slices.IndexFunc(f.Rows, func(r AlignedRow) bool { return !r.Identical() }))
	if f.truncated = max(len(want), len(got)) >= journal.DefaultLimit; f.truncated {
		f.trimUnpairedRows()
	} else {
		f.compareFinalStates()
	}
	return f
}

// trimUnpairedRows drops trailing rows that have an entry from only one run. A truncated journal produces such rows,
// and they could be mistaken for real differences.
func (f *FaultRuns) trimUnpairedRows() {
	n := len(f.Rows)
	for n > 0 && (f.Rows[n-1].Pos[Original] == 0 || f.Rows[n-1].Pos[Faulty] == 0) {
		n--
	}
	f.Rows = f.Rows[:n]
}

// Difference is a location in a PState at which two runs end with different values.
type Difference struct {
	// PState and Path name the location. Path holds the formatted keys, and is empty for a whole partition.
	PState string
	Path   []string
	// Task is the task whose partition contains the location.
	Task int
	// change leads from the original run's value to the faulty run's.
	change brief.Change
}

// isMissing reports whether the location has no value in one of the runs.
func (d Difference) isMissing(side int) bool {
	return side == Original && d.change.Added || side == Faulty && d.change.Removed
}

// Name names the location, as in $$profiles["bob"]["lists"].
func (d Difference) Name() string { return subscripted(d.PState, d.Path) }

func subscripted(pstate string, path []string) string {
	if len(path) == 0 {
		return pstate
	}
	return pstate + "[" + strings.Join(path, "][") + "]"
}

// compareFinalStates compares the PStates at the end of the original run with those at the end of the faulty run.
func (f *FaultRuns) compareFinalStates() {
	ends := [2]*journal.Fold{journal.At(f.Journals[Original], len(f.Journals[Original])),
		journal.At(f.Journals[Faulty], len(f.Journals[Faulty]))}
	for _, name := range slices.Sorted(maps.Keys(ends[Original].Modules)) {
		original, faulty := ends[Original].Modules[name], ends[Faulty].Modules[name]
		if faulty != nil && faulty.Tasks != original.Tasks {
			f.repartitioned = true
			continue
		}
		for _, ps := range PStateNames(original) {
			before := len(f.Differences)
			for t := range original.Tasks {
				var v [2]any
				v[Original] = original.PStates[ps].Tasks[t]
				if faulty != nil && faulty.PStates[ps] != nil {
					v[Faulty] = faulty.PStates[ps].Tasks[t]
				}
				if v[Original] != nil || v[Faulty] != nil {
					valueview.WalkDiff(v[Original], v[Faulty], func(path []string, c brief.Change) {
						f.Differences = append(f.Differences, Difference{ps, path, t, c})
					})
				}
			}
			if len(f.Differences) == before {
				f.SamePStates = append(f.SamePStates, ps)
			}
		}
	}
}

// sortDifferences puts the relevant differences first. A difference is relevant if its location was written while
// processing the record that the fault affected.
func (f *FaultRuns) sortDifferences() {
	wrote := map[location]bool{}
	for _, s := range f.Journals {
		for _, e := range s {
			if e.Kind == journal.Write && f.affectedRecord != nil && s.record(e) == s.ByID(f.affectedRecord.ID) {
				wrote[writtenBy(e)] = true
			}
		}
	}
	rank := func(p Difference) int {
		if wrote[location{p.Name(), p.Task}] {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(f.Differences, func(a, b Difference) int { return rank(a) - rank(b) })
}

// WithFault reruns the program with the additional fault f, and compares the two runs. The fork argument is the journal
// position after which the runs diverge.
func (r Ran) WithFault(ctx context.Context, f sched.Fault, fork int) (*FaultRuns, error) {
	rerun, err := r.Repeat.Under(ctx, r.Repeat.FaultsWith(f))
	if err != nil {
		return nil, err
	}
	return NewFaultRuns(r, rerun, f, fork), nil
}
