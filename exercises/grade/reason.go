package grade

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// withReason puts before a finding why the topologies of the last launch have not done what they should, where one of
// them fails in the learner's file or has given up a record: whatever is missing is missing because of that. The place
// is that of the failing statement, unless the finding has one.
func (t *T) withReason(finding, at string) (string, string) {
	e, why := t.reason()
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

// reason finds the last failure since the last launch that nothing has mended.
func (t *T) reason() (e *journal.Entry, why string) {
	type record struct {
		depot     string
		partition int
		offset    int64
	}
	rested := map[string]bool{} // microbatch topologies of which a later attempt is known
	done := map[record]bool{}
	entries := t.recorded()
	for i := len(entries) - 1; i >= 0; i-- {
		e := entries[i]
		r := record{e.Object, e.Partition, e.Offset}
		switch {
		case e.Kind == journal.Launch:
			return nil, ""
		case e.Kind == journal.Phase && (e.Why == journal.PhaseDone || e.Why == journal.PhaseFailed):
			if e.Why == journal.PhaseFailed && own(e.At) && !rested[e.Topology] {
				return e, fmt.Sprintf("The topology %s keeps failing and retrying its microbatch: %s", e.Topology, e.Text)
			}
			rested[e.Topology] = true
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
