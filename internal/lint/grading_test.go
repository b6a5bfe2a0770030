package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// findGradingCalls returns the uses of Folder.SaveResult, and the calls of Folder.Watch. No other method that is named
// Watch takes exactly one argument.
func findGradingCalls(f *ast.File) (found []ast.Node) {
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			if n.Sel.Name == "SaveResult" {
				found = append(found, n)
			}
		case *ast.CallExpr:
			if method, ok := n.Fun.(*ast.SelectorExpr); ok && method.Sel.Name == "Watch" && len(n.Args) == 1 {
				found = append(found, n)
			}
		}
		return true
	})
	return found
}

// mayGrade lists the packages that may watch a workshop folder and store results.
var mayGrade = []string{"workshop/grading", "bench"}

func TestOnlyGradingWatchesAndStores(t *testing.T) {
	t.Parallel()
	fset, inGrading := token.NewFileSet(), 0
	for _, file := range goFiles(t) {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(fset, filepath.Join(root, file), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		pkg := filepath.ToSlash(filepath.Dir(file))
		for _, n := range findGradingCalls(f) {
			if pkg == "workshop/grading" {
				inGrading++
			} else if !slices.Contains(mayGrade, pkg) {
				t.Errorf("%s: only workshop/grading may watch the folder or store a result; use grading.Session or "+
					"grading.Grade", fset.Position(n.Pos()))
			}
		}
	}
	if inGrading != 2 {
		t.Errorf("found %d calls in workshop/grading, want one of Folder.Watch and one of Folder.SaveResult", inGrading)
	}
}
