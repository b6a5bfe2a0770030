package bundle

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
)

// A module may stand in a package main, beside the files of a command that import what no module can. Those are left
// out where the module does not need them.

// LoadNeeded is Load, but leaves out files of a command where the source can only run without them. It returns what is
// to be shipped, and tells which files are not.
func (s *Source) LoadNeeded(name string, stdout io.Writer) (*engine.Module, *Source, error) {
	m, err := s.Load(name, stdout)
	if !errors.As(err, new(Problems)) {
		return m, s, err
	}
	less, without := s.needed(name)
	if len(without) == 0 {
		return nil, s, err
	}
	if m, err = less.Load(name, stdout); err == nil {
		fmt.Fprintf(stdout, "Omitting these files of package main because the module does not need them: "+
			"%s.\n", strings.Join(without, ", "))
	}
	return m, less, err
}

// declared is what a file of a package declares and uses.
type declared struct {
	names, uses map[string]bool
	// on are the types that it has methods of.
	on map[string]bool
	// begins says that something of it runs when the program begins, and module that it may define the module.
	begins, module bool
}

// needed returns the files of a package main that its modules refer to, also by way of others, and the names of the
// rest.
func (s *Source) needed(name string) (less *Source, without []string) {
	own := name[strings.LastIndex(name, ".")+1:]
	files := make([]*declared, len(s.Files))
	for i, f := range s.Files {
		parsed, err := parser.ParseFile(token.NewFileSet(), f.Name, f.Text, 0)
		if err != nil || parsed.Name.Name != "main" {
			return s, nil
		}
		files[i] = declaredIn(parsed, own)
	}
	taken := make([]bool, len(files))
	var take func(i int)
	take = func(i int) {
		if taken[i] {
			return
		}
		taken[i] = true
		for j, other := range files {
			if meet(files[i].uses, other.names) || meet(files[i].names, other.on) {
				take(j)
			}
		}
	}
	some := false
	for i, f := range files {
		if f.module || f.begins {
			take(i)
		}
		some = some || f.module
	}
	if !some {
		return s, nil
	}
	less = &Source{Configure: s.Configure}
	for i, f := range s.Files {
		if taken[i] {
			less.Files = append(less.Files, f)
		} else {
			without = append(without, f.Name)
		}
	}
	return less, without
}

func meet(a, b map[string]bool) bool {
	for name := range a {
		if b[name] {
			return true
		}
	}
	return false
}

// declaredIn looks through a file. own is the name of the module's variable, "" where it is not known.
func declaredIn(f *ast.File, own string) *declared {
	d := &declared{names: map[string]bool{}, uses: map[string]bool{}, on: map[string]bool{}}
	for _, use := range f.Unresolved {
		d.uses[use.Name] = true
	}
	for _, decl := range f.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			switch {
			case decl.Recv != nil:
				d.on[receiver(decl.Recv.List[0].Type)] = true
			case decl.Name.Name == "init":
				d.begins = true
			default:
				d.names[decl.Name.Name] = true
			}
		case *ast.GenDecl:
			for _, spec := range decl.Specs {
				switch spec := spec.(type) {
				case *ast.TypeSpec:
					d.names[spec.Name.Name] = true
				case *ast.ValueSpec:
					for _, n := range spec.Names {
						d.names[n.Name] = n.Name != "_"
						d.module = d.module || own != "" && n.Name == own
					}
					d.module = d.module || own == "" && slices.ContainsFunc(spec.Values, makesModule)
				}
			}
		}
	}
	return d
}

// receiver is the name of the type that a method has.
func receiver(t ast.Expr) string {
	for {
		switch e := t.(type) {
		case *ast.StarExpr:
			t = e.X
		case *ast.ParenExpr:
			t = e.X
		case *ast.IndexExpr:
			t = e.X
		case *ast.IndexListExpr:
			t = e.X
		case *ast.Ident:
			return e.Name
		default:
			return ""
		}
	}
}

// makesModule reports whether a value is Module(...), also with the name of the package before it.
func makesModule(v ast.Expr) bool {
	call, ok := v.(*ast.CallExpr)
	if !ok {
		return false
	}
	f := call.Fun
	if s, ok := f.(*ast.SelectorExpr); ok {
		f = s.Sel
	}
	name, ok := f.(*ast.Ident)
	return ok && name.Name == "Module"
}
