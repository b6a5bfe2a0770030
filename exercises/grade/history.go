package grade

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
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
	place   *history.Place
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
	x.Shorten = e.idNames().Apply
	var pointedAt *journal.Entry
	if sameRun && failed.Faults == "" {
		pointedAt = x.Entry(failed.Event)
	}
	q := &history.Question{
		Own: own, Sources: options.Sources, NameOf: options.NameOf, Pointed: failed.At,
		Until: int64(len(e.entries)), Recent: slices.Max(append([]int64{0}, e.passes...)),
	}
	q.Fields, _, q.Elements = firstDifference(e.got, e.want)
	var hs []*history.History
	certain := false
	if history.IsTestPState(e.entries[len(e.entries)-1]) {
		if !e.compared {
			return o, why
		}
		q.Recent, q.Until = e.testedPState()
	} else {
		hs, certain = e.histories(x, failed, pointedAt, q)
	}
	if len(hs) == 0 { // the trace can only show what has run lately
		if e.compared {
			q.Recent = min(q.Recent, e.lastInput())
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
	names := idnames.New(e.entries)
	for _, n := range e.names {
		names.Set(n.UUID(), n.Name)
	}
	return names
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
	for _, entry := range slices.Backward(e.entries) {
		if entry.Kind == journal.Error && entry.At == c.At && own(c.At) {
			return of(entry.ID), true
		}
	}
	read, certain := e.observation(input, o.Focus)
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
		o.Focus = append(e.namedRow(read), o.Focus...)
	}
	return of(read.ID), certain
}

