package tui

import (
	"context"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// runAgain runs a program once more as it ran, and skips records of it as soon as they fail.
type runAgain func(ctx context.Context, skip []journal.Work) (Ran, error)

// Ran is what came of running the Main of a file.
type Ran struct {
	// Output is what it printed.
	Output string
	// Wrong says what went wrong, in lines; "" when nothing did.
	Wrong   string
	Journal []*journal.Entry
	// Text is the program's, where a file is stepped through that is no exercise's, and Files are all that ran.
	Text  string
	Files []exercises.File
	// Again runs it once more; nil when that cannot be done.
	Again runAgain
	// Repeat is how it is made again with something that goes wrong; nil when it cannot be.
	Repeat *Repeat
}

// printed is what there is to read about a run.
func (r Ran) printed() string {
	if r.Wrong == "" || r.Output == "" || strings.HasSuffix(r.Output, "\n") {
		return r.Output + r.Wrong
	}
	return r.Output + "\n" + r.Wrong
}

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
		s += " The program ended with an error: " + draw.Truncate(draw.FirstLine(r.Wrong), mostWrong) + draw.FullStop(draw.FirstLine(r.Wrong))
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
