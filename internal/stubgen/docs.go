package stubgen

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"

	"golang.org/x/tools/go/packages"
)

// docs holds the doc comments of declarations. The key is {package path, enclosing type or "", name}.
type docs map[[3]string]string

// The "of" method returns the doc comment of o, which is a function, method, type, variable or constant.
func (d docs) of(o types.Object) string {
	if o.Pkg() == nil {
		return ""
	}
	recv := ""
	if t := receiverOf(o); t != nil {
		recv = t.Name()
	}
	return d[[3]string{o.Pkg().Path(), recv, o.Name()}]
}

// ofField returns the comment of a struct's field.
func (d docs) ofField(t *types.TypeName, field string) string {
	return d[[3]string{t.Pkg().Path(), t.Name(), field}]
}

// receiverOf returns the receiver type of o, or nil if o is not a method.
func receiverOf(o types.Object) *types.TypeName {
	f, ok := o.(*types.Func)
	if !ok || f.Signature().Recv() == nil {
		return nil
	}
	t := f.Signature().Recv().Type()
	if p, ok := t.(*types.Pointer); ok {
		t = p.Elem()
	}
	if n, ok := t.(*types.Named); ok {
		return n.Obj()
	}
	return nil
}

// readOf reads the comments of the packages that declare the given types.
func (d docs) readOf(names map[*types.TypeName]string) error {
	var paths []string
	seen := map[string]bool{}
	for o := range names {
		if path := o.Pkg().Path(); !seen[path] {
			seen[path] = true
			paths = append(paths, path)
		}
	}
	if len(paths) == 0 {
		return nil
	}
	pkgs, err := packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedFiles}, paths...)
	if err != nil {
		return err
	}
	for _, p := range pkgs {
		for _, name := range p.GoFiles {
			f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments|parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			d.read(p.PkgPath, f)
		}
	}
	return nil
}

func (d docs) read(pkg string, f *ast.File) {
	for _, decl := range f.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			d[[3]string{pkg, receiver(decl), decl.Name.Name}] = decl.Doc.Text()
		case *ast.GenDecl:
			for _, s := range decl.Specs {
				switch s := s.(type) {
				case *ast.TypeSpec:
					d[[3]string{pkg, "", s.Name.Name}] = firstDoc(s.Doc, decl.Doc)
					d.readFields(pkg, s)
				case *ast.ValueSpec:
					for _, n := range s.Names {
						d[[3]string{pkg, "", n.Name}] = firstDoc(s.Doc, s.Comment, decl.Doc)
					}
				}
			}
		}
	}
}

// readFields reads the comments of a struct's fields. If one line declares several fields, the comment is stored for
// the first field.
func (d docs) readFields(pkg string, s *ast.TypeSpec) {
	if t, ok := s.Type.(*ast.StructType); ok {
		for _, f := range t.Fields.List {
			if len(f.Names) > 0 {
				d[[3]string{pkg, s.Name.Name, f.Names[0].Name}] = firstDoc(f.Doc, f.Comment)
			}
		}
	}
}

// receiver returns the name of a method's receiver type, or "" for a function.
func receiver(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return ""
	}
	t := f.Recv.List[0].Type
	if p, ok := t.(*ast.StarExpr); ok {
		t = p.X
	}
	if n, ok := t.(*ast.Ident); ok {
		return n.Name
	}
	return ""
}

func firstDoc(cs ...*ast.CommentGroup) string {
	for _, c := range cs {
		if c != nil {
			return c.Text()
		}
	}
	return ""
}
