package inputs

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Any collection is filled beyond defaultLimit. A number in the program up to maxLimit is taken for another limit.
// Series beyond shortLimit are expensive, and are tried in fewer ways.
const defaultLimit, shortLimit, maxLimit = 10, 50, 512

// AddLimits learns the numbers in some source files that may limit a size: constants, bounds, and the operands of
// comparisons. It finds 100 in "len(items) > 100" and in "RangeOptions{Max: 100}", but not in "Deposit{Cents: 100}".
// Code that doubles a number adds wordBits.
func (g *Generator) AddLimits(sources map[string][]byte) {
	for name, text := range sources {
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
		if err != nil {
			continue // not a part of the program, which has been compiled
		}
		for node := range ast.Preorder(file) {
			if doubles(node) {
				g.addLimit(wordBits)
			}
			for _, x := range boundsIn(node) {
				if literal, ok := x.(*ast.BasicLit); ok {
					n, _ := strconv.ParseInt(literal.Value, 0, 64) // 0 is not a limit
					g.addLimit(n)
					if n > 1 && !slices.Contains(g.thresholds, n) {
						g.thresholds = append(g.thresholds, n)
					}
				}
			}
		}
	}
}

// thresholdsNear returns the few thresholds that are closest to an amount, and so most likely apply to it.
func (g *Generator) thresholdsNear(amount int64) []int64 {
	const most = 5
	distance := func(n int64) float64 { return math.Abs(math.Log(float64(n) / float64(max(1, amount)))) }
	return slices.SortedFunc(slices.Values(g.thresholds), func(a, b int64) int {
		return cmp.Or(cmp.Compare(distance(a), distance(b)), cmp.Compare(a, b))
	})[:min(most, len(g.thresholds))]
}

// wordBits is the number of doublings after which any Long has overflowed.
const wordBits = 64

// doubles reports whether some code shifts by a variable, computes a power, or multiplies a variable by a small number.
func doubles(node ast.Node) bool {
	isFactor := func(x ast.Expr) bool {
		literal, ok := x.(*ast.BasicLit)
		return ok && slices.Contains([]string{"2", "3", "4"}, literal.Value)
	}
	switch n := node.(type) {
	case *ast.BinaryExpr:
		_, leftIsLiteral := n.X.(*ast.BasicLit)
		_, rightIsLiteral := n.Y.(*ast.BasicLit)
		return (!leftIsLiteral || !rightIsLiteral) &&
			(n.Op == token.SHL || n.Op == token.MUL && (isFactor(n.X) || isFactor(n.Y)))
	case *ast.AssignStmt:
		return n.Tok == token.SHL_ASSIGN || n.Tok == token.MUL_ASSIGN
	case *ast.CallExpr:
		isOp := func(x ast.Expr, name string) bool {
			selector, ok := x.(*ast.SelectorExpr)
			return ok && selector.Sel.Name == name
		}
		multiplies := isOp(n.Fun, "Times") || len(n.Args) > 0 && isOp(n.Args[0], "Times") // as in Term(ops.Times, 2)
		return isOp(n.Fun, "Pow") || multiplies && slices.ContainsFunc(n.Args, isFactor)
	}
	return false
}

func boundsIn(node ast.Node) []ast.Expr {
	switch n := node.(type) {
	case *ast.ValueSpec:
		return n.Values
	case *ast.SliceExpr:
		return []ast.Expr{n.High}
	case *ast.BinaryExpr:
		if n.Op.Precedence() == token.LSS.Precedence() || n.Op == token.REM {
			return []ast.Expr{n.X, n.Y}
		}
	case *ast.KeyValueExpr:
		if key, ok := n.Key.(*ast.Ident); ok && strings.HasPrefix(key.Name, "Max") {
			return []ast.Expr{n.Value}
		}
	case *ast.CallExpr:
		if fn, ok := n.Fun.(*ast.Ident); ok && fn.Name == "min" {
			return n.Args
		}
	}
	return nil
}

func (g *Generator) addLimit(n int64) {
	i, known := slices.BinarySearch(g.limits, int(n))
	if !known && n >= defaultLimit && n <= maxLimit {
		g.limits = slices.Insert(g.limits, i, int(n))
	}
}

// series passes to add the series of records that exceed each limit. The nth is record(n), with a new ID. long allows
// a series that exceeds all limits beyond shortLimit.
func (g *Generator) series(s Step, long bool, record func(n int) Step, add func(kind string, steps func() Input)) {
	joins := []Join{Serially}
	if slices.Contains(g.joins(s), Batched) {
		joins = append(joins, Batched)
	}
	for _, how := range joins {
		for _, limit := range g.limits {
			kind := "many"
			if limit > shortLimit {
				kind = "long"
				isLongest := limit == slices.Max(g.limits) && how == slices.Max(joins)
				// An overflow can be over by the end of a batch, so the invariants must see each doubling.
				if !long || !isLongest && (limit != wordBits || how != Serially) {
					continue
				}
			}
			add(kind, func() (steps Input) {
				for n := 1; n <= limit+2; n++ {
					steps = append(steps, g.twin(record(n), n).joined(how))
				}
				return steps
			})
		}
	}
}
