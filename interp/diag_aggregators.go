package interp

import (
	"fmt"
	"go/ast"
	"slices"
	"strings"
)

// explainAggregatorInPath detects an aggregator that is misused as a path navigator, and returns an error message that
// shows the correct syntax. It returns "" for any other argument.
func (c *checker) explainAggregatorInPath(a argument, text, callee string) string {
	fn := a.expr
	call, called := ast.Unparen(fn).(*ast.CallExpr)
	if called {
		fn = call.Fun
	}
	o := c.calledObject(fn)
	if o == nil || o.Pkg() == nil || o.Pkg().Path() != DSL+"/aggs" {
		return ""
	}
	if !called {
		text = formatCall(text, o.Type())
	}
	message := fmt.Sprintf("%s is an aggregator and cannot be used in a path", text)
	if callee != "LocalTransform" || a.i != len(a.call.Args)-1 {
		return fmt.Sprintf(`%s; use %s.Into("$$p") to update a whole PState, or Compound("$$p", M{"*key": %[2]s}) to `+
			"update a value inside it",
			message, text)
	}
	pstate, template := c.text(a.call.Args[0]), text
	for i := a.i - 1; i > 0; i-- {
		key, ok := ast.Unparen(a.call.Args[i]).(*ast.CallExpr)
		if !ok || c.text(key.Fun) != "Key" {
			if strings.HasPrefix(c.text(a.call.Args[i]), "NilToVal(") {
				continue // leave NilToVal out of the suggestion: an aggregator has its own initial value
			}
			return fmt.Sprintf(`%s; use Compound(%s, M{"*key": %s}) to update a value inside the PState`,
				message, pstate, text)
		}
		for _, k := range slices.Backward(key.Args) {
			template = fmt.Sprintf("M{%s: %s}", c.text(k), template)
		}
	}
	if template == text {
		return fmt.Sprintf("%s; write %s.Into(%s)", message, text, pstate)
	}
	return fmt.Sprintf("%s; write Compound(%s, %s)", message, pstate, template)
}
