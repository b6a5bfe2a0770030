package history

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/timelimit"
)

// This file selects the lines of a trace.

// MaxSteps is the largest number of lines in a trace.
const MaxSteps = 32

// shortTrace is the length up to which a trace includes records other than the failing one.
const shortTrace = 13

// TraceOptions describe the report in which a trace appears.
type TraceOptions struct {
	// Caret is the position to mark, or "". Finding is the text above the trace, which need not be repeated.
	Caret, Finding string
	// Shrunk says that the run has only the records that the failure needs, so that early ones matter too.
	Shrunk bool
}

// tracer collects the lines of a trace, starting with those that matter most.
type tracer struct {
	*chain
	TraceOptions
	// ran has the entries of each trail that can be shown. Those outside any trail are under nil.
	ran   map[*trail][]*journal.Entry
	owner map[*journal.Entry]*trail
	// failing has the trails to show whole.
	failing map[*trail]bool
	// hasKey and hasElement have the trails whose records contain the key and the element in question.
	hasKey, hasElement map[*trail]bool
	// shown has the selected entries, rows has their rows, and size is the number of steps that they take.
	shown    []*journal.Entry
	rows     selection
	size     int
	deciding *journal.Entry
	// nested has the lines of the Go functions that an entry's statement called, and listed their positions.
	nested map[*journal.Entry][]Step
	listed map[string]bool
}

// Trace lists the statements that the failing record or query ran. If they are too many, it prefers those on the chain.
// It fills a short trace with other records on the chain. It only reads the recording, and runs no code of the program.
func (e Explanation) Trace(o TraceOptions) []Step {
	if !e.Complete {
		return nil
	}
	return guarded(traceTimeLimit, func() []Step {
		t := &tracer{
			chain: e.chain, TraceOptions: o, ran: map[*trail][]*journal.Entry{}, owner: map[*journal.Entry]*trail{},
			nested: map[*journal.Entry][]Step{}, listed: map[string]bool{}, rows: selection{},
			hasKey: map[*trail]bool{}, hasElement: map[*trail]bool{},
		}
		t.choose(t.collect())
		return t.withReason(t.steps())
	})
}

// traceTimeLimit is several times what the trace of the longest journal takes.
const traceTimeLimit = 2 * time.Second

// guarded returns the result of trace, or a note if it panics or takes longer than limit.
func guarded(limit time.Duration, trace func() []Step) []Step {
	ctx, cancel := timelimit.WithTimeout(context.Background(), limit)
	defer cancel()
	done := make(chan []Step, 1)
	go func() {
		defer func() {
			if p := recover(); p != nil {
				done <- Unavailable(fmt.Sprintf("of a bug in the workshop (%v)", p))
			}
		}()
		done <- trace()
	}()
	select {
	case steps := <-done:
		return steps
	case <-ctx.Done():
		return Unavailable(fmt.Sprintf("building it took longer than %v", limit))
	}
}

// Unavailable returns a trace that only gives the reason for its absence.
func Unavailable(because string) []Step {
	return []Step{{Text: "There is no trace, because " + because + "."}}
}

