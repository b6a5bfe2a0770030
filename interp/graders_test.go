package interp_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/symbols"
)

// TestGradersDoNotDependOnMapOrder checks that no grader depends on Go's random map iteration order, because a verdict
// must depend only on the answer and the seed. For example, a loop over a map must not append records, or stop at the
// first mistake that it finds.
func TestGradersDoNotDependOnMapOrder(t *testing.T) {
	suite.OnlyMedium(t)
	reported := map[string]bool{} // avoids duplicate reports for helper files that exercises share
	for _, e := range exercises.All().Exercises {
		fset := token.NewFileSet()
		var files []*ast.File
		for _, f := range append([]exercises.File{{Name: "main.go", Text: e.Solution}}, e.GraderFor(e.Solution)...) {
			parsed, err := parser.ParseFile(fset, f.Name, f.Text, parser.SkipObjectResolution)
			if err != nil && f.Text != nil {
				t.Fatal(e.ID, err)
			}
			if err == nil {
				files = append(files, parsed)
			}
		}
		info := &types.Info{
			Types: map[ast.Expr]types.TypeAndValue{}, Selections: map[*ast.SelectorExpr]*types.Selection{},
		}
		if _, err := (&types.Config{Importer: symbols.Types}).Check("main", fset, files, info); err != nil {
			t.Error(e.ID, err)
			continue
		}
		for _, f := range files {
			if fset.Position(f.Pos()).Filename == "main.go" {
				continue
			}
			for _, at := range orderSensitiveMaps(f, info) {
				if where := fset.Position(at.Pos()).String(); !reported[where+types.ExprString(at)] {
					reported[where+types.ExprString(at)] = true
					t.Errorf("%s, %s: %s is iterated in random order: sort its keys", e.ID, where, types.ExprString(at))
				}
			}
		}
	}
}

// orderSensitiveMaps finds the loops in f that may depend on a map's iteration order. For each such loop, "for k :=
// range m", it returns the expression m.
func orderSensitiveMaps(f *ast.File, info *types.Info) (found []ast.Expr) {
	for n := range ast.Preorder(f) {
		if loop, ok := n.(*ast.RangeStmt); ok {
			if _, ok := info.TypeOf(loop.X).Underlying().(*types.Map); ok && orderMatters(loop.Body, info) {
				found = append(found, loop.X)
			}
		}
	}
	return found
}

// orderMatters reports whether the iteration order of a loop can affect a grader's verdict. It returns true if the body
// contains a return, a break or a method call. Method calls count because graders use them to access the cluster and to
// report findings.
func orderMatters(body *ast.BlockStmt, info *types.Info) bool {
	for n := range ast.Preorder(body) {
		switch n := n.(type) {
		case *ast.ReturnStmt:
			return true
		case *ast.BranchStmt:
			if n.Tok == token.BREAK {
				return true
			}
		case *ast.SelectorExpr:
			if s := info.Selections[n]; s != nil && s.Kind() == types.MethodVal {
				return true
			}
		}
	}
	return false
}
