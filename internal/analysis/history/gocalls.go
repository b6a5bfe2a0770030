package history

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// This file finds the calls of Go functions that produced an entry.

// A chosenCall is one of a statement's calls of a function.
type chosenCall struct {
	*goCall
	number, of int
}

// callsOf returns all calls of Go functions by the execution that recorded an entry.
func (c *chain) callsOf(e *journal.Entry) []*goCall {
	if x := c.originOf(e).statement; x != nil && e.Kind != journal.Launch {
		return x.calls
	}
	return nil
}

// ownCalls returns, for each function of the program, the call that produced an entry, if that is known.
func (c *chain) ownCalls(e *journal.Entry) (out []chosenCall) {
	all := c.callsOf(e)
	if len(all) == 0 {
		return nil
	}
	chosen, totals, numbers := map[*dataflow.GoFunc]*goCall{}, map[*dataflow.GoFunc]int{}, map[*dataflow.GoFunc]int{}
	for _, call := range c.producers(e, all) {
		chosen[call.fn] = call
	}
	for _, call := range all {
		totals[call.fn]++
	}
	for _, call := range all {
		numbers[call.fn]++
		if chosen[call.fn] == call && c.nameOf(call) != "" {
			out = append(out, chosenCall{call, numbers[call.fn], totals[call.fn]})
		}
	}
	return out
}

// producers returns some of a statement's calls. The last one of each function has led to the entry.
func (c *chain) producers(e *journal.Entry, calls []*goCall) []*goCall {
	o := c.originOf(e)
	x := o.statement
	isLinear := c.code.statements[x.at] != nil && !c.code.at(x.at).branches
	// The calls for an aggregation's write may include those for other groups.
	isOnlyEntry := len(x.entries) <= 1 && (x.id != nil || e.Event == 0)
	// A path takes each value through all of its navigators before it visits the next one.
	switch writer := c.writer(e, calls); {
	case e.Kind == journal.Error && !isLinear:
		return calls[len(calls)-1:]
	case e.Kind == journal.Error:
		return calls
	case writer != nil && isLinear:
		return calls[:slices.Index(calls, writer)+1]
	case writer != nil:
		return []*goCall{writer}
	case isLinear && e.Kind == journal.Bind && o.row != nil && o.row.parent == x && o.row.number <= len(x.found):
		return calls[:x.found[o.row.number-1]]
	case isLinear && e.Kind == journal.Branch && len(x.found) > 0:
		return calls[:x.found[0]]
	case isOnlyEntry && (e.Kind != journal.Write || isLinear):
		return c.contributors(e, calls)
	case isOnlyEntry:
		return c.concerned(calls)
	case isLinear:
		return onlyCalls(calls, func(*goCall) bool { return true })
	}
	return nil
}

// contributors orders the calls of a statement with one entry, so that the most telling ones come last.
func (c *chain) contributors(e *journal.Entry, calls []*goCall) []*goCall {
	if e.Kind != journal.Write {
		return slices.Concat(calls, c.concerned(calls))
	}
	// A predicate has rejected most values, and those calls have not led to the write.
	passed := func(call *goCall) bool { return len(call.results) > 0 && call.results[0] == true }
	single := onlyCalls(calls, func(*goCall) bool { return true })
	return slices.Concat(single, onlyCalls(calls, passed), c.concerned(calls))
}

// onlyCalls returns each call that is the only one of its function for which keep returns true.
func onlyCalls(calls []*goCall, keep func(*goCall) bool) []*goCall {
	calls, totals := lists.Filter(calls, keep), map[*dataflow.GoFunc]int{}
	for _, call := range calls {
		totals[call.fn]++
	}
	return lists.Filter(calls, func(call *goCall) bool { return totals[call.fn] == 1 })
}

// concerned returns the calls that have received or returned the element in question.
func (c *chain) concerned(calls []*goCall) []*goCall {
	hasElement := func(v any) bool { return brief.Contains(v, c.Elements...) }
	return lists.Filter(calls, func(call *goCall) bool {
		return slices.ContainsFunc(call.args[:min(1, len(call.args))], hasElement) ||
			slices.ContainsFunc(call.results, hasElement)
	})
}

