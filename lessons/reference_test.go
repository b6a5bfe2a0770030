package lessons_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// publicName describes an exported name of the DSL, as declared in the stub files that learners' editors use.
type publicName struct {
	doc             string
	isType, isField bool
}

// publicNames returns the DSL's exported names, with keys such as "Key" and "ops.Count". It omits the methods of
// UUIDValue and ramatest.T, which come from libraries.
func publicNames(t *testing.T) map[string]publicName {
	t.Helper()
	out := map[string]publicName{}
	for _, pkg := range []string{"rama", "ops", "aggs", "helpers", "invariant", "ramatest"} {
		prefix := strings.TrimPrefix(pkg+".", "rama.")
		f, err := parser.ParseFile(token.NewFileSet(), "../workshop/stubs/"+pkg+".go.txt", nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		out[pkg] = publicName{doc: f.Doc.Text(), isType: true}
		add := func(owner string, name *ast.Ident, n publicName) {
			if name.IsExported() && (owner == "" || token.IsExported(owner) && owner != "UUIDValue" && owner != "T") {
				out[prefix+strings.TrimPrefix(owner+"."+name.Name, ".")] = n
			}
		}
		for _, d := range f.Decls {
			if d, ok := d.(*ast.FuncDecl); ok {
				owner := ""
				if d.Recv != nil {
					ast.Inspect(d.Recv.List[0].Type, func(n ast.Node) bool {
						if id, ok := n.(*ast.Ident); ok {
							owner = id.Name
						}
						return true
					})
				}
				add(owner, d.Name, publicName{doc: d.Doc.Text()})
				continue
			}
			d := d.(*ast.GenDecl)
			switch s := d.Specs[0].(type) {
			case *ast.ValueSpec:
				add("", s.Names[0], publicName{doc: d.Doc.Text()})
			case *ast.TypeSpec:
				add("", s.Name, publicName{doc: d.Doc.Text(), isType: true})
				members, isField := &ast.FieldList{}, false
				switch typ := s.Type.(type) {
				case *ast.StructType:
					members, isField = typ.Fields, true
				case *ast.InterfaceType:
					members = typ.Methods
				}
				for _, m := range members.List {
					add(s.Name.Name, m.Names[0], publicName{doc: m.Doc.Text(), isField: isField})
				}
			}
		}
	}
	return out
}

func lastPart(name string) string { return name[strings.LastIndexByte(name, '.')+1:] }

// TestEveryNameHasAnEntry checks that the DSL reference documents every exported name except struct fields. It also
// checks that the stub files for learners' editors repeat each entry as a doc comment.
func TestEveryNameHasAnEntry(t *testing.T) {
	names := publicNames(t)
	if len(names) < 600 {
		t.Fatalf("found only %d names", len(names))
	}
	for name, n := range names {
		e := lessons.EntryOf(name)
		switch {
		case n.isField:
		case e == nil:
			t.Errorf("%s has no entry in lessons/reference", name)
		case !strings.Contains(strings.Join(strings.Fields(n.doc), " "), e.Summary()) || !strings.Contains(n.doc, "Clojure: "):
			t.Errorf("the stub of %s does not show its entry; run go generate ./workshop", name)
		}
	}
	if doc := names["SourceOptions.Retry"].doc; !strings.Contains(doc, "Individual") {
		t.Errorf("the stub of a field has lost its comment: %q", doc)
	}
}

func TestEntriesAreComplete(t *testing.T) {
	names := publicNames(t)
	for _, e := range lessons.Reference() {
		n, exists := names[e.Name]
		if !exists || lessons.EntryOf(e.Name) != e {
			t.Errorf("%s is not a public name, or has several entries", e.Name)
		}
		short := lastPart(e.Name)
		if !strings.HasPrefix(strings.TrimPrefix(e.Definition, "Package "), short+" ") || !strings.HasSuffix(e.Definition, ".") {
			t.Errorf("the definition of %s must be sentences that start with its name: %q", e.Name, e.Definition)
		}
		if !strings.Contains(e.Example, "// ") {
			t.Errorf("%s needs an example that has output", e.Name)
		}
		// The example must use the entry's name. Types are exempt, and so is Format, which is called only through fmt.
		if !n.isType && short != "Format" && !regexp.MustCompile(`\b`+short+`\b`).MatchString(e.Example) {
			t.Errorf("the example of %s does not use it", e.Name)
		}
		for _, cell := range []string{e.Clojure, e.Java} {
			if cell != "–" && !strings.ContainsAny(cell[:1], "`(") || strings.Count(cell, "`")%2 != 0 {
				t.Errorf("%s: an equivalent must be code or a remark in parentheses: %q", e.Name, cell)
			}
		}
	}
}

func TestFindEntries(t *testing.T) {
	for word, want := range map[string][]string{
		"Count":       {"ops.Count", "aggs.Count"},
		"ops.Count":   {"ops.Count"},
		"rama.Must()": {"Must"},
		"Select":      {"Select", "TestPState.Select", "PState.Select"},
		"Sets.Add":    {"helpers.Sets.Add"},
		"ount":        nil,
		"":            nil,
	} {
		var got []string
		for _, e := range lessons.FindEntries(word) {
			got = append(got, e.Name)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: %q, want %q", word, got, want)
		}
	}
}
