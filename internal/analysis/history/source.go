package history

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strconv"
	"strings"
)

// source locates the parts of a program that have no position in a journal.
type source struct {
	// declarations has the position at which each depot and PState is declared.
	declarations map[string]string
	// sources has the position of the Source call around each statement.
	sources map[string]string
}

func parse(files map[string][]byte) source {
	s := source{map[string]string{}, map[string]string{}}
	fset := token.NewFileSet()
	position := func(n ast.Node) string { return fset.PositionFor(n.Pos(), false).String() }
	for name, text := range files {
		file, err := parser.ParseFile(fset, name, text, parser.SkipObjectResolution)
		if err != nil {
			continue
		}
		var around *ast.CallExpr
		for n := range ast.Preorder(file) {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				continue
			}
			switch method, name := methodOf(call); {
			case strings.HasPrefix(method, "Declare"):
				s.declarations[name] = position(call)
			case strings.HasPrefix(method, "Source"):
				around = call
			case around != nil && call.End() < around.End():
				s.sources[position(call)] = position(around)
			}
		}
	}
	return s
}

// methodOf returns the method that is called, and its first argument if that is a string literal.
func methodOf(call *ast.CallExpr) (method, name string) {
	selector, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || len(call.Args) == 0 {
		return "", ""
	}
	if literal, ok := call.Args[0].(*ast.BasicLit); ok {
		name, _ = strconv.Unquote(literal.Value) // "" unless it is a string
	}
	return selector.Sel.Name, name
}

// Declaration returns the position at which a depot or PState is declared, or "" if its name is not a literal.
func Declaration(files map[string][]byte, object string) string {
	return parse(files).declarations[object]
}
