package history

import (
	"fmt"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// This file finds the statements that decided where and when the chain ran: partitioners, depots and sources.

// These are the lessons that explain each kind of anomaly.
const (
	lessonOnTasks   = "hops"
	lessonOnRaces   = "ask-first"
	lessonOnRetries = "at-least-once"
)

// A remark is added to the description of an entry. A line that has only a remark gets an entry of the Kind Launch.
type remark struct {
	text, lesson string
	level        level
}

// A level says how much a remark stands out. Only a fact gets a caret.
type level int

const (
	note level = iota + 1
	anomaly
	fact
)

// mark puts an entry on the chain without following it. Of several remarks, it keeps the first with the highest level.
func (c *chain) mark(e *journal.Entry, relevance float64, r remark) {
	c.relevance[e] = max(c.relevance[e], relevance)
	if r.level > c.remarks[e].level {
		c.remarks[e] = r
	}
}

// markMisplaced handles a write that a read on another task has missed. read is nil for a client. The access that ran
// on the task of its key is taken to be correct.
func (c *chain) markMisplaced(write, read *journal.Entry, p Place, relevance float64) {
	if read != nil && c.isKeptPerTask(write, read, p) {
		return
	}
	home := value.TaskOf(p.Keys[0], max(1, c.tasks[p.Module]))
	if read == nil || write.Task != home {
		text := fmt.Sprintf("written on task %d, but read on task %d", write.Task, p.Task)
		c.markTask(write, max(relevance, c.relevance[read]), text) // no earlier check could have seen this write
	}
	if read != nil && read.Task != home {
		written := "written"
		if len(read.Path) == 0 { // a scan shows other keys
			written = c.format(p.Keys[0]) + " was written"
		}
		text := fmt.Sprintf("read on task %d, but %s on task %d", p.Task, written, write.Task)
		c.markTask(read, c.relevance[read], text)
	}
}

// isKeptPerTask reports whether the tasks of a write and a read each have their own value under a key that does not
// come from the record. An example is the queue of a scheduler.
func (c *chain) isKeptPerTask(write, read *journal.Entry, p Place) bool {
	if isName(p.Keys[0]) && brief.Contains(c.trail(write.ID).record, p.Keys[:1]...) {
		return false
	}
	c.spend(int(read.ID) / 8)
	return slices.ContainsFunc(c.entries[:read.ID], p.isChangedBy)
}

// markTask marks a statement that ran on the wrong task, and the partitioner or the depot that chose the task.
func (c *chain) markTask(e *journal.Entry, relevance float64, text string) {
	c.mark(e, relevance, remark{text, lessonOnTasks, fact})
	for _, p := range c.preceding(e) {
		if p.Kind == journal.Hop && (!c.isRoutine(p) || p.Why == "AllPartition") {
			c.mark(p, relevance*toOperand, remark{"", lessonOnTasks, anomaly})
			return
		}
	}
	if r := c.trail(e.ID); r.record != nil && c.work > 0 {
		depot := &journal.Entry{ID: r.start.ID, Kind: journal.Launch, At: c.declarations[r.source.object]}
		text = fmt.Sprintf("put the record on task %d; no partitioner follows before %s", r.start.Task,
			lineSeenFrom(positionOf(e), depot.At))
		c.mark(depot, relevance*toOperand, remark{text, lessonOnTasks, anomaly})
	} else if at := c.partitionerBefore(e.At); r.batch == r && at != "" { // a batch's rows have no hops in the journal
		partitioner := &journal.Entry{ID: e.Event, Kind: journal.Launch, At: at}
		text = "is the partitioner before " + lineSeenFrom(positionOf(e), at)
		c.mark(partitioner, relevance*toOperand, remark{text, lessonOnTasks, anomaly})
	}
}

// partitionerBefore returns the position of the partitioner that directly precedes a statement, or "".
func (c *chain) partitionerBefore(statement string) string {
	earlier := c.code.at(statement).after
	for _, at := range slices.Sorted(maps.Keys(earlier)) {
		if s := c.code.at(at); s.isPartitioner && len(s.after) == len(earlier)-1 {
			return at
		}
	}
	return ""
}

// markTiming examines the records on the chain for errors, races and interruptions.
func (c *chain) markTiming() {
	relevance := map[*trail]float64{}
	for e, share := range c.relevance {
		relevance[c.trail(e.ID)] = max(relevance[c.trail(e.ID)], share)
		switch {
		case e.Kind == journal.Error:
			c.mark(e, share, remark{level: fact})
		case c.stopsOnlyRetry(e):
			r := remark{"only in the retry", lessonOnRetries, anomaly}
			// The condition may be right if it is the hop that is unnecessary.
			if hop := lostHop(c.firstAttempt(c.trail(e.ID))); e.Kind == journal.Stop && (hop == nil || hop.To != hop.Task) {
				r.level = fact
			}
			c.mark(e, share, r)
		case c.changesAgain(e):
			c.mark(e, share, remark{"the first attempt has written this too", lessonOnRetries, anomaly})
		}
	}
	for _, r := range c.trails {
		if r.record == nil || r.batch != nil {
			continue
		}
		share := relevance[r]
		if c.endsInCrash(r) && (share > 0 || mentions(r, r.entries, c.subjectKey())) {
			c.mark(r.start, 1, remark{"it failed, and was not retried: " + crashOf(r).Text, lessonOnRetries, anomaly})
		}
		if share == 0 {
			continue
		}
		c.markRace(r, share)
		if first := c.firstAttempt(r); first != nil && first.source == r.source {
			c.markRetry(r, first, share)
		}
		if c.isAbandoned(r) {
			c.mark(r.start, 1, remark{"it lost a hop, and this source has not retried it", lessonOnRetries, anomaly})
		}
	}
}

// isAbandoned reports whether the only attempt of a record has lost a message.
func (c *chain) isAbandoned(r *trail) bool {
	hop := lostHop(r)
	return hop != nil && c.faults[hop.ID] != nil && c.faults[hop.ID].Why == "lose" && len(c.attempts[r]) == 1
}

// endsInCrash reports whether the only attempt of a record has crashed, and its source has scheduled no retry.
func (c *chain) endsInCrash(r *trail) bool {
	crash := crashOf(r)
	schedulesRetry := func(e *journal.Entry) bool {
		return e.Kind == journal.Fail && e.Key != nil && locationOf(e) == r.source
	}
	return crash != nil && len(c.attempts[r]) == 1 && !slices.ContainsFunc(c.entries[crash.ID:], schedulesRetry)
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
		source := &journal.Entry{ID: c.trail(read.ID).start.ID, Kind: journal.Launch, At: at}
		c.mark(source, c.relevance[read], remark{"writes " + read.Object + ", but has processed no record", "", anomaly})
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
			if !isRead(read) || !p.IsUsedBy(write) || !p.isOn(write) {
				continue
			}
			if hop != nil && c.otherWriter(p, read, write) != nil {
				text := "during this hop, another record changed " + c.place(p.PState, p.Keys) + " after it was read"
				c.mark(hop, relevance, remark{text, lessonOnRaces, anomaly})
			}
			break
		}
	}
}

