package merge

import (
	"go/ast"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A Definition is a handler, or the declaration of a package-level name, a field, a schema key, a
// depot, a PState or a topology.
type Definition struct {
	Name    string // such as On(AddTodo), newTodo, TodoItem.Content or "$$lists"
	Handler string // the record type, if this is a handler with at least one statement
	File    string
	Text    string
	Code    string // Text in a form for comparisons, without comments and debug prints
}

// define adds the definitions of a file to s. Of several with one name, the first counts.
func (s *Source) define(file, text string, tree *ast.File) {
	add := func(name, handler string, n ast.Node) {
		if name != "_" && !s.Defines(name) {
			own, code := text[offset(n.Pos()):offset(n.End())], scan(withoutPrints(text, n), 0)
			s.Definitions = append(s.Definitions, Definition{name, handler, file, own, code})
		}
	}
	ast.PreorderStack(tree, nil, func(node ast.Node, outer []ast.Node) bool {
		isPackageLevel := len(outer) <= 2 // the file, and a GenDecl
		switch n := node.(type) {
		case *ast.FuncDecl:
			add(nameOf(n), "", n)
		case *ast.ValueSpec:
			for _, id := range n.Names {
				if isPackageLevel {
					add(id.Name, "", n)
				}
			}
		case *ast.TypeSpec:
			add(n.Name.Name, "", n)
			if t, ok := n.Type.(*ast.StructType); ok {
				for _, field := range t.Fields.List {
					for _, id := range field.Names {
						add(n.Name.Name+"."+id.Name, "", field)
					}
				}
			}
		case *ast.KeyValueExpr:
			if nameOf(outer[len(outer)-1]) == "FixedKeys" {
				add(strconv.Quote(nameOf(n)), "", n)
			}
		case *ast.CallExpr:
			switch {
			case isHandler(n) && len(n.Args) > 2:
				add("On("+nameOf(n.Args[0])+")", nameOf(n.Args[0]), n)
			case isHandler(n):
				add("On("+nameOf(n.Args[0])+")", "", n)
			case slices.Contains(declaringCalls, nameOf(n)) && len(n.Args) > 0:
				add(strconv.Quote(nameOf(n.Args[0])), "", n)
			}
		}
		return true
	})
}

var declaringCalls = []string{"DeclareDepot", "DeclarePState", "Stream", "Microbatch"}

// Definition returns the definition with a name. The result is zero if s is nil or has none.
func (s *Source) Definition(name string) Definition {
	if s != nil {
		for _, d := range s.Definitions {
			if d.Name == name {
				return d
			}
		}
	}
	return Definition{}
}

// Defines reports whether s has a definition with a name.
func (s *Source) Defines(name string) bool { return s.Definition(name).Name != "" }

// IsRenamed reports whether a declaration of from, or the type that has it, is in to under a new
// name.
func IsRenamed(from, to *Source, name string) bool {
	owner, _, _ := strings.Cut(name, ".")
	d := from.Definition(owner)
	return slices.ContainsFunc(to.Definitions, func(other Definition) bool {
		renamed := strings.Replace(d.Code, d.Name+" ", other.Name+" ", 1)
		return other.Code == renamed && renamed != d.Code && !from.Defines(other.Name)
	})
}

var printStatement = regexp.MustCompile(`^(Call\(\s*)?(ops|fmt)\.Print(ln|f)?\b`)

// withoutPrints returns the text of a node without statements such as ops.Println("*x") and
// Call(fmt.Printf, "%v", "*x"), which change no data.
func withoutPrints(text string, node ast.Node) string {
	own := text[offset(node.Pos()):offset(node.End())]
	for n := range ast.Preorder(node) {
		call, ok := n.(*ast.CallExpr)
		if ok && printStatement.MatchString(text[offset(call.Pos()):offset(call.End())]) {
			own = strings.Replace(own, text[offset(call.Pos()):offset(call.End())], "", 1)
		}
	}
	return own
}
