package history

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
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
	byFunction := map[*dataflow.GoFunc][]*goCall{}
	for _, call := range all {
		byFunction[call.fn] = append(byFunction[call.fn], call)
	}
	chosen := map[*goCall]int{}
	for _, calls := range byFunction {
		if call := c.producer(e, calls); call != nil && c.nameOf(call) != "" {
			chosen[call] = slices.Index(calls, call) + 1
		}
	}
	for _, call := range all {
		if n := chosen[call]; n > 0 {
			out = append(out, chosenCall{call, n, len(byFunction[call.fn])})
		}
	}
	return out
}

// producer returns the call of one function that produced an entry, or nil if several could have.
func (c *chain) producer(e *journal.Entry, calls []*goCall) *goCall {
	x, latest := c.originOf(e).statement, calls[len(calls)-1]
	isAggregation := x.id == nil && e.Event != 0 // its calls may have been for other groups
	if e.Kind == journal.Error || len(calls) == 1 && !isAggregation {
		return latest
	}
	old, now := c.partInQuestion(e)
	matching := lists.Filter(calls, func(call *goCall) bool {
		return hasAny(call.results, now) && (old == nil || hasAny(call.args, []any{old}))
	})
	if len(matching) == 0 { // the function may be a predicate
		tested := append([]any{old}, e.Vals...)
		matching = lists.Filter(calls, func(call *goCall) bool { return hasAny(call.args[:min(1, len(call.args))], tested) })
	}
	switch {
	case len(matching) == 1:
		return matching[0]
	case len(x.entries) > 1 || isAggregation:
		return c.byOrder(e, matching)
	case len(matching) > 1:
		calls = matching
	}
	// All calls have contributed to the only entry.
	for _, call := range slices.Backward(calls) {
		if slices.ContainsFunc(slices.Concat(call.args, call.results), func(v any) bool { return contains(v, c.Elements) }) {
			return call
		}
	}
	return calls[len(calls)-1]
}

// byOrder pairs equal calls with the equal entries of their statement. It returns nil if their numbers differ.
func (c *chain) byOrder(e *journal.Entry, calls []*goCall) *goCall {
	equal := lists.Filter(c.originOf(e).statement.entries, func(o *journal.Entry) bool {
		return value.Equal(o.Old, e.Old) && value.Equal(o.New, e.New) && slices.EqualFunc(o.Vals, e.Vals, value.Equal)
	})
	if i := slices.Index(equal, c.Entry(e.ID)); i >= 0 && len(equal) == len(calls) {
		return calls[i]
	}
	return nil
}

// partInQuestion returns the value that an entry has replaced, or nil, and those that it has written or bound.
func (c *chain) partInQuestion(e *journal.Entry) (old any, now []any) {
	if e.Kind != journal.Write {
		return nil, e.Vals
	}
	var inner []any
	for _, p := range c.Places {
		if len(p.Keys) > len(e.Path) && p.isWrittenBy(e) {
			inner = p.Keys[len(e.Path):]
		}
	}
	return dig(e.Old, inner), []any{dig(e.New, inner)}
}

// nameOf returns "" for a function of a library.
func (c *chain) nameOf(call *goCall) string {
	if c.NameOf == nil {
		return call.fn.Name
	}
	return c.NameOf(call.fn.Func())
}

// describeCall says which fields of its first argument a call has changed, or else what it has returned.
func (c *chain) describeCall(call chosenCall) (text string, isChange bool) {
	name, which := c.nameOf(call.goCall), ""
	if call.of > 1 {
		which = fmt.Sprintf(" in call %d of %d", call.number, call.of)
	}
	if len(call.args) > 0 && len(call.results) > 0 && changesFields(call.args[0], call.results[0]) {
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
	return fmt.Sprintf("%s(%s) returned %s%s", name, args, cmp.Or(c.list(call.results), "nothing"), which), false
}
