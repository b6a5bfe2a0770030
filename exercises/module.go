package exercises

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
)

// Module returns the name of the module that a cluster exercise is about: the one that its task names, or else the
// first in the learner's file. It returns "" if there is none.
func (e *Exercise) Module(file string) string {
	if e.module != "" {
		return e.module
	}
	f, _ := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution) // grading reports errors
	if f == nil {
		return ""
	}
	for n := range ast.Preorder(f) {
		if call, ok := n.(*ast.CallExpr); ok && strings.TrimPrefix(types.ExprString(call.Fun), "rama.") == "Module" {
			return stringArg(call, 0)
		}
	}
	return ""
}
