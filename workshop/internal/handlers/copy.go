package handlers

import (
	"go/ast"
	"go/token"
	"path"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/interp"
)

// With returns s with a handler replaced by the one in from. It also copies the declarations and imports that the
// handler needs, and renames a helper if s has a different one of that name.
//
// With returns s itself if either source lacks the handler, if the result would not compile, or if from declares a
// depot or a PState differently from both s and base, the version from which they descend.
func (s *Source) With(handler string, from, base *Source) *Source {
	if s.Code(handler) == "" || from.Code(handler) == "" || s.Code(handler) == from.Code(handler) {
		return s
	}
	for object := range from.objects {
		if !s.objects[object] && !base.objects[object] {
			return s
		}
	}
	renamed := map[string]string{}
	copied := from.withUses([]piece{from.handlers[handler]}, func(name string) bool {
		if s.decls[name] == nil {
			return true
		}
		// A type keeps its name, because records are stored under it.
		isType := slices.ContainsFunc(from.decls[name], func(p piece) bool { return p.keyword == token.TYPE })
		if isType || s.definition(name) == from.definition(name) {
			return false
		}
		renamed[name] = name + renameSuffix(handler)
		return true
	})
	old, files := s.handlers[handler], slices.Clone(s.Files)
	file := &files[old.file]
	file.Text = splice(file.Text, old.Pos(), old.End(), from.text(copied[0], renamed))
	var imports []*ast.ImportSpec
	for i, p := range copied {
		imports = append(imports, from.trees[p.file].Imports...)
		if i > 0 {
			file.Text = append(file.Text, "\n"+from.text(p, renamed)+"\n"...)
		}
	}
	if draft := Parse(*file); draft != nil {
		file.Text = fixImports(file.Text, draft.trees[0], imports)
	}
	var unit []interp.File
	for _, f := range files {
		unit = append(unit, interp.File{Name: f.Name, Text: f.Text})
	}
	if checked, _ := interp.Check(unit, interp.CheckOptions{}); checked == nil {
		return s
	}
	return Parse(files...)
}

func renameSuffix(handler string) string { return "For" + handler }

// withUses returns pieces, followed by the declarations that they use directly or indirectly. It follows only the names
// that follow accepts.
func (s *Source) withUses(pieces []piece, follow func(name string) bool) []piece {
	pieces = slices.Clone(pieces)
	for i := 0; i < len(pieces); i++ {
		for _, id := range identifiers(pieces[i].Node) {
			if s.decls[id.Name] == nil || !follow(id.Name) {
				continue
			}
			for _, p := range s.decls[id.Name] {
				if !slices.Contains(pieces, p) {
					pieces = append(pieces, p)
				}
			}
		}
	}
	return pieces
}

// definition returns the code of a declaration and of everything that it uses.
func (s *Source) definition(name string) string {
	return s.code(s.withUses(s.decls[name], func(string) bool { return true })...)
}

// identifiers returns the identifiers in a node, in source order, except those after a dot.
func identifiers(node ast.Node) (ids []*ast.Ident) {
	ast.Inspect(node, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			ids = append(ids, identifiers(n.X)...)
			return false
		case *ast.Ident:
			ids = append(ids, n)
		}
		return true
	})
	return ids
}

// text returns the source of a piece, with some identifiers renamed.
func (s *Source) text(p piece, renamed map[string]string) string {
	text, start := s.Files[p.file].Text[:offset(p.End())], p.Pos()
	for _, id := range slices.Backward(identifiers(p.Node)) {
		if name, ok := renamed[id.Name]; ok {
			text = splice(text, id.Pos(), id.End(), name)
		}
	}
	if p.keyword.IsKeyword() {
		text = splice(text, start, start, p.keyword.String()+" ")
	} else if fn, ok := p.Node.(*ast.FuncDecl); ok && fn.Doc != nil {
		start = fn.Doc.Pos()
	}
	return string(text[offset(start):])
}

// fixImports removes a file's unused imports, and adds those of the candidates that it needs.
func fixImports(text []byte, tree *ast.File, candidates []*ast.ImportSpec) []byte {
	used, imported := map[string]bool{".": true, "_": true}, map[string]bool{}
	for n := range ast.Preorder(tree) {
		if selector, ok := n.(*ast.SelectorExpr); ok {
			used[nameOf(selector.X)] = true
		}
	}
	for _, spec := range slices.Backward(tree.Imports) {
		imported[importName(spec)] = true
		if used[importName(spec)] {
			continue
		}
		var unused ast.Node = spec
		if i := slices.IndexFunc(tree.Decls, func(d ast.Decl) bool { return d.End() == spec.End() }); i >= 0 {
			unused = tree.Decls[i] // an import without parentheses
		}
		text = splice(text, unused.Pos(), unused.End(), "")
	}
	for _, spec := range candidates {
		name, line := importName(spec), spec.Path.Value
		if spec.Name != nil {
			line = name + " " + line
		}
		if used[name] && !imported[name] {
			imported[name] = true
			text = splice(text, tree.Name.End(), tree.Name.End(), "\n\nimport "+line)
		}
	}
	return text
}

func importName(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	return path.Base(strings.TrimSuffix(strings.Trim(spec.Path.Value, "\"`"), "/v2"))
}

func splice(text []byte, from, to token.Pos, with string) []byte {
	return slices.Concat(text[:offset(from)], []byte(with), text[offset(to):])
}
