package interp

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// Go's operators cannot be applied to dataflow variables, because Go sees only their names, such as "*n". This file
// suggests the equivalent operations of package ops.

// operations maps Go operators to dataflow operations.
var operations = map[token.Token]string{
	token.ADD: "ops.Plus", token.SUB: "ops.Minus", token.MUL: "ops.Times", token.QUO: "ops.Div", token.REM: "ops.Mod",
	token.EQL: "ops.Eq", token.NEQ: "ops.NotEq", token.LSS: "ops.Lt", token.LEQ: "ops.Le", token.GTR: "ops.Gt",
	token.GEQ: "ops.Ge", token.LAND: "And", token.LOR: "Or", token.NOT: "ops.Not",
}

const evaluatedOnce = "Go evaluates this only once, when the dataflow is defined. At that point, dataflow variables " +
	"have no values; write "

// isDataflowValue reports whether x is a dataflow variable or a dataflow expression.
func (c *checker) isDataflowValue(x ast.Expr) bool {
	t := c.info.TypeOf(x)
	return c.isVariable(x) || t != nil && isDSL(t, "Expr")
}

// isFloat reports whether x is a floating-point Go expression.
func (c *checker) isFloat(x ast.Expr) bool {
	if lit, ok := ast.Unparen(x).(*ast.BasicLit); ok {
		return lit.Kind == token.FLOAT
	}
	t := c.info.TypeOf(x)
	if t == nil {
		return false
	}
	b, ok := t.Underlying().(*types.Basic)
	return ok && b.Info()&types.IsFloat != 0
}

// explainOperator returns the error message for code such as "*n" + 1, which applies a Go operator to a dataflow value.
// It returns "" if neither operand is a dataflow value.
func (c *checker) explainOperator(n *ast.BinaryExpr) string {
	op := operations[n.Op]
	if op == "" || !c.isDataflowValue(n.X) && !c.isDataflowValue(n.Y) {
		return ""
	}
	rest := ""
	// Suggest integer division if neither operand is a float, because 7/2 is 3 in Go.
	if n.Op == token.QUO && !c.isFloat(n.X) && !c.isFloat(n.Y) {
		op, rest = "ops.Quot", " for integer division, or use ops.Div to keep the fraction"
	}
	return fmt.Sprintf("%s: %s%s(%s, %s)%s", c.text(n), evaluatedOnce, op, c.text(n.X), c.text(n.Y), rest)
}

// calculated() explains the type error that occurs when a Go operator or if statement is applied to a dataflow value,
// as in "*n" + 1. It returns "" for other errors.
func (c *checker) calculated(e types.Error) string {
	nodes := c.around(e.Pos)
	slices.Reverse(nodes)
	for _, n := range nodes {
		switch n := n.(type) {
		case *ast.BinaryExpr:
			if msg := c.explainOperator(n); msg != "" {
				return msg
			}
		case *ast.UnaryExpr:
			if op := operations[n.Op]; op != "" && c.isDataflowValue(n.X) {
				return fmt.Sprintf("%s: %s%s(%s)", c.text(n), evaluatedOnce, op, c.text(n.X))
			}
		case *ast.IfStmt:
			if n.Cond.Pos() == e.Pos && c.isDataflowValue(n.Cond) {
				return fmt.Sprintf("if %s: %sIf(%s, ...) as a dataflow statement",
					c.text(n.Cond), evaluatedOnce, c.text(n.Cond))
			}
		}
	}
	return ""
}
