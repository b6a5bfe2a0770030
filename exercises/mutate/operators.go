package mutate

import (
	"go/ast"
	"go/token"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// swaps lists the mutations that replace one DSL name with another. For example, the mutation "shift-bound" replaces
// PredLt with PredLe.
var swaps = map[string]struct{ operator, with string }{
	"Key": {"swap-must-key", "Must"}, "Must": {"swap-must-key", "Key"},
	"ops.Lt": {"shift-bound", "Le"}, "ops.Le": {"shift-bound", "Lt"},
	"ops.Gt": {"shift-bound", "Ge"}, "ops.Ge": {"shift-bound", "Gt"},
	"PredLt": {"shift-bound", "PredLe"}, "PredLe": {"shift-bound", "PredLt"},
	"PredGt": {"shift-bound", "PredGe"}, "PredGe": {"shift-bound", "PredGt"},
}

var shiftedComparison = map[token.Token]token.Token{
	token.LSS: token.LEQ, token.LEQ: token.LSS, token.GTR: token.GEQ, token.GEQ: token.GTR,
}

// mutate records the mutants of one syntax tree node.
func (s *source) mutate(n ast.Node) {
	switch n := n.(type) {
	case *ast.CallExpr:
		s.mutateCall(n)
	case *ast.BasicLit:
		s.shiftConstant(n)
	case *ast.KeyValueExpr:
		s.mutateOption(n)
	case *ast.BinaryExpr:
		if op, ok := shiftedComparison[n.Op]; ok {
			s.replace("shift-bound", n, n.OpPos, n.OpPos+token.Pos(len(n.Op.String())), op.String())
		}
		if n.Op == token.LAND && !s.isErrorCheck(n) {
			s.forceCondition(n.X, true)
			s.forceCondition(n.Y, true)
		}
	case *ast.IfStmt:
		if !s.isErrorCheck(n.Cond) {
			s.forceCondition(n.Cond, true)
			s.forceCondition(n.Cond, false)
		}
	case *ast.AssignStmt:
		if element, ok := n.Lhs[0].(*ast.IndexExpr); ok && len(n.Lhs) == 1 {
			// Drop the write by turning "m[k] = v" into "_, _, _ = m, k, v". Deleting the statement could cause
			// "declared and not used" errors.
			discard := "_, _, _ = " + s.code(element.X) + ", " + s.code(element.Index) + ", "
			s.addMutant("drop-write", s.code(n), edit{from: n.Pos(), to: n.Rhs[0].Pos(), replacement: discard})
		}
	}
}

func (s *source) mutateCall(call *ast.CallExpr) {
	name := s.callee(call)
	if swap, ok := swaps[name]; ok {
		from := call.Fun.Pos()
		if qualified, ok := call.Fun.(*ast.SelectorExpr); ok {
			from = qualified.Sel.Pos()
		}
		s.replace(swap.operator, call, from, call.Fun.End(), swap.with)
	}
	if def := path.DefOf(name); def.Move == path.Stays && def.Has(path.Filters) {
		s.replace("remove-guard", call, call.Pos(), call.End(), s.ramaPrefix+"Stay")
	}
	if len(call.Args) == 0 {
		return
	}
	switch name {
	case ".DeclareDepot":
		if len(call.Args) > 1 && s.canonicalName(call.Args[1]) != "Random" {
			p := call.Args[1]
			s.addMutant("random-depot", s.code(call.Args[0]),
				edit{from: p.Pos(), to: p.End(), replacement: s.ramaPrefix + "Random"})
		}
	case "If", "IfExpr", "Case":
		cond := call.Args[0]
		s.replace("remove-guard", cond, cond.Pos(), cond.End(), "true")
		if method, ok := s.stack[len(s.stack)-2].(*ast.SelectorExpr); name != "If" || ok && method.Sel.Name == "Else" {
			s.replace("remove-guard", cond, cond.Pos(), cond.End(), "false")
		}
	case "And":
		for _, cond := range call.Args {
			s.replace("remove-guard", cond, cond.Pos(), cond.End(), "true")
		}
	}
	if slices.Contains(blockFuncs, name) {
		s.dropStatements(call)
		s.insertHops(call)
	}
}

// forceCondition records a mutant in which a Go condition is always true or always false. The original condition stays
// in the code, so that the mutant has no unused variables.
func (s *source) forceCondition(cond ast.Expr, to bool) {
	with := "(false && (" + s.code(cond) + "))"
	if to {
		with = "(true || (" + s.code(cond) + "))"
	}
	s.addMutant("remove-guard", s.code(cond)+" -> "+strconv.FormatBool(to),
		edit{from: cond.Pos(), to: cond.End(), replacement: with})
}

// isErrorCheck reports whether a condition is "err != nil" or "err == nil". Such conditions are not mutated, because
// the exercises do not teach error propagation and a grader can rarely make a call fail.
func (s *source) isErrorCheck(cond ast.Expr) bool {
	b, ok := cond.(*ast.BinaryExpr)
	return ok && s.canonicalName(b.Y) == "nil" && strings.HasSuffix(strings.ToLower(s.canonicalName(b.X)), "err")
}

// shiftConstant records the mutants that change an integer literal by +1 and by -1.
func (s *source) shiftConstant(lit *ast.BasicLit) {
	n, err := strconv.ParseInt(lit.Value, 0, 64)
	if lit.Kind != token.INT || err != nil {
		return
	}
	var target, context ast.Node = lit, s.stack[len(s.stack)-2]
	if sign, ok := context.(*ast.UnaryExpr); ok && sign.Op == token.SUB {
		n, target, context = -n, sign, s.stack[len(s.stack)-3]
	}
	if r, ok := context.(*ast.ReturnStmt); ok && s.canonicalName(r.Results[len(r.Results)-1]) == "err" {
		// Do not mutate the number in a statement such as "return 0, err", because callers ignore that number.
		return
	}
	if s.line(context.Pos()) != s.line(context.End()) {
		context = target
	}
	for _, shifted := range []int64{n - 1, n + 1} {
		with := strconv.FormatInt(shifted, 10)
		if _, operand := s.stack[len(s.stack)-2].(*ast.BinaryExpr); operand && shifted < 0 {
			// Parenthesize a negative number, so that x-0 does not become the invalid x--1.
			with = "(" + with + ")"
		}
		s.replace("shift-bound", context, target.Pos(), target.End(), with)
	}
}

// mutateOption records the mutants that change a field of RangeOptions or SourceOptions.
func (s *source) mutateOption(kv *ast.KeyValueExpr) {
	key, value := s.canonicalName(kv.Key), s.canonicalName(kv.Value)
	switch {
	case value == "true" && (strings.HasPrefix(key, "Include") || strings.HasPrefix(key, "Exclude")):
		s.replace("shift-bound", kv, kv.Value.Pos(), kv.Value.End(), "false")
	case key == "Retry" && value != "Individual":
		s.replace("default-retry", kv, kv.Value.Pos(), kv.Value.End(), s.ramaPrefix+"Individual")
	}
}
