package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// tuiFiles parses the files of the terminal UI other than tests. The keys are their paths.
func tuiFiles(t *testing.T, fset *token.FileSet) map[string]*ast.File {
	files := map[string]*ast.File{}
	for _, file := range goFiles(t) {
		if !strings.HasPrefix(filepath.ToSlash(file), "tui/") || strings.HasSuffix(file, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(fset, filepath.Join(root, file), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files[filepath.ToSlash(file)] = f
	}
	return files
}

func TestSubjectsHaveNoBubbleTea(t *testing.T) {
	t.Parallel()
	graph := importGraph(t)
	for _, pkg := range []string{"subject", "pane", "runview", "verdictview", "costview", "course"} {
		imports := graph["tui/internal/"+pkg]
		if len(imports) == 0 {
			t.Errorf("tui/internal/%s does not exist", pkg)
		}
		for _, path := range imports {
			if below(path, "charm.land/bubbletea") || below(path, "charm.land/bubbles") {
				t.Errorf("tui/internal/%s imports %s: plain mode shares this package, so return data instead", pkg, path)
			}
		}
	}
}

// findKindTests returns the type assertions and the cases of type switches that name a subject or a screen.
func findKindTests(f *ast.File) []ast.Expr {
	var named []ast.Expr
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.TypeAssertExpr:
			if n.Type != nil {
				named = append(named, n.Type)
			}
		case *ast.TypeSwitchStmt:
			for _, clause := range n.Body.List {
				named = append(named, clause.(*ast.CaseClause).List...)
			}
		}
		return true
	})
	return slices.DeleteFunc(named, func(e ast.Expr) bool {
		name := strings.TrimPrefix(types.ExprString(e), "*")
		return !strings.HasPrefix(name, "subject.") && !strings.HasSuffix(name, "Screen") && name != "workbench"
	})
}

func TestNothingAsksForTheKindOfSubject(t *testing.T) {
	t.Parallel()
	fset := token.NewFileSet()
	sample, err := parser.ParseFile(fset, "sample.go",
		"package p; func f() { _ = s.(*subject.Exercise); switch s.(type) { case *homeScreen, clickMsg: } }", 0)
	if err != nil {
		t.Fatal(err)
	}
	if n := len(findKindTests(sample)); n != 2 {
		t.Errorf("found %d violations in the sample, want 2", n)
	}
	for _, f := range tuiFiles(t, fset) {
		for _, e := range findKindTests(f) {
			t.Errorf("%s: add a method to subject.Subject or to screen instead of testing for %s",
				fset.Position(e.Pos()), types.ExprString(e))
		}
	}
}

func TestTUITypesStaySmall(t *testing.T) {
	t.Parallel()
	const maxMethods = 100
	methods := map[string]int{}
	for file, f := range tuiFiles(t, token.NewFileSet()) {
		for _, decl := range f.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok && fn.Recv != nil {
				methods[filepath.Dir(file)+"."+strings.TrimPrefix(types.ExprString(fn.Recv.List[0].Type), "*")]++
			}
		}
	}
	if len(methods) == 0 {
		t.Fatal("found no methods")
	}
	for name, n := range methods {
		if n > maxMethods {
			t.Errorf("%s has %d methods; move one of its jobs to a type of its own", name, n)
		}
	}
}
