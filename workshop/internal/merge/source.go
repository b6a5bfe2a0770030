// Package merge performs a three-way merge of the Go source of a module. It matches declarations, struct fields, schema
// keys, the module's statements and its handlers by name, wherever they are, and merges the text of each by line. A
// handler is a call On(T{}, pattern, statements...), and is named after its record type T.
package merge

import (
	"bytes"
	"cmp"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// Source is a parsed package.
type Source struct {
	Files       []exercises.File
	Definitions []Definition

	parts map[string]*part  // by key; the part "" has the files as its children
	codes map[string]string // see Code
	// modules has the function of each module, by the key of its body.
	modules map[string]*ast.FuncLit
}

// A part is a file, or an element of a list in another part. Its text is lead, head, the children, tail and trail.
type part struct {
	node        ast.Node
	parent      string
	label       string // the name under which a change is reported, or ""
	lead, trail string // the space and the comments around the node
	head, tail  string
	children    []string
	separator   string // between the children
	code        string // the tokens of the text without the children
	handler     string // see Source.Handler
}

// Parse returns nil if a file has a syntax error.
func Parse(files ...exercises.File) *Source {
	s := &Source{Files: files, parts: map[string]*part{"": {}}, codes: map[string]string{}}
	var trees []*ast.File
	for _, file := range files {
		tree, err := parser.ParseFile(token.NewFileSet(), "", string(withoutCR(file.Text)), parser.SkipObjectResolution)
		if err != nil {
			return nil
		}
		trees = append(trees, tree)
	}
	s.modules = moduleFunctions(trees)
	for i, file := range files {
		text := string(withoutCR(file.Text))
		s.add(file.Name, &part{node: trees[i], label: file.Name}, text, 0, len(text))
		s.define(file.Name, text, trees[i])
	}
	return s
}

func withoutCR(text []byte) []byte { return bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")) }

// Equal reports whether both sources exist and have the same files.
func (s *Source) Equal(other *Source) bool {
	return s != nil && other != nil && slices.EqualFunc(s.Files, other.Files, exercises.File.Equal)
}

// Cache keeps the latest Source for each key. The zero value is ready to use.
type Cache struct{ latest sync.Map }

// Parse is like the function Parse, but reuses any cached Source of the same files.
func (c *Cache) Parse(key string, files ...exercises.File) (s *Source) {
	wanted := &Source{Files: files}
	if cached, ok := c.latest.Load(key); ok && wanted.Equal(cached.(*Source)) {
		return cached.(*Source)
	}
	for _, cached := range c.latest.Range {
		if other := cached.(*Source); wanted.Equal(other) {
			s = other
		}
	}
	if s == nil {
		s = Parse(files...)
	}
	c.latest.Store(key, s)
	return s
}

var elementEnd = regexp.MustCompile(`^(?:[ \t]*[,;])?([ \t]*//.*)?`)

// add stores p, whose node is text[from:to], and the parts in it.
func (s *Source) add(key string, p *part, text string, from, to int) {
	for s.parts[key] != nil {
		key += "'"
	}
	s.parts[key] = p
	s.parts[p.parent].children = append(s.parts[p.parent].children, key)
	start, elements, separator := s.firstList(p.node)
	at := offset(start)
	p.head, p.separator = text[from:at], separator
	for _, n := range elements {
		child := &part{node: n, parent: key, lead: text[at:offset(n.Pos())]}
		at = offset(n.End())
		if separator != "" {
			end := elementEnd.FindStringSubmatch(text[at:])
			at, child.trail = at+len(end[0]), end[1]
		}
		var childKey string
		childKey, child.label = identify(n, key, p)
		if s.bodyKey(n) != "" {
			child.label = p.label
		}
		s.add(cmp.Or(s.bodyKey(n), childKey), child, text, offset(n.Pos()), offset(n.End()))
	}
	p.tail = text[at:to]
	p.code = tokens(p.lead + p.head + "\n" + p.tail + p.trail)
	if key == handlerKey(p.label) {
		p.handler = strings.ReplaceAll(tokens(p.head), renameInfix+p.label, "")
	}
	s.codes[p.label] += p.code
}

// firstList finds the list in a node whose elements are merged by name. If there is none, start is the node's end.
func (s *Source) firstList(node ast.Node) (start token.Pos, elements []ast.Node, separator string) {
	for n := range ast.Preorder(node) {
		switch n := n.(type) {
		case *ast.File:
			return n.Name.End(), nodes(n.Decls), "\n"
		case *ast.GenDecl:
			if n == node && n.Lparen.IsValid() {
				return n.Lparen + 1, nodes(n.Specs), "\n"
			}
		case *ast.TypeSpec:
			if t, ok := n.Type.(*ast.StructType); ok {
				return t.Fields.Opening + 1, nodes(t.Fields.List), "\n"
			}
		case *ast.BlockStmt:
			if n != node && s.bodyKey(n) != "" {
				return n.Pos(), []ast.Node{n}, ""
			}
			if s.bodyKey(n) != "" || findCall(n, "Source", "On") != nil {
				return n.Lbrace + 1, nodes(n.List), "\n"
			}
		case *ast.CompositeLit:
			if nameOf(n) == "FixedKeys" || slices.ContainsFunc(n.Elts, isHandler) {
				return n.Lbrace + 1, nodes(n.Elts), ","
			}
		case *ast.CallExpr:
			switch {
			case isHandler(n) && n == node:
				return n.End(), nil, ""
			case isHandler(n):
				return n.Pos(), []ast.Node{n}, ""
			case slices.ContainsFunc(n.Args, isHandler):
				return n.Lparen + 1, nodes(n.Args), ","
			}
		}
	}
	return node.End(), nil, ""
}

// identify returns the key and the label of an element. The key of a package-level declaration is its name. Neither
// that key nor a handler's depends on the parent, so these parts can move.
func identify(node ast.Node, parentKey string, parent *part) (key, label string) {
	name := nameOf(node)
	switch n := node.(type) {
	case *ast.GenDecl:
		if !n.Lparen.IsValid() {
			return identify(n.Specs[0], parentKey, parent)
		}
		if n.Tok == token.CONST && len(n.Specs) > 0 { // joining two groups would change iota
			name = nameOf(n.Specs[0])
		}
		return parentKey + "/" + n.Tok.String() + name, ""
	case *ast.ImportSpec:
		return cmp.Or(parent.parent, parentKey) + "/" + importName(n) + n.Path.Value, ""
	case *ast.FuncDecl, *ast.TypeSpec, *ast.ValueSpec:
		return name, name
	case *ast.CallExpr:
		if isHandler(n) {
			return handlerKey(nameOf(n.Args[0])), nameOf(n.Args[0])
		}
	case ast.Stmt:
		if call := findCall(n, "DeclareDepot", "DeclarePState", "Stream", "Microbatch", "Source"); call != nil {
			name = nameOf(call.Args[0])
			key = nameOf(call) + " " + name
			if len(call.Args) > 1 && strings.HasPrefix(nameOf(call.Args[1]), "%") {
				key += " in batches"
			}
			return key, name
		}
	}
	return parentKey + "/" + name, parent.label
}

// handlerKey returns the key of the part that is the handler of a record type.
func handlerKey(name string) string { return "On " + name }

func isHandler(x ast.Expr) bool {
	call, ok := x.(*ast.CallExpr)
	return ok && nameOf(call) == "On" && len(call.Args) >= 2
}

// findCall returns the first call in a node that has one of the names and an argument, or nil.
func findCall(node ast.Node, names ...string) *ast.CallExpr {
	for n := range ast.Preorder(node) {
		if call, ok := n.(*ast.CallExpr); ok && len(call.Args) > 0 && slices.Contains(names, nameOf(call)) {
			return call
		}
	}
	return nil
}

// nameOf returns the first name or literal in a node. That is X for pkg.X, and T.M for a method.
func nameOf(node ast.Node) string {
	for n := range ast.Preorder(node) {
		switch n := n.(type) {
		case *ast.Ident:
			return n.Name
		case *ast.SelectorExpr:
			return n.Sel.Name
		case *ast.BasicLit:
			return strings.Trim(n.Value, "\"`")
		case *ast.FuncDecl:
			if n.Recv.NumFields() > 0 {
				return nameOf(n.Recv.List[0].Type) + "." + n.Name.Name
			}
		}
	}
	return ""
}

// Handler returns the text of a handler in a form for comparisons, or "" if s is nil or lacks the handler.
func (s *Source) Handler(name string) string {
	if s == nil || s.parts[handlerKey(name)] == nil {
		return ""
	}
	return s.parts[handlerKey(name)].handler
}

// HandlerText returns a handler as it is written, with the indentation of its first line, or "" if s lacks it.
func (s *Source) HandlerText(name string) string {
	if s.Handler(name) == "" {
		return ""
	}
	p := s.parts[handlerKey(name)]
	return p.lead[len(strings.TrimRight(p.lead, " \t")):] + p.head
}

// Handles reports whether s has a handler with at least one statement.
func (s *Source) Handles(name string) bool {
	return s.Handler(name) != "" && !s.parts[handlerKey(name)].isEmptyHandler()
}

func (p *part) isEmptyHandler() bool {
	call, ok := p.node.(*ast.CallExpr)
	return ok && isHandler(call) && len(call.Args) == 2
}

// Code returns the text of everything with a label in a form for comparisons, or "" if s is nil. A label is the name of
// a file, a declaration, a handler, a depot, a PState or a topology.
func (s *Source) Code(label string) string {
	if s == nil || label == "" {
		return ""
	}
	return s.codes[label]
}

// Changes returns the sorted labels whose Code differs. It returns nil if a source is nil.
func Changes(from, to *Source) []string {
	if from == nil || to == nil {
		return nil
	}
	labels := maps.Clone(from.codes)
	maps.Copy(labels, to.codes)
	maps.DeleteFunc(labels, func(label, _ string) bool { return from.Code(label) == to.Code(label) })
	return slices.Sorted(maps.Keys(labels))
}

// continuations can start an expression, but can also continue one. A separator before them has a meaning, as in
// {5, -1} and {5 - 1}.
var continuations = []token.Token{
	token.ADD, token.SUB, token.MUL, token.AND, token.XOR, token.ARROW, token.LPAREN, token.LBRACK, token.LBRACE,
}

// tokens returns text without what a formatter may change: space, and separators that precede no continuation.
func tokens(text string) string { return scan(text, scanner.ScanComments) }

func scan(text string, mode scanner.Mode) string {
	var s scanner.Scanner
	var out strings.Builder
	s.Init(token.NewFileSet().AddFile("", -1, len(text)), []byte(text), nil, mode)
	isSeparated := false
	for {
		switch _, kind, literal := s.Scan(); kind {
		case token.EOF:
			return out.String()
		case token.COMMA, token.SEMICOLON:
			isSeparated = true
		case token.COMMENT:
			out.WriteString(strings.Join(strings.Fields(literal), "") + " ")
		default:
			if isSeparated && slices.Contains(continuations, kind) {
				out.WriteString(", ")
			}
			out.WriteString(cmp.Or(literal, kind.String()) + " ")
			isSeparated = false
		}
	}
}

func nodes[T ast.Node](list []T) (out []ast.Node) {
	for _, n := range list {
		out = append(out, n)
	}
	return out
}

// offset relies on each file having its own token.FileSet.
func offset(p token.Pos) int { return int(p) - 1 }
