package interp

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/goversion"
)

// This file rejects the features of Go 1.27 and later. It finds them in the syntax tree, because go/types accepts,
// rejects or misdescribes each one depending on the Go version that built the interpreter.

func needsNewerGo(feature, advice string) string {
	return fmt.Sprintf("%s requires Go 1.27, but workshop programs are written in Go %s; %s",
		feature, strings.TrimPrefix(goversion.Language, "go"), advice)
}

// parseFile parses a file. Go 1.28 accepts a literal without a type as any operand, and so takes the body of
// "if x == {" for one. parseFile reports the error of earlier versions there.
func (c *checker) parseFile(f File) (*ast.File, scanner.ErrorList) {
	file, err := parser.ParseFile(c.fset, f.Name, f.Text, parser.SkipObjectResolution)
	list, _ := errors.AsType[scanner.ErrorList](err) // text in memory causes no other errors
	ast.PreorderStack(file, nil, func(n ast.Node, stack []ast.Node) bool {
		if literal, ok := n.(*ast.CompositeLit); ok && literal.Type == nil {
			switch stack[len(stack)-1].(type) {
			case *ast.CompositeLit, *ast.KeyValueExpr:
			default:
				list.Add(c.fset.Position(n.Pos()), "expected operand, found '{'")
			}
		}
		return true
	})
	list.Sort()
	return file, list
}

// forgetInvalid removes the expressions that failed to type-check, which go/types records since Go 1.28. Advice relies
// on such an expression having no type.
func (c *checker) forgetInvalid() {
	maps.DeleteFunc(c.info.Types, func(_ ast.Expr, v types.TypeAndValue) bool {
		return v == types.TypeAndValue{Type: types.Typ[types.Invalid]}
	})
}

// rejectGenericMethods reports each method that has type parameters, and returns whether there was one. The parser of
// Go 1.26 omits those parameters from the tree, so they are found in the text.
func (c *checker) rejectGenericMethods(file *ast.File, text []byte) (found bool) {
	for _, d := range file.Decls {
		f, ok := d.(*ast.FuncDecl)
		if !ok || f.Recv == nil || f.Type.Params == nil || f.Type.Params.Opening <= f.Name.End() {
			continue
		}
		between := text[c.inFile(f.Name.End()).Offset:c.inFile(f.Type.Params.Opening).Offset]
		if f.Type.TypeParams != nil || strings.HasPrefix(strings.TrimSpace(string(between)), "[") {
			c.add(f.Name.End(), Syntax, needsNewerGo("a generic method", "use a generic function instead"))
			found = true
		}
	}
	return found
}

// rejectNewerExpressions reports the expressions that need a newer Go, in place of the type checker's errors for them.
func (c *checker) rejectNewerExpressions(file *ast.File) {
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.CompositeLit:
			for _, x := range n.Elts {
				if pair, ok := x.(*ast.KeyValueExpr); ok {
					c.rejectPromotedField(n, pair.Key)
					x = pair.Value
				}
				c.rejectInference(x, elementType(c.info.TypeOf(n)))
			}
		case *ast.SendStmt:
			c.rejectInference(n.Value, elementType(c.info.TypeOf(n.Chan)))
		case *ast.CallExpr:
			if to := c.info.Types[n.Fun]; to.IsType() && len(n.Args) == 1 {
				c.rejectInference(n.Args[0], to.Type)
			}
		}
	}
}

// elementType returns the type of the elements of t, or nil if it has none.
func elementType(t types.Type) types.Type {
	if t != nil {
		if container, ok := t.Underlying().(interface{ Elem() types.Type }); ok {
			return container.Elem()
		}
	}
	return nil
}

func (c *checker) rejectPromotedField(literal *ast.CompositeLit, key ast.Expr) {
	name, ok := key.(*ast.Ident)
	t := c.info.TypeOf(literal)
	if !ok || t == nil {
		return
	}
	member, path, _ := types.LookupFieldOrMethod(t, false, c.pkg, name.Name)
	if _, isField := member.(*types.Var); isField && len(path) > 1 {
		c.replaceError(key.Pos(), needsNewerGo("setting the promoted field "+name.Name+" in a struct literal",
			"set it in a nested literal of the embedded struct"))
	}
}

// rejectInference rejects x if it is a generic function without type arguments. target is the type that x is assigned
// to, if known. No version of Go infers type arguments from an interface.
func (c *checker) rejectInference(x ast.Expr, target types.Type) {
	name, _ := ast.Unparen(x).(*ast.Ident)
	if qualified, ok := ast.Unparen(x).(*ast.SelectorExpr); ok {
		name = qualified.Sel
	}
	f, ok := c.info.Uses[name].(*types.Func)
	if ok && f.Signature().TypeParams().Len() > 0 && (target == nil || !types.IsInterface(target)) {
		c.replaceError(x.Pos(), needsNewerGo("inferring the type arguments of "+name.Name+" here",
			"write them in brackets after the name"))
	}
}

func (c *checker) replaceError(pos token.Pos, message string) {
	c.raw = slices.DeleteFunc(c.raw, func(e types.Error) bool { return e.Pos == pos })
	c.raw = append(c.raw, types.Error{Fset: c.fset, Pos: pos, Msg: message})
}
