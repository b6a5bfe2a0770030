package grade

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// withReason puts the likely cause in front of a finding (a message to the learner). The likely cause is the latest
// topology failure that no retry has fixed, if there is one.
//
// The second result is the finding's source position. If the caller passed no position, withReason uses the learner's
// failing statement.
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

// unresolvedFailure finds the latest topology failure that no retry has fixed: an error in the learner's code, or an
// abandoned record. It returns the failure's journal entry and a description. Failures before the last launch are
// ignored.
func (t *T) unresolvedFailure() (e *journal.Entry, why string) {
	type record struct {
		depot     string
		partition int
		offset    int64
	}
	// Only the latest finished attempt of each microbatch topology counts. The loop reads the journal backward, so it
	// sees that attempt first. It then marks the topology in this map, to ignore the older attempts.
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