// choose fills t.shown from the entries that can be shown, of which the most relevant come first.
func (t *tracer) choose(ranked []*journal.Entry) {
	// The latest record with the missing or extra element is the failing one, even if it wrote only elsewhere.
	t.failing = t.failingTrails(slices.Concat(t.ofRecordWithElement(ranked), t.ofUnhandledRecord(ranked), ranked))
	repeated := map[*trail]bool{} // the failing records, and those that are equal to them
	for r := range t.failing {
		for _, attempt := range t.attempts[r] {
			repeated[attempt] = true
		}
	}
	ranked = t.withoutOtherGroups(t.withoutOtherRows(ranked))
	t.deciding = t.decidingEntry(ranked)
	if t.deciding != nil {
		t.add(MaxSteps, t.deciding)
	}
	if slices.Contains(ranked, t.lastWrite) && t.lastWrite != t.deciding {
		t.show(MaxSteps, t.lastWrite)
	}
	t.add(MaxSteps, lists.Filter(ranked, func(e *journal.Entry) bool {
		isEarlierAttempt := t.remarks[e].text != "" && repeated[t.owner[e]] && t.remarks[e].lesson != lessonOnTasks
		standsOut := t.levelOf(e) > note || t.skipped[e] != "" || isAt(e, t.Caret) || isAt(e, t.Pointed)
		return isEarlierAttempt || t.failing[t.owner[e]] && standsOut
	})...)
	failing := lists.Filter(ranked, func(e *journal.Entry) bool { return t.failing[t.owner[e]] })
	onChain := lists.Filter(failing, func(e *journal.Entry) bool { return t.relevance[e] > 0 })
	t.add(shortTrace, lists.Filter(onChain, t.decides)...)
	t.expand(MaxSteps)
	t.add(MaxSteps, failing...)
	// Only the failing record's own row counts toward the room for other records.
	before := t.size
	t.addOtherRows(failing)
	t.expand(MaxSteps)
	t.add(MaxSteps, failing...)
	limit := min(MaxSteps, shortTrace+t.size-before)
	isCaretOnChain := t.includes(t.Caret)
	for _, e := range ranked {
		isRepeated := repeated[t.owner[e]]
		matters := t.Shrunk || isRepeated && t.remarks[e].lesson != lessonOnTasks || e.ID > t.Since && !isCaretOnChain
		if matters && (t.relevance[e] > 0 || isRepeated && t.decides(e)) {
			t.add(limit, e)
		}
	}
	t.expand(MaxSteps)
	t.addOtherResults(limit, failing)
}

// collect fills t.ran and t.owner, and returns their entries with the most relevant first.
func (t *tracer) collect() (all []*journal.Entry) {
	add := func(r *trail, entries ...*journal.Entry) {
		for _, e := range entries {
			e = t.located(e)
			if _, known := t.owner[e]; !known && t.isShown(e) {
				t.ran[r], t.owner[e], all = append(t.ran[r], e), r, append(all, e)
			}
		}
	}
	var trails []*trail
	seeds := slices.SortedFunc(maps.Keys(t.relevance), t.compare)
	if !slices.ContainsFunc(seeds, t.isShown) {
		seeds = t.entries[min(t.Recent, t.Until):t.Until]
		seeds = lists.Filter(seeds, func(e *journal.Entry) bool {
			return t.trail(e.ID) != nil && e.Event != 0 || e.Object != "" && e.Kind != journal.Append && t.isShown(t.located(e))
		})
		slices.Reverse(seeds)
	}
	for _, e := range seeds {
		r := t.trail(e.ID)
		if r == nil || r.start.Kind == journal.Write { // an access by a client
			add(nil, e)
		} else if len(trails) < maxTrails && !slices.Contains(trails, r) {
			trails = append(trails, r)
			t.hasKey[r] = brief.Contains(r.record, t.subjectKey()...)
			t.hasElement[r] = brief.Contains(r.record, t.Elements...)
			add(r, slices.Concat(t.firstPartitioner(r), r.until(t.Until), t.unrecorded[r])...)
		}
		if slices.Contains(trails, r) && t.relevance[e] > 0 { // a line that a remark has added
			add(r, e)
		}
	}
	slices.SortStableFunc(all, t.compare)
	return all
}

// maxTrails is more than a trace has room for.
const maxTrails = 3 * shortTrace

// firstPartitioner returns a hop for the partitioner with which a query starts, if any. The client has applied it.
func (t *tracer) firstPartitioner(r *trail) []*journal.Entry {
	if r.start.Kind != journal.Ask {
		return nil
	}
	for _, e := range r.entries {
		if e.Topology != r.start.Topology { // it belongs to a query that this one has invoked
			continue
		}
		for at := range t.code.at(e.At).after {
			if s := t.code.at(at); s.isPartitioner && len(s.after) == 0 {
				if slices.ContainsFunc(r.entries, func(hop *journal.Entry) bool { return hop.At == at }) {
					return nil
				}
				return []*journal.Entry{{ID: r.start.ID, Kind: journal.Hop, At: at, To: e.Task}}
			}
		}
	}
	return nil
}

