package history

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// Limits, in characters.
const (
	maxValue  = 90
	maxRecord = 160
	maxCode   = 200
	// A change between values that are longer than wholeChange together is narrowed to the part that differs.
	wholeChange = 70
)

// maxListed is the number of fields or values that one line lists.
const maxListed = 6

// format shortens a value to a part of a line.
func (x *Index) format(v any) string { return x.formatUpTo(v, maxValue) }

func (x *Index) formatUpTo(v any, limit int) string { return x.printer().Value(v, limit) }

func (x *Index) printer() brief.Printer { return brief.Printer{Names: x.Shorten} }

func (x *Index) cut(text string, limit int) string {
	if x.Shorten != nil {
		text = x.Shorten(text)
	}
	return brief.Text(text, limit)
}

func (x *Index) place(name string, keys []any) string {
	for _, k := range keys {
		name += "[" + x.format(k) + "]"
	}
	return name
}

func (x *Index) list(vs []any) string {
	return lists.Join(vs, ", ", x.format)
}

// title names a trail.
func (x *Index) title(r *trail) (text string) {
	switch s := r.start; {
	case s.Kind == journal.Run:
		return "Run"
	case s.Kind == journal.Write && IsTestPState(s):
		return "a transform outside any topology"
	case s.Kind == journal.Write:
		return "a migration of " + s.Object
	case s.Kind == journal.Ask:
		return fmt.Sprintf("the query %s(%s), which starts on task %d", s.Topology, x.list(s.Vals), s.Task)
	case s.Kind == journal.Phase:
		text = fmt.Sprintf("microbatch %d of %s", s.Offset, s.Topology)
	case r.record == nil:
		text = fmt.Sprintf("%s #%d on task %d", r.source.object, r.source.offset, s.Task)
	default:
		text = fmt.Sprintf("%s in %s on task %d", x.printer().Record(r.record, maxRecord), r.source.object, s.Task)
	}
	if r.attempt > 1 {
		text += fmt.Sprintf(", attempt %d", r.attempt)
	}
	return text
}

// isRoutine reports whether an entry adds nothing to the record or query at the head of its trail.
func (x *Index) isRoutine(e *journal.Entry) bool {
	switch e.Kind {
	case journal.Bind:
		return e.Object == "" && e.Why != whyAggregated && len(x.newVariables(e)) == 0
	case journal.Hop:
		return e.Why == "AllPartition" && e.To > 0 && x.faults[e.ID] == nil || e.Why == "Batch" ||
			e.Why == "AllowYield" || e.Why == "YieldIfOvertime"
	case journal.Rows: // it describes a buffer, not a statement
		return true
	}
	return false
}

// newVariables returns the indexes of a Bind's variables that do not just repeat the record, its fields, or a query's
// arguments.
func (x *Index) newVariables(e *journal.Entry) (out []int) {
	r := x.trail(e.ID)
	for i, name := range e.Names[:min(len(e.Names), len(e.Vals))] {
		v := e.Vals[i]
		repeats := r != nil && (r.start.Kind == journal.Ask && e == r.entries[0] || v != nil &&
			(value.Equal(v, r.record) || value.Equal(v, dig(r.record, []any{strings.TrimPrefix(name, "*")}))))
		if !repeats && !strings.HasPrefix(name, "%") {
			out = append(out, i)
		}
	}
	return out
}

// describe returns what a statement did.
func (x *Index) describe(e *journal.Entry) string {
	switch e.Kind {
	case journal.Write:
		return x.write(e, "")
	case journal.Bind:
		if e.Object != "" {
			return fmt.Sprintf("read %s from %s on task %d: %s", x.navigators(e.Steps), e.Object, e.Task, x.variables(e))
		}
		shown := journal.Entry{}
		for _, i := range x.newVariables(e) {
			shown.Names, shown.Vals = append(shown.Names, e.Names[i]), append(shown.Vals, e.Vals[i])
		}
		return x.variables(&shown)
	case journal.Hop:
		return x.hop(e)
	case journal.Append:
		return fmt.Sprintf("appended %s to %s on task %d", x.printer().Record(e.New, maxValue), e.Object, e.Task)
	case journal.AckReturn:
		return "set the ack return to " + x.format(e.New) // the client may not wait for it, or may get an error
	case journal.Error:
		return "failed: " + x.cut(e.Text, maxCode)
	}
	return x.Decision(e)
}

