package history

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// This file finds the statements that decided where and when the chain ran: partitioners, depots and sources.

// These are the lessons that explain each kind of anomaly.
const (
	lessonOnTasks   = "hops"
	lessonOnRaces   = "ask-first"
	lessonOnRetries = "at-least-once"
)

// A remark replaces the description and the weight of an entry.
type remark struct {
	text, lesson string
	weight       float64
}

// mark puts an entry on the chain without following it. Of several remarks, it keeps the first with the most weight.
func (c *chain) mark(e *journal.Entry, relevance float64, r remark) {
	c.relevance[e] = max(c.relevance[e], relevance)
	if r.weight > c.remarks[e].weight {
		c.remarks[e] = r
	}
}

// markMisplaced handles a write that a read on another task has missed. read is nil for a client. The access that ran
// on the task of its key is taken to be correct.
func (c *chain) markMisplaced(write, read *journal.Entry, p Place, relevance float64) {
	home, place := value.TaskOf(p.Keys[0], max(1, c.tasks[p.Module])), c.place(p.PState, p.Keys[:1])
	if read == nil || write.Task != home {
		text := fmt.Sprintf("%s written here on task %d, but read on task %d", place, write.Task, p.Task)
		c.markTask(write, relevance, text)
	}
	if read != nil && read.Task != home {
		text := fmt.Sprintf("looked for %s on task %d, but it is on task %d", place, p.Task, write.Task)
		c.markTask(read, c.relevance[read], text)
	}
}

// markTask marks a statement that ran on the wrong task, and the partitioner or the depot that chose the task.
func (c *chain) markTask(e *journal.Entry, relevance float64, text string) {
	c.mark(e, relevance, remark{text, lessonOnTasks, anomalous})
	for _, p := range c.preceding(e) {
		if p.Kind == journal.Hop && !c.isRoutine(p) {
			c.mark(p, relevance*toOperand, remark{c.hop(p), lessonOnTasks, anomalous})
			return
		}
	}
	if r := c.trail(e.ID); r.record != nil {
		depot := *r.start
		depot.At = c.declarations[r.source.object].At
		text = fmt.Sprintf("%s put the record on task %d, and no partitioner follows", r.source.object, depot.Task)
		c.mark(&depot, relevance*toOperand, remark{text, lessonOnTasks, anomalous})
	}
}

// markTiming examines the stream records on the chain for races and interruptions.
func (c *chain) markTiming() {
	relevance := map[*trail]float64{}
	for e, share := range c.relevance {
		relevance[c.trail(e.ID)] = max(relevance[c.trail(e.ID)], share)
	}
	for _, r := range c.trails {
		share := relevance[r]
		if share == 0 || r.record == nil || r.batch != nil {
			continue
		}
		c.markRace(r, share)
		if first := c.firstAttempt(r); first != nil && first.source == r.source {
			c.markRetry(r, first, share)
		}
		if c.isAbandoned(r) {
			c.mark(r.start, 1, remark{"this source has not retried a record that lost a hop", lessonOnRetries, anomalous})
		}
	}
}

// isAbandoned reports whether the only attempt of a record has lost a message.
func (c *chain) isAbandoned(r *trail) bool {
	hop := lostHop(r)
	return hop != nil && c.faults[hop.ID] != nil && c.faults[hop.ID].Why == "lose" && len(c.attempts[r]) == 1
}

// markIdleSources marks the sources that write the PState of a read, but have processed no record.
func (c *chain) markIdleSources(read *journal.Entry) {
	idle := map[string]bool{}
	for at, s := range c.code.statements {
		if s.target == read.Object {
			idle[c.sources[at]] = true
		}
	}
	for _, e := range c.entries[:read.ID] {
		if e.Kind == journal.Write && e.Object == read.Object {
			return
		}
		if r := c.trail(e.ID); r != nil && r.isRecord() {
			delete(idle, c.sources[e.At])
		}
	}
	for at := range idle {
		source := *c.trail(read.ID).start
		source.At = at
		text := "this source writes " + read.Object + ", but has processed no record"
		c.mark(&source, c.relevance[read], remark{text, "", logic})
	}
}

// markRace marks the hop after a read if another record changed the value before this one did.
func (c *chain) markRace(r *trail, relevance float64) {
	seen := map[string]bool{}
	for _, write := range r.until(c.Until) {
		if write.Kind != journal.Write || seen[write.At] {
			continue
		}
		seen[write.At] = true
		var hop *journal.Entry
		for _, read := range c.preceding(write) {
			p := PlaceOf(read)
			if read.Kind == journal.Hop {
				hop = read
			}
			if !isRead(read) || !p.isUsedBy(write) || !p.isOn(write) {
				continue
			}
			if hop != nil && c.otherWriter(p, read, write) != nil {
				text := "during this hop, another record changed " + c.place(p.PState, p.Keys) + " after it was read"
				c.mark(hop, relevance, remark{text, lessonOnRaces, anomalous})
			}
			break
		}
	}
}

// otherWriter returns the trail of another record that changed a place between two entries of a record, or nil.
func (c *chain) otherWriter(p Place, from, to *journal.Entry) *trail {
	for _, e := range c.entries[from.ID:to.ID] {
		if r := c.trail(e.ID); p.isWrittenBy(e) && p.isOn(e) && r.source != c.trail(to.ID).source && !c.isUndone(e) {
			return r
		}
	}
	return nil
}

// markRetry marks the hop at which the first attempt was lost, and the source if a later record overtook the retry.
func (c *chain) markRetry(retry, first *trail, relevance float64) {
	if hop := lostHop(first); hop != nil {
		weight := lookup
		if hop.To == hop.Task { // the statements around it could have been one event
			weight = logic * delegated
		}
		c.mark(hop, relevance, remark{"the first attempt ended at " + c.hop(hop), lessonOnRetries, weight})
	}
	if slices.ContainsFunc(retry.until(c.Until), func(e *journal.Entry) bool {
		if e.Kind != journal.Write || c.relevance[e] == 0 {
			return false
		}
		other := c.otherWriter(PlaceOf(e), first.start, e)
		return other != nil && other.start.At == first.start.At && other.source.partition == first.source.partition &&
			other.source.offset > first.source.offset && len(c.attempts[other]) == 1
	}) {
		c.mark(retry.start, relevance, remark{"a later record of this source overtook a retry", lessonOnRetries, logic})
	}
}

// lostHop returns the hop after which nothing of an attempt ran, or nil.
func lostHop(attempt *trail) *journal.Entry {
	return last(attempt.entries[max(0, len(attempt.entries)-1):], journal.Hop)
}
