package released

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"github.com/ramaworkshop/ramaworkshop/internal/stubgen"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const module = "github.com/ramaworkshop/ramaworkshop/"

// exportedAPI returns one line for each exported name, field and method of a package. Each line includes the type.
// Parameter names are omitted, because callers do not depend on them.
func exportedAPI(t *testing.T, pkg string) []string {
	t.Helper()
	keep := []string{"github.com/google/uuid"}
	if pkg != "rama" {
		keep = append(keep, module+"rama")
	}
	src, err := stubgen.Generate(module+pkg, keep...)
	if err != nil {
		t.Fatal(err)
	}
	f, err := parser.ParseFile(token.NewFileSet(), pkg, src, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	var out []string
	add := func(words ...string) { out = append(out, pkg+": "+strings.Join(words, " ")) }
	for _, d := range f.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			if !d.Name.IsExported() {
				continue // skip unexported methods, such as the marker of a sealed interface
			}
			name := d.Name.Name
			if d.Recv != nil {
				name = "(" + types.ExprString(d.Recv.List[0].Type) + ") " + name
			}
			add("func", name+strings.TrimPrefix(typeText(d.Type), "func"))
		case *ast.GenDecl:
			for _, s := range d.Specs {
				switch s := s.(type) {
				case *ast.ValueSpec:
					value := ""
					if len(s.Values) > 0 {
						value = " = " + types.ExprString(s.Values[0])
					}
					if s.Names[0].IsExported() {
						add(d.Tok.String(), s.Names[0].Name, typeText(s.Type)+value)
					}
				case *ast.TypeSpec:
					addTypeLines(s, add)
				}
			}
		}
	}
	return out
}

// addTypeLines adds a type to the API listing by calling add once per line. Each exported struct field gets its own
// line, such as "type T struct, Name string", so that a new field changes no existing line.
func addTypeLines(s *ast.TypeSpec, add func(words ...string)) {
	st, isStruct := s.Type.(*ast.StructType)
	switch {
	case s.Assign != 0:
		add("type", s.Name.Name, "=", typeText(s.Type))
	case !isStruct:
		add("type", s.Name.Name, typeText(s.Type))
	default:
		add("type", s.Name.Name, "struct")
		for _, f := range st.Fields.List {
			if n := f.Names[0]; n.IsExported() {
				add("type", s.Name.Name, "struct,", n.Name, typeText(f.Type))
			}
		}
	}
}

// typeText formats a type without parameter names.
func typeText(e ast.Expr) string {
	if e == nil {
		return ""
	}
	ast.Inspect(e, func(n ast.Node) bool {
		if f, ok := n.(*ast.FuncType); ok {
			for _, l := range []*ast.FieldList{f.Params, f.Results} {
				if l == nil {
					continue
				}
				var each []*ast.Field
				for _, p := range l.List {
					for range max(1, len(p.Names)) {
						each = append(each, &ast.Field{Type: p.Type})
					}
				}
				l.List = each
			}
		}
		return true
	})
	return types.ExprString(e)
}

// TestNames checks that every exported identifier of the latest release still exists with the same type.
func TestNames(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	public, err := packages.Load(&packages.Config{Mode: packages.NeedName, Dir: "../.."}, "./rama/...", "./exercises/grade")
	if err != nil {
		t.Fatal(err)
	}
	var current []string
	for _, p := range public {
		if !strings.Contains(p.PkgPath, "/internal") {
			current = append(current, exportedAPI(t, strings.TrimPrefix(p.PkgPath, module))...)
		}
	}
	CheckListing(t, "names.txt", 500, current)
}