// testedPState returns the first and the last entry of the TestPState that the check is about. That is the one whose
// select returned the compared value, or else the last.
func (e *evidence) testedPState() (first, last int64) {
	end := e.entries[len(e.entries)-1]
	for _, entry := range e.entries {
		if entry.Kind == journal.Select && returned(entry, e.got) {
			end = entry
		}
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

// observation returns the select, query result or ack after the entry input that the check is about, or nil.
func (e *evidence) observation(input int64, focus []any) (read *journal.Entry, certain bool) {
	var all, unchecked []*journal.Entry // the newest first
	acks := slices.ContainsFunc(e.entries, func(a *journal.Entry) bool { return a.Kind == journal.AckReturn })
	mayLackAck, hasQueried := acks || e.got == nil, false
	for _, entry := range slices.Backward(e.entries[input:]) {
		k := entry.Kind
		hasQueried = hasQueried || k == journal.Answer
		isAck := k == journal.Ack && (len(entry.Vals) > 0 || mayLackAck && !hasQueried)
		if k == journal.Select || k == journal.Answer || isAck {
			all = append(all, entry)
			if n := len(e.passes); (n == 0 || entry.ID > e.passes[n-1]) && (k != journal.Ack || len(entry.Vals) > 0) {
				unchecked = append(unchecked, entry)
			}
		}
	}
	for _, matches := range []func(*journal.Entry) bool{
		func(r *journal.Entry) bool { return returned(r, e.got) },
		func(r *journal.Entry) bool { return slices.ContainsFunc(results(r), e.isPartOf) },
		func(r *journal.Entry) bool {
			return len(r.Path) > 0 && slices.ContainsFunc(focus, equalTo(r.Path[len(r.Path)-1]))
		},
	} {
		if i := slices.IndexFunc(all, matches); i >= 0 && e.compared {
			if all[i].Kind != journal.Ack { // many keys can have the same value
				i = max(i, slices.IndexFunc(all, func(r *journal.Entry) bool {
					return r.Object == all[i].Object && r.Topology == all[i].Topology && matches(r) && e.isNamed(r)
				}))
			}
			return all[i], all[i].Kind != journal.Ack || acks
		}
	}
	if r := e.ackInList(); r != nil {
		return r, true
	}
	if r := e.readOfPart(); r != nil {
		return r, false
	}
	if len(unchecked) == 0 && e.continues {
		unchecked = all
	}
	if len(unchecked) == 0 {
		return nil, false
	}
	// A list may have one element for each of the last reads.
	got, _ := e.got.(*value.List)
	want, _ := e.want.(*value.List)
	for i := 0; got.Len() <= len(unchecked) && i < min(got.Len(), want.Len()); i++ {
		if r := unchecked[got.Len()-1-i]; !value.Equal(got.At(i), want.At(i)) && returned(r, got.At(i)) {
			return r, true
		}
	}
	if i := slices.IndexFunc(unchecked, e.quotesAck); i >= 0 {
		return unchecked[i], false
	}
	return unchecked[max(0, slices.IndexFunc(unchecked, func(r *journal.Entry) bool {
		return strings.Contains(e.finding, r.Object) && e.isNamed(r)
	}))], false
}

// firstDifference returns the keys that lead to the first difference in two nested maps, and got's part there. If the
// parts are collections, it also returns an element that only one of them has.
func firstDifference(got, want any) (keys []any, part any, elements []any) {
	for {
		g, gotMap := got.(*value.Map)
		w, wantMap := want.(*value.Map)
		extra, missing := history.Differences(got, want)
		differing := slices.Concat(extra, missing)
		if !gotMap || !wantMap || len(differing) == 0 {
			inGot, inWant := value.NewSet(extra...), value.NewSet(missing...)
			elements = slices.Concat(history.Differences(inWant, inGot))
			return keys, got, elements[:min(1, len(elements))]
		}
		keys = append(keys, differing[0])
		got, _ = g.Get(differing[0])
		want, _ = w.Get(differing[0])
	}
}

// ackInList returns the first wrong ack if the check has compared a list of all acks, and otherwise nil.
func (e *evidence) ackInList() (wrong *journal.Entry) {
	got, _ := e.got.(*value.List)
	want, _ := e.want.(*value.List)
	acks := lists.Filter(e.entries, func(a *journal.Entry) bool { return a.Kind == journal.Ack })
	if got.Len() != want.Len() || got.Len() != len(acks) {
		return nil
	}
	for i, a := range acks {
		if !returned(a, got.At(i)) {
			return nil
		} else if !value.Equal(got.At(i), want.At(i)) {
			wrong = cmp.Or(wrong, a)
		}
	}
	return wrong
}

// readOfPart returns the read behind the wrong part of a map in which a grader has collected results, or nil.
func (e *evidence) readOfPart() *journal.Entry {
	_, part, _ := firstDifference(e.got, e.want)
	checked := slices.Max(append([]int64{0}, e.passes...))
	for _, r := range slices.Backward(e.entries[checked:]) {
		isResult := r.Kind == journal.Select || r.Kind == journal.Answer || r.Kind == journal.Ack && len(r.Vals) > 0
		if e.compared && isResult && returned(r, part) {
			return r
		}
	}
	return nil
}

// namedRow returns a string or ID that a query has bound and that the finding names, other than its arguments, or nil.
func (e *evidence) namedRow(answer *journal.Entry) []any {
	names, named := e.idNames(), []any(nil)
	words := strings.FieldsFunc(names.Apply(e.finding), func(r rune) bool { return strings.ContainsRune(" .,()\n", r) })
	for _, entry := range slices.Backward(e.entries[:answer.ID]) {
		if entry.Kind == journal.Ask && entry.Cause == 0 {
			named = slices.DeleteFunc(named, func(v any) bool { return slices.ContainsFunc(entry.Vals, equalTo(v)) })
			break
		}
		for _, v := range entry.Vals {
			isName := value.KindOf(v) == value.KindString || value.KindOf(v) == value.KindUUID
			if entry.Kind == journal.Bind && isName && slices.Contains(words, names.Apply(value.Brief(v))) {
				named = append(named, v)
			}
		}
	}
	return named[max(0, len(named)-1):]
}

// quotesAck reports whether an entry is an ack with a string that the finding quotes.
func (e *evidence) quotesAck(r *journal.Entry) bool {
	return r.Kind == journal.Ack && slices.ContainsFunc(r.Vals, func(v any) bool {
		return value.KindOf(v) == value.KindString && strings.Contains(e.finding, value.String(v))
	})
}

// isNamed reports whether the finding has the first key of a select, or the first argument of a query.
func (e *evidence) isNamed(read *journal.Entry) bool {
	keys := read.Path
	for i := read.ID - 1; read.Kind == journal.Answer && i >= 0; i-- {
		if ask := e.entries[i]; ask.Kind == journal.Ask && ask.Task == read.Task && ask.To == read.To {
			keys = ask.Vals
			break
		}
	}
	return len(keys) > 0 && strings.Contains(e.finding, e.shorten(value.Text(keys[0])))
}

func equalTo(v any) func(any) bool { return func(w any) bool { return value.Equal(v, w) } }

// results returns the values that a client received.
func results(r *journal.Entry) []any {
	if r.Kind == journal.Answer {
		return []any{r.New}
	}
	return r.Vals
}

// returned reports whether got is what a client received, in one of the forms that graders compare.
func returned(r *journal.Entry, got any) bool {
	vs := results(r)
	if len(vs) == 0 || len(vs) == 1 && vs[0] == nil {
		empty := []any{nil, int64(0), value.EmptyList, value.EmptySet, value.EmptyMap, value.NewList(nil)}
		return slices.ContainsFunc(empty, equalTo(got))
	}
	forms := []any{value.NewList(vs...), value.NewSet(vs...)}
	if len(vs) == 1 {
		forms = append(forms, vs[0])
	} else {
		forms = append(forms, int64(len(vs)))
	}
	return slices.ContainsFunc(forms, equalTo(got))
}

// isPartOf reports whether the compared value is an entry of a map. A missing entry is nil.
func (e *evidence) isPartOf(result any) bool {
	_, isMap := result.(*value.Map)
	return isMap && (e.got == nil || len(keysWith(result, e.got)) > 0)
}

// keysWith returns the keys under which a map has the value v.
func keysWith(m, v any) (keys []any) {
	entries, ok := m.(*value.Map)
	if !ok {
		return nil
	}
	for k, e := range entries.All() {
		if value.Equal(e, v) {
			keys = append(keys, k)
		}
	}
	return keys
}

// narrow returns the place that a select read, extended by the keys that lead to the first difference.
func (e *evidence) narrow(read *journal.Entry, o *history.Options) history.Place {
	p := history.Place{Module: read.Module, PState: read.Object, Task: read.Task, Keys: slices.Clone(read.Path)}
	onlyKeys := !slices.ContainsFunc(read.Steps, func(s path.Step) bool {
		return !strings.HasPrefix(s.Nav, "Key(") && !strings.HasPrefix(s.Nav, "Must(")
	})
	if !onlyKeys || len(read.Vals) != 1 {
		return p
	}
	if !value.Equal(read.Vals[0], e.got) {
		keys := keysWith(read.Vals[0], e.got)
		if len(keys) != 1 {
			return p
		}
		p.Keys = append(p.Keys, keys[0])
	}
	keys, _, elements := firstDifference(e.got, e.want)
	if len(keys) > 0 {
		p.Keys, o.Focus = append(p.Keys, keys...), elements
	}
	return p
}