// write describes a write with its place. remark follows the task.
func (x *Index) write(e *journal.Entry, remark string) string {
	keys := PlaceOf(e).Keys
	return fmt.Sprintf("%s on task %d%s: %s%s", x.place(e.Object, keys), e.Task, remark, x.change(e, keys), x.rollback(e))
}

// Steps returns the navigators of the path that led to an entry. Only the first write of a transform has them itself.
func (x *Index) Steps(e *journal.Entry) []path.Step {
	for id := e.ID; id > e.Event; id-- {
		other := x.Entry(id)
		if other.Event == e.Event && other.At == e.At && (other.Steps != nil || e.Kind != journal.Write) {
			return other.Steps
		}
	}
	return nil
}

func (x *Index) hop(e *journal.Entry) string {
	key, destination := x.hopParts(e)
	if key != "" {
		key = "(" + key + ")"
	}
	return e.Why + key + " " + destination
}

// hopParts returns the printed key of a hop, or "", and a phrase such as "to task 3".
func (x *Index) hopParts(e *journal.Entry) (key, destination string) {
	if e.Why == "AllPartition" && x.faults[e.ID] == nil {
		return "", "to every task"
	}
	if e.Key != nil || e.Why == "HashPartition" {
		key = x.format(e.Key)
	}
	destination = fmt.Sprintf("to task %d", e.To)
	if f := x.faults[e.ID]; f != nil {
		destination += " (fault: " + f.Text + ")"
	}
	return key, destination
}

// Decision describes a Branch, Stop, Unchanged or Row entry on one line. It does not depend on the other entries.
func (x *Index) Decision(e *journal.Entry) string {
	code, where := x.cut(e.Text, maxCode), ""
	if e.Module != "" && !IsTestPState(e) {
		where = fmt.Sprintf(" on task %d", e.Task)
	}
	with := ""
	if len(e.Names) > 0 {
		with = ", with " + x.variables(e)
	}
	if n := len(e.Steps); n > 0 && len(e.Steps[n-1].First) > 0 && e.Why != "LocalSelect" {
		with += "; it read " + x.list(e.Steps[n-1].First)
	}
	switch stopped := e.Kind == journal.Stop; {
	case e.Kind == journal.Unchanged:
		return "wrote nothing to " + e.Object + where + ": " + x.deadEnd(e.Steps)
	case e.Kind == journal.Row:
		return fmt.Sprintf("passed a row to %s on task %d%s", code, e.To, with)
	case e.Why == "LocalSelect" && len(e.Steps) > 0 && stopped:
		return "stopped at a select of " + e.Object + where + ": " + x.deadEnd(e.Steps)
	case e.Why == "LocalSelect" && len(e.Steps) > 0:
		return "continued: " + x.navigators(e.Steps) + " found " + x.visited(e.Steps[len(e.Steps)-1]) +
			" in " + e.Object + where
	case e.Why == "LocalSelect" && code == "":
		return "stopped: the select found nothing"
	case e.Why == "Filter" && stopped:
		return "stopped: Filter(" + code + ") is false" + with
	case e.Why == "Filter":
		return "continued: Filter(" + code + ") is true" + with
	case e.Why == "Cond":
		return "stopped: no Case matches, and there is no Default" + with
	case e.Why == "SubSource":
		return "stopped: no On clause matches, and there is no Default" + with
	case stopped:
		return "stopped: " + e.Why + "(" + code + ") emitted nothing" + with
	case e.Why == "LocalSelect":
		return "continued: LocalSelect(" + code + ") emitted" + with
	case e.Why == "On":
		return "took the clause On " + code
	case e.Why == "Default":
		return "took the clause Default" + with
	case e.Why == "Else":
		return "If(" + code + ") is false" + with
	}
	return e.Why + "(" + code + ") is true" + with
}

func (x *Index) variables(e *journal.Entry) string {
	var out []string
	for i, name := range e.Names[:min(len(e.Names), len(e.Vals))] {
		text := x.format(e.Vals[i])
		name = x.cut(name, maxValue)
		if name != text {
			text = name + " = " + text
		}
		out = append(out, text)
	}
	return strings.Join(out, ", ")
}

