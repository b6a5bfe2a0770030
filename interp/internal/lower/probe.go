package lower

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/internal/golines"
)

// This file writes the probes of package golines. A probe costs one comparison unless its call is being recorded.

// probing is the state of the probes in one function of the text.
type probing struct {
	// call holds the ID of the running call. It is nil if the function has no probes.
	call *local
	// counters has a variable for each enclosing loop, which counts its iterations once it is muted. The name is "" if
	// the variable belongs to another function of the text, as in a range over a function.
	counters []string
}

// getsProbes reports whether a function gets probes. Dataflow never calls a function that defines a module.
func (f *fun) getsProbes(body *ast.BlockStmt) bool {
	if f.l.cfg.Func == nil || !f.warns(body) {
		return false
	}
	for p := range f.sig.Params().Variables() {
		if f.l.dslType(p.Type(), "Setup", true) || f.l.dslType(p.Type(), "Topologies", true) {
			return false
		}
	}
	return true
}

// probedBody writes the statements of a function.
func (f *fun) probedBody(body *ast.BlockStmt) {
	if f.getsProbes(body) {
		f.probes.call = &local{name: f.name("c"), typ: types.Typ[types.Int]}
		f.p("var %s int", f.probes.call.name)
		f.open("if Watching.N != 0 {")
		f.p("%s = %s", f.probes.call.name, f.temp(f.report(golines.Entered, body, operands{})))
		if f.frame != nil {
			f.p("Unwinds(%s, %s)", f.frame.name, f.probes.call.name)
		}
		f.shut()
	}
	f.stmts(body.List)
	if f.sig.Results().Len() == 0 {
		f.probe(golines.Left, body)
	}
}

// report registers a probe, writes the lines that pass its operands, and returns the call that reports it.
func (f *fun) report(kind golines.Kind, n ast.Node, o operands) string {
	p := golines.Probe{Kind: kind, At: f.l.where(n), Loops: len(f.probes.counters), IsLoop: isLoop(n), Operands: o.all}
	if kind == golines.Iterated {
		p.Loops--
	}
	if len(f.l.unit.Probes) == 0 {
		f.l.unit.HidesGoroutines = f.l.startsHiddenGoroutines()
	}
	f.l.unit.Probes = append(f.l.unit.Probes, p)
	risky, dirty, checks := f.risky, f.dirty, f.checks
	f.checks = nil
	for _, variable := range o.variables {
		f.p("Saw(%s)", f.typed(variable(), anyType))
	}
	f.risky, f.dirty, f.checks = risky, dirty, checks
	return fmt.Sprintf("Reached(%s, %d)", f.probes.call.name, len(f.l.unit.Probes)-1)
}

// probe writes a probe for the operands in some expressions.
func (f *fun) probe(kind golines.Kind, n ast.Node, exprs ...ast.Expr) {
	if f.probes.call != nil {
		f.probeWith(kind, n, f.operandsIn(kind, exprs))
	}
}

func (f *fun) probeWith(kind golines.Kind, n ast.Node, o operands) {
	f.open("if Watching.N != 0 {")
	f.p("%s", f.report(kind, n, o))
	f.shut()
}

func isLoop(n ast.Node) bool {
	switch n.(type) {
	case *ast.ForStmt, *ast.RangeStmt:
		return true
	}
	return false
}

// probed surrounds the lines that write produces for a statement with probes.
func (f *fun) probed(s ast.Stmt, write func()) {
	if f.probes.call == nil {
		write()
		return
	}
	switch s.(type) {
	case *ast.LabeledStmt, *ast.BlockStmt, *ast.EmptyStmt:
	case *ast.ReturnStmt:
		for _, counter := range f.probes.counters {
			f.resume(counter, true)
		}
		f.probe(golines.Started, s)
	case *ast.BranchStmt:
		f.probe(golines.Started, s)
		f.probe(golines.Finished, s)
	case *ast.GoStmt:
		f.probe(golines.Started, s)
		f.probe(golines.Spawned, s)
	default:
		f.probe(golines.Started, s)
	}
	if isLoop(s) {
		f.probedLoop(write)
		return
	}
	write()
	f.probeResults(s)
}