// writer returns the call that has turned the old value of a write, or a part of it, into the new one, or nil.
func (c *chain) writer(e *journal.Entry, calls []*goCall) *goCall {
	if e.Kind != journal.Write {
		return nil
	}
	keys := c.keysInQuestion(e)
	for n := range len(keys) + 1 {
		old, now := dig(e.Old, keys[:n]), dig(e.New, keys[:n])
		matching := lists.Filter(calls, func(call *goCall) bool {
			return hasAny(call.results, []any{now}) && (old == nil || hasAny(call.args, []any{old}))
		})
		if n == 0 && len(matching) > 0 {
			return c.byOrder(e, matching)
		} else if len(matching) == 1 {
			return matching[0]
		}
	}
	return nil
}

// byOrder pairs equal calls with the equal entries of their statement. It returns nil if their numbers differ.
func (c *chain) byOrder(e *journal.Entry, calls []*goCall) *goCall {
	equal := lists.Filter(c.originOf(e).statement.entries, func(o *journal.Entry) bool {
		return value.Equal(o.Old, e.Old) && value.Equal(o.New, e.New)
	})
	if i := slices.Index(equal, c.Entry(e.ID)); i >= 0 && len(equal) == len(calls) {
		return calls[i]
	}
	return nil
}

// keysInQuestion returns the keys within a written value that lead to its wrong part, or else to its first change.
func (c *chain) keysInQuestion(e *journal.Entry) []any {
	for _, p := range c.Places {
		if len(p.Keys) > len(e.Path) && p.IsUsedBy(e) {
			return p.Keys[len(e.Path):]
		}
	}
	for change := range brief.Changes(e.Old, e.New) {
		return change.Path
	}
	return nil
}

// calleeOf returns the call of a dataflow function that has returned what an entry wrote, or nil.
func (c *chain) calleeOf(e *journal.Entry) *row {
	x := c.originOf(e).statement
	if x == nil || e.Kind != journal.Write || len(x.callees) < 2 {
		return nil
	}
	written := []any{e.New, dig(e.New, c.keysInQuestion(e))}
	matching := lists.Filter(x.callees, func(w *row) bool { return hasAny([]any{w.result}, written) })
	if len(matching) == 1 {
		return matching[0]
	}
	return nil
}

// nameOf returns "" for a function of a library.
func (c *chain) nameOf(call *goCall) string {
	if c.NameOf == nil {
		return call.fn.Name
	}
	return c.NameOf(call.fn.Func())
}

// isEditOf reports whether a result looks like a changed copy of an argument. A map with none of its keys does not.
func isEditOf(arg, result any) bool {
	if !changesFields(arg, result) {
		return false
	}
	m, isMap := arg.(*value.Map)
	if !isMap || m.Len() == 0 {
		return true
	}
	for key := range m.All() {
		if _, kept := brief.At(result, key); kept {
			return true
		}
	}
	return false
}

// describeCall says which fields of its first argument a call has changed, or else what it has returned.
func (c *chain) describeCall(call chosenCall) (text string, isChange bool) {
	name, which := c.nameOf(call.goCall), ""
	if call.of > 1 {
		which = fmt.Sprintf(" in call %d of %d", call.number, call.of)
	}
	if len(call.args) > 0 && len(call.results) > 0 && isEditOf(call.args[0], call.results[0]) {
		return name + " changed " + c.changedFields(call.args[0], call.results[0]) + which, true
	}
	args := c.list(call.args)
	// A value outside the data model, such as a task global, may have changed since the call.
	isMutable := func(v any) bool { return value.KindOf(v) == value.KindNone }
	if len(args) > wholeChange/2 || slices.ContainsFunc(call.args, isMutable) {
		args = "…"
	}
	if call.results == nil {
		return fmt.Sprintf("%s(%s) failed%s", name, args, which), false
	}
	if len(call.results) == 0 { // a nil error is not among the results
		return fmt.Sprintf("%s(%s) finished%s", name, args, which), false
	}
	return fmt.Sprintf("%s(%s) returned %s%s", name, args, c.list(call.results), which), false
}