func (x *Index) navigators(steps []path.Step) string {
	return x.cut(lists.Join(steps, ", ", func(s path.Step) string { return s.Nav }), maxCode)
}

// deadEnd names the first navigator that visited nothing, and what it looked at.
func (x *Index) deadEnd(steps []path.Step) string {
	i := slices.IndexFunc(steps, func(s path.Step) bool { return s.Visited == 0 })
	switch {
	case i < 0:
		return "the path " + x.navigators(steps) + " changed nothing"
	case i == 0:
		return x.navigators(steps[:1]) + " found nothing"
	}
	seen, verb := x.visited(steps[i-1]), DeadEnd{Navigator: steps[i].Nav}.Verb()
	return fmt.Sprintf("after %s, %s %s %s", x.navigators(steps[:i]), x.navigators(steps[i:i+1]), verb, seen)
}

// visited lists the first values that a navigator passed on.
func (x *Index) visited(s path.Step) string {
	const maxShown = 3
	shown := s.First[:min(len(s.First), maxShown)]
	switch more := s.Visited - len(shown); {
	case len(shown) == 0:
		return plural.Count(more, "result")
	case more > 0:
		return fmt.Sprintf("%s and %d more", x.list(shown), more)
	}
	return x.list(shown)
}

func (x *Index) rollback(w *journal.Entry) string {
	if x.isUndone(w) {
		return " (rolled back)"
	}
	return ""
}

// change describes what a write did to the value under some keys.
func (x *Index) change(w *journal.Entry, keys []any) string {
	if len(w.Path) <= len(keys) && w.Container != journal.InSet {
		rest := keys[len(w.Path):]
		if w.Removed {
			return "removed " + x.format(dig(w.Old, rest))
		}
		return x.difference(nil, dig(w.Old, rest), dig(w.New, rest))
	}
	inner := w.Path[min(len(keys), len(w.Path)):]
	if w.Container != journal.InSet || len(w.Path) == 0 {
		if w.Removed {
			return "removed " + x.place("", inner) + ", which was " + x.format(w.Old)
		}
		return x.difference(inner, w.Old, w.New)
	}
	element, at := x.format(w.Path[len(w.Path)-1]), x.at(inner[:max(0, len(inner)-1)])
	switch {
	case w.Removed:
		return "removed " + element + at
	case w.Old != nil:
		return "added " + element + at + ", which was already there"
	}
	return "added " + element + at
}

func (x *Index) at(keys []any) string {
	if len(keys) == 0 {
		return ""
	}
	return " at " + x.place("", keys)
}

// difference describes how the value under some keys changed. Of large values, it shows the part that differs.
func (x *Index) difference(keys []any, old, now any) string {
	was, is := x.printer().Pair(old, now, maxValue)
	_, oldFits := x.printer().Whole(old, wholeChange-len(is))
	_, nowFits := x.printer().Whole(now, wholeChange-len(was))
	switch {
	case old == nil:
		return "wrote " + x.formatUpTo(now, maxRecord) + x.at(keys)
	case value.Equal(old, now):
		return "wrote " + is + x.at(keys) + " again"
	case !oldFits || !nowFits:
		removed, added := Differences(old, now)
		if kind := value.KindOf(old); kind == value.KindMap || kind == value.KindRecord {
			if changed := distinct(slices.Concat(removed, added)); len(changed) == 1 && dig(now, changed) != nil {
				return x.difference(slices.Concat(keys, changed), dig(old, changed), dig(now, changed))
			} else if len(changed) == 1 {
				return "removed " + x.place("", slices.Concat(keys, changed)) + ", which was " + x.format(dig(old, changed))
			} else if changesFields(old, now) {
				return "changed " + x.changedFields(old, now) + x.at(keys)
			}
		} else if text := x.elements(keys, old, now, removed, added); text != "" {
			return text
		}
	}
	return "changed " + was + " to " + is + x.at(keys)
}

// changesFields reports whether two values are different maps, or different records of one type.
func changesFields(old, now any) bool {
	a, isRecord := old.(*value.Record)
	b, _ := now.(*value.Record)
	isMap := value.KindOf(old) == value.KindMap && value.KindOf(now) == value.KindMap
	return (isMap || isRecord && b != nil && a.TypeName() == b.TypeName()) && len(slices.Concat(Differences(old, now))) > 0
}

