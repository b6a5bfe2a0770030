package task

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A microbatch that fails repeatedly usually contains one bad record. The error does not identify that record, because
// an event may process data from many records. The runner therefore bisects: it runs attempts with smaller and smaller
// subsets of the records. These attempts are never committed.

// bisection is the state of the runner's search for a failing record. The search numbers the microbatch's records
// consecutively: first those of task 0, then those of task 1, and so on.
type bisection struct {
	active   bool
	finished bool // the search has finished for this microbatch
	// The search has narrowed the failure down to the records in [from, to). The current attempt runs only those in
	// [from, probeEnd).
	from, to, probeEnd int64
	// If the current attempt tests only one record, suspect describes that record. Otherwise suspect is "".
	suspect string
	culprit string
}

// begin starts a search over the given number of records.
func (h *bisection) begin(records int64) {
	*h = bisection{active: true, to: records}
	h.selectHalf()
}

// selectHalf selects the first half of the remaining records for the next attempt. If only one record remains, that
// record is selected, to confirm that it fails.
func (h *bisection) selectHalf() {
	h.suspect = ""
	if h.probeEnd = (h.from + h.to) / 2; h.probeEnd == h.from {
		h.probeEnd = h.to
	}
}

// recordOutcome narrows the binary search for the failing record, based on whether the latest attempt failed.
func (h *bisection) recordOutcome(failed bool) {
	switch {
	case failed && h.probeEnd-h.from == 1:
		*h = bisection{finished: true, culprit: h.suspect}
	case failed:
		h.to = h.probeEnd
		h.selectHalf()
	case h.probeEnd == h.to: // every subset passed, so the records fail only in combination
		*h = bisection{finished: true}
	default:
		h.from = h.probeEnd
		h.selectHalf()
	}
}

// setTaskRange sets p.From and p.To to the task's share of the records under test. counts[i] is the number of records
// on task i. For example, with counts [10, 10], testing records [8, 13) gives task 0 the range [8, 10) and task 1 the
// range [0, 3).
func (h *bisection) setTaskRange(p *Phase, counts []int64) {
	base := int64(0)
	for _, n := range counts[:p.Task] {
		base += n
	}
	p.Part = true
	p.From = min(max(h.from-base, 0), counts[p.Task])
	p.To = min(max(h.probeEnd-base, p.From), counts[p.Task])
}

// maybeBisect starts a search for the failing record if the microbatch's dataflow has failed repeatedly. It does
// nothing if a journal is being recorded, because the journal already shows the failing record.
func (r *runner) maybeBisect() {
	// No record causes the failure of a mirror. A simulation searches anyway, so that its schedule stays the same.
	if r.lastFailure.Mirror != "" && r.m.t.th.env.Nanos != nil {
		return
	}
	if r.eventFailures >= failuresBeforeReport && r.records > 0 && !r.bisection.active && !r.bisection.finished &&
		r.m.t.th.env.Journal == nil {
		r.bisection.begin(r.records)
		r.nextAttemptAt = 0
		r.schedule(0)
	}
}

// endBisectionAttempt records the outcome of a bisection attempt, and schedules the next attempt.
func (r *runner) endBisectionAttempt(failed bool) {
	r.bisection.recordOutcome(failed)
	r.step, r.runIfEmpty, r.nextAttemptAt = resting, true, 0
	r.schedule(0)
}

// withCulprit adds "; caused by RECORD" to a failure's message, if the runner has found the record that makes the
// microbatch fail.
func (r *runner) withCulprit(failure *Failure) *Failure {
	// Add nothing if the text already names the culprit, or if the culprit is unknown ("").
	if strings.Contains(failure.Text, r.bisection.culprit) || failure.Mirror != "" {
		return failure
	}
	out := *failure
	out.Text += "; caused by " + r.bisection.culprit
	return &out
}

// narrow limits this task to its records [p.From, p.To), during the search for a failing record. Records are numbered
// from 0 across all sources. If the range holds exactly one record, narrow returns its description.
func (m *microbatch) narrow(p *Phase) (suspect string) {
	base, selected := int64(0), int64(0)
	for i := range m.shares {
		s := &m.shares[i]
		if s.bisecting = p.Part; !p.Part {
			continue
		}
		s.first, s.end = 0, 0
		if s.depot == nil { // a tick depot has no records
			continue
		}
		from, to := s.offsetRange(p.Root.Key.Offset)
		s.first = min(max(from+p.From-base, from), to)
		s.end = min(max(from+p.To-base, s.first), to)
		base += to - from
		if n := s.end - s.first; n > 0 {
			selected += n
			suspect = m.describe(s, s.first)
		}
	}
	if selected != 1 {
		return ""
	}
	return suspect
}

// describe identifies a record for an error message, by its position and the start of its value.
func (m *microbatch) describe(s *sourceCursor, offset int64) string {
	text := fmt.Sprintf("the record at offset %d in partition %d of %s", offset, s.partition(m.t),
		m.t.th.env.Program.Depots[s.Depot].Name)
	if rs, err := s.depot.Records(offset, offset+1); err == nil && len(rs) == 1 && rs[0].Err == nil {
		text += ": " + value.Brief(rs[0].Value)
	}
	return text
}
