package released

import (
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/stubgen"
)

var writeNames = flag.Bool("write-names", false, "write the names of today to names.txt, instead of comparing them")

var publicPackages = []string{"rama", "rama/ops", "exercises/grade"}

// exportedAPI returns one line for each exported name, field and method of a package. Each line includes the type.
// Parameter names are omitted, because callers do not depend on them.
func exportedAPI(t *testing.T, pkg string) []string {
	t.Helper()
	const module = "github.com/ramaworkshop/ramaworkshop/"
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

// TestNames checks that every exported identifier of the first release still exists with the same type. New identifiers
// are allowed. To record the API of a new release, use -write-names and a separate directory.
func TestNames(t *testing.T) {
	const file = "testdata/first/names.txt"
	var current []string
	for _, pkg := range publicPackages {
		current = append(current, exportedAPI(t, pkg)...)
	}
	if *writeNames {
		if err := os.WriteFile(file, []byte(strings.Join(current, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	released := strings.Split(strings.TrimSpace(string(b)), "\n")
	if len(released) < 500 {
		t.Errorf("%s has only %d names", file, len(released))
	}
	for _, name := range released {
		if !slices.Contains(current, name) {
			t.Errorf("programs may use what is not there any more, or has another type:\n%s", name)
		}
	}
}
