package interp

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// once reports Go code that mistakes a dataflow variable's name for its value. For example, strings.ToUpper("*name")
// just returns "*NAME", because it runs only once, when the dataflow is defined.
func (c *checker) once(files []*ast.File) {
	for _, f := range files {
		if !c.importedAt(f.Pos(), DSL) {
			continue
		}
		ast.Inspect(f, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.BinaryExpr:
				// Detect a Go comparison of dataflow variables, such as "*a" < "*b". Go sees two string constants, so
				// the result is a boolean constant.
				if v := c.info.Types[n]; v.Value != nil && types.Identical(types.Default(v.Type), types.Typ[types.Bool]) {
					if msg := c.explainOperator(n); msg != "" {
						c.add(n.Pos(), Type, msg)
						return false
					}
				}
			case *ast.CallExpr:
				if !isDSL(c.info.TypeOf(n), "") && !c.isDSLFunc(n.Fun) {
					break
				}
				for _, a := range n.Args {
					if call, ok := ast.Unparen(a).(*ast.CallExpr); ok && c.isCallOnVariableName(call) {
						instead, _ := c.called(call)
						c.add(call.Pos(), Type, fmt.Sprintf("Go calls %s only once, when the dataflow is defined, so the function "+
							"receives the variable's name instead of its value; to call the function each time the dataflow runs, write "+
							"%s", c.text(call.Fun), instead))
					}
				}
			}
			return true
		})
	}
}

// isDSLFunc reports whether a function belongs to one of the DSL's packages.
func (c *checker) isDSLFunc(fun ast.Expr) bool {
	o := c.calledObject(fun)
	return o != nil && o.Pkg() != nil && strings.HasPrefix(o.Pkg().Path(), DSL)
}

func (c *checker) calledObject(fun ast.Expr) types.Object {
	switch f := ast.Unparen(fun).(type) {
	case *ast.Ident:
		return c.info.Uses[f]
	case *ast.SelectorExpr:
		return c.info.Uses[f.Sel]
	}
	return nil
}

// isCallOnVariableName detects a mistake such as strings.ToUpper("*name"), which operates on a dataflow variable's name
// instead of its value. It ignores calls of the DSL and of the program's own functions. It also ignores calls with a
// non-constant argument, such as fmt.Sprint("*v", i), because they are probably intentional.
func (c *checker) isCallOnVariableName(call *ast.CallExpr) bool {
	o, ok := c.calledObject(call.Fun).(*types.Func)
	if !ok || o.Pkg() == nil || o.Pkg() == c.pkg || strings.HasPrefix(o.Pkg().Path(), DSL) {
		return false
	}
	return slices.ContainsFunc(call.Args, c.isVariable) &&
		!slices.ContainsFunc(call.Args, func(a ast.Expr) bool { return c.info.Types[a].Value == nil })
}

// dataflowTypes lists the DSL types that dataflow is built from.
var dataflowTypes = []string{"Expr", "Stmt", "IfStmt", "LoopStmt", "Nav"}

// idle() returns a warning for each DSL call whose result is discarded. Such a call builds a dataflow statement that
// never runs.
func (c *checker) idle(files []*ast.File) (out []Problem) {
	for _, f := range files {
		ast.Inspect(f, func(n ast.Node) bool {
			stmt, ok := n.(*ast.ExprStmt)
			if !ok {
				return true
			}
			call, ok := ast.Unparen(stmt.X).(*ast.CallExpr)
			t := c.info.TypeOf(stmt.X)
			isDataflow := t != nil &&
				slices.ContainsFunc(dataflowTypes, func(name string) bool { return isDSL(t, name) })
			if ok && isDataflow && c.isDSLFunc(call.Fun) {
				at := c.fset.Position(stmt.Pos())
				out = append(out, Problem{File: at.Filename, Line: at.Line, Col: at.Column, Kind: Type, Message: fmt.Sprintf(
					"%s has no effect here: it builds a dataflow statement that is never used; to run the statement in a topology, "+
						"pass it as an argument to Source", c.text(call.Fun))})
			}
			return true
		})
	}
	return out
}
