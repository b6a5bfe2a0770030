package history

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file turns the entries that a tracer has selected into steps.

// A section has the entries under one heading.
type section struct {
	trail   *trail
	entries []*journal.Entry
	// continues is set if the trail has an earlier section.
	continues bool
}

// sections groups the shown entries by trail, in the order of their first lines. A microbatch continues in a new
// section after each of its records, because its next Batch aggregates what the record has computed. A record
// continues after another one that has written a value which it then uses.
func (t *tracer) sections() (all []*section) {
	open := map[*trail]*section{}
	for _, e := range slices.SortedStableFunc(slices.Values(t.shown), t.inOrder) {
		r := t.owner[e]
		s := open[r]
		isMicrobatch := r != nil && r.batch == r
		later := all[slices.Index(all, s)+1:]
		isInterrupted := isMicrobatch && len(later) > 0 || r != nil && writeValueOf(later, e)
		if s == nil || isInterrupted {
			s = &section{trail: r, continues: s != nil}
			all, open[r] = append(all, s), s
		}
		s.entries = append(s.entries, e)
	}
	return all
}

// writeValueOf reports whether one of the sections has a write to the value that e reads or writes.
func writeValueOf(sections []*section, e *journal.Entry) bool {
	return slices.ContainsFunc(sections, func(s *section) bool {
		return slices.ContainsFunc(s.entries, PlaceOf(e).isWrittenBy)
	})
}

// steps returns the trace.
func (t *tracer) steps() (out []Step) {
	// A label applies until another row from the same statement is named, even by another execution of it. A view can
	// show the deciding statement by itself.
	type rowSource struct {
		at    string
		scope dataflow.Scope
	}
	named := map[rowSource]*row{}
	labelsOf := func(e *journal.Entry) (labels []string) {
		for _, w := range slices.Backward(t.originOf(e).row.context()) {
			isOnlyUnify := w.fan.scope == dataflow.MergeScope && w.fan.at == "" && len(t.rows[w.fan]) == 1
			source := rowSource{w.fan.at, w.fan.scope}
			if (named[source] != w || e == t.deciding) && !isOnlyUnify {
				labels, named[source] = append(labels, t.label(w, t.statementAt(e))), w
			}
		}
		return slices.Concat(labels, t.whichWrite(e), t.lacksRow(e))
	}
	for _, s := range t.sections() {
		switch r := s.trail; {
		case s.continues:
			out = append(out, Step{Text: t.title(r) + ", continued"})
		case r == nil && len(out) > 0:
			out = append(out, Step{Text: "outside any topology"})
		case r != nil && (r.start.Kind != journal.Run || len(out) > 0):
			out = append(out, t.heading(r))
		}
		for _, e := range s.entries {
			if !t.isHeading(e) {
				out = append(out, t.stepsOf(e, labelsOf(e))...)
			}
		}
	}
	if len(out) > MaxSteps { // t.size counts only one heading for each trail
		t.shown = t.shown[:len(t.shown)-1]
		return t.steps()
	}
	return out
}

func (t *tracer) inOrder(a, b *journal.Entry) int { return t.originOf(a).order - t.originOf(b).order }

func (t *tracer) isHeading(e *journal.Entry) bool { return t.owner[e] != nil && e == t.owner[e].start }

// statementAt returns the position of an entry's dataflow statement. A panic itself has the position of a Go statement.
func (t *tracer) statementAt(e *journal.Entry) string {
	if x := t.originOf(e).statement; e.Kind == journal.Error && x != nil && t.isOwn(x.at) {
		return x.at
	}
	return e.At
}

// stepsOf returns the step of an entry, and those that belong to it.
func (t *tracer) stepsOf(e *journal.Entry, labels []string) (out []Step) {
	s := Step{
		At: t.statementAt(e), Text: t.result(e), Depth: inTrail, DeadEnd: t.deadEndOf(e), Deciding: e == t.deciding,
		Marked: e == t.deciding && isAt(e, t.Caret),
	}
	if e.Kind == journal.Error && strings.Contains(t.Finding, e.Text) {
		s.Text = "failed with this error"
	}
	nested := t.nested[e]
	if s.At != e.At {
		nested, s.Marked = withPanic(nested, Step{At: e.At, Text: failedHere, Depth: inFunction, Marked: s.Marked}), false
	}
	if len(labels) > 0 {
		s.Text = strings.TrimSpace(s.Text + " (" + strings.Join(labels, ", ") + ")")
	}
	if statement, caller, isMacro := strings.Cut(s.At, Via); isMacro {
		out, s.At, s.Depth = append(out, Step{At: caller, Depth: inTrail}), statement, inFunction
	}
	out = append(out, s)
	for _, line := range nested {
		line.Depth += s.Depth - inTrail
		out = append(out, line)
	}
	if at := t.notRun(e); at != "" {
		out = append(out, Step{At: at, Text: "did not run", Depth: inTrail})
	}
	return out
}

