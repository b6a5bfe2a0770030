package program

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

// ownFiles are the files of a learner's program, excluding the grader.
type ownFiles []exercises.File

// has reports whether a file name, or a position such as main.go:12:3, refers to one of the files.
func (o ownFiles) has(pos string) bool {
	file, _, _ := dataflow.Pos(pos).Split()
	return slices.ContainsFunc(o, func(f exercises.File) bool { return f.Name == file })
}

// largest returns the name and the size of the largest file.
func (o ownFiles) largest() (name string, size int) {
	for _, f := range o {
		if len(f.Text) >= size {
			name, size = f.Name, len(f.Text)
		}
	}
	return name, size
}

// functionAt returns the name of the declared function that contains a position, or "".
func (o ownFiles) functionAt(pos string) string {
	fset := token.NewFileSet()
	for _, f := range o {
		parsed, _ := parser.ParseFile(fset, f.Name, f.Text, parser.SkipObjectResolution) // an error leaves a partial tree
		for _, d := range parsed.Decls {
			extent := interp.CallSite{From: fset.Position(d.Pos()), To: fset.Position(d.End())}
			if fn, ok := d.(*ast.FuncDecl); ok && extent.Contains(pos) {
				return fn.Name.Name
			}
		}
	}
	return ""
}
