package history

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// This file chooses the statement that precedes a trace, and says why it is shown.

// decidingEntry returns the entry with the caret, or the one that the finding is about. Otherwise it returns the
// statement that computed a query's result, or that last wrote the wrong value or stopped its record. It returns nil
// if no statement ran for the key in question.
func (t *tracer) decidingEntry(ranked []*journal.Entry) *journal.Entry {
	ranked = lists.Filter(ranked, func(e *journal.Entry) bool { return !t.isHeading(e) })
	failing := lists.Filter(ranked, func(e *journal.Entry) bool { return t.failing[t.owner[e]] && t.concernsSubject(e) })
	pointed := entryAt(failing, t.Pointed)
	if pointed != nil && len(t.Places) == 1 && t.Places[0].hasOtherKey(pointed) {
		pointed = cmp.Or(entryAt(lists.Filter(ranked, t.Places[0].isWrittenBy), t.Pointed), pointed)
	}
	if e := cmp.Or(entryAt(ranked, t.Caret), pointed); e != nil {
		return e
	}
	if t.Unfocused {
		return nil
	}
	failing = slices.DeleteFunc(failing, t.isBystander)
	ends := []journal.Kind{
		journal.Write, journal.Unchanged, journal.Stop, journal.Error, journal.AckReturn, journal.Select,
	}
	candidates := lists.Filter(failing, func(e *journal.Entry) bool {
		computes := t.isOfQuery(e) && e.Kind == journal.Bind && t.decides(e)
		isEnd := slices.Contains(ends, e.Kind) || e.Why == "Emit" || t.ended[e]
		return isEnd || t.diverted[e] || computes
	})
	if len(candidates) == 0 {
		return cmp.Or(failing...)
	}
	hasWrongPart := func(e *journal.Entry) int { // a TestPState and a Run have no chain
		if len(t.relevance) == 0 && (hasAny(e.Path, t.Fields) || hasAny(e.Vals, t.Elements)) {
			return 1
		}
		return 0
	}
	return slices.MaxFunc(candidates, func(a, b *journal.Entry) int {
		return cmp.Or(cmp.Compare(t.relevance[a], t.relevance[b]), hasWrongPart(a)-hasWrongPart(b), t.inOrder(a, b))
	})
}

// isBystander reports whether an entry is too remote to be singled out. It either wrote to a PState that the query
// did not read, or changed nothing before a check that passed.
func (t *tracer) isBystander(e *journal.Entry) bool {
	r := t.owner[e]
	if r == nil || !r.isRecord() || t.ended[e] || t.levelOf(e) > note {
		return false
	}
	if e.Kind != journal.Write {
		return e.ID <= t.Since
	}
	return len(t.queried) > 0 && !slices.ContainsFunc(t.queried, func(p Place) bool { return p.PState == e.Object })
}

// withoutOtherGroups removes what a microbatch has done for keys other than the one in question.
func (t *tracer) withoutOtherGroups(ranked []*journal.Entry) []*journal.Entry {
	return lists.Filter(ranked, func(e *journal.Entry) bool {
		r := t.owner[e]
		isGroup := r != nil && r.batch == r && (e.Kind == journal.Write || e.Why == whyAggregated)
		return !isGroup || t.relevance[e] > 0 || t.concernsSubject(e)
	})
}

// entryAt returns the first entry at a position, or else the first on its line, or nil.
func entryAt(entries []*journal.Entry, at string) *journal.Entry {
	onLine := lists.Filter(entries, func(e *journal.Entry) bool { return isAt(e, at) })
	exact := lists.Filter(onLine, func(e *journal.Entry) bool { return positionOf(e) == at })
	return cmp.Or(slices.Concat(exact, onLine)...)
}

func (t *tracer) isOfQuery(e *journal.Entry) bool {
	return t.owner[e] != nil && t.owner[e].start.Kind == journal.Ask
}

// subjectKey returns the first key of the wrong value. It is empty unless the question is about one key.
func (c *chain) subjectKey() []any {
	if len(c.Places) != 1 {
		return nil
	}
	return c.Places[0].Keys[:min(1, len(c.Places[0].Keys))]
}

