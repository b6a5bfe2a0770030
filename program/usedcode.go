package program

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

// usedBy returns a function that reports whether a grader can reach the declaration at a position in the files. The
// files are parsed on its first call.
func (o ownFiles) usedBy(grader []exercises.File) func(at string) bool {
	unused := sync.OnceValue(func() []interp.CallSite { return o.unusedBy(grader) })
	return func(at string) bool {
		return !slices.ContainsFunc(unused(), func(extent interp.CallSite) bool { return extent.Contains(at) })
	}
}

// unusedBy returns the extents of the functions and package variables that the grader does not mention, directly or
// through other declarations. It compares names only, so a local variable of the same name counts as a use.
func (o ownFiles) unusedBy(grader []exercises.File) (extents []interp.CallSite) {
	fset := token.NewFileSet()
	var reached []ast.Node
	declared := map[string]ast.Node{}
	declare := func(name string, n ast.Node) {
		if name == "_" || name == "init" {
			reached = append(reached, n)
		} else {
			declared[name] = n
		}
	}
	for i, f := range slices.Concat(o, grader) {
		parsed, err := parser.ParseFile(fset, f.Name, f.Text, parser.SkipObjectResolution)
		if err != nil {
			return nil
		}
		if i >= len(o) {
			reached = append(reached, parsed)
			continue
		}
		for _, d := range parsed.Decls {
			switch d := d.(type) {
			case *ast.FuncDecl:
				if d.Recv != nil { // a method can be called through an interface
					reached = append(reached, d)
				} else {
					declare(d.Name.Name, d)
				}
			case *ast.GenDecl:
				for _, spec := range d.Specs {
					if v, ok := spec.(*ast.ValueSpec); ok && len(v.Names) == 1 {
						declare(v.Names[0].Name, v)
					} else {
						reached = append(reached, spec)
					}
				}
			}
		}
	}
	for i := 0; i < len(reached); i++ {
		for n := range ast.Preorder(reached[i]) {
			if id, ok := n.(*ast.Ident); ok && declared[id.Name] != nil {
				reached = append(reached, declared[id.Name])
				delete(declared, id.Name)
			}
		}
	}
	for _, n := range declared {
		extents = append(extents, interp.CallSite{From: fset.Position(n.Pos()), To: fset.Position(n.End())})
	}
	return extents
}
