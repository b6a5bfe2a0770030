package review

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
)

// This file derives the calls to replay from those that Main made.

// The names of fields suggest their roles. A wrong guess makes a copy of a record less realistic, but both sides of a
// comparison get the same copy.
var (
	idField       = regexp.MustCompile(`^(?i:id|uuid|nonce|token|ref|req|request|tx|txn|idempotency.*)$|(ID|Id|_id|-id)$`)
	timeField     = regexp.MustCompile(`^(?i:at|ts|time|timestamp|millis|when|seq|version)$|(At|Millis|Time)$`)
	selectorField = regexp.MustCompile(`^(?i:type|kind|op|action|cmd|command|status|state|field)$`)
	categoryField = regexp.MustCompile(`^(?i:country|region|currency|level|severity|priority|plan|tier|day|date|month|` +
		`year|platform|os|browser|language|locale|role|method)$`)
)

// minGeneratedID is the smallest Long that is taken for a generated ID. Counters of IDs start above it.
const minGeneratedID = 1_000_000

// prepare sets r.trace to a sample of the recorded calls, and classifies their values.
func (r *reviewer) prepare(rec *recorder) {
	r.inputs, r.generated, r.generates, r.introducedBy = map[any]bool{}, map[any]bool{}, map[int]bool{}, map[any]*call{}
	returnedBy := map[any]*call{}
	for i, c := range rec.calls {
		// No time passes in a simulated append, unlike in a real one.
		if c.id = i + 1; !rec.heldClock {
			c.millis += 2 * int64(i)
		}
		c.scalars(func(_ string, v any) {
			if by := returnedBy[v]; by != nil {
				r.generated[v], r.generates[by.id], r.introducedBy[v] = true, true, by
			} else if r.inputs[v] = true; r.introducedBy[v] == nil && c.isAppend() {
				r.introducedBy[v] = c
			}
		})
		for _, v := range scalarsOf(c.result...) {
			n, isLong := v.(int64)
			if !r.inputs[v] && returnedBy[v] == nil && (!isLong || n >= minGeneratedID) && !slices.Contains(r.literals, v) {
				returnedBy[v] = c
			}
		}
	}
	r.trace, r.recorded = r.sample(rec.calls), rec.calls
	records := len(filter(r.trace, (*call).isAppend))
	r.report.Records += records
	skipped := filter(rec.calls, func(c *call) bool { return !slices.Contains(r.trace, c) })
	if records < rec.appends {
		r.sampled, r.covered.sampled = true, true
		r.ranOut("The review replayed a sample of %d of Main's %d records: the first ones that run each set of "+
			"statements, and those whose data they read. It skipped %s.", records, rec.appends,
			cmp.Or(listOf(filter(skipped, (*call).isAppend)), "the last ones"))
	}
	if others := filter(skipped, func(c *call) bool { return c.isRead() || c.busy }); len(others) > 0 {
		r.ranOut("The review replayed a sample of Main's reads and ticks. It skipped %s.", listOf(others))
	}
	// Main may end before a tick has had anything to do, or read before its last record.
	reads := firstOfEach(filter(r.current(), (*call).isRead), 1, (*call).identity)
	r.extend(reads...)
	if ticks := r.ticksAt(r.end(), 1); len(ticks) > 0 {
		r.extend(ticks...)
		if !slices.ContainsFunc(r.trace, func(c *call) bool { return c.busy }) {
			r.extend(r.ticksAt(r.end()+dayMillis, 1)...)
		}
		r.extend(reads...)
	}
}

const dayMillis = 24 * 60 * 60 * 1000

func (r *reviewer) end() int64 { return r.trace[len(r.trace)-1].millis }

func (r *reviewer) lastVersion() int { return r.trace[len(r.trace)-1].version }

// current returns the calls after the last update. Earlier ones may not fit the modules at the end of the trace.
func (r *reviewer) current() []*call {
	return filter(r.trace, func(c *call) bool { return c.version == r.lastVersion() })
}

// extend adds copies of calls to the end of the trace.
func (r *reviewer) extend(calls ...*call) {
	for _, c := range calls {
		c = c.atTime(max(c.millis, r.end()))
		c.id, c.version = r.trace[len(r.trace)-1].id+1, r.lastVersion()
		r.trace = append(r.trace, c)
	}
}

// sample returns the first calls of each route, and the calls that introduced their keys or wrote what they read.
func (r *reviewer) sample(calls []*call) []*call {
	kept, survey := map[*call]bool{}, r.survey(calls)
	records := 0
	var keep func(c *call)
	keep = func(c *call) {
		if c == nil || kept[c] || c.isAppend() && records >= r.budget(maxRecords)*5/4 {
			return
		}
		if kept[c] = true; c.isAppend() {
			records++
		}
		for _, v := range r.keysOf(c) {
			keep(r.introducedBy[v])
		}
		for _, writer := range slices.Concat(survey.writers(c, 2), survey.earlier(c, 2, true)) {
			keep(writer)
		}
	}
	reads, ticks := 0, 0
	byShape := inTurns(calls, func(c *call) string {
		return fmt.Sprint(c.shape(), c.busy, survey.routes[c.id])
	})
	for _, c := range inTurns(byShape, func(c *call) string { return c.name }) {
		switch {
		case c.isRead() && reads < r.budget(maxReads):
			reads++
		case c.isTick() && ticks < r.budget(maxTicks):
			ticks++
		case !c.isSetup() && (!c.isAppend() || records >= r.budget(maxRecords)):
			continue
		}
		keep(c)
	}
	return filter(calls, func(c *call) bool { return kept[c] })
}