// innerKeyInRecords returns the last key of a nested place if it comes from the records, as the title does in
// $$loans["alice"]["Emma"]. The result is empty for the name of a field.
func (c *chain) innerKeyInRecords(p Place) []any {
	if len(p.Keys) < 2 {
		return nil
	}
	key := lists.Filter(p.Keys[len(p.Keys)-1:], isName)
	isBound := func(e *journal.Entry) bool { return e.Kind == journal.Bind && hasAny(e.Vals, key) }
	if !slices.ContainsFunc(c.entries[:c.Until], isBound) {
		return nil
	}
	return key
}

// concernsSubject reports whether an entry ran for a record or a row that has the key or the element in question.
func (t *tracer) concernsSubject(e *journal.Entry) bool {
	r, key := t.owner[e], t.subjectKey()
	switch {
	case r == nil || len(key) == 0 || t.Places[0].isWrittenBy(e) || involves(e, key):
		return true
	case isAt(e, t.Pointed) && len(e.Path) > 0 && strings.Contains(t.Finding, t.format(e.Path[0])):
		return true // the finding is about a write to the wrong key
	case t.hasKey[r]:
		return true
	case t.hasElement[r] && len(t.originOf(e).row.context()) == 0:
		return t.diverted[e] || t.ended[e] // it never reached the key
	}
	// A tick or a microbatch has rows for many keys.
	return t.relevance[e] > 0 && slices.ContainsFunc(t.preceding(e), func(p *journal.Entry) bool {
		return p.Kind == journal.Bind && hasAny(p.Vals, key)
	})
}

// reasonFor returns the sentence that introduces the deciding statement if it has no caret.
func (t *tracer) reasonFor(e *journal.Entry) string {
	isWritten := func(p Place) bool { return p.isChangedBy(e) }
	switch {
	case e.Kind == journal.Error:
		return "This statement failed"
	case e == t.lastWrite:
		return "This statement last wrote the value"
	case slices.ContainsFunc(t.Places, isWritten):
		return "This statement wrote to the value"
	case t.ended[e]:
		return "This is the last statement that the record ran"
	case slices.ContainsFunc(t.queried, isWritten):
		return "This statement wrote to a value that the query read"
	case e.Kind == journal.Stop:
		return "This statement emitted nothing"
	case e.Kind == journal.Unchanged:
		return "This statement changed nothing"
	case isChoice(e):
		return "This statement chose the branch"
	case e.Kind == journal.AckReturn:
		return "This statement set the ack return"
	case e.Kind == journal.Select:
		return "This path read the value"
	case t.bindsResult(e):
		return "This statement produced the result"
	case t.isOfQuery(e):
		return "The query ran this statement"
	case slices.ContainsFunc(t.Places, func(p Place) bool { return p.isWrittenBy(e) }):
		return fmt.Sprintf("This statement wrote on task %d, which the check did not read", e.Task)
	case e.Kind == journal.Write && len(t.Places) > 0:
		return "This write did not change the checked value"
	case t.Shrunk: // a review has no checks
		return "The failing run includes this statement"
	}
	return "This statement ran before the check"
}

// bindsResult reports whether an entry has bound the value that its query returned.
func (t *tracer) bindsResult(e *journal.Entry) bool {
	return e.Kind == journal.Bind && slices.ContainsFunc(t.Results, func(id int64) bool {
		answer := t.Entry(id)
		isOwnAnswer := answer.Kind == journal.Answer && t.trail(id) == t.owner[e]
		return isOwnAnswer && len(e.Vals) == 1 && value.Equal(e.Vals[0], answer.New)
	})
}

// withReason says why the deciding statement is shown, or why there is none.
func (t *tracer) withReason(steps []Step) []Step {
	key := t.subjectKey()
	mayHaveKey := func(e *journal.Entry) bool {
		r := t.owner[e]
		return len(key) == 0 || r == nil || mentions(r, r.entries, key)
	}
	i := slices.IndexFunc(steps, func(s Step) bool { return s.Deciding })
	switch {
	case i >= 0 && !traceview.Trace(steps).HasCaret():
		steps[i].Reason = t.reasonFor(t.deciding)
	case i < 0 && len(steps) > 0 && !slices.ContainsFunc(t.shown, mayHaveKey):
		steps[0].Reason = "Trace of records that do not contain " + t.format(key[0])
	}
	return steps
}
