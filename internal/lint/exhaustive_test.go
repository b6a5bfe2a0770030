package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// structType describes a struct type of a package. Each field is stored as a string of the form "name type".
type structType struct {
	name    string
	methods []string
	fields  []string
}

func (k structType) hasField(field string) bool {
	return slices.ContainsFunc(k.fields, regexp.MustCompile("^("+field+")$").MatchString)
}

// exhaustiveFuncs lists the functions whose type switches must be exhaustive, which the compiler cannot check. Each
// entry selects a family of types, such as all statements. Together, the entry's funcs must handle every type in the
// family.
var exhaustiveFuncs = []struct {
	dir string
	// selector picks the types to check. It is either a method that they have, such as "Dest", or a prefix of their
	// names, such as "n" for nPut.
	//
	// If "field" is set, a type must also have a field declaration that matches this regular expression.
	selector, field string
	funcs           []string
	exempt          string // space-separated names of the types that funcs need not handle
}{
	{"engine/dataflow", "stmt", "", []string{"stmt"}, "checker"},
	{"engine/dataflow", "stmt", "At Pos", []string{"PosOf"}, ""},
	{"engine/dataflow", "stmt", `\w+ ((\[\])?any|Callee|\*Def|\[\](Stmt|Case|TypeCase))`, []string{"freeNames"}, ""},

	{"engine/dataflow", "n", "", []string{"liveNode", "liveBranches"}, ""},
	{"engine/dataflow", "n", "", []string{"simple", "control"}, ""},
	{"engine/dataflow", "n", "", []string{"planOf"}, ""},
	{"engine/dataflow", "n", "at Pos", []string{"nodePos"}, ""},
	{"engine/dataflow", "n", `\w+ (\[\])?expr`, []string{"exprsOf"}, ""},
	{"engine/dataflow", "n", `\w+ (\[\])?\*block`, []string{"inside"}, ""},

	{"engine/dataflow", "x", "", []string{"build"}, ""},
	{"engine/dataflow", "x", "", []string{"expr"}, ""},
	{"engine/dataflow", "x", `\w+ (\[\])?expr`, []string{"partsOf"}, ""},

	{"engine/task", "Dest", "", []string{"everyKind"}, ""},
	{"engine/task", "Dest", "", []string{"QueueOf"}, ""},
}

func TestKindsAreKnown(t *testing.T) {
	t.Parallel()
	for _, r := range exhaustiveFuncs {
		kinds, names := readStructTypes(t, filepath.Join(root, r.dir))
		n := 0
		for _, k := range kinds {
			selected := slices.Contains(k.methods, r.selector) ||
				regexp.MustCompile("^"+r.selector+"[A-Z]").MatchString(k.name)
			if !selected || r.field != "" && !k.hasField(r.field) || slices.Contains(strings.Fields(r.exempt), k.name) {
				continue
			}
			n++
			if !slices.ContainsFunc(r.funcs, func(f string) bool { return names[f][k.name] }) {
				t.Errorf("%s: %s is not in %s", r.dir, k.name, strings.Join(r.funcs, " or "))
			}
		}
		if n < 3 {
			t.Errorf("%s: only %d kinds for %v were found", r.dir, n, r.funcs)
		}
	}
}

// readStructTypes returns the struct types of a package, and a map from each function's name to the identifiers that
// the function uses.
func readStructTypes(t *testing.T, dir string) (kinds []structType, names map[string]map[string]bool) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil || len(files) == 0 {
		t.Fatal(dir, files, err)
	}
	names, methods := map[string]map[string]bool{}, map[string][]string{}
	for _, file := range files {
		f, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range f.Decls {
			switch d := d.(type) {
			case *ast.FuncDecl:
				idents := names[d.Name.Name]
				if idents == nil {
					idents = map[string]bool{}
					names[d.Name.Name] = idents
				}
				ast.Inspect(d.Body, func(n ast.Node) bool {
					if id, ok := n.(*ast.Ident); ok {
						idents[id.Name] = true
					}
					return true
				})
				if d.Recv != nil {
					recv := strings.TrimPrefix(types.ExprString(d.Recv.List[0].Type), "*")
					methods[recv] = append(methods[recv], d.Name.Name)
				}
			case *ast.GenDecl:
				for _, s := range d.Specs {
					if s, ok := s.(*ast.TypeSpec); ok {
						if st, ok := s.Type.(*ast.StructType); ok {
							kinds = append(kinds, structType{name: s.Name.Name, fields: fieldsOf(st)})
						}
					}
				}
			}
		}
	}
	for i := range kinds {
		kinds[i].methods = methods[kinds[i].name]
	}
	return kinds, names
}

func fieldsOf(st *ast.StructType) []string {
	var out []string
	for _, f := range st.Fields.List {
		for _, name := range f.Names {
			out = append(out, name.Name+" "+types.ExprString(f.Type))
		}
	}
	return out
}
