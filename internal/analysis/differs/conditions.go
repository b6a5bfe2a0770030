package differs

import (
	"reflect"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// pendingContinue is a Continue with the conditions under which it runs. It skips nothing in a later branch that those
// conditions exclude, as in If(c, Continue(x)), If(ops.Not(c), Emit(y)).
type pendingContinue struct {
	call       *dataflow.Call
	conditions []condition
}

// condition states that a test of some operands has one of a set of outcomes.
type condition struct {
	test     string
	operands []any
	outcomes int
}

// The outcomes of a comparison. Any other test has the outcome equal if it holds.
const (
	less = 1 << iota
	equal
	greater
)

var comparisons = map[string]int{
	"Lt": less, "Le": less | equal, "Eq": equal, "NotEq": less | greater, "Ge": greater | equal, "Gt": greater,
}

var opposites = map[string]string{"NotNil": "IsNil", "IsOdd": "IsEven"}

func conditionOf(arg any) condition {
	name, args := builtinCall(arg)
	switch {
	case name == "":
		return condition{"", []any{arg}, equal}
	case name == "Not" && len(args) == 1:
		return conditionOf(args[0]).not()
	case comparisons[name] != 0 && len(args) == 2:
		return condition{"compare", args, comparisons[name]}
	case opposites[name] != "":
		return condition{opposites[name], args, equal}.not()
	}
	return condition{name, args, equal}
}

func (c condition) not() condition {
	c.outcomes ^= less | equal | greater
	return c
}

func (c condition) excludes(o condition) bool {
	if c.test == "compare" && o.test == c.test && c.outcomes|o.outcomes == equal {
		_, first := c.operands[1].(dataflow.Const)
		_, second := o.operands[1].(dataflow.Const)
		return first && second && sameArgument(c.operands[0], o.operands[0]) && !sameArgument(c.operands[1], o.operands[1])
	}
	return c.test == o.test && c.outcomes&o.outcomes == 0 && slices.EqualFunc(c.operands, o.operands, sameArgument)
}

func sameArgument(a, b any) bool {
	switch a := a.(type) {
	case dataflow.Var:
		return a == b
	case dataflow.Const:
		b, ok := b.(dataflow.Const)
		return ok && value.Equal(a.V, b.V)
	case *dataflow.Call:
		b, ok := b.(*dataflow.Call)
		return ok && reflect.DeepEqual(a.Op, b.Op) && slices.EqualFunc(a.Args, b.Args, sameArgument)
	}
	return false
}

// builtinCall returns the name and arguments of a call of package ops, or "" for any other argument.
func builtinCall(arg any) (string, []any) {
	if call, ok := arg.(*dataflow.Call); ok {
		if b, ok := call.Op.(dataflow.Builtin); ok {
			return b.Name, call.Args
		}
	}
	return "", nil
}

func (c *checker) conditional(f flow, cases []dataflow.Case, otherwise []dataflow.Stmt, hasOtherwise bool) flow {
	outer, out := c.conditions, flow{ended: true}
	for _, branch := range cases {
		f, _ = c.argument(f, branch.Cond, branch.At)
		before, holds := c.conditions, conditionOf(branch.Cond)
		out = merge(out, c.block(c.assume(f, holds), branch.Body))
		c.conditions = before
		f = c.assume(f, holds.not())
	}
	if hasOtherwise {
		out = merge(out, c.block(f, otherwise))
	}
	c.conditions = outer
	return out
}

func (c *checker) assume(f flow, holds condition) flow {
	c.conditions = append(slices.Clip(c.conditions), holds)
	f.continues = slices.DeleteFunc(slices.Clone(f.continues), func(p pendingContinue) bool {
		return slices.ContainsFunc(p.conditions, holds.excludes)
	})
	return f
}