// otherWriter returns the trail of another record that changed a place between two entries of a record, or nil.
func (c *chain) otherWriter(p Place, from, to *journal.Entry) *trail {
	if !c.spend(int(to.ID - from.ID)) {
		return nil
	}
	for _, e := range c.entries[from.ID:to.ID] {
		if r := c.trail(e.ID); p.isChangedBy(e) && r.source != c.trail(to.ID).source && !c.isUndone(e) {
			return r
		}
	}
	return nil
}

// markRetry marks the hop at which the first attempt was lost, and the source if a later record overtook the retry.
func (c *chain) markRetry(retry, first *trail, relevance float64) {
	if hop := lostHop(first); hop != nil {
		c.mark(hop, relevance, remark{"the first attempt ended here", lessonOnRetries, note})
	} else if crash := crashOf(first); crash != nil {
		if hop := c.Entry(c.Entry(crash.Event).Cause); hop != nil && hop.Kind == journal.Hop {
			text := "the first attempt ended after this hop: " + crash.Text
			c.mark(hop, relevance, remark{text, lessonOnRetries, note})
		}
	}
	if slices.ContainsFunc(retry.until(c.Until), func(e *journal.Entry) bool {
		if e.Kind != journal.Write || c.relevance[e] == 0 {
			return false
		}
		other := c.otherWriter(PlaceOf(e), first.start, e)
		return other != nil && other.start.At == first.start.At && other.source.partition == first.source.partition &&
			other.source.offset > first.source.offset && len(c.attempts[other]) == 1
	}) {
		c.mark(retry.start, relevance, remark{"a later record of this source overtook this retry", lessonOnRetries, anomaly})
	}
}

// lostHop returns the hop after which nothing of an attempt ran, or nil.
func lostHop(attempt *trail) *journal.Entry {
	return last(attempt.entries[max(0, len(attempt.entries)-1):], journal.Hop)
}

// crashOf returns the error of an attempt that failed outside any statement, or nil.
func crashOf(attempt *trail) *journal.Entry {
	if e := last(attempt.entries, journal.Error); e != nil && e.At == "" {
		return e
	}
	return nil
}

// stopsOnlyRetry reports whether a statement kept a retry from work that the first attempt was on its way to do. That
// is where the run first differs from one without the fault.
func (c *chain) stopsOnlyRetry(e *journal.Entry) bool {
	r := c.trail(e.ID)
	first := c.firstAttempt(r)
	if first == nil || first.source != r.source || first.attempt == r.attempt || !c.diverted[e] {
		return false
	}
	reached := false
	for _, earlier := range first.entries {
		if outcomeOf(earlier) == outcomeOf(e) {
			return false
		}
		reached = reached || earlier.At == e.At
	}
	return reached && (e.Kind == journal.Stop || c.skipsRest(e, first))
}

// skipsRest reports whether an attempt was interrupted inside the conditional e.
func (c *chain) skipsRest(e *journal.Entry, attempt *trail) bool {
	hop := last(attempt.entries, journal.Hop)
	return hop != nil && c.code.at(hop.At).after[e.At]
}

// changesAgain reports whether a retry has repeated a write of its first attempt, and has changed the value again.
func (c *chain) changesAgain(e *journal.Entry) bool {
	r := c.trail(e.ID)
	first := c.firstAttempt(r)
	if first == nil || first.source != r.source || first.attempt == r.attempt || e.Kind != journal.Write {
		return false
	}
	return e.Container != journal.InSet && !value.Equal(e.Old, e.New) &&
		slices.ContainsFunc(first.entries, func(w *journal.Entry) bool {
			return w.At == e.At && w.Kind == journal.Write && PlaceOf(e).IsUsedBy(w) && !c.isUndone(w)
		})
}