// isKey reports whether an argument identifies something, as opposed to being an amount or selecting a branch.
func (r *reviewer) isKey(field string, v any) bool {
	if _, isLong := v.(int64); isLong {
		return idField.MatchString(field) || r.generated[v] || r.keyFields[field]
	}
	return v != "" && !selectorField.MatchString(field) && !slices.Contains(r.literals, v)
}

func (r *reviewer) keysOf(c *call) (keys []any) {
	c.scalars(func(field string, v any) {
		if r.isKey(field, v) {
			keys = append(keys, v)
		}
	})
	return keys
}

// findKeyFields finds the numeric fields whose values the module uses as keys, and each shape's field for record IDs.
func (r *reviewer) findKeyFields() {
	used, unused := map[string]int{}, map[string]int{}
	type column struct{ shape, field string }
	var columns []column
	values, repeats := map[column][]any{}, map[column]int{}
	for _, c := range firstOfEach(filter(r.trace, (*call).isAppend), 1, (*call).identity) {
		var keys []any
		for _, a := range r.base.of(c).accesses {
			keys = append(keys, scalarsOf(a.Keys...)...)
		}
		for _, l := range r.base.of(c).state {
			if n, ok := l.v.(int64); ok && l.element {
				keys = append(keys, n)
			}
		}
		c.scalars(func(field string, v any) {
			if slices.Contains(keys, v) {
				used[field]++
			} else {
				unused[field]++
			}
			_, isUUID := v.(uuid.UUID)
			_, isLong := v.(int64)
			if col := (column{c.shape(), field}); (isUUID || idField.MatchString(field)) && !r.generated[v] {
				if slices.Contains(values[col], v) || !isLong && r.introducedBy[v] != c {
					repeats[col]++
				}
				columns, values[col] = append(columns, col), append(values[col], v)
			}
		})
	}
	r.keyFields, r.idFields, r.recordIDs = map[string]bool{}, map[string]string{}, map[any]bool{}
	for field, n := range used {
		r.keyFields[field] = n > 2*unused[field]
	}
	for _, col := range columns {
		if repeats[col] == 0 && (r.idFields[col.shape] == "" || strings.EqualFold(col.field, "id")) {
			r.idFields[col.shape] = col.field
		}
	}
	for shape, field := range r.idFields {
		for _, v := range values[column{shape, field}] {
			r.recordIDs[v] = true
		}
	}
}

// copyOf returns the nth copy of a call, in which the arguments that fresh selects have new values.
func (r *reviewer) copyOf(c *call, n int, fresh func(field string, v any) bool) *call {
	out := c.rewritten(func(field string, v any) any {
		if n == 0 || r.generated[v] || !fresh(field, v) {
			return v
		}
		switch v := v.(type) {
		case string:
			suffix := fmt.Sprint("-", n+1) // on each word, because a word may be a key
			return strings.ReplaceAll(v, " ", suffix+" ") + suffix
		case int64:
			if v > sched.SimStart/10_000 || timeField.MatchString(field) {
				return v + int64(n)
			}
			return v + 10_000*int64(n)
		}
		id := v.(uuid.UUID)
		id[14], id[15] = id[14]^byte(n>>8), id[15]^byte(n)
		r.inputs[id] = true
		return id
	})
	out.copy = n
	return out
}

// twin returns the same request with a new record ID.
func (r *reviewer) twin(c *call) *call {
	return r.copyOf(c, 2, func(field string, _ any) bool { return r.isRecordID(c, field) })
}

func (r *reviewer) isRecordID(c *call, field string) bool {
	return field != "" && field == r.idFields[c.shape()]
}

// repeated returns the trace followed by a copy with new record IDs, so that each record also meets existing data.
// In the copy, the first record of each shape has a twin, which defeats a module that remembers only the last ID.
// Of a long trace, only the first call of each route is copied.
func (r *reviewer) repeated() []*call {
	out, first := slices.Clone(r.trace), firstOfEach(r.trace, 1, (*call).shape)
	calls := filter(r.current(), func(c *call) bool { return !c.isSetup() })
	if len(filter(calls, (*call).isAppend)) > r.budget(maxRepeated) {
		calls = firstOfEach(calls, 1, r.route)
	}
	for _, c := range calls {
		again := r.copyOf(c, 1, func(field string, v any) bool { return r.recordIDs[v] && r.isKey(field, v) })
		again.millis += r.end() - r.trace[0].millis + 2
		if out = append(out, again); slices.Contains(first, c) && r.idFields[c.shape()] != "" && r.streams(c) {
			out = append(out, r.twin(c).atTime(again.millis+1))
		}
	}
	return out
}
