package merge

import (
	"bytes"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"slices"
	"strings"

	"golang.org/x/tools/go/ast/astutil"
)

// renameInfix joins the name of a helper and that of its user, as in cleanForAddTodo.
const renameInfix = "For"

func (p *part) mentions(name string) bool {
	return p != nil && strings.Contains(" "+p.code, " "+name+" ")
}

// keepHelpers keeps the declarations that one side's changed code uses, and that the other side has deleted.
func (m *merger) keepHelpers(side, other *Source) {
	for key, p := range side.parts {
		if b := m.base.parts[key]; b != nil && (b.code == p.code || other.parts[key] == nil) {
			continue
		}
		for _, name := range side.uses(p) {
			if other.parts[name] == nil && m.base.parts[name] != nil {
				m.base.forget(name)
				m.keepHelpers(side, other)
			}
		}
	}
}

// separateHelpers renames their helpers whose names mean something else on our side.
func (m *merger) separateHelpers() {
	for name, suffix := m.nextClash(); name != ""; name, suffix = m.nextClash() {
		m.base.forget(name)
		for m.theirs.parts[name+suffix] != nil {
			suffix += suffix
		}
		m.theirs = m.theirs.renamed("", name, name+suffix)
	}
}

// nextClash returns a helper that their side has added or begun to use and that needs a suffix, or "".
func (m *merger) nextClash() (name, suffix string) {
	keys, used := slices.Sorted(maps.Keys(m.theirs.parts)), map[string]bool{"_": true, "init": true, "main": true}
	for _, key := range keys {
		o, user := m.ours.parts[key], m.theirs.parts[key].label
		for _, name := range m.theirs.uses(m.theirs.parts[key]) {
			if name == key || m.base.parts[key].mentions(name) {
				continue
			}
			used[name] = true
			if !o.mentions(name) && token.IsIdentifier(user) && m.clashes(name, map[string]bool{}) {
				words := strings.Split(user, renameInfix)
				return name, renameInfix + words[len(words)-1]
			}
		}
	}
	for _, name := range keys {
		isHelper := token.IsIdentifier(name) && !token.IsExported(name)
		if isHelper && !used[name] && m.base.parts[name] == nil && m.clashes(name, map[string]bool{}) {
			return name, "Unused"
		}
	}
	return "", ""
}

// clashes reports whether their code cannot use our declaration of a name.
func (m *merger) clashes(name string, seen map[string]bool) bool {
	b, o, t := m.base.parts[name], m.ours.parts[name], m.theirs.parts[name]
	if o == nil || seen[name] || t.separator != "" { // a struct keeps its name, because records are stored under it
		return false
	}
	seen[name] = true
	if b != nil {
		return o.signature() != b.signature() && o.signature() != t.signature()
	}
	return tokens(o.head) != tokens(t.head) ||
		slices.ContainsFunc(m.theirs.uses(t), func(used string) bool { return m.clashes(used, seen) })
}

// signature returns the parameter types of a function.
func (p *part) signature() (list string) {
	if f, ok := p.node.(*ast.FuncDecl); ok {
		for _, field := range f.Type.Params.List {
			list += strings.Repeat(types.ExprString(field.Type)+",", len(field.Names))
		}
	}
	return list
}

// uses returns the package-level names in a part.
func (s *Source) uses(p *part) []string {
	return slices.DeleteFunc(strings.Fields(p.code), func(word string) bool {
		return word == "_" || !token.IsIdentifier(word) || s.parts[word] == nil
	})
}

func (s *Source) forget(key string) {
	maps.DeleteFunc(s.parts, func(k string, p *part) bool { return k == key || p.parent == key })
}

// renamed returns s with an identifier renamed inside the part with a key.
func (s *Source) renamed(key, from, to string) *Source {
	if from == to || s.parts[key] == nil {
		return s
	}
	files := slices.Clone(s.Files)
	for i, file := range files {
		shift, scope := 0, s.parts[key].node
		ast.PreorderStack(s.parts[file.Name].node, nil, func(n ast.Node, outer []ast.Node) bool {
			if id, ok := n.(*ast.Ident); ok && id.Name == from && (scope == nil || slices.Contains(outer, scope)) {
				if selector, ok := outer[len(outer)-1].(*ast.SelectorExpr); ok && selector.Sel == id {
					return true
				}
				at, text := offset(id.Pos())+shift, withoutCR(files[i].Text)
				files[i].Text = slices.Concat(text[:at], []byte(to), text[at+len(from):])
				shift += len(to) - len(from)
			}
			return true
		})
	}
	return Parse(files...)
}

// tidy removes a file's unused imports, and adds those imports of the sources that it needs. It formats the file if
// that changes an import, or if all sources are formatted.
func tidy(text string, sources ...*Source) ([]byte, error) {
	fset := token.NewFileSet()
	tree, err := parser.ParseFile(fset, "", text, parser.ParseComments)
	if err != nil {
		return nil, err
	}
	candidates, reformat := slices.Clone(tree.Imports), true
	for _, s := range sources {
		for _, file := range s.Files {
			candidates = append(candidates, s.parts[file.Name].node.(*ast.File).Imports...)
			formatted, _ := format.Source(file.Text) // it was parsed before
			reformat = reformat && bytes.Equal(formatted, file.Text)
		}
	}
	seen := map[string]bool{".": true, "_": true}
	for _, spec := range candidates {
		name, alias := importName(spec), ""
		if spec.Name != nil {
			alias = name
		}
		switch {
		case seen[name]:
		case slices.ContainsFunc(tree.Unresolved, func(id *ast.Ident) bool { return id.Name == name }):
			reformat = astutil.AddNamedImport(fset, tree, alias, nameOf(spec.Path)) || reformat
		default:
			reformat = astutil.DeleteNamedImport(fset, tree, alias, nameOf(spec.Path)) || reformat
		}
		seen[name] = true
	}
	if !reformat {
		return []byte(text), nil
	}
	var out bytes.Buffer
	err = format.Node(&out, fset, tree)
	return out.Bytes(), err
}

func importName(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	return path.Base(strings.TrimSuffix(nameOf(spec.Path), "/v2"))
}
