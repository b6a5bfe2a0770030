package interp

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// This file finds the learner's declarations from which an invalid expression in a grader gets its types.

// declarationsAt returns the learner's declarations that take part in the type error at pos. For Double(u.Age), these
// are Double and Age, because a change to either can cause the error.
func (c *checker) declarationsAt(pos token.Pos) []types.Object {
	nodes := c.around(pos)
	if len(nodes) < 2 {
		return nil
	}
	i := len(nodes) - 1
	if s, ok := nodes[i-1].(*ast.SelectorExpr); ok && pos == s.Sel.Pos() { // a field or method is missing
		return c.origins(s)
	}
	for extendsOperand(nodes[i-1], pos) {
		i--
	}
	operand := nodes[i]
	if literal, ok := operand.(*ast.CompositeLit); ok && pos == literal.Rbrace { // values are missing
		return c.ownType(literal)
	}
	if call, ok := operand.(*ast.CallExpr); ok && pos == call.Rparen { // arguments are missing
		return c.origins(call)
	}
	var found []types.Object
	for _, o := range slices.Concat(c.expecting(nodes[:i], operand), c.origins(operand)) {
		if !slices.Contains(found, o) {
			found = append(found, o)
		}
	}
	if e, ok := operand.(ast.Expr); ok && len(found) == 0 { // the type may lack a method, or not be comparable
		return c.ownType(e)
	}
	return found
}

// extendsOperand reports whether an error at pos can be about all of n, and not only about its child at pos.
func extendsOperand(n ast.Node, pos token.Pos) bool {
	switch n := n.(type) {
	case *ast.BinaryExpr:
		return n.Op != token.LAND && n.Op != token.LOR
	case *ast.KeyValueExpr:
		return false
	}
	_, isExpr := n.(ast.Expr)
	return isExpr && n.Pos() == pos
}

// expecting returns the learner's declarations that determine which type an operand must have. outer has the nodes
// around it.
func (c *checker) expecting(outer []ast.Node, operand ast.Node) []types.Object {
	switch n := outer[len(outer)-1].(type) {
	case *ast.KeyValueExpr:
		if field := c.origins(n.Key); field != nil {
			return field
		}
		return c.ownType(outer[len(outer)-2].(ast.Expr))
	case *ast.CompositeLit:
		own, i := c.ownType(n), slices.Index(n.Elts, operand.(ast.Expr))
		if own != nil && i >= 0 {
			if s, ok := own[0].Type().Underlying().(*types.Struct); ok && s.NumFields() == len(n.Elts) {
				return c.ifOwn(s.Field(i))
			}
		}
		return own
	case *ast.CallExpr, *ast.IndexExpr, *ast.AssignStmt, *ast.ValueSpec, *ast.RangeStmt:
		return c.origins(n)
	}
	return nil
}

// origins returns the learner's declarations that determine the type of an expression, or the types in a statement.
func (c *checker) origins(n ast.Node) (found []types.Object) {
	var parts []ast.Expr
	switch n := n.(type) {
	case *ast.Ident:
		o := c.info.Uses[n]
		v, isVar := o.(*types.Var)
		if isVar && v.Pkg() == c.pkg && v.Kind() == types.LocalVar { // as in n := Double(2)
			if around := c.around(v.Pos()); len(around) > 1 {
				return c.origins(around[len(around)-2])
			}
		}
		return c.ifOwn(o)
	case *ast.SelectorExpr:
		if c.info.Uses[n.Sel] != nil {
			return c.origins(n.Sel)
		}
		if lacking := c.ownType(n.X); lacking != nil {
			return lacking
		}
		parts = []ast.Expr{n.X}
	case *ast.CallExpr:
		parts = []ast.Expr{n.Fun}
	case *ast.IndexExpr:
		parts = []ast.Expr{n.X}
	case *ast.TypeAssertExpr:
		parts = []ast.Expr{n.X}
	case *ast.UnaryExpr:
		parts = []ast.Expr{n.X}
	case *ast.ParenExpr:
		parts = []ast.Expr{n.X}
	case *ast.BinaryExpr:
		parts = []ast.Expr{n.X, n.Y}
	case *ast.RangeStmt:
		parts = []ast.Expr{n.X}
	case *ast.AssignStmt:
		parts = n.Rhs
		if n.Tok != token.DEFINE {
			parts = slices.Concat(n.Lhs, n.Rhs)
		}
	case *ast.ValueSpec:
		parts = append([]ast.Expr{n.Type}, n.Values...)
	}
	for _, part := range parts {
		found = append(found, c.origins(part)...)
	}
	return found
}

// ownType returns the type of e, or the type to which e points, if the learner declares it.
func (c *checker) ownType(e ast.Expr) []types.Object {
	t := c.info.TypeOf(e)
	if p, ok := t.(*types.Pointer); ok {
		t = p.Elem()
	}
	if named, ok := t.(interface{ Obj() *types.TypeName }); ok {
		return c.ifOwn(named.Obj())
	}
	return nil
}

func (c *checker) ifOwn(o types.Object) []types.Object {
	if o == nil || o.Pkg() != c.pkg || !c.isOwn(o.Pos()) {
		return nil
	}
	return []types.Object{o}
}