func (f *fun) probedLoop(write func()) {
	outer, counter := f.probes.counters, f.name("c")
	f.open("{")
	f.p("var %s int", counter)
	f.probes.counters = append(outer, counter)
	write()
	f.probes.counters = outer
	f.resume(counter, false)
	f.shut()
}

func (f *fun) resume(counter string, returns bool) {
	if counter != "" {
		f.open("if %s != 0 {", counter)
		f.p("Resume(%s, %s)", counter, f.l.boolean(returns))
		f.shut()
	}
}

// iteration writes the body of a loop.
func (f *fun) iteration(loop ast.Stmt, body *ast.BlockStmt) {
	if f.probes.call != nil {
		f.probeIteration(loop, f.operandsIn(golines.Iterated, variablesOf(loop)))
	}
	f.stmts(body.List)
}

func (f *fun) probeIteration(loop ast.Stmt, o operands) {
	counter := f.probes.counters[len(f.probes.counters)-1]
	if counter == "" {
		f.probeWith(golines.Iterated, loop, o)
		return
	}
	f.open("if %s != 0 {", counter)
	f.p("%s++", counter)
	f.shut()
	f.open("if Watching.N != 0 {")
	f.p("%s = %s", counter, f.temp(f.report(golines.Iterated, loop, o)))
	f.shut()
}

// variablesOf returns the expressions that identify an iteration of a loop. Some may be nil.
func variablesOf(loop ast.Stmt) []ast.Expr {
	if s, ok := loop.(*ast.RangeStmt); ok {
		return []ast.Expr{s.Key, s.Value}
	}
	s := loop.(*ast.ForStmt)
	if s.Init != nil {
		return assignedBy(s.Init)
	}
	return []ast.Expr{s.Cond}
}

// assignedBy returns the left side of an assignment, and nil for any other statement.
func assignedBy(s ast.Stmt) []ast.Expr {
	if a, ok := s.(*ast.AssignStmt); ok {
		return slices.Clip(a.Lhs)
	}
	return nil
}

// probeResults follows a statement with a probe for the variables that it may have changed.
func (f *fun) probeResults(s ast.Stmt) {
	switch s := s.(type) {
	case *ast.AssignStmt:
		f.probe(golines.Finished, s, f.targetsAfter(s.Lhs, s.Rhs)...)
	case *ast.IncDecStmt:
		f.probe(golines.Finished, s, f.targetsAfter([]ast.Expr{s.X}, nil)...)
	case *ast.SendStmt, *ast.DeferStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
		f.probe(golines.Finished, s)
	case *ast.ExprStmt:
		if !f.callsBuiltin(s.X, "panic") {
			f.probe(golines.Finished, s, s.X)
		}
	case *ast.DeclStmt:
		var names []ast.Expr
		if d := s.Decl.(*ast.GenDecl); d.Tok == token.VAR {
			for _, spec := range d.Specs {
				for _, id := range spec.(*ast.ValueSpec).Names {
					names = append(names, id)
				}
			}
		}
		f.probe(golines.Finished, s, names...)
	}
}

// probeReturn writes the probe for the results of a return statement. It also reports each path that the program
// returns, because a path has no position of its own.
func (f *fun) probeReturn(s *ast.ReturnStmt, values []string) {
	if f.probes.call == nil {
		return
	}
	var o operands
	isShown := true
	for i, v := range values {
		t := f.sig.Results().At(i).Type()
		if list, ok := t.Underlying().(*types.Slice); ok && f.l.dslType(list.Elem(), "Nav", false) {
			f.p("ReturnsPath(%s, %s)", quote(f.l.where(s)), f.typed(v, anyType))
		}
		isShown = isShown && isShownType(t)
		o.all, o.variables = append(o.all, &golines.Operand{}), append(o.variables, func() string { return v })
	}
	if !isShown {
		o = operands{}
	}
	f.probeWith(golines.Returned, s, o)
}

// startsHiddenGoroutines reports whether the code with probes starts a goroutine without a go statement.
func (l *lowerer) startsHiddenGoroutines() bool {
	for id, o := range l.main.Info.Uses {
		if id.Name != "AfterFunc" && id.Name != "Go" {
			continue
		}
		if o.Pkg() != l.main.Types && l.cfg.Warns(id.Pos()) {
			return true
		}
	}
	return false
}
