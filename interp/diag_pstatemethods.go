package interp

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"
)

// pstateStatements maps the methods of a test PState to their equivalents in dataflow.
var pstateStatements = map[string]string{
	"Transform": `LocalTransform("$$pstate", ...)`,
	"Select":    `LocalSelect("$$pstate", ...).Out("*value")`,
	"SelectOne": `LocalSelect("$$pstate", ...).Out("*value")`,
}

// explainPStateMethod explains an error at pos if it concerns a call such as lists.Transform(...)
// or lists.LocalTransform(...) in a dataflow statement. For other errors, it returns "".
func (c *checker) explainPStateMethod(pos token.Pos) string {
	inStatement := false
	for _, n := range c.around(pos) {
		if _, isGoCode := n.(*ast.FuncLit); isGoCode {
			inStatement = false
		} else if a, ok := c.argumentAt(n.Pos()); ok && isDSL(a.want, "Stmt") {
			inStatement = true
		}
		method, ok := n.(*ast.SelectorExpr)
		if !ok || !inStatement {
			continue
		}
		statement := pstateStatements[strings.TrimPrefix(method.Sel.Name, "Local")]
		isAtMethod := pos == method.Pos() || pos == method.Sel.Pos()
		if statement != "" && isAtMethod && c.mayMeanPState(method) {
			return fmt.Sprintf("%s cannot be used in dataflow, where a statement takes the "+
				"PState's name and then the path; write %s", c.text(method), statement)
		}
	}
	return ""
}

// mayMeanPState reports whether the receiver of a method is a PState, a string or an undeclared
// name. It rejects the program's own types, and the package in rama.Select.
func (c *checker) mayMeanPState(method *ast.SelectorExpr) bool {
	if t := c.info.Types[method.X].Type; t != nil {
		isString := types.Default(t) == types.Typ[types.String]
		return isString || isDSL(t, "TestPState") || isDSL(t, "PState")
	}
	name, isName := method.X.(*ast.Ident)
	_, isImported := c.calledObject(method.X).(*types.PkgName)
	return isName && !isImported && packageNamed(name.Name, method.Sel.Name) != DSL
}
