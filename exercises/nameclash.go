package exercises

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"
)

// GraderFor returns the grader's files, with grader.go first. They are compiled in one package with the learner's files
// (mainFile and otherFiles). If the grader and the learner use the same name for a declaration or a file, GraderFor
// renames the one in the grader.
//
// It also renames a declaration that the learner uses without declaring it, so that the answer fails to compile, as it
// does without the grader. A declaration that the exercise's start file uses is exempt.
func (e *Exercise) GraderFor(mainFile []byte, otherFiles ...File) []File {
	files := append([]File{{"grader.go", e.Grader}}, e.Helpers()...)
	for i := range files {
		files[i].Name = unused(files[i].Name, otherFiles)
	}
	fset := token.NewFileSet()
	// Collect the learner's package-level names in both maps. Only "taken" also gets the names of imported packages.
	taken, declared := map[string]bool{}, map[string]bool{}
	var used []string
	for _, f := range append([]File{{"main.go", mainFile}}, otherFiles...) {
		p, _ := parser.ParseFile(fset, f.Name, f.Text, 0) // syntax errors are reported elsewhere
		for name := range declaredNames(p) {
			taken[name], declared[name] = true, true
		}
		for name := range importsByName(p) {
			taken[name] = true
		}
		used = append(used, undeclaredNames(p)...)
	}
	var parsed []*ast.File
	clash := false
	for _, f := range files {
		p, err := parser.ParseFile(fset, f.Name, f.Text, 0)
		if err != nil {
			return files
		}
		parsed = append(parsed, p)
		for name := range declaredNames(p) {
			if slices.Contains(used, name) && !e.startUses(name) {
				taken[name] = true
			}
			clash = clash || taken[name]
		}
		for name := range importsByName(p) {
			clash = clash || declared[name]
		}
	}
	if !clash {
		return files
	}
	for i, f := range renameEdits(fset, parsed, taken) {
		files[i].Text = applyEdits(files[i].Text, f)
	}
	return files
}

// unused returns a file name that does not occur in files. It prepends "its_" to name until the result is unique.
func unused(name string, files []File) string {
	for slices.ContainsFunc(files, func(f File) bool { return f.Name == name }) {
		name = "its_" + name
	}
	return name
}

// declaredNames returns the package-level names that a file declares.
func declaredNames(f *ast.File) map[string]bool {
	out := map[string]bool{}
	if f == nil {
		return out
	}
	for _, d := range f.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			if d.Recv == nil {
				out[d.Name.Name] = true
			}
		case *ast.GenDecl:
			for _, s := range d.Specs {
				switch s := s.(type) {
				case *ast.TypeSpec:
					out[s.Name.Name] = true
				case *ast.ValueSpec:
					for _, n := range s.Names {
						out[n.Name] = true
					}
				}
			}
		}
	}
	delete(out, "_")
	delete(out, "init")
	return out
}

// startUses reports whether the exercise's start file uses a name without declaring it.
func (e *Exercise) startUses(name string) bool {
	f, _ := parser.ParseFile(token.NewFileSet(), "main.go", e.Start, 0) // a start file may have syntax errors
	return f != nil && slices.ContainsFunc(f.Unresolved, func(id *ast.Ident) bool { return id.Name == name })
}

// undeclaredNames returns the names that a file uses but does not declare. It includes each key of a composite literal,
// because only the type checker can tell a variable from a field there.
func undeclaredNames(f *ast.File) (names []string) {
	if f == nil {
		return nil
	}
	for _, id := range f.Unresolved {
		names = append(names, id.Name)
	}
	for n := range ast.Preorder(f) {
		if pair, ok := n.(*ast.KeyValueExpr); ok {
			if key, ok := pair.Key.(*ast.Ident); ok {
				names = append(names, key.Name)
			}
		}
	}
	return names
}

// importsByName returns a file's imports, keyed by their local names.
func importsByName(f *ast.File) map[string]*ast.ImportSpec {
	out := map[string]*ast.ImportSpec{}
	if f == nil {
		return out
	}
	for _, s := range f.Imports {
		name := path.Base(strings.Trim(s.Path.Value, `"`))
		if s.Name != nil {
			name = s.Name.Name
		}
		if name != "." && name != "_" {
			out[name] = s
		}
	}
	return out
}

// edit is an insertion into a file.
type edit struct {
	at   int
	text string
}

// If the grader and the learner declare the same name, the grader's is renamed by appending clashSuffix.
const clashSuffix = "ʹ" // a letter that learners are unlikely to type

// renameEdits returns, for each file, the edits that append clashSuffix to every name in the taken set.
func renameEdits(fset *token.FileSet, files []*ast.File, taken map[string]bool) [][]edit {
	info := &types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}}
	// Use empty imports and ignore type errors, because only name resolution is needed.
	conf := types.Config{Importer: emptyImporter{}, Error: func(error) {}}
	pkg, _ := conf.Check("main", fset, files, info)
	out := make([][]edit, len(files))
	for i, f := range files {
		for _, s := range importsByName(f) {
			if name := path.Base(strings.Trim(s.Path.Value, `"`)); s.Name == nil && taken[name] {
				out[i] = append(out[i], edit{fset.Position(s.Pos()).Offset, name + clashSuffix + " "})
			}
		}
		ast.Inspect(f, func(n ast.Node) bool {
			// In a literal such as rama.M{x: 1}, x could be a variable or a struct field. The type checker cannot tell
			// which, because imported packages are only stubs here. However, code cannot set an unexported field of an
			// imported struct. So if x is lowercase, look it up like any other variable.
			if pair, ok := n.(*ast.KeyValueExpr); ok {
				if key, ok := pair.Key.(*ast.Ident); ok && !key.IsExported() && info.Uses[key] == nil {
					_, info.Uses[key] = pkg.Scope().Innermost(key.Pos()).LookupParent(key.Name, key.Pos())
				}
			}
			id, ok := n.(*ast.Ident)
			if !ok || !taken[id.Name] || id.Name == "Grade" {
				return true
			}
			o := info.Defs[id]
			if o == nil {
				o = info.Uses[id]
			}
			if o != nil && isTopLevel(o, pkg) {
				out[i] = append(out[i], edit{fset.Position(id.End()).Offset, clashSuffix})
			}
			return true
		})
	}
	return out
}

// isTopLevel reports whether o is a package-level object or the name of an import. If T is a package-level type, the
// embedded field in struct{ T } counts too, because renaming T also renames the field.
func isTopLevel(o types.Object, pkg *types.Package) bool {
	switch o := o.(type) {
	case *types.PkgName:
		return true
	case *types.Var:
		if o.Embedded() {
			t := o.Type()
			if p, ok := t.(*types.Pointer); ok {
				t = p.Elem()
			}
			n, ok := t.(*types.Named)
			return ok && isTopLevel(n.Obj(), pkg)
		}
	}
	return o.Parent() == pkg.Scope()
}

// applyEdits returns text with the edits inserted. Their offsets refer to the original text.
func applyEdits(text []byte, edits []edit) []byte {
	slices.SortStableFunc(edits, func(a, b edit) int { return a.at - b.at })
	var out bytes.Buffer
	done := 0
	for _, e := range edits {
		out.Write(text[done:e.at])
		out.WriteString(e.text)
		done = e.at
	}
	out.Write(text[done:])
	return out.Bytes()
}

// emptyImporter is an importer that returns empty packages.
type emptyImporter struct{}

// Import implements types.Importer.
func (emptyImporter) Import(name string) (*types.Package, error) {
	p := types.NewPackage(name, path.Base(name))
	p.MarkComplete()
	return p, nil
}
