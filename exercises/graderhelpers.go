package exercises

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
)

// Helpers returns the helper files that the exercise's grader needs. The list is computed lazily, because it requires
// parsing all helper files in the chapter.
func (e *Exercise) Helpers() []File {
	if e.helpers == nil {
		return nil
	}
	return e.helpers()
}

// The needed function returns the helper files that a grader uses, directly or indirectly. Unused files must be left
// out, because they may refer to another exercise's types and fail to compile.
func needed(grader []byte, helpers []File) []File {
	uses, _ := namesIn(grader)
	included := make([]bool, len(helpers))
	for more := true; more; {
		more = false
		for i, h := range helpers {
			used, declares := namesIn(h.Text)
			if included[i] ||
				len(declares) > 0 && !slices.ContainsFunc(declares, func(name string) bool { return uses[name] }) {
				continue
			}
			included[i], more = true, true
			for name := range used {
				uses[name] = true
			}
		}
	}
	var out []File
	for i, h := range helpers {
		if included[i] {
			out = append(out, h)
		}
	}
	return out
}

// namesIn returns the identifiers that a file uses, and the package-level names that it declares. A file that defines a
// method on T counts as declaring T.
func namesIn(text []byte) (uses map[string]bool, declares []string) {
	uses = map[string]bool{}
	// Ignore syntax errors, because they are reported elsewhere.
	f, _ := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
	if f == nil {
		return uses, nil
	}
	ast.Inspect(f, func(n ast.Node) bool {
		if id, ok := n.(*ast.Ident); ok {
			uses[id.Name] = true
		}
		return true
	})
	for _, d := range f.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			if d.Recv == nil {
				declares = append(declares, d.Name.Name)
				continue
			}
			// For a method, list the receiver type's name, so that this file is included whenever a grader uses that
			// type.
			ast.Inspect(d.Recv.List[0].Type, func(n ast.Node) bool {
				if id, ok := n.(*ast.Ident); ok {
					declares = append(declares, id.Name)
				}
				return true
			})
		case *ast.GenDecl:
			for _, s := range d.Specs {
				switch s := s.(type) {
				case *ast.TypeSpec:
					declares = append(declares, s.Name.Name)
				case *ast.ValueSpec:
					for _, id := range s.Names {
						declares = append(declares, id.Name)
					}
				}
			}
		}
	}
	return uses, declares
}
