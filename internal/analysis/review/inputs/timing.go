package inputs

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// schedules is the number of orders in which the events of a microbatch are tried, besides that of their creation.
const schedules = 4

// maxFailedEvent limits the events of one record that fail in turn.
const maxFailedEvent = 4

// rescheduled returns inputs in which record i and the later ones share a microbatch, under several schedules. Records
// that visit different tasks can then overtake each other.
func (g *Generator) rescheduled(in Input, i int) (out []Input) {
	hasNext := i+1 < len(in) && in[i+1].IsRecord()
	if !g.invents || !hasNext || !g.Base.Of(in[i].Call).Has(journal.Phase) {
		return nil
	}
	for n := range schedules {
		all := slices.Clone(in)
		for j := i + 1; j < len(all); j++ {
			all[j].Join, all[j].Schedule = Batched, uint64(i*schedules+n+1)
		}
		out = append(out, all)
	}
	return out
}

// interrupted returns inputs in which a stream's event for record i fails. Before the retry, the microbatches proceed,
// or a later record is processed.
func (g *Generator) interrupted(in Input, i int) (out []Input) {
	if !g.Interrupts {
		return nil
	}
	s := in[i]
	events := len(lists.Filter(g.Base.Of(s.Call).Entries, replay.IsStreamEvent))
	for n := 1; n <= min(events, maxFailedEvent); n++ {
		s.FailedEvent = n
		failed := in.with(i, s)
		if g.Base.Of(s.Call).Has(journal.Phase) {
			out = append(out, failed)
		}
		if n == 1 { // a record that has done nothing yet is merely late
			continue
		}
		out = append(out, failed.inserted(i+1, g.twin(s.again(), 1).joined(Concurrently)))
		if i+1 < len(in) && in[i+1].IsRecord() {
			out = append(out, failed.with(i+1, in[i+1].joined(Concurrently)))
		}
	}
	return out
}
