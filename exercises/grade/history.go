package grade

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// About names the PState value that the check compares, so that a failure shows its history. task is the partition in
// which clients look for it. A check of a select, a query or an ack does not need About.
func (c *C) About(module, pstate string, task int, keys ...any) {
	c.place = &history.Place{Module: module, PState: pstate, Task: task}
	for _, k := range keys {
		v, _ := value.From(k) // a key that is not a value matches nothing
		c.place.Keys = append(c.place.Keys, v)
	}
}

// evidence is what a run knew when its first check failed.
type evidence struct {
	journal *journal.Recorder
	entries []*journal.Entry // up to the failure
	passes  []int64          // the length of the journal at each check that had passed
	names   []NamedID
	table   *idnames.Table // caches the result of idNames
	place   *history.Place
	span    Span // zero if the check has not named one
	// compared is set if the check compared got with want.
	compared  bool
	got, want any
	code      *history.Code
	// continues is set if a check of the same name has just passed, and so may have looked at the same result.
	continues bool
	finding   string
	// quiet is set if the learner may have to predict what the run does.
	quiet bool
}

// noteEvidence keeps what is needed to explain the first failed check.
func (t *T) noteEvidence(c *C) {
	switch n := int64(t.journal.Len()); {
	case t.evidence != nil || !t.journal.TellsSteps():
	case c.check.Status == NotYet:
		t.evidence = &evidence{
			journal: t.journal, entries: t.journal.Entries(), passes: t.passes, names: t.labeled.IDs, place: c.place,
			compared: c.check.Want != "", code: t.code, continues: c.check.Name == t.lastPass, finding: c.check.Finding,
			quiet: t.quiet,
		}
		t.evidence.got, _ = value.From(c.got) // what is not a value matches no entry
		t.evidence.want, _ = value.From(c.want)
		if c.span != nil {
			t.evidence.restrictTo(*c.span)
		}
	case !c.errorOnly && !slices.Contains(t.passes[max(0, len(t.passes)-1):], n):
		t.passes, t.lastPass = append(t.passes, n), c.check.Name
	}
}

// Limits that keep a verdict on one screen.
const (
	citedRecords    = 4
	citedStatements = 12
)

// withHistory adds the history of the wrong value to the first failed check, and the lines to look at.
func (o outcome) withHistory(options Options) (_ outcome, why history.Explanation) {
	e, failed := o.evidence, o.failure()
	if e == nil || failed.Status != NotYet || len(e.entries) == 0 {
		return o, why
	}
	first := slices.Index(o.Checks, failed)
	if note := e.journal.Note(); len(e.entries) == journal.DefaultLimit && note != "" {
		o.Checks[first].History = "The history of this value is not available. " + note
		why = history.New(e.entries).Explain(e.code, history.Question{})
		return o.withFinding(failed.At, failed.Finding+"\n"+history.CutShort), why
	}
	sameRun := len(o.entries) > 0 && o.entries[0] == e.entries[0]
	x := history.New(e.entries)
	names := e.idNames()
	x.Shorten = names.Apply
	var pointedAt *journal.Entry
	if sameRun && failed.Faults == "" {
		pointedAt = x.Entry(failed.Event)
	}
	q := &history.Question{
		Own: own, Sources: options.Sources, NameOf: options.NameOf, Pointed: failed.At,
		Until: int64(len(e.entries)), Recent: slices.Max(append([]int64{0}, e.passes...)),
	}
	q.Fields, _, q.Elements = firstDifference(e.got, e.want)
	for _, v := range q.Elements { // a grader can compare the names of IDs
		if id, isName := names.Lookup(idnames.Identifier(value.Text(v))); isName {
			q.Elements = append(q.Elements, id)
		}
	}
	var hs []*history.History
	certain := false
	if history.IsTestPState(e.entries[len(e.entries)-1]) {
		q.Recent, q.Until = e.testedPState()
		if !e.compared || q.Until == 0 {
			return o, why
		}
	} else {
		hs, certain = e.histories(x, failed, pointedAt, q)
	}
	if len(hs) == 0 { // the trace can only show what has run lately
		isChecked := q.Recent >= q.Until // by another check, which has passed
		q.Unfocused = e.span.to == 0 && (!e.compared || isChecked)
		if e.compared {
			q.Recent = max(e.span.from, min(q.Recent, e.lastInput()))
		}
		if !e.quiet {
			q.Pointed = ""
			why = x.Explain(e.code, *q)
		}
		return o, why
	}
	var texts []string
	for _, h := range hs {
		texts = append(texts, h.String())
	}
	why = x.Explain(e.code, *q)
	if len(q.Places) > 0 && failed.At == "" && e.followsEarlierRecord(why) {
		// The span's record never reached the value. Show what it ran instead, which may be nothing.
		q.Places, q.Select, q.Recent, q.Unfocused = nil, 0, e.span.from, true
		o.Checks[first].History = strings.Join(texts, "\n")
		return o, x.Explain(e.code, *q)
	}
	finding, at := withoutUnrelatedSlips(failed.Finding, failed.At, why)
	if !why.Complete {
		finding += "\n" + history.CutShort
	}
	// A grader sees only the wrong state, so the statement that it points at may well be correct.
	if why.Includes(at) && failed.Code != keyCollision && !e.isFactAt(at) {
		at = ""
	}
	if certain || why.Caret() == failed.At {
		at = cmp.Or(at, why.Caret())
	}
	o = o.withFinding(at, finding)
	c, suspects := &o.Checks[first], why.Suspects
	c.setSuspects(suspects)
	c.History, c.Lesson = strings.Join(texts, "\n"), cmp.Or(why.Lesson, c.Lesson)
	switch {
	case !sameRun || c.Faults != "" || pointedAt != nil && own(pointedAt.At):
	case len(suspects) > 0 && suspects[0].Entry != 0:
		c.Event = suspects[0].Entry
	default:
		c.Event = cmp.Or(landing(x, hs[0], at), c.Event)
	}
	return o, why
}

