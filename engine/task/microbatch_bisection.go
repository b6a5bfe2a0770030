package task

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A microbatch that fails again and again does so because of one of its records, as a rule, and an event that fails may
// have been caused by many. So the runner looks for it, with attempts that have ever smaller parts of the records.
// Nothing of them is decided.

// bisection is the state of the runner's search for the failing record. Records are counted across all tasks.
type bisection struct {
	on   bool
	over bool // for this microbatch
	// The record is from the from-th up to the to-th, and the attempt has those up to the upto-th.
	from, to, upto int64
	only           string // describes the record that the attempt has, where that is one
	found          string
}

// begin begins the bisection.
func (h *bisection) begin(records int64) {
	*h = bisection{on: true, to: records}
	h.next()
}

// next chooses a part for the next attempt: half of what is left, or the last record once more, to be sure.
func (h *bisection) next() {
	h.only = ""
	if h.upto = (h.from + h.to) / 2; h.upto == h.from {
		h.upto = h.to
	}
}

// came takes what came of an attempt.
func (h *bisection) came(failed bool) {
	switch {
	case failed && h.upto-h.from == 1:
		*h = bisection{over: true, found: h.only}
	case failed:
		h.to = h.upto
		h.next()
	case h.upto == h.to: // no record fails alone
		*h = bisection{over: true}
	default:
		h.from = h.upto
		h.next()
	}
}

// part says which of a task's records the attempt has, where has are those of all tasks.
func (h *bisection) part(p *Phase, has []int64) {
	base := int64(0)
	for _, n := range has[:p.Task] {
		base += n
	}
	p.Part = true
	p.From = min(max(h.from-base, 0), has[p.Task])
	p.To = min(max(h.upto-base, p.From), has[p.Task])
}

// suspects begins to look for the record, when an event has failed so often that it will again. A run that is recorded
// shows it without.
func (r *runner) suspects() {
	if r.wrong >= hopeless && r.records > 0 && !r.bisection.on && !r.bisection.over && r.m.t.th.env.Journal == nil {
		r.bisection.begin(r.records)
		r.due = 0
		r.later(0)
	}
}

// bisected ends an attempt of the bisection.
func (r *runner) bisected(failed bool) {
	r.bisection.came(failed)
	r.step, r.anyhow, r.due = resting, true, 0
	r.later(0)
}

// named says which record it is, in why a microbatch fails.
func (r *runner) named(why *Failure) *Failure {
	if strings.Contains(why.Text, r.bisection.found) { // also when there is none
		return why
	}
	out := *why
	out.Text += "; caused by " + r.bisection.found
	return &out
}

// narrow leaves the attempt only the records that it is to have. It describes the record when there is one.
func (m *microbatch) narrow(p *Phase) (only string) {
	base, some := int64(0), int64(0)
	for i := range m.shares {
		s := &m.shares[i]
		if s.part = p.Part; !p.Part {
			continue
		}
		s.first, s.end = 0, 0
		if s.depot == nil { // a tick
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

// describe names a record for people, with the beginning of its value.
func (m *microbatch) describe(s *share, offset int64) string {
	text := fmt.Sprintf("the record at offset %d in partition %d of %s", offset, s.partition(m.t),
		m.t.th.env.Program.Depots[s.Depot].Name)
	if rs, err := s.depot.Records(offset, offset+1); err == nil && len(rs) == 1 && rs[0].Err == nil {
		text += ": " + value.Brief(rs[0].Value)
	}
	return text
}
