package interp

import (
	"fmt"
	"go/ast"
	"go/types"
	"strconv"
	"strings"
)

// quotedParameters warns of Key("user") or Key("*user") in a function that never uses its parameter user.
func (c *checker) quotedParameters(file *ast.File) (out []Problem) {
	for _, d := range file.Decls {
		fn, ok := d.(*ast.FuncDecl)
		if !ok || fn.Body == nil {
			continue
		}
		unused := map[string]bool{}
		for _, field := range fn.Type.Params.List {
			for _, name := range field.Names {
				unused[name.Name] = true
			}
		}
		var literals []*ast.BasicLit
		for n := range ast.Preorder(fn.Body) {
			switch n := n.(type) {
			case *ast.Ident:
				delete(unused, n.Name)
			case *ast.CallExpr:
				for _, a := range n.Args {
					if lit, ok := a.(*ast.BasicLit); ok && isDSL(types.Unalias(c.info.TypeOf(n)), "Nav") {
						literals = append(literals, lit)
					}
				}
			}
		}
		for _, lit := range literals {
			text, _ := strconv.Unquote(lit.Value)
			if name, variable := strings.CutPrefix(text, "*"); unused[name] {
				kind, fix := "literal string", "omit the quotes"
				if variable {
					kind, fix = "dataflow variable", "write "+name
				}
				at := c.fset.Position(lit.Pos())
				out = append(out, Problem{File: at.Filename, Line: at.Line, Col: at.Column, Kind: Type, Message: fmt.Sprintf(
					"%s is a %s, and the parameter %s is never used; to pass its value, %s", lit.Value, kind, name, fix)})
			}
		}
	}
	return out
}
