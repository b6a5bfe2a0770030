package grade

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// withReason prepends the latest unresolved topology failure, if any, to a finding (a message for the learner).
//
// The second result is the source position "at". If empty, it defaults to the learner's statement that failed.
func (t *T) withReason(finding, at string, span *Span) (string, string) {
	entries := t.recorded()
	if span != nil && span.journal == t.journal { // a later failure belongs to another input
		entries = entries[:span.to]
	}
	e, why := unresolvedFailure(entries)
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

// unresolvedFailure finds and describes the latest topology failure that no retry has fixed. It looks for errors in the
// learner's code and for abandoned records, back to the last launch.
func unresolvedFailure(entries []*journal.Entry) (e *journal.Entry, why string) {
	type record struct {
		depot     string
		partition int
		offset    int64
	}
	// superseded holds the topologies whose newest finished microbatch attempt has already been examined. Their older
	// attempts are ignored.
	superseded := map[string]bool{}
	done := map[record]bool{}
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
