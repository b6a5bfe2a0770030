package history

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// This file follows a wrong value backward, through the statements that computed it or kept a record from changing it.
// Each entry on that chain gets a relevance, which is 1 at the wrong value and falls with every step.

// These factors apply to the relevance at each kind of step. Only their order has a reason: a mistake is more often in
// the handler that broke the value than in one that ran earlier.
const (
	// toOperand leads to the statement that bound a variable, or to the nearest condition.
	toOperand = 0.92
	// toOlder leads to the next condition further out, or to the record before.
	toOlder = 0.8
	// toVerified leads to a record after which the value was still correct.
	toVerified = 0.75
	// toBystander leads to a record that mentions the key, but wrote only other values.
	toBystander = 0.7
	// minRelevance ends the chain.
	minRelevance = 0.2
)

// maxRecordsPerValue is the number of the latest records that are followed for one value, besides retries.
const maxRecordsPerValue = 4

// An explanation may examine baseWork entries, and workPerEntry more for each entry of the journal. Then it follows no
// further records, so that its cost is linear. It starts with the latest ones.
const baseWork, workPerEntry = 1_000_000, 30

type chain struct {
	*Index
	Question
	source
	flow
	code      program
	relevance map[*journal.Entry]float64
	// diverted has the entries that kept a record from writing.
	diverted map[*journal.Entry]bool
	// ended has the last entries of records that lack a write or an ack.
	ended   map[*journal.Entry]bool
	remarks map[*journal.Entry]remark
	// tasks has the number of tasks of each module.
	tasks map[string]int
	// attempts has, for each trail of a record, all trails of equal records through the same source, in order.
	attempts map[*trail][]*trail
	// skipped has, for a Stop, the position of the write that it kept the record from.
	skipped map[*journal.Entry]string
	// withPaths caches the results of located.
	withPaths map[*journal.Entry]*journal.Entry
	// queried has the values that the wrong query has read.
	queried []Place
	// lastWrite is the latest write to the wrong value since it was correct, or nil.
	lastWrite *journal.Entry
	// work is the number of entries that may still be examined.
	work int
}

// spend deducts the work for n entries, and reports whether any was left.
func (c *chain) spend(n int) bool {
	c.work -= n
	return c.work+n > 0
}

// groupAttempts finds the retries and the resends.
func (c *chain) groupAttempts() {
	type identity struct{ module, topology, depot, record string }
	groups := map[identity][]*trail{}
	launches := map[string]int64{}
	for _, e := range c.entries[:c.Until] {
		if e.Kind == journal.Launch {
			launches[e.Module], c.tasks[e.Module] = e.ID, e.To
		}
	}
	for _, r := range c.trails {
		discarded := r.start.ID < launches[r.start.Module] || r.batch != nil && r.batch.failed
		if r.record != nil && !discarded {
			key := identity{r.start.Module, r.start.Topology, r.source.object, string(value.Encode(nil, r.record))}
			groups[key] = append(groups[key], r)
		}
	}
	for _, group := range groups {
		for _, r := range group {
			c.attempts[r] = group
		}
	}
}

// firstAttempt returns the trail that r repeats, or nil.
func (c *chain) firstAttempt(r *trail) *trail {
	if all := c.attempts[r]; len(all) > 0 && all[0] != r {
		return all[0]
	}
	return nil
}

// isDuplicate reports whether r's record was appended before. A second Invoke of one record is not a duplicate.
func (c *chain) isDuplicate(r *trail) bool {
	first := c.firstAttempt(r)
	return first != nil && first.source != r.source && r.attempt == 1
}

// followResult starts at what a client has received, or at a statement.
func (c *chain) followResult(e *journal.Entry) {
	switch r := c.trail(e.ID); {
	case e.Kind == journal.Select:
		c.followValue(PlaceOf(e), nil, e.ID, 1)
		c.followPath(e)
	case e.Kind == journal.Ack || e.Kind == journal.Append || e.Kind == journal.Fail:
		for _, r := range c.trailsOf(e.Module, c.Until) {
			if r.source == locationOf(e) {
				c.follow(cmp.Or(last(r.entries, journal.Error), last(r.entries, journal.AckReturn)), 1)
				if !c.followDiversions(r, r.until(c.Until), ack, 1) && last(r.entries, journal.AckReturn) == nil {
					c.followEnd(r.until(c.Until), "AckReturn", toOlder)
				}
			}
		}
	case e.Kind == journal.Answer && r != nil:
		c.followQuery(r.until(e.ID))
	default:
		c.follow(e, 1)
	}
}