// changedFields lists the keys in which two maps or records differ, each with both values.
func (x *Index) changedFields(old, now any) string {
	keys := distinct(slices.Concat(Differences(old, now)))
	var parts []string
	for _, k := range keys[:min(len(keys), maxListed)] {
		name := x.format(k)
		if text, ok := k.(string); ok {
			name = brief.Unquoted(text, maxValue)
		}
		was, is := x.printer().Pair(dig(old, []any{k}), dig(now, []any{k}), maxValue)
		if _, exists := brief.At(now, k); !exists {
			is = "(absent)"
		}
		parts = append(parts, name+" from "+was+" to "+is)
	}
	if n := len(keys) - maxListed; n > 0 {
		parts = append(parts, fmt.Sprintf("and %d more", n))
	}
	return strings.Join(parts, ", ")
}

// elements describes the change of a set or list, or returns "" if it is not a change of a few elements.
func (x *Index) elements(keys []any, old, now any, removed, added []any) string {
	const maxShown = 3
	index := ""
	if a, ok := old.(*value.List); ok && value.KindOf(now) == value.KindList {
		b, i := now.(*value.List), 0
		for i < min(a.Len(), b.Len()) && value.Equal(a.At(i), b.At(i)) {
			i++
		}
		if len(removed) == 1 && len(added) == 1 {
			return x.difference(slices.Concat(keys, []any{int64(i)}), removed[0], added[0])
		}
		if n := len(removed) - 1; n > 0 && n == len(added)-1 {
			const moved = "moved %s from index %d to %d%s"
			if slices.EqualFunc(added, slices.Concat(removed[1:], removed[:1]), value.Equal) {
				return fmt.Sprintf(moved, x.format(removed[0]), i, i+n, x.at(keys))
			} else if slices.EqualFunc(added, slices.Concat(removed[n:], removed[:n]), value.Equal) {
				return fmt.Sprintf(moved, x.format(removed[n]), i+n, i, x.at(keys))
			}
		}
		index = fmt.Sprintf(" (index %d)", i)
	}
	switch {
	case len(removed)+len(added) == 0 || len(removed)+len(added) > maxShown:
		return ""
	case len(removed) == 0:
		return "added " + x.list(added) + index + x.at(keys)
	case len(added) == 0:
		return "removed " + x.list(removed) + index + x.at(keys)
	}
	was, is := x.list(removed), x.list(added)
	if len(removed) == 1 && len(added) == 1 {
		was, is = x.printer().Pair(removed[0], added[0], maxValue)
	}
	return "replaced " + was + " with " + is + index + x.at(keys)
}

func distinct(vs []any) []any { return slices.Collect(value.NewSet(vs...).All()) }

// Differences returns the parts that only a has, and those that only b has. The parts of sets and lists are elements.
// Those of maps and records are the keys whose values differ. nil counts as an empty collection.
func Differences(a, b any) (onlyA, onlyB []any) {
	la, aIsList := a.(*value.List)
	lb, bIsList := b.(*value.List)
	if !aIsList || !bIsList {
		return missingFrom(b, a), missingFrom(a, b)
	}
	onlyA, onlyB = value.ElemsOf(la), value.ElemsOf(lb)
	for len(onlyA) > 0 && len(onlyB) > 0 && value.Equal(onlyA[0], onlyB[0]) {
		onlyA, onlyB = onlyA[1:], onlyB[1:]
	}
	for len(onlyA) > 0 && len(onlyB) > 0 && value.Equal(onlyA[len(onlyA)-1], onlyB[len(onlyB)-1]) {
		onlyA, onlyB = onlyA[:len(onlyA)-1], onlyB[:len(onlyB)-1]
	}
	return onlyA, onlyB
}

// missingFrom returns the elements or keys of v that other lacks, or has with another value.
func missingFrom(other, v any) (out []any) {
	if r, ok := v.(*value.Record); ok {
		v = r.Map()
	}
	switch v := v.(type) {
	case *value.List:
		return value.ElemsOf(v)
	case *value.Set:
		for e := range v.All() {
			if s, _ := other.(*value.Set); !s.Has(e) {
				out = append(out, e)
			}
		}
	case *value.Map:
		for k, e := range v.All() {
			if !value.Equal(e, dig(other, []any{k})) {
				out = append(out, k)
			}
		}
	}
	return out
}
