package live

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// A Prospect says what the prompt can do with a check. The zero value means that the check has no inputs.
type Prospect struct {
	// Loads is set if the prompt can express the check's run. Reproduces is set if the failed read is known too.
	Loads, Reproduces bool
	// Obstacle says what the run has that the prompt cannot express, or is "".
	Obstacle string
}

// ProspectOf examines the run of a check, without replaying it. beside has the answer's files other than main.go.
func ProspectOf(v *exercises.Verdict, c grade.Check, beside []exercises.File) Prospect {
	if v == nil || c.Status != grade.NotYet {
		return Prospect{}
	}
	f := FailedCheck(v, c)
	if f == nil {
		return Prospect{}
	}
	if f.calls != nil {
		if c.Code == "endless" {
			return Prospect{Obstacle: "its run never ended"}
		}
		return Prospect{Loads: true, Reproduces: f.certain && len(f.interrupts) == 0}
	}
	own, foreign := f.handlers(beside)
	switch obstacle := f.unrepeatable(v.Labels); {
	case foreign && !own: // the grader only uses a module to call the learner's functions
		return Prospect{}
	case foreign:
		return Prospect{Obstacle: "a handler of the grader prepared its state"}
	case obstacle != "":
		return Prospect{Obstacle: obstacle}
	}
	return Prospect{Loads: true, Reproduces: f.certain}
}

// handlers reports whether events began in the answer's files, and whether records were received in other files.
func (f *Failure) handlers(beside []exercises.File) (own, foreign bool) {
	appends := map[int64]bool{}
	for _, e := range f.entries {
		file, _, _ := dataflow.Pos(e.At).Split()
		switch {
		case isClientAppend(e):
			appends[e.ID] = true
		case e.Kind != journal.Event || file == "":
		case file == "main.go" || slices.ContainsFunc(beside, func(b exercises.File) bool { return b.Name == file }):
			own = true
		case appends[e.Cause]:
			foreign = true
		}
	}
	return own, foreign
}

const memoryObstacle, faultObstacle = "it depends on what the module kept in memory", "its run has the fault %q"

// unrepeatable describes a part of a graded run for which the prompt has no input, or returns "".
func (f *Failure) unrepeatable(l grade.Labels) string {
	if l.InMemory {
		return memoryObstacle
	}
	records, unacknowledged, hasFaults := 0, 0, slices.ContainsFunc(f.entries, isFault)
	for _, e := range f.entries {
		switch {
		case e.Kind == journal.Updated:
			return "another version of the module prepared its state"
		case slices.Contains(l.Interrupts, int(e.ID)):
			return "the grader interrupted an event"
		case lacksCommand(e):
			return fmt.Sprintf(faultObstacle, e.Text)
		case isClientAppend(e) && unacknowledged > 0 && !hasFaults: // a fault delays acks at the prompt too
			return "its records were appended concurrently"
		case isClientAppend(e):
			records++
			unacknowledged++
		case isResponse(e):
			unacknowledged--
		}
	}
	if records > maxFailureRecords {
		return fmt.Sprintf("its run has more than %d records", maxFailureRecords)
	}
	return ""
}
