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

// writesOf returns the record's PState writes whose path starts with key.
func (p trip) writesOf(key any) (out []grade.Write) {
	for _, w := range p.writes {
		if len(w.Path) > 0 && Equal(w.Path[0], key) {
			out = append(out, w)
		}
	}
	return out
}

// firstMisplaced returns the first write of a key's count on a task that the key does not hash to, and its record's
// trip. It considers only the records that have the key in the given field, and another key in the other field.
func firstMisplaced(t *grade.T, field string, key any, tasks int) (trip, grade.Write, bool) {
	for _, p := range tripsOf(t, "*depot", "$$counts") {
		inField := Equal(p.field(field), key) && !Equal(p.field("k1"), p.field("k2"))
		for _, w := range p.writesOf(key) {
			if inField && w.Task != grade.TaskOf(key, tasks) {
				return p, w, true
			}
		}
	}
	return trip{}, grade.Write{}, false
}

func (p trip) field(name string) any { return grade.Field(p.record.Value, name) }