// followLastWrite finds c.lastWrite, however many records have mentioned its key since.
func (c *chain) followLastWrite(p Place) {
	for _, e := range slices.Backward(c.entries[min(c.Since, c.Until):c.Until]) {
		switch {
		case e.Module != p.Module:
		case e.Kind == journal.Launch:
			return
		case p.isChangedBy(e) && !c.isUndone(e):
			c.lastWrite = e
			c.follow(e, minRelevance)
			return
		}
	}
}

// followPath adds the line that built the path of a client's select, if that is known. e may be nil.
func (c *chain) followPath(e *journal.Entry) {
	if e != nil {
		c.relevance[c.located(e)] = 1
	}
}

// followQuery follows every statement of a query, because each can affect its result. Of many executions, one that
// concerns the focus is best.
func (c *chain) followQuery(entries []*journal.Entry) {
	chosen, emitted := map[outcome]*journal.Entry{}, map[string]bool{}
	relevant := c.withoutOtherElements(entries, Place{Keys: c.Focus})
	for _, e := range relevant {
		if old := chosen[outcomeOf(e)]; old == nil || involves(e, c.Focus) || !involves(old, c.Focus) {
			chosen[outcomeOf(e)] = e
		}
		emitted[e.At] = emitted[e.At] || e.Kind == journal.Bind
	}
	for _, e := range relevant {
		isEmptyScan := e.Kind == journal.Stop && isRead(e) && emitted[e.At] && !involves(e, c.Focus)
		if chosen[outcomeOf(e)] != e || isEmptyScan || e.Why == "OriginPartition" {
			continue
		}
		c.follow(e, 1)
		if isRead(e) {
			c.queried = append(c.queried, PlaceOf(e))
			c.markIdleSources(e)
		}
	}
}

// followEnd follows the last statement and the last choice of a record that may lack a statement.
func (c *chain) followEnd(entries []*journal.Entry, missing string, relevance float64) {
	if len(entries) == 0 {
		return
	}
	end := entries[len(entries)-1]
	if c.relevance[end] == 0 && end.Kind != journal.Stop && end.Kind != journal.Error && end.Kind != journal.Row {
		c.ended[end] = true
		c.follow(end, relevance)
		c.mark(end, relevance, remark{"the record ended here, with no " + missing, "", note})
	}
	c.follow(last(entries, journal.Branch), relevance*toOperand)
}

// outcome is equal for executions of a statement that went the same way.
type outcome struct {
	at, why string
	kind    journal.Kind
}

func outcomeOf(e *journal.Entry) outcome { return outcome{e.At, e.Why, e.Kind} }

// followValue follows the latest records that wrote to a place before an entry, or that could have. read is the
// statement that read the place, or nil for the wrong value itself.
func (c *chain) followValue(p Place, read *journal.Entry, until int64, relevance float64) {
	key, followed := p.Keys[:min(1, len(p.Keys))], 0
	isResult := read == nil || c.trail(read.ID).start.Kind == journal.Ask
	if !c.spend(len(c.trails) + int(until)/8) {
		return
	}
	for _, r := range slices.Backward(c.trailsOf(p.Module, until)) {
		entries := r.until(until)
		if r.start.Kind == journal.Ask || len(entries) == 0 {
			continue
		}
		share := relevance * math.Pow(toOlder, float64(followed))
		isOld := entries[len(entries)-1].ID <= c.Since
		hasElement := isResult && !isOld && brief.Contains(r.record, c.Elements...)
		switch {
		case r.batch == nil && r.attempt > 1: // a retry stands out, however many records follow it
			share = relevance
		case hasElement:
			share = relevance
		case followed >= maxRecordsPerValue:
			continue
		case isOld:
			share *= toVerified
		}
		if !c.spend(len(entries) + len(c.attempts[r])) {
			return
		}
		isDuplicate := c.isDuplicate(r)
		if isDuplicate && read != nil && last(entries, journal.Write) == nil { // it was probably right to change nothing
			share *= toBystander
		}
		wrote := c.followWrites(p, read, entries, share)
		// A post that never found its readers has the missing element, but not the key.
		isLost := hasElement && read == nil && last(entries, journal.Write) == nil
		mayMatter := wrote || isLost || len(key) == 0
		if !mayMatter && !mentions(r, entries, key) {
			continue
		}
		if wrote { // what else the record did is less likely to matter
			share *= toOlder
		}
		if e := last(entries, journal.Unchanged); !wrote && e != nil && p.hasOtherKey(e) {
			share *= toBystander
		}
		if isDuplicate { // it is usually meant to stop
			share *= toBystander * toOlder
		}
		diverted := c.followDiversions(r, c.withoutOtherElements(entries, p), p.PState, share)
		if wrote || diverted && !isDuplicate {
			followed++
		} else if r.start.ID > c.Since {
			// The record may have used the wrong key, or may lack a statement at its end.
			c.followWrites(Place{p.Module, p.PState, AnyTask, nil}, nil, entries, share*toOperand)
			if !r.isRecord() {
				continue
			}
			c.follow(last(entries, journal.Write), share*toBystander)
			if isResult && followed == 0 && !isDuplicate {
				c.followEnd(entries, "write to "+c.place(p.PState, p.Keys), share*toBystander)
			}
		}
	}
	if followed == 0 && len(key) > 0 && isResult {
		// No record came near the value. The key may have been computed wrongly, or a scan may have missed it.
		c.followValue(Place{p.Module, p.PState, AnyTask, nil}, read, until, relevance*toBystander)
	}
}