// isFactAt reports whether the statement at a position has failed, or has a warning.
func (e *evidence) isFactAt(at string) bool {
	failed := func(entry *journal.Entry) bool { return entry.Kind == journal.Error && entry.At == at }
	return slices.ContainsFunc(runenv.ProbableMistakes(), func(w dataflow.Mistake) bool { return w.At == at }) ||
		slices.ContainsFunc(e.entries, failed)
}

// landing returns the entry in the learner's code to which a verdict jumps, or 0. It prefers the position at.
func landing(x *history.Index, h *history.History, at string) (id int64) {
	if d := h.Deciding; d != nil && own(d.At) && (at == "" || at == d.At) {
		return d.ID
	}
	for _, l := range slices.Backward(h.Lines) {
		if e := x.Entry(l.Entry); e != nil && own(e.At) && (at == "" || at == e.At) {
			return e.ID
		}
	}
	return 0
}

// shorten replaces the UUIDs in a text with their names. e may be nil.
func (e *evidence) shorten(text string) string {
	if e == nil || !strings.Contains(text, "-") {
		return text
	}
	return e.idNames().Apply(text)
}

// idNames returns the names that the panes use at the failure.
func (e *evidence) idNames() *idnames.Table {
	if e.table == nil {
		e.table = idnames.New(e.entries)
		for _, n := range e.names {
			e.table.Set(n.UUID(), n.Name)
		}
	}
	return e.table
}

// histories explains the value that a check is about, and describes it in q. certain is false if that value is only
// the most likely one.
func (e *evidence) histories(
	x *history.Index, c Check, pointedAt *journal.Entry, q *history.Question,
) (_ []*history.History, certain bool) {
	o := history.Options{
		Until: int64(len(e.entries)), Records: citedRecords, Statements: citedStatements, Expand: true, Brief: true,
	}
	input := e.lastInput()
	if i, _ := slices.BinarySearch(e.passes, input); i > 0 {
		o.Since = e.passes[i-1]
	}
	o.Focus = slices.Concat(history.Differences(e.got, e.want))
	defer func() { q.Until, q.Since, q.Focus = o.Until, o.Since, o.Focus }()
	ofValue := func(p history.Place) []*history.History {
		q.Places = append(q.Places, p)
		return []*history.History{x.OfValue(p, o)}
	}
	of := func(id int64) []*history.History {
		q.Results = append(q.Results, id)
		return x.Of(id, o)
	}
	if e.place != nil {
		return ofValue(*e.place), true
	}
	if failure := e.errorOf(c); failure != nil {
		return of(failure.ID), true
	}
	read, certain := e.observation(max(input, e.span.from), o.Focus)
	switch {
	case !certain && pointedAt != nil && pointedAt.Kind == journal.Write:
		p := history.PlaceOf(pointedAt)
		p.Task, o.Until = history.AnyTask, pointedAt.ID
		return ofValue(p), false
	case !certain && pointedAt != nil:
		return of(pointedAt.ID), false
	case read == nil:
		return nil, false
	case read.Kind == journal.Select:
		o.Until, q.Select = read.ID, read.ID
		return ofValue(e.narrow(read, &o)), certain
	case read.Kind == journal.Answer && !returned(read, e.got): // the check is about a part of the result
		row := e.namedRow(read)
		o.Focus, q.Elements = slices.Concat(row, o.Focus), slices.Concat(row, q.Elements)
	case read.Kind == journal.Answer && len(q.Fields) > 0: // follow one of the keys in which two maps differ
		o.Focus = slices.Concat(lists.Filter(o.Focus, e.mentions), o.Focus)[:1]
	}
	return of(read.ID), certain
}

// errorOf returns the last error at a check's position, or nil. It prefers one that the finding quotes.
func (e *evidence) errorOf(c Check) (last *journal.Entry) {
	for _, entry := range slices.Backward(e.entries[e.span.from:]) {
		if entry.Kind != journal.Error || entry.At != c.At || !own(c.At) {
			continue
		}
		if strings.Contains(c.Finding, entry.Text) {
			return entry
		}
		last = cmp.Or(last, entry)
	}
	return last
}

// testedPState returns the bounds of the entries of the TestPState that the check is about, or zeros if they are
// unknown. Without a span, that is the only TestPState whose select returned the compared value.
func (e *evidence) testedPState() (from, to int64) {
	if e.span.to > 0 {
		return e.span.from, e.span.to
	}
	var end *journal.Entry
	for _, entry := range e.entries {
		if entry.Kind != journal.Select || !returned(entry, e.got) {
			continue
		}
		if end != nil && end.Module != entry.Module {
			return 0, 0
		}
		end = entry
	}
	if end == nil {
		return 0, 0
	}
	start := slices.IndexFunc(e.entries, func(entry *journal.Entry) bool { return entry.Module == end.Module })
	return e.entries[start].ID, end.ID
}

// lastInput returns the ID of the last launch, or of the last append by the grader.
func (e *evidence) lastInput() int64 {
	for _, entry := range slices.Backward(e.entries) {
		if entry.Kind == journal.Launch || entry.Kind == journal.Append && entry.Cause == 0 && entry.Why != "Tick" {
			return entry.ID
		}
	}
	return 0
}
