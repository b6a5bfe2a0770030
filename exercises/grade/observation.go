package grade

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// This file finds the select, query result or ack that a failed check is about.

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
	if len(unchecked) == 0 && (e.continues || e.span.to > 0) {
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
	c := brief.Change{Old: want, New: got}
	for c.Old != nil && c.New != nil {
		entries, _ := c.Entries()
		if len(entries) == 0 {
			break
		}
		c = entries[0]
	}
	extra, missing := history.Differences(c.New, c.Old)
	elements = slices.Concat(history.Differences(value.NewSet(missing...), value.NewSet(extra...)))
	return c.Path, c.New, elements[:min(1, len(elements))]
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
	finding := words(names.Apply(e.finding))
	for _, entry := range slices.Backward(e.entries[:answer.ID]) {
		if entry.Kind == journal.Ask && entry.Cause == 0 {
			named = slices.DeleteFunc(named, func(v any) bool { return slices.ContainsFunc(entry.Vals, equalTo(v)) })
			break
		}
		for _, v := range entry.Vals {
			isQuoted := value.KindOf(v) == value.KindString && strings.Contains(e.finding, value.Brief(v))
			isNamedID := value.KindOf(v) == value.KindUUID && strings.Contains(finding, words(names.Apply(value.Brief(v))))
			if entry.Kind == journal.Bind && (isQuoted || isNamedID) {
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
	return len(keys) > 0 && e.mentions(keys[0])
}

// mentions reports whether the finding has a value as a whole word.
func (e *evidence) mentions(v any) bool {
	text := e.shorten(value.Text(v))
	if len(text) <= 1 { // "a" is also an article
		return strings.Contains(e.finding, value.String(v))
	}
	return strings.Contains(words(e.finding), words(text))
}

// words replaces the punctuation of a text with spaces, and adds one at each end.
func words(text string) string {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return " " + strings.Join(strings.FieldsFunc(text, isSeparator), " ") + " "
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
	entries, _ := m.(*value.Map)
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
	if slices.ContainsFunc(read.Steps, history.LeavesPlace) || len(read.Vals) != 1 {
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
