package program_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestNamesOfTheGrader checks that a learner's declarations do not clash with the grader's. It redeclares all of the
// grader's names in the learner's file.
func TestNamesOfTheGrader(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := grader(t)
	for _, e := range sampled(t) {
		own, err := parser.ParseFile(token.NewFileSet(), "main.go", e.Solution, 0)
		if err != nil {
			t.Fatal(err)
		}
		var imports, names []string
		for _, s := range own.Imports {
			imports = append(imports, path.Base(strings.Trim(s.Path.Value, `"`)))
		}
		for _, h := range append([]exercises.File{{Name: "grader.go", Text: e.Grader}}, e.Helpers()...) {
			f, err := parser.ParseFile(token.NewFileSet(), h.Name, h.Text, 0)
			if err != nil {
				t.Fatal(err)
			}
			for _, s := range f.Imports {
				if s.Name == nil {
					names = append(names, path.Base(strings.Trim(s.Path.Value, `"`)))
				}
			}
			for _, d := range f.Decls {
				switch d := d.(type) {
				case *ast.FuncDecl:
					if d.Recv == nil && d.Name.Name != "Grade" {
						names = append(names, d.Name.Name)
					}
				case *ast.GenDecl:
					for _, s := range d.Specs {
						switch s := s.(type) {
						case *ast.TypeSpec:
							names = append(names, s.Name.Name)
						case *ast.ValueSpec:
							names = append(names, s.Names[0].Name)
						}
					}
				}
			}
		}
		slices.Sort(names)
		file := string(e.Solution)
		for _, name := range slices.Compact(names) {
			if !slices.Contains(imports, name) {
				file += fmt.Sprintf("\nvar %s = %q\n", name, "mine")
			}
		}
		v, err := g.Grade(t.Context(), e, []byte(file), patient)
		if err != nil || v.Status != grade.Passed {
			t.Errorf("%s: %v %+v", e.ID, err, v.Result)
		}
	}
}

// An answer cannot use the grader's declarations, because it would not compile without the grader.
func TestNameThatOnlyTheGraderDeclares(t *testing.T) {
	t.Parallel()
	g, e := grader(t), *exercise(t, "first-module")
	e.Grader = append(slices.Clone(e.Grader), "\nconst theirs = 1\n"...)
	for use, want := range map[string]string{
		"var _ = theirs":                          "theirs is not declared",
		"var _ = map[int]int{theirs: 1}":          "theirs is not declared",
		"var _ = struct{ theirs int }{theirs: 1}": "",
	} {
		v, err := g.Grade(t.Context(), &e, []byte(string(e.Solution)+"\n"+use+"\n"), patient)
		if err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprintf("%+v", v.Result)
		if (v.Status == grade.Passed) != (want == "") || !strings.Contains(got, want) || strings.Contains(got, "ʹ") {
			t.Errorf("%s: %s", use, got)
		}
	}
}
