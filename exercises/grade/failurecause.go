package grade

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// withReason adds the likely cause to a message for the learner. If a topology has failed and no retry has succeeded,
// the message starts with that failure.
//
// It also returns the source position to show: at, or the learner's failing statement if at is "".
func (t *T) withReason(finding, at string) (string, string) {
	e, why := t.unresolvedFailure()
	if why == "" || strings.Contains(finding, e.Text) || strings.Contains(finding, why) {
		return finding, at
	}
	if at == "" && own(e.At) {
		at = e.At
	}
	if !strings.HasSuffix(why, ".") {
		why += "."
	}
	return why + "\n" + finding, at
}

// unresolvedFailure returns the journal entry and a description of the latest topology failure. A failure is an error
// in the learner's code, or an abandoned record. It does not count if a retry succeeded, or if it happened before the
// last launch.
func (t *T) unresolvedFailure() (e *journal.Entry, why string) {
	type record struct {
		depot     string
		partition int
		offset    int64
	}
	// The loop reads the journal newest first. Once it has seen a microbatch attempt finish, it marks the topology as
	// superseded, and ignores that topology's older attempts.
	superseded := map[string]bool{}
	done := map[record]bool{}
	entries := t.recorded()
	for i := len(entries) - 1; i >= 0; i-- {
		e := entries[i]
		r := record{e.Object, e.Partition, e.Offset}
		switch {
		case e.Kind == journal.Launch:
			return nil, ""
		case e.Kind == journal.Phase && (e.Why == journal.PhaseDone || e.Why == journal.PhaseFailed):
			if e.Why == journal.PhaseFailed && own(e.At) && !superseded[e.Topology] {
				return e, fmt.Sprintf("The topology %s keeps failing and retrying its microbatch: %s", e.Topology, e.Text)
			}
			superseded[e.Topology] = true
		case e.Kind == journal.Ack && e.Text == "":
			done[r] = true
		case e.Kind == journal.Fail && done[r]:
		case e.Kind == journal.Fail && own(e.At):
			return e, fmt.Sprintf("The topology %s failed to process a record: %s", e.Topology, e.Text)
		case e.Kind == journal.Fail && e.Key == nil:
			return e, fmt.Sprintf("The topology %s got no confirmation that a record was fully processed. It abandoned the "+
				"record because its source uses NoRetry.", e.Topology)
		}
	}
	return nil, ""
}
