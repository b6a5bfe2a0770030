package interp

import (
	"fmt"
	"go/ast"
	"go/types"
	"strings"
)

// untypedArguments warns of a wrong argument for a binding, HashBy or a navigator's function. These parameters have
// the type any, so Go accepts the call, and the DSL rejects it later without knowing its source text.
func (c *checker) untypedArguments(file *ast.File) (out []Problem) {
	warn := func(e ast.Expr, msg string) {
		if msg != "" {
			at := c.fset.Position(e.Pos())
			out = append(out, Problem{File: at.Filename, Line: at.Line, Col: at.Column, Kind: Type, Message: msg})
		}
	}
	for n := range ast.Preorder(file) {
		call, ok := n.(*ast.CallExpr)
		if !ok || len(call.Args) == 0 {
			continue
		}
		switch name := c.dslName(call); name {
		case "Source", "SourceWith":
			if len(call.Args) > 1 {
				warn(call.Args[1], c.explainNonBinding(name, call.Args[1]))
			}
		case "Out":
			for _, a := range call.Args {
				warn(a, c.explainNonBinding(name, a))
			}
		case "HashBy":
			warn(call.Args[0], c.explainNonField(call.Args[0]))
		case "Term", "View", "Pred":
			warn(call.Args[0], c.explainNonFunction(name, call.Args[0]))
		}
	}
	return out
}

// dslName returns the name of the DSL function or variable that e refers to or calls, or "".
func (c *checker) dslName(e ast.Expr) string {
	if call, ok := e.(*ast.CallExpr); ok {
		e = call.Fun
	}
	if !c.isDSLFunc(e) {
		return ""
	}
	return c.calledObject(e).Name()
}

func (c *checker) explainNonBinding(callee string, e ast.Expr) string {
	switch t := c.info.TypeOf(e); {
	case isDSL(t, "Nav") && c.dslName(e) == "Key":
		return "Key is a navigator, which belongs in a path; to bind fields, write " +
			strings.Replace(c.text(e), "Key(", "Keys(", 1)
	case callee != "Out" && (isDSL(t, "Expr") || isDSL(t, "Stmt") || isDSL(t, "IfStmt") || isDSL(t, "LoopStmt")):
		return callee + ` needs a binding for the record before its first statement; add a variable such as "*record", ` +
			"or Keys(...)"
	}
	return ""
}

// explainNonField explains a navigator, path or binding that is passed to HashBy.
func (c *checker) explainNonField(e ast.Expr) string {
	if t := c.info.TypeOf(e); !isDSL(t, "Nav") && !isSliceOf(t, "Nav") && !isDSL(t, "Binding") {
		return ""
	}
	msg := "HashBy takes the name of a field or a function of the record, not " + c.text(e)
	if call, ok := e.(*ast.CallExpr); ok && len(call.Args) == 1 && strings.HasPrefix(c.text(call.Args[0]), `"`) {
		msg += `; write HashBy("` + strings.TrimLeft(c.text(call.Args[0])[1:], "*") + ")"
	}
	return msg
}

func (c *checker) explainNonFunction(callee string, e ast.Expr) string {
	t := c.info.TypeOf(e)
	isValue := isDSL(t, "Expr")
	if basic, ok := t.(*types.Basic); ok {
		// Any other string may be a function's name in quotes, or a fragment variable.
		isValue = basic.Info()&types.IsString == 0 ||
			c.isVariable(e) && strings.HasPrefix(c.info.Types[e].Value.String(), `"*`)
	}
	switch {
	case isDSL(t, "Nav") && callee == "Pred":
		return fmt.Sprintf("Pred takes a function; to filter by a path, write Selected(%s)", c.text(e))
	case isDSL(t, "Nav"):
		return fmt.Sprintf("%s takes a function, but %s is already a navigator; write %[2]s", callee, c.text(e))
	case isDSL(t, "Expr") && callee == "Pred":
		return "Pred takes a function and its remaining arguments, as in Pred(ops.Gt, 2), not a call; to test a computed " +
			"value, use a path, as in Selected(View(ops.Count), PredGt(2))"
	case isDSL(t, "Expr") && callee == "View":
		return "View takes a function and its remaining arguments, as in View(ops.Plus, 1), not a call"
	case isValue && callee == "Term":
		return fmt.Sprintf("Term applies a function to the current value, as in Term(ops.Plus, 1); to replace the value, "+
			"write TermVal(%s)", c.text(e))
	case isValue && callee == "Pred":
		return fmt.Sprintf("Pred takes a function; to compare with a value, write PredEq(%s)", c.text(e))
	}
	return ""
}
