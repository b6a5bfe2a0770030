package fast

import (
	"go/ast"
	"go/token"
	"reflect"

	"github.com/ramaworkshop/ramaworkshop/interp/internal/host"
)

// loop holds the labels that a loop's continue and break statements jump to.
type loop struct{ next, exit *label }

func (c *compiler) emit(do step) { c.fn.code = append(c.fn.code, instruction{stmt: do}) }

// emitJump emits "if !cond { goto target }". If cond is nil, the jump is unconditional.
func (c *compiler) emitJump(target *label, cond func(*frame) int64) {
	c.fn.code = append(c.fn.code, instruction{cond: cond, target: target})
}

// bindLabel makes a label point to the next instruction that is emitted.
func (c *compiler) bindLabel(l *label) { l.pc = len(c.fn.code) }

func (c *compiler) label(id *ast.Ident) *label {
	if c.labels[id.Name] == nil {
		c.labels[id.Name] = &label{}
	}
	return c.labels[id.Name]
}

func (c *compiler) store(to, x expr) {
	require(to.set != nil)
	c.emit(to.set(c.coerce(x, to.typ)))
}

func (c *compiler) stmts(list []ast.Stmt) {
	afterProbes := &label{} // one test skips all adjacent probes
	for _, s := range list {
		body := probeBody(s)
		if body == nil {
			c.stmt(s)
			afterProbes = &label{}
			continue
		}
		cell := c.Values["Watching"].Addr().Interface().(*host.Cell)
		c.fn.code = append(c.fn.code, instruction{flag: &cell.N, target: afterProbes})
		c.stmt(body)
		c.bindLabel(afterProbes)
	}
}

// probeBody returns the body of "if Watching.N != 0", and nil for any other statement.
func probeBody(s ast.Stmt) *ast.BlockStmt {
	if test, ok := s.(*ast.IfStmt); ok {
		if cond, ok := test.Cond.(*ast.BinaryExpr); ok {
			if flag, ok := cond.X.(*ast.SelectorExpr); ok && isName(flag.X, "Watching") {
				return test.Body
			}
		}
	}
	return nil
}

func (c *compiler) stmt(s ast.Stmt) {
	switch s := s.(type) {
	case nil:
	case *ast.BlockStmt:
		c.stmts(s.List)
	case *ast.ExprStmt:
		do, results := c.call(requireType[*ast.CallExpr](s.X))
		if do == nil {
			do = c.variable(results[0].typ).set(results[0])
		}
		c.emit(do)
	case *ast.DeclStmt:
		c.varSpec(requireType[*ast.ValueSpec](requireType[*ast.GenDecl](s.Decl).Specs[0]))
	case *ast.AssignStmt:
		c.assignStmt(s)
	case *ast.IncDecStmt:
		c.increment(c.expr(s.X), s.Tok)
	case *ast.IfStmt:
		c.stmt(s.Init)
		c.emitIf(c.expr(s.Cond), func() { c.stmt(s.Body) }, func() { c.stmt(s.Else) })
	case *ast.ForStmt:
		c.stmt(s.Init)
		cond := constant(reflect.ValueOf(true))
		if s.Cond != nil {
			cond = c.expr(s.Cond)
		}
		c.emitLoop(cond, func() { c.stmt(s.Body) }, func() { c.stmt(s.Post) })
	case *ast.RangeStmt:
		c.rangeStmt(s)
	case *ast.LabeledStmt:
		c.bindLabel(c.label(s.Label))
		c.stmt(s.Stmt)
	case *ast.BranchStmt:
		c.branch(s)
	case *ast.ReturnStmt:
		require(len(s.Results) == len(c.fn.results))
		for i, e := range s.Results {
			c.store(c.fn.results[i], c.expr(e))
		}
		c.emitJump(c.end, nil)
	default:
		panic(unsupported{})
	}
}

func (c *compiler) varSpec(s *ast.ValueSpec) {
	require(len(s.Names) == 1)
	v := c.declare(s.Names[0], c.typ(s.Type))
	if len(s.Values) == 0 {
		c.store(v, constant(reflect.Zero(v.typ)))
	} else {
		c.store(v, c.expr(s.Values[0]))
	}
}

func (c *compiler) assignStmt(s *ast.AssignStmt) {
	require(len(s.Rhs) == 1 && (s.Tok == token.DEFINE || s.Tok == token.ASSIGN))
	if isName(s.Lhs[0], "Pos") {
		cell, mark := c.Host.Cell, requireType[host.Cell](c.expr(s.Rhs[0]).constVal.Interface())
		c.emit(func(*frame) { *cell = mark })
		return
	}
	values := c.values(s.Rhs[0], len(s.Lhs))
	require(len(values) == len(s.Lhs))
	for i, lhs := range s.Lhs {
		c.assign(lhs, s.Tok, values[i])
	}
}

