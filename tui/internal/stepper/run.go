package stepper

import (
	"context"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// RerunFunc runs a program again. The records in skip are not retried: if one of them fails, the run moves on.
type RerunFunc func(ctx context.Context, skip []journal.Work) (Ran, error)

// A Ran value is the result of running a program's Main.
type Ran struct {
	// Output is what the program printed.
	Output string
	// Warnings are the warnings that Output includes.
	Warnings []dataflow.Mistake
	// The Wrong field describes the failure, possibly in several lines. It is "" if the program succeeded.
	Wrong   string
	Journal []*journal.Entry
	// IDs names UUIDs after the program's variables.
	IDs []grade.NamedID
	// Text is the program's source; it is not set for an exercise. Files holds all source files of the run.
	Text  string
	Files []exercises.File
	// The Again function reruns the program. It is nil if the program cannot be rerun.
	Again RerunFunc
	// Repeat reruns the program with faults. It is nil if that is not possible.
	Repeat *Repeat
}

// FullOutput returns the program's output, followed by the failure message (r.Wrong), if any.
func (r Ran) FullOutput() string {
	if r.Wrong == "" || r.Output == "" || strings.HasSuffix(r.Output, "\n") {
		return r.Output + r.Wrong
	}
	return r.Output + "\n" + r.Wrong
}

// Repeat describes how a run ended, and how to repeat it with injected faults.
type Repeat struct {
	// Chances lists where faults can be injected. It is nil if the run was not simulated.
	Chances []sched.Chance
	// Faults lists the faults injected into the run, in the syntax of rama.Faults.
	Faults string
	// The Wrong field is the error that the run ended with, or "".
	Wrong string
	// The Cut field explains why the journal ends before the run does. It is "" for a complete journal.
	Cut string
	// The Under function runs the program as a simulation with the given faults.
	Under func(ctx context.Context, faults string) (Ran, error)
	// Command is the shell command that repeats the run, without the --faults flag.
	Command string
}

// Truncated returns the reason why the journal ends early. It returns "" if the journal is complete or r is nil.
func (r *Repeat) Truncated() string {
	if r == nil {
		return ""
	}
	return r.Cut
}

// EndMessage describes how the run ended, for display at the last entry. The receiver may be nil.
func (r *Repeat) EndMessage() string {
	s := "This is the last entry."
	if r == nil {
		return s
	}
	if r.Cut != "" {
		s = "End of the journal. " + r.Cut
	}
	if r.Wrong != "" {
		s += " The program ended with an error: " + draw.Truncate(draw.FirstLine(r.Wrong), maxErrorWidth) +
			draw.FullStop(draw.FirstLine(r.Wrong))
	}
	return s
}

// CommandWith returns the shell command that repeats the run with the given faults.
func (r *Repeat) CommandWith(faults string) string { return r.Command + " --faults '" + faults + "'" }

// FaultAt returns a fault of the given kind that can be injected at entry e. ok is false if there is none.
func (r *Repeat) FaultAt(s Entries, e *journal.Entry, kind sched.FaultKind) (f sched.Fault, ok bool) {
	if e == nil {
		return f, false
	}
	id := e.ID
	if c := s.ByID(e.Cause); !kind.AfterWrite() && e.Kind == journal.Event && c != nil && c.Kind == journal.Hop {
		id = c.ID // inject the fault at the hop that caused this event
	}
	for _, c := range r.Chances {
		switch {
		case id < c.From || id > c.To || !c.Allows(kind):
		case !kind.AfterWrite():
			return sched.Fault{Kind: kind, Task: sched.AnyTask, N: c.N}, true
		// All tasks of a thread share one storage write, so a fault after this write could be injected on several
		// tasks. Prefer the task that the journal entry belongs to.
		case !ok || c.Task == e.Task:
			f, ok = sched.Fault{Kind: kind, Task: c.Task, N: c.N}, true
		}
	}
	return f, ok
}

// Offers reports whether faults of the given kind apply to the run. Some kinds apply only if the run has a replicated
// module.
func (r *Repeat) Offers(kind sched.FaultKind) bool {
	return !kind.NeedsReplicas() || r.NextFault(0, kind) > 0
}

// NextFault returns the first journal position after n at which a fault of the given kind can be injected. It returns 0
// if there is none.
func (r *Repeat) NextFault(n int, kind sched.FaultKind) int {
	next := 0
	for _, c := range r.Chances {
		at, can := int(c.From), c.From <= c.To && c.Allows(kind)
		if can && at > n && (next == 0 || at < next) {
			next = at
		}
	}
	return next
}

// CycleFault returns the next journal position after n at which a fault of the given kind can be injected. The search
// wraps around to the beginning of the run. The result is 0 if there is no such position.
func (r *Repeat) CycleFault(n int, kind sched.FaultKind) int {
	if next := r.NextFault(n, kind); next > 0 {
		return next
	}
	return r.NextFault(0, kind)
}

// FaultsWith returns the run's list of faults (r.Faults) with f appended.
func (r *Repeat) FaultsWith(f sched.Fault) string {
	if r.Faults == "" {
		return f.String()
	}
	return r.Faults + "; " + f.String()
}

// FirstFault returns the position of the first injected fault in entries, counting from 1. It returns 0 if r is nil or
// no fault was injected.
func (r *Repeat) FirstFault(entries []*journal.Entry) int {
	if r == nil || r.Faults == "" {
		return 0
	}
	return 1 + slices.IndexFunc(entries, func(e *journal.Entry) bool { return e.Kind == journal.Fault })
}