// withPanic puts the step of a panic in the place of the statement that did not finish, or else at the end.
func withPanic(lines []Step, failed Step) []Step {
	for i, s := range slices.Backward(lines) {
		if strings.HasPrefix(s.Text, failedHere) {
			failed.Depth, failed.Text = s.Depth, s.Text
			return slices.Concat(lines[:i], []Step{failed}, lines[i+1:])
		}
	}
	return append(lines, failed)
}

// notRun returns the position of the write that a Stop has kept the failing record from, or "".
func (t *tracer) notRun(e *journal.Entry) string {
	at, _, _ := strings.Cut(t.skipped[e], Via)
	if !t.isOwn(at) || !t.failing[t.owner[e]] {
		return ""
	}
	stopped := selection{}
	stopped.add(t.originOf(e).row)
	for _, other := range t.ran[t.owner[e]] { // another branch or iteration may have reached it
		if other.At == t.skipped[e] && len(stopped.conflicts(t.originOf(other).row)) == 0 {
			return ""
		}
	}
	return at
}

// whichWrite returns a label for a write, unless the trace has all writes of its statement.
func (t *tracer) whichWrite(e *journal.Entry) []string {
	x := t.originOf(e).statement
	isHidden := func(o *journal.Entry) bool { return !slices.Contains(t.shown, t.located(o)) }
	if e.Kind != journal.Write || x == nil {
		return nil
	}
	writes := lists.Filter(x.entries, func(o *journal.Entry) bool { return o.Kind == journal.Write })
	if !slices.ContainsFunc(writes, isHidden) {
		return nil
	}
	return []string{fmt.Sprintf("write %d of %d", slices.Index(writes, t.Entry(e.ID))+1, len(writes))}
}

// lacksRow returns a label for a query's row if its statement has no row for the key in question, as after a join that
// has dropped the key. Another statement must have bound that key to the same variable.
func (t *tracer) lacksRow(e *journal.Entry) []string {
	isRow := func(o *journal.Entry) bool { return o.Kind == journal.Bind || o.Kind == journal.Row }
	key := lists.Filter(t.Focus, isName)
	if len(key) != 1 || !t.isOfQuery(e) || !isRow(e) {
		return nil
	}
	var label []string
	for _, o := range slices.Concat(t.owner[e].entries, t.unrecorded[t.owner[e]]) {
		i := slices.IndexFunc(o.Vals, func(v any) bool { return value.Equal(v, key[0]) })
		switch {
		case !isRow(o) || i < 0:
		case o.At == e.At:
			return nil
		case i < len(o.Names) && slices.Contains(e.Names, o.Names[i]):
			label = []string{"no row has " + o.Names[i] + " = " + t.format(key[0])}
		}
	}
	return label
}

func (t *tracer) heading(r *trail) Step {
	s := Step{At: r.start.At, Text: t.title(r)}
	if t.isDuplicate(r) {
		s.Text += ", again" // it may be a resend, or a new request with the same content
	}
	if remark := t.remarks[r.start].text; remark != "" {
		s.Text += "; " + remark
	} else if on := slices.IndexFunc(r.entries, func(e *journal.Entry) bool { return e.Why == journal.WhyOn }); on >= 0 {
		s.At = r.entries[on].At
	}
	hidden := map[string]bool{}
	for _, e := range t.ran[r] {
		if e.Kind != journal.Launch {
			hidden[e.At] = true
		}
	}
	for _, e := range t.shown {
		if t.owner[e] == r {
			delete(hidden, e.At)
		}
	}
	if len(hidden) > 0 {
		s.Text += " (" + plural.Count(len(hidden), "line") + " omitted)"
	}
	if !t.isOwn(s.At) {
		s.At = ""
	}
	return s
}
