//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// trip holds the journal entries of one record: its append, its hops and its writes, in order.
type trip struct {
	record grade.Record
	hops   []grade.Hop
	writes []grade.Write
}

// tripsOf groups the journal's hops and PState writes by the depot record that caused them. The grader appends one
// record at a time, so everything between two appends belongs to the earlier record.
func tripsOf(t *grade.T, depot, pstate string) []trip {
	var out []trip
	for _, r := range t.Records(depot) {
		out = append(out, trip{record: r})
	}
	// Return the trip that an event belongs to, which is the latest trip that started before the event.
	at := func(event int64) *trip {
		i := len(out) - 1
		for i > 0 && out[i].record.Event > event {
			i--
		}
		return &out[i]
	}
	for _, h := range t.Hops() {
		p := at(h.Event)
		p.hops = append(p.hops, h)
	}
	for _, w := range t.Writes(pstate) {
		p := at(w.Event)
		p.writes = append(p.writes, w)
	}
	return out
}

// The counted method returns the record's first PState write whose path starts with key. ok is false if there is none.
func (p trip) counted(key any) (w grade.Write, ok bool) {
	for _, w := range p.writes {
		if Equal(w.Path[0], key) {
			return w, true
		}
	}
	return grade.Write{}, false
}

// The before method returns the partitioning keys that routed the record to the task of the write w. The depot's key
// comes first, followed by the key of each hop.
func (p trip) before(w grade.Write) L {
	keys := L{}
	if p.record.Key != nil {
		keys = append(keys, p.record.Key)
	}
	for _, h := range p.hops {
		if h.Event < w.Event {
			keys = append(keys, h.Key)
		}
	}
	return keys
}