// followWrites follows the last write of each statement to a place, and reports whether there is any.
func (c *chain) followWrites(p Place, read *journal.Entry, entries []*journal.Entry, relevance float64) bool {
	writes := lists.Filter(entries, func(e *journal.Entry) bool { return p.isWrittenBy(e) && !c.isUndone(e) })
	if slices.ContainsFunc(writes, p.isOn) {
		writes = lists.Filter(writes, p.isOn)
	}
	slices.Reverse(writes)
	for _, e := range lists.FirstOfEach(writes, 1, func(e *journal.Entry) string { return e.At }) {
		c.follow(e, relevance)
		if !p.isOn(e) && len(p.Keys) > 0 {
			c.markMisplaced(e, read, p, relevance)
		}
	}
	if len(writes) > 0 {
		return true
	}
	// A statement that leaves the value as it was may have been meant to change it.
	for _, e := range slices.Backward(entries) {
		keepsValue := e.Kind == journal.Unchanged && !reachedNothing(e)
		if keepsValue && p.IsUsedBy(e) && p.isOn(e) {
			c.follow(e, relevance*toOperand*toOperand)
			return true
		}
	}
	return false
}

// follow adds an entry, which may be nil, and all that it depends on.
func (c *chain) follow(e *journal.Entry, relevance float64) {
	if e == nil || relevance < minRelevance {
		return
	}
	r := c.trail(e.ID)
	if r == nil || relevance <= c.relevance[e] {
		return
	}
	c.relevance[e] = relevance
	s := c.code.at(e.At)
	wanted := slices.Clone(s.uses)
	if e.Kind != journal.Bind && e.Kind != journal.Hop {
		wanted = append(wanted, e.Names...)
	}
	operand, condition := relevance*toOperand, relevance*toOperand
	// A panic has the position of a Go statement, whose operands are unknown.
	inGo := e.Kind == journal.Error && s.after == nil
	var hop *journal.Entry // the one that chose e's task
	for _, p := range c.preceding(e) {
		binds := func(name string) bool { return slices.Contains(p.Names, name) }
		switch {
		case p.Kind == journal.Bind && slices.ContainsFunc(wanted, binds):
			wanted = slices.DeleteFunc(wanted, binds)
			c.follow(p, operand)
		case inGo && (p.Kind == journal.Bind || p.Kind == journal.Branch):
			c.follow(p, operand)
			operand *= toOlder
		case slices.Contains(s.body, p.At):
			c.follow(p, operand)
		case p.Kind == journal.Branch && s.after[p.At] && p.Why != "On":
			c.follow(p, condition)
			condition *= toOperand
		case p.Kind == journal.Hop && hop == nil && e.Object != "":
			hop = p
			c.follow(p, operand)
		}
	}
	if c.work <= 0 {
		return
	}
	if r.batch == r {
		c.followRows(e, r, operand)
	} else if r.isRecord() {
		c.follow(c.appends[r.source], relevance*toOlder)
	}
	if isRead(e) || e.Kind == journal.Unchanged {
		// A read passes on a wrong value as it is, so this step costs no relevance.
		p := PlaceOf(e)
		elsewhere := func(o *journal.Entry) bool { return o.At == e.At && p.IsUsedBy(o) && !p.isOn(o) }
		if slices.ContainsFunc(r.entries, elsewhere) { // the value has a part on each task
			p.Task = AnyTask
		}
		focus := c.Focus
		if len(p.Keys) == 0 { // a scan
			focus = slices.Concat(c.subjectKey(), focus)
		}
		p.Keys = c.focused(p, Options{Until: e.ID, Focus: focus}).Keys
		c.followValue(p, e, e.ID-1, relevance)
	}
}

