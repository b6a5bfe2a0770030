package cliargs

import (
	"go/ast"
	"go/parser"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/interp"
)

// clashesWithDSL reports whether a program declares one of the DSL's names. Go then allows no dot import of the DSL in
// any file of its package.
func clashesWithDSL(declares func(name string) bool) bool {
	return slices.ContainsFunc(interp.DSLNames(), declares)
}

// QualifyDSL adapts a list of Go expressions to a program that cannot have a dot import of the DSL. If the program
// declares List, for example, List{Set{1}} becomes List{rama.Set{1}}. For any other program, and for invalid syntax,
// it returns the text unchanged.
func QualifyDSL(text string, declares func(name string) bool) string {
	const call = "f("
	list, err := parser.ParseExpr(call + text + ")")
	if err != nil || !clashesWithDSL(declares) {
		return text
	}
	dslNames, isMember := interp.DSLNames(), map[ast.Expr]bool{}
	var offsets []int
	for n := range ast.Preorder(list) {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			isMember[n.Sel] = true
		case *ast.KeyValueExpr:
			isMember[n.Key] = true
		case *ast.Field:
			for _, name := range n.Names {
				isMember[name] = true
			}
		case *ast.Ident:
			if slices.Contains(dslNames, n.Name) && !isMember[n] && !declares(n.Name) {
				offsets = append(offsets, int(n.Pos())-1-len(call))
			}
		}
	}
	for _, at := range slices.Backward(offsets) {
		text = text[:at] + "rama." + text[at:]
	}
	return text
}
