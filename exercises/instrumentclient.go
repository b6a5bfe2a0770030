package exercises

import (
	"fmt"
	"go/ast"
	"go/token"
	"slices"
)

// instrumentClient is like instrumentFile, for the hooks that only a brief needs.
func (in *instrumenter) instrumentClient(f *ast.File) (edits []edit) {
	add := func(at token.Pos, text string) { edits = append(edits, edit{in.fset.Position(at).Offset, text}) }
	register := func(id *ast.Ident) string {
		return in.hookCallPrefix("ServerVariable", id) + fmt.Sprintf("%q, &%s)", id.Name, id.Name)
	}
	for _, d := range f.Decls {
		if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv == nil {
			in.calls = append(in.calls, in.hookCallPrefix("Function", fn.Name)+fmt.Sprintf("%q)", fn.Name.Name))
		}
		for _, id := range variablesOf(d, isAnything) {
			in.calls = append(in.calls, register(id))
		}
	}
	for n := range ast.Preorder(f) {
		block, ok := n.(*ast.BlockStmt)
		if startsGoroutine(n) {
			add(n.Pos(), fmt.Sprintf("%s.Goroutine(%q); ", hooksVar, in.fset.Position(n.Pos())))
		} else if ok && slices.ContainsFunc(block.List, returnsClosure) {
			for _, s := range block.List {
				for _, id := range variablesOf(s, isAnything) {
					add(s.End(), "; "+register(id))
				}
			}
		}
	}
	return edits
}

func isAnything(ast.Expr) bool { return true }

// startsGoroutine reports whether n is a go statement, or a statement such as wg.Go(f) or time.AfterFunc(d, f).
func startsGoroutine(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.GoStmt:
		return true
	case *ast.ExprStmt:
		call, ok := n.X.(*ast.CallExpr)
		return ok && len(call.Args) > 0 && slices.Contains([]string{"Go", "AfterFunc"}, lastName(call.Fun))
	}
	return false
}

// returnsClosure reports whether s is a return statement with a function literal, which can keep the variables of its
// block alive.
func returnsClosure(s ast.Stmt) bool {
	if _, ok := s.(*ast.ReturnStmt); !ok {
		return false
	}
	for n := range ast.Preorder(s) {
		if _, ok := n.(*ast.FuncLit); ok {
			return true
		}
	}
	return false
}