// ofRecordWithElement returns the most relevant entry of a record that has the element in question, if the first
// of ranked belongs to a record without it that ran earlier or changed nothing.
func (t *tracer) ofRecordWithElement(ranked []*journal.Entry) []*journal.Entry {
	hasElement := func(e *journal.Entry) bool { return t.hasElement[t.owner[e]] }
	if len(ranked) == 0 || hasElement(ranked[0]) || t.levelOf(ranked[0]) > note {
		return nil
	}
	i := slices.IndexFunc(ranked, func(e *journal.Entry) bool {
		return (e.ID > ranked[0].ID || isDeadEnd(ranked[0]) && e.ID > t.Since) && hasElement(e)
	})
	return ranked[max(0, i) : i+1]
}

// ofUnhandledRecord returns the ends of the records that lack a write, and the unchecked writes of records with the key
// in question, if the first of ranked is only a bystander, or is a write that has passed a check.
func (t *tracer) ofUnhandledRecord(ranked []*journal.Entry) []*journal.Entry {
	if len(ranked) == 0 {
		return nil
	}
	first := ranked[0]
	isChecked := first.Kind == journal.Write && first.ID <= t.Since && t.levelOf(first) <= note
	if !isChecked && !t.isBystander(first) {
		return nil
	}
	return lists.Filter(ranked, func(e *journal.Entry) bool {
		return t.ended[e] || e.Kind == journal.Write && e.ID > t.Since && t.hasKey[t.owner[e]]
	})
}

// failingTrails returns the trails to show whole: the most relevant query, microbatch and record.
func (t *tracer) failingTrails(ranked []*journal.Entry) map[*trail]bool {
	failing, kinds := map[*trail]bool{nil: true}, map[journal.Kind]bool{}
	for _, e := range ranked {
		r := t.owner[e]
		if r == nil || kinds[r.start.Kind] {
			continue
		}
		// A record of the other kind of topology counts only if it is as near to the wrong value.
		if r.isRecord() && (kinds[journal.Event] || kinds[journal.Read]) && t.relevance[e] < toOperand*toOperand {
			continue
		}
		failing[r], kinds[r.start.Kind] = true, true
	}
	return failing
}

// withoutOtherRows keeps, of each statement that has emitted the key or element in question once, only that row.
func (t *tracer) withoutOtherRows(ranked []*journal.Entry) []*journal.Entry {
	named, names := selection{}, lists.Filter(slices.Concat(t.Elements, t.subjectKey()), isName)
	for _, e := range ranked {
		if !t.failing[t.owner[e]] || e.Kind != journal.Bind || !hasAny(e.Vals, names) {
			continue
		}
		if w := t.originOf(e).row; w != nil && w.parent == t.originOf(e).statement && w.fan.isParallel() {
			named[w.fan] = append(named[w.fan], w)
		}
	}
	maps.DeleteFunc(named, func(_ *fan, rows []*row) bool { return len(rows) > 1 })
	return lists.Filter(ranked, func(e *journal.Entry) bool {
		isFact := t.levelOf(e) == fact || e.Kind == journal.Write && involves(e, names)
		return isFact || len(named.conflicts(t.originOf(e).row)) == 0
	})
}

// add shows the entries that belong to the selected rows and repeat no shown one, up to limit steps.
func (t *tracer) add(limit int, entries ...*journal.Entry) {
	for _, e := range entries {
		if t.size < limit && !t.repeats(e) && len(t.rows.conflicts(t.originOf(e).row)) == 0 {
			t.show(limit, e)
		}
	}
}