// preceding returns the last entry of each statement that ran on the way to e, newest first.
func (c *chain) preceding(e *journal.Entry) (out []*journal.Entry) {
	if !c.spend(len(c.trail(e.ID).entries)) {
		return nil
	}
	event, seen, rows := e.Event, map[outcome]bool{}, selection{}
	rows.add(c.originOf(e).row)
	// Earlier iterations and calls can have computed an operand, but other emits cannot.
	maps.DeleteFunc(rows, func(f *fan, _ []*row) bool { return !f.isParallel() || f.size == 1 })
	for _, p := range slices.Backward(c.trail(e.ID).until(e.ID)) {
		if start := c.Entry(event); start != nil && start.Cause == p.ID {
			event = p.Event
		}
		key := outcome{at: p.At, kind: p.Kind}
		if p != e && p.Event == event && !seen[key] && len(rows.conflicts(c.originOf(p).row)) == 0 {
			seen[key] = true
			out = append(out, p)
		}
	}
	return out
}

// followRows follows the last rows that a microbatch aggregated before e. It prefers those that have e's key.
func (c *chain) followRows(e *journal.Entry, batch *trail, relevance float64) {
	c.spend(int(e.ID - batch.start.ID))
	rows := lists.Filter(c.entries[batch.start.ID:e.ID], func(row *journal.Entry) bool {
		if row.Kind != journal.Row {
			return false
		}
		isJoined := c.code.statements[row.At] == nil && row.Topology == batch.start.Topology // it is at its Batch
		return isJoined || row.At == e.At || c.code.at(e.At).after[row.At]
	})
	_, changed := Differences(e.Old, e.New)
	keys := slices.Concat(e.Path, lists.Filter(slices.Concat(e.Vals, c.Fields, changed), isName))
	for _, key := range keys[:min(len(keys), maxListed)] {
		// Each input of a join has its own rows, and may lack the key.
		hasKey := map[any]bool{}
		input := func(row *journal.Entry) any { return cmp.Or(c.originOf(row).statement, &execution{}).id }
		for _, row := range rows {
			hasKey[input(row)] = hasKey[input(row)] || involves(row, []any{key})
		}
		rows = lists.Filter(rows, func(row *journal.Entry) bool {
			return !hasKey[input(row)] || involves(row, []any{key})
		})
	}
	for _, row := range rows[max(0, len(rows)-maxRecordsPerValue):] {
		c.follow(row, relevance)
	}
}

// isName reports whether a value is unlikely to equal another one by chance.
func isName(v any) bool {
	return value.KindOf(v) == value.KindString || value.KindOf(v) == value.KindUUID
}

func locationOf(e *journal.Entry) location {
	return location{e.Module, e.Object, e.Partition, e.Offset}
}

// located returns an entry with the position of the code behind it. That is a copy for a client's access whose path the
// program has returned.
func (c *chain) located(e *journal.Entry) *journal.Entry {
	hasPath := e.Steps != nil || e.Kind == journal.Write && IsTestPState(e)
	if c.withPaths[e] != nil || e.Event != 0 || !hasPath {
		return cmp.Or(c.withPaths[e], e)
	}
	var names []string
	for _, step := range c.Steps(e) {
		names = append(names, step.Nav)
	}
	c.withPaths[e] = e
	for _, p := range slices.Backward(c.code.paths) {
		if fmt.Sprint(p.navigators) == fmt.Sprint(names) {
			moved := *e
			moved.At, c.withPaths[e], c.withPaths[&moved] = p.at, &moved, &moved
			break
		}
	}
	return c.withPaths[e]
}
