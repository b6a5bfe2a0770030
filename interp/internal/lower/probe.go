package lower

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// A Probe reports that a statement is about to run, or reports the values that it has assigned, tested or returned.
// It costs one comparison unless the host is watching.
type Probe struct {
	Stmt ast.Stmt
	// HasValues is false for the probe that precedes the statement. Names has the source text of each value.
	HasValues bool
	Names     []string
}

// probes reports whether a statement gets probes. Dataflow never calls a function that defines a module.
func (f *fun) probes(s ast.Stmt) bool {
	if f.l.cfg.Func == nil || !f.warns(s) || f.sig == nil {
		return false
	}
	for p := range f.sig.Params().Variables() {
		if f.l.dslType(p.Type(), "Setup", true) || f.l.dslType(p.Type(), "Topologies", true) {
			return false
		}
	}
	return true
}

// probe writes a probe. values, if not nil, writes the lines that evaluate its values.
func (f *fun) probe(s ast.Stmt, names []string, values func() []string) {
	if !f.probes(s) {
		return
	}
	n := len(f.l.unit.Probes)
	f.l.unit.Probes = append(f.l.unit.Probes, Probe{s, values != nil, names})
	risky, dirty, checks := f.risky, f.dirty, f.checks
	f.checks = nil
	f.open("if Watching.N != 0 {")
	if values == nil {
		f.p("Reached(%d)", n)
	} else {
		f.open("if %s {", f.temp(fmt.Sprintf("Reached(%d)", n)))
		for _, v := range values() {
			f.p("Saw(%d, %s)", n, f.typed(v, anyType))
		}
		f.shut()
	}
	f.shut()
	f.risky, f.dirty, f.checks = risky, dirty, checks
}

// probeOperands writes a probe for the variables and fields in some expressions.
func (f *fun) probeOperands(s ast.Stmt, exprs ...ast.Expr) {
	if !f.probes(s) {
		return
	}
	var names []string
	var operands []ast.Expr
	for _, e := range exprs {
		ast.Inspect(e, func(n ast.Node) bool {
			x, ok := n.(ast.Expr)
			if _, isFunc := n.(*ast.FuncLit); isFunc || !ok || !f.isReadable(x) {
				return !isFunc
			}
			_, isFunc := f.typ(x).Underlying().(*types.Signature)
			if name := types.ExprString(x); !isFunc && f.info.Types[x].Value == nil && !slices.Contains(names, name) {
				names, operands = append(names, name), append(operands, x)
			}
			return false
		})
	}
	f.probe(s, names, func() (values []string) {
		for _, x := range operands {
			values = append(values, f.atom(f.alone(func() val { return f.expr(x) })))
		}
		return values
	})
}

// isReadable reports whether an expression can be evaluated again without an effect and without a panic.
func (f *fun) isReadable(e ast.Expr) bool {
	if f.info.Types[e].Value != nil {
		return true
	}
	switch e := e.(type) {
	case *ast.Ident:
		v, ok := f.info.ObjectOf(e).(*types.Var)
		return ok && (f.vars[v] != nil || v.Parent() == f.pkg.Types.Scope())
	case *ast.SelectorExpr:
		if !f.isReadable(e.X) {
			return false
		}
		field, _, indirect := types.LookupFieldOrMethod(f.typ(e.X), false, f.pkg.Types, e.Sel.Name)
		_, isField := field.(*types.Var)
		return isField && !indirect
	case *ast.IndexExpr:
		_, isMap := f.typ(e.X).Underlying().(*types.Map)
		return isMap && f.isReadable(e.X) && f.isReadable(e.Index)
	case *ast.CallExpr:
		return f.info.Uses[funcIdent(e)] == types.Universe.Lookup("len") && f.isReadable(e.Args[0])
	}
	return false
}

// probeResults follows a statement with a probe for the variables that it may have changed.
func (f *fun) probeResults(s ast.Stmt) {
	switch s := s.(type) {
	case *ast.AssignStmt:
		f.probeOperands(s, s.Lhs...)
	case *ast.IncDecStmt:
		f.probeOperands(s, s.X)
	case *ast.ExprStmt:
		if call, ok := s.X.(*ast.CallExpr); ok && f.info.Uses[funcIdent(call)] != types.Universe.Lookup("panic") {
			f.probeOperands(s, call)
		}
	case *ast.DeclStmt:
		if d := s.Decl.(*ast.GenDecl); d.Tok == token.VAR {
			var names []ast.Expr
			for _, spec := range d.Specs {
				for _, id := range spec.(*ast.ValueSpec).Names {
					names = append(names, id)
				}
			}
			f.probeOperands(s, names...)
		}
	}
}

func funcIdent(call *ast.CallExpr) *ast.Ident {
	id, _ := call.Fun.(*ast.Ident)
	return id
}

// probeReturn writes the probe for the results of a return statement. It also reports each path that the program
// returns, because a path has no position of its own.
func (f *fun) probeReturn(s *ast.ReturnStmt, values []string) {
	var shown []string
	for i, v := range values {
		t := f.sig.Results().At(i).Type()
		if list, ok := t.Underlying().(*types.Slice); ok && f.probes(s) && f.l.dslType(list.Elem(), "Nav", false) {
			f.p("ReturnsPath(%s, %s)", quote(f.l.where(s)), f.typed(v, anyType))
		}
		if _, isFunc := t.Underlying().(*types.Signature); !isFunc {
			shown = append(shown, v)
		}
	}
	f.probe(s, nil, func() []string { return shown })
}