// show adds an entry if all of its steps fit.
func (t *tracer) show(limit int, e *journal.Entry) {
	size := 1
	isOfTrail := func(o *journal.Entry) bool { return t.owner[o] == t.owner[e] }
	for _, needsStep := range []bool{
		!slices.ContainsFunc(t.shown, isOfTrail), strings.Contains(t.statementAt(e), Via), t.skipped[e] != "",
		t.statementAt(e) != e.At,
	} {
		if needsStep {
			size++
		}
	}
	if t.size+size <= limit {
		t.shown, t.size = append(t.shown, e), t.size+size
		t.rows.add(t.originOf(e).row)
		t.rows.add(t.calleeOf(e))
		if r := t.owner[e]; r != nil && t.appends[r.source] != nil {
			t.rows.add(t.originOf(t.appends[r.source]).row)
		}
	}
}

// repeats reports whether an entry adds little to those that are shown.
func (t *tracer) repeats(e *journal.Entry) bool {
	return slices.ContainsFunc(t.shown, func(shown *journal.Entry) bool {
		switch {
		case e.At != shown.At || (e.Why == whyAggregated) != (shown.Why == whyAggregated):
			return false
		case t.owner[e] == t.owner[shown]:
			isSameRow := slices.Equal(t.originOf(e).row.context(), t.originOf(shown).row.context())
			return isSameRow && (t.skipped[e] == "" || shown.Kind == journal.Stop)
		}
		return outcomeOf(e) == outcomeOf(shown) && (t.remarks[e].text == "" || t.remarks[e].text == t.remarks[shown].text)
	})
}

// addOtherRows shows the rows that have also contributed to the value, if they ran a statement that the trace lacks.
// The other iterations of a loop and the other calls of a function can always contribute.
func (t *tracer) addOtherRows(entries []*journal.Entry) {
	isEmit := func(w *row) bool { return w.fan.isParallel() }
	for _, e := range entries {
		isKnown := func(shown *journal.Entry) bool {
			return shown.At == e.At && (e.Kind != journal.Stop || shown.Kind == e.Kind)
		}
		if t.size >= MaxSteps || slices.ContainsFunc(t.shown, isKnown) {
			continue
		}
		hasContributed := t.relevance[e] > 0 || len(t.relevance) == 0
		if hasContributed || !slices.ContainsFunc(t.rows.conflicts(t.originOf(e).row), isEmit) {
			t.show(MaxSteps, e)
		}
	}
}

// addOtherResults shows the statements that ran again in the selected rows, as in a macro, or wrote several values.
// It adds all of them or none.
func (t *tracer) addOtherResults(limit int, entries []*journal.Entry) {
	others := lists.Filter(entries, func(e *journal.Entry) bool {
		x := cmp.Or(t.originOf(e).statement, &execution{})
		isAlike := func(shown *journal.Entry) bool { return shown.At == e.At && shown.Kind == e.Kind }
		return e.Kind != journal.Launch && slices.ContainsFunc(t.shown, isAlike) &&
			!slices.Contains(t.shown, e) && len(x.calls)+len(x.callees) == 0 && len(t.rows.conflicts(t.originOf(e).row)) == 0
	})
	if t.size+len(others) > limit {
		return
	}
	for _, e := range others {
		if len(t.rows.conflicts(t.originOf(e).row)) == 0 {
			t.show(limit, e)
		}
	}
}

// expand adds the lines of the Go functions that the shown entries called, unless the trace has all of them already.
func (t *tracer) expand(limit int) {
	const minRoom, maxRoom = 3, 16
	for _, e := range t.shown {
		if _, done := t.nested[e]; done || limit-t.size < minRoom {
			continue
		}
		lines := t.linesOf(e, min(limit-t.size, maxRoom))
		isNew := func(s Step) bool { return !t.listed[s.At] && (s.At != "" || len(lines) == 1) }
		if !slices.ContainsFunc(lines, isNew) {
			lines = nil
		}
		for _, s := range lines {
			t.listed[s.At] = true
		}
		t.nested[e], t.size = lines, t.size+len(lines)
	}
}
