package lower

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/internal/golines"
)

// operands are the values that a probe reports.
type operands struct {
	all []*golines.Operand
	// variables write and return the arguments of Saw.
	variables []func() string
}

// operandsIn finds the variables, fields and elements in some expressions, of which any may be nil.
func (f *fun) operandsIn(kind golines.Kind, exprs []ast.Expr) (found operands) {
	// A condition's operands are read in advance, so a call in the condition could change them before they are used.
	var effect *ast.CallExpr
	if kind == golines.Tested {
		effect = f.firstEffect(exprs)
	}
	visit := func(n ast.Node) bool {
		x, isExpr := n.(ast.Expr)
		if _, isFunc := n.(*ast.FuncLit); isFunc || !isExpr || f.info.Types[x].Value != nil {
			return false
		}
		o, variables := f.operandOf(x)
		if o == nil {
			return true
		}
		o.Name = types.ExprString(x)
		isKnown := slices.ContainsFunc(found.all, func(other *golines.Operand) bool { return other.Name == o.Name })
		mayChange := effect != nil && !isReadBefore(x, effect, exprs) && !f.isPrivate(x)
		if !isKnown && !mayChange && isShownType(f.typ(x)) {
			found.all, found.variables = append(found.all, o), append(found.variables, variables...)
		}
		return false
	}
	for _, e := range exprs {
		if e != nil {
			ast.Inspect(e, visit)
		}
	}
	return found
}

// firstEffect returns the first call in some expressions that could assign a variable, or nil.
func (f *fun) firstEffect(exprs []ast.Expr) (first *ast.CallExpr) {
	for _, e := range exprs {
		for n := range ast.Preorder(e) {
			call, ok := n.(*ast.CallExpr)
			hasEffect := ok && !f.info.Types[call.Fun].IsType() && !f.callsBuiltin(call, "len")
			if hasEffect && (first == nil || call.End() < first.End()) {
				first = call
			}
		}
	}
	return first
}

// isReadBefore reports whether x is an argument of a call, or precedes it across a && or ||. Go does not order other
// operands and calls.
func isReadBefore(x ast.Expr, call *ast.CallExpr, exprs []ast.Expr) bool {
	isIn := func(n, outer ast.Node) bool { return outer.Pos() <= n.Pos() && n.End() <= outer.End() }
	for _, e := range exprs {
		for n := range ast.Preorder(e) {
			b, ok := n.(*ast.BinaryExpr)
			if ok && (b.Op == token.LAND || b.Op == token.LOR) && isIn(x, b.X) && isIn(call, b.Y) {
				return true
			}
		}
	}
	return isIn(x, call)
}

// targetsAfter returns the expressions that show the effect of an assignment. If a target may denote another place
// afterward, as a[i] does in "a[i], i = 9, i+1", its variable replaces it.
func (f *fun) targetsAfter(targets, values []ast.Expr) (shown []ast.Expr) {
	assigned, changed := map[string]bool{}, map[string]bool{}
	for _, t := range targets {
		assigned[types.ExprString(t)], changed[types.ExprString(variableOf(t))] = true, true
	}
	hasEffect := f.firstEffect(values) != nil
	indexMoves := func(index ast.Expr) bool {
		for n := range ast.Preorder(index) {
			if id, ok := n.(*ast.Ident); ok && changed[id.Name] {
				return true
			}
		}
		return hasEffect && f.info.Types[index].Value == nil && !f.isPrivate(index)
	}
	for _, t := range targets {
		for part := t; baseOf(part) != nil; part = baseOf(part) {
			element, isElement := part.(*ast.IndexExpr)
			if assigned[types.ExprString(baseOf(part))] || isElement && indexMoves(element.Index) {
				t = variableOf(t)
			}
		}
		shown = append(shown, t)
	}
	return shown
}

// baseOf returns x for x.f and x[i], and otherwise nil.
func baseOf(e ast.Expr) ast.Expr {
	switch e := e.(type) {
	case *ast.SelectorExpr:
		return e.X
	case *ast.IndexExpr:
		return e.X
	}
	return nil
}

func variableOf(e ast.Expr) ast.Expr {
	for baseOf(e) != nil {
		e = baseOf(e)
	}
	return e
}

// isPrivate reports whether an expression is a scalar that no other function can change.
func (f *fun) isPrivate(e ast.Expr) bool {
	if _, isScalar := f.typ(e).Underlying().(*types.Basic); !isScalar {
		return false
	}
	for {
		s, ok := e.(*ast.SelectorExpr)
		if !ok {
			break
		}
		if _, _, indirect := types.LookupFieldOrMethod(f.typ(s.X), false, f.pkg.Types, s.Sel.Name); indirect {
			return false
		}
		e = s.X
	}
	id, _ := e.(*ast.Ident)
	v, _ := f.info.Uses[id].(*types.Var)
	return f.vars[v] != nil && !f.vars[v].boxed
}

// operandOf returns nil unless an expression can be read without running any code.
func (f *fun) operandOf(e ast.Expr) (_ *golines.Operand, variables []func() string) {
	if f.info.Types[e].Value != nil || f.isVariable(e) {
		read := func() string { return f.atom(f.alone(func() val { return f.expr(e) })) }
		return &golines.Operand{}, []func() string{read}
	}
	var o golines.Operand
	switch e := e.(type) {
	case *ast.SelectorExpr:
		if field, ok := f.info.Uses[e.Sel].(*types.Var); ok && field.IsField() {
			o.Field = field.Name()
			o.Of, variables = f.operandOf(e.X)
		}
	case *ast.IndexExpr:
		index, more := f.operandOf(e.Index)
		if index != nil && !convertsKey(f.typ(e.X), f.typ(e.Index)) {
			o.Of, variables = f.operandOf(e.X)
			o.Index, variables = index, append(variables, more...)
		}
	case *ast.CallExpr:
		if f.callsBuiltin(e, "len") {
			o.Of, variables = f.operandOf(e.Args[0])
		}
	}
	if o.Of == nil {
		return nil, nil
	}
	return &o, variables
}

// convertsKey reports whether a lookup converts its key to an interface in a way that can change its representation.
func convertsKey(collection, key types.Type) bool {
	m, isMap := collection.Underlying().(*types.Map)
	_, isBasic := key.(*types.Basic)
	return isMap && !isBasic && !types.Identical(m.Key(), key)
}

func (f *fun) isVariable(e ast.Expr) bool {
	id, _ := e.(*ast.Ident)
	v, ok := f.info.ObjectOf(id).(*types.Var)
	return ok && (f.vars[v] != nil || v.Parent() == f.pkg.Types.Scope()) && isShownType(f.typ(e))
}

// maxOperandBytes excludes large arrays, which a probe would have to copy.
const maxOperandBytes = 4 << 10

func isShownType(t types.Type) bool {
	switch t.Underlying().(type) {
	case *types.Signature:
		return false
	case *types.Struct, *types.Array:
		return types.SizesFor("gc", "amd64").Sizeof(t) <= maxOperandBytes
	}
	return true
}

func (f *fun) callsBuiltin(e ast.Expr, name string) bool {
	call, ok := e.(*ast.CallExpr)
	if !ok {
		return false
	}
	id, _ := call.Fun.(*ast.Ident)
	return f.info.Uses[id] == types.Universe.Lookup(name)
}