// assign compiles lhs = x or lhs := x. It does nothing if lhs is nil, as when a range statement omits its key or value.
func (c *compiler) assign(lhs ast.Expr, tok token.Token, x expr) {
	switch {
	case lhs == nil:
	case isName(lhs, "_"):
		c.store(c.variable(x.typ), x)
	case tok == token.DEFINE:
		c.store(c.declare(requireType[*ast.Ident](lhs), x.typ), x)
	default:
		c.store(c.expr(lhs), x)
	}
}

// values compiles e, the right side of an assignment to n variables, and returns one expression per variable. For "v,
// ok := m[k]", it returns the map element and whether the element was found.
func (c *compiler) values(e ast.Expr, n int) []expr {
	if call, ok := e.(*ast.CallExpr); ok {
		do, results := c.call(call)
		if do != nil {
			c.emit(do)
		}
		return results
	}
	if n == 1 {
		return []expr{c.expr(e)}
	}
	if e, ok := e.(*ast.IndexExpr); ok {
		elem, found := c.lookup(c.expr(e.X), e.Index)
		return []expr{elem, found}
	}
	assertion := requireType[*ast.TypeAssertExpr](e)
	x, t := c.expr(assertion.X), c.typ(assertion.Type)
	v, box := c.variable(t), x.box
	hasType := expr{typ: boolType, num: func(f *frame) int64 { return boolToInt(reflect.TypeOf(box(f)) == t) }}
	c.emitIf(hasType, func() { c.store(v, unbox(x, t)) }, func() { c.store(v, constant(reflect.Zero(t))) })
	return []expr{v, hasType}
}

func (c *compiler) increment(x expr, tok token.Token) {
	require(isInteger(x.typ))
	num, delta := x.num, int64(1)
	if tok == token.DEC {
		delta = -1
	}
	c.store(x, truncateInt(x.typ, func(f *frame) int64 { return num(f) + delta }))
}

// emitIf compiles an if statement. emitThen and emitElse compile its branches.
func (c *compiler) emitIf(cond expr, emitThen, emitElse func()) {
	require(cond.typ.Kind() == reflect.Bool)
	elseLabel, end := &label{}, &label{}
	c.emitJump(elseLabel, cond.num)
	emitThen()
	c.emitJump(end, nil)
	c.bindLabel(elseLabel)
	emitElse()
	c.bindLabel(end)
}

// emitLoop compiles a loop. emitBody and emitPost compile its body and its post statement.
func (c *compiler) emitLoop(cond expr, emitBody, emitPost func()) {
	require(cond.typ.Kind() == reflect.Bool)
	top, l := &label{}, loop{&label{}, &label{}}
	c.bindLabel(top)
	c.emitJump(l.exit, cond.num)
	c.loops = append(c.loops, l)
	emitBody()
	c.loops = c.loops[:len(c.loops)-1]
	c.bindLabel(l.next)
	emitPost()
	c.emitJump(top, nil)
	c.bindLabel(l.exit)
}

func (c *compiler) branch(s *ast.BranchStmt) {
	switch {
	case s.Tok == token.GOTO:
		c.emitJump(c.label(s.Label), nil)
	case s.Tok == token.BREAK && s.Label == nil:
		c.emitJump(c.loops[len(c.loops)-1].exit, nil)
	default:
		require(s.Tok == token.CONTINUE && s.Label == nil)
		c.emitJump(c.loops[len(c.loops)-1].next, nil)
	}
}

func (c *compiler) rangeStmt(s *ast.RangeStmt) {
	operand := c.expr(s.X)
	t, x := operand.typ, c.variable(operand.typ)
	c.store(x, operand)
	ref := x.ref
	body := func(key, elem expr) {
		c.assign(s.Key, s.Tok, key)
		c.assign(s.Value, s.Tok, elem)
		c.stmt(s.Body)
	}
	if t.Kind() == reflect.Map {
		state := c.variable(anyType)
		c.store(state, expr{typ: anyType, box: func(f *frame) any { return ref(f).MapRange() }})
		iter := func(f *frame) *reflect.MapIter { return state.box(f).(*reflect.MapIter) }
		more := expr{typ: boolType, num: func(f *frame) int64 { return boolToInt(iter(f).Next()) }}
		key := load(t.Key(), func(f *frame) reflect.Value { return iter(f).Key() })
		elem := load(t.Elem(), func(f *frame) reflect.Value { return iter(f).Value() })
		c.emitLoop(more, func() { body(key, elem) }, func() {})
		return
	}
	require(t.Kind() == reflect.Slice || t.Kind() == reflect.Array)
	i := c.variable(intType)
	c.store(i, constant(reflect.ValueOf(0)))
	elem := load(t.Elem(), func(f *frame) reflect.Value { return ref(f).Index(int(i.num(f))) })
	c.emitLoop(binary(token.LSS, i, length(x)), func() { body(i, elem) }, func() { c.increment(i, token.INC) })
}
