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
	on   bool
	over bool // the search has finished for this microbatch
	// These fields hold record numbers. The failing record is known to be in the range [from, to). The current attempt
	// tests the subrange [from, upto).
	from, to, upto int64
	only           string // a description of the record, if the attempt covers exactly one
	found          string
}

// begin starts a search over the given number of records.
func (h *bisection) begin(records int64) {
	*h = bisection{on: true, to: records}
	h.next()
}

// next selects the first half of the remaining range. If one record remains, it selects that record
// to confirm the failure.
func (h *bisection) next() {
	h.only = ""
	if h.upto = (h.from + h.to) / 2; h.upto == h.from {
		h.upto = h.to
	}
}

// recordOutcome narrows the range according to the outcome of an attempt.
func (h *bisection) recordOutcome(failed bool) {
	switch {
	case failed && h.upto-h.from == 1:
		*h = bisection{over: true, found: h.only}
	case failed:
		h.to = h.upto
		h.next()
	case h.upto == h.to: // every subset passed, so the records fail only in combination
		*h = bisection{over: true}
	default:
		h.from = h.upto
		h.next()
	}
}

// setTaskRange sets p.From and p.To to the records that task p.Task must process in this attempt. The two indexes are
// relative to the task's first record. counts[i] is the number of records on task i.
func (h *bisection) setTaskRange(p *Phase, counts []int64) {
	base := int64(0)
	for _, n := range counts[:p.Task] {
		base += n
	}
	p.Part = true
	p.From = min(max(h.from-base, 0), counts[p.Task])
	p.To = min(max(h.upto-base, p.From), counts[p.Task])
}

// maybeBisect starts a search for the failing record if the microbatch's dataflow has failed repeatedly. It does
// nothing if a journal is being recorded, because the journal already shows the failing record.
func (r *runner) maybeBisect() {
	if r.eventFailures >= failuresBeforeReport && r.records > 0 && !r.bisection.on && !r.bisection.over &&
		r.m.t.th.env.Journal == nil {
		r.bisection.begin(r.records)
		r.due = 0
		r.schedule(0)
	}
}

// endBisectionAttempt records the outcome of a bisection attempt, and schedules the next attempt.
func (r *runner) endBisectionAttempt(failed bool) {
	r.bisection.recordOutcome(failed)
	r.step, r.runIfEmpty, r.due = resting, true, 0
	r.schedule(0)
}

// withCulprit extends a failure's message with a description of the failing record, if the bisection found one.
func (r *runner) withCulprit(why *Failure) *Failure {
	// Add nothing if the message already names the record, or if bisection.found is empty.
	if strings.Contains(why.Text, r.bisection.found) {
		return why
	}
	out := *why
	out.Text += "; caused by " + r.bisection.found
	return &out
}

// narrow limits this task's records to the range [p.From, p.To) during a bisection (the search for a failing record).
// If exactly one record remains, narrow returns a description of it.
func (m *microbatch) narrow(p *Phase) (only string) {
	base, some := int64(0), int64(0)
	for i := range m.shares {
		s := &m.shares[i]
		if s.bisecting = p.Part; !p.Part {
			continue
		}
		s.first, s.end = 0, 0
		if s.depot == nil { // a tick depot has no records
			continue
		}
		from, to := s.records(p.Root.Key.Offset)
		s.first = min(max(from+p.From-base, from), to)
		s.end = min(max(from+p.To-base, s.first), to)
		base += to - from
		if n := s.end - s.first; n > 0 {
			some += n
			only = m.describe(s, s.first)
		}
	}
	if some != 1 {
		return ""
	}
	return only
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
