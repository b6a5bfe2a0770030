// Package handlers finds the handlers in the source of a module, and copies them between versions of that source. A
// handler is a call On(T{}, pattern, statements...), and is named after its record type T.
package handlers

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// Source is a parsed package.
type Source struct {
	Files []exercises.File

	trees    []*ast.File
	handlers map[string]piece
	codes    map[string]string  // see Code
	decls    map[string][]piece // package-level declarations; a type's methods are listed under its name
	objects  map[string]bool    // the code of each DeclareDepot and DeclarePState call
}

// A piece is a part of one file.
type piece struct {
	ast.Node
	file    int
	keyword token.Token // TYPE or VAR for one spec of such a declaration
}

// Parse returns nil if a file has a syntax error.
func Parse(files ...exercises.File) *Source {
	s := &Source{
		Files: files, handlers: map[string]piece{}, codes: map[string]string{},
		decls: map[string][]piece{}, objects: map[string]bool{},
	}
	for i, file := range files {
		tree, err := parser.ParseFile(token.NewFileSet(), "", file.Text, parser.SkipObjectResolution|parser.ParseComments)
		if err != nil {
			return nil
		}
		s.trees = append(s.trees, tree)
		for _, decl := range tree.Decls {
			s.addDecl(decl, i)
		}
		for n := range ast.Preorder(tree) {
			if call, ok := n.(*ast.CallExpr); ok && len(call.Args) >= 2 {
				s.addCall(call, i)
			}
		}
	}
	return s
}

// Cache keeps the latest Source for each key. The zero value is ready to use.
type Cache struct{ latest sync.Map }

// Parse is like the function Parse, but reuses the key's Source if the files have not changed.
func (c *Cache) Parse(key string, files ...exercises.File) *Source {
	cached, _ := c.latest.Load(key)
	s, _ := cached.(*Source)
	if s == nil || !slices.EqualFunc(s.Files, files, exercises.File.Equal) {
		s = Parse(files...)
		c.latest.Store(key, s)
	}
	return s
}

func (s *Source) addDecl(decl ast.Decl, file int) {
	add := func(name ast.Expr, p piece) { s.decls[nameOf(name)] = append(s.decls[nameOf(name)], p) }
	whole := piece{Node: decl, file: file}
	switch decl := decl.(type) {
	case *ast.FuncDecl:
		if decl.Recv.NumFields() > 0 {
			add(decl.Recv.List[0].Type, whole)
		} else {
			add(decl.Name, whole)
		}
	case *ast.GenDecl:
		for _, spec := range decl.Specs {
			p := piece{spec, file, decl.Tok}
			if decl.Tok == token.CONST { // a constant can depend on its position in the group
				p = whole
			}
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				add(spec.Name, p)
			case *ast.ValueSpec:
				for _, name := range spec.Names {
					add(name, p)
				}
			}
		}
	}
	delete(s.decls, "_")
}

func (s *Source) addCall(call *ast.CallExpr, file int) {
	p := piece{Node: call, file: file}
	switch nameOf(call.Fun) {
	case "DeclareDepot", "DeclarePState":
		s.objects[s.code(p)] = true
	case "On":
		if name := nameOf(call.Args[0]); s.handlers[name].Node == nil {
			s.handlers[name], s.codes[name] = p, strings.ReplaceAll(s.code(p), renameSuffix(name), "")
		}
	}
}

// nameOf returns X for the expressions X, pkg.X, *X and X{}.
func nameOf(x ast.Expr) string {
	switch x := x.(type) {
	case *ast.Ident:
		return x.Name
	case *ast.SelectorExpr:
		return x.Sel.Name
	case *ast.StarExpr:
		return nameOf(x.X)
	case *ast.CompositeLit:
		return nameOf(x.Type)
	}
	return ""
}

// Code returns the text of a handler in a form for comparisons, or "" if s is nil or lacks the handler. A copy has the
// same code as its original.
func (s *Source) Code(handler string) string {
	if s == nil {
		return ""
	}
	return s.codes[handler]
}

// code returns the text of pieces, with single spaces between the words.
func (s *Source) code(pieces ...piece) string {
	var words []string
	for _, p := range pieces {
		words = append(words, strings.Fields(string(s.Files[p.file].Text[offset(p.Pos()):offset(p.End())]))...)
	}
	return strings.Join(words, " ")
}

// offset relies on each file having its own token.FileSet.
func offset(p token.Pos) int { return int(p) - 1 }
