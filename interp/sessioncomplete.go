package interp

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/interp/internal/symbols"
)

// Candidate is a possible completion of a name at the prompt.
type Candidate struct {
	Name string
	// Shape is the type of a value, the signature of a function, or the word "type" or "package".
	Shape string
	// Package is the import path of the name's package, or "" if the name was declared at the prompt.
	//
	// Of is the imported type that owns a field or method, such as "Time" for time.Time.Add.
	Package, Of string
}

// Complete lists the completions of the name that ends at the given offset in text. It also returns the offset at which
// that name starts.
func (s *Session) Complete(text string, at int) (from int, out []Candidate) {
	text = text[:at]
	from = len(text) - len(trailingIdent(text))
	prefix := text[from:]
	ws, open := tokenize(text)
	if len(ws) > 0 && (ws[len(ws)-1].tok == token.STRING || open) && prefix != "" {
		return from, nil // inside a string
	}
	if operand, ok := strings.CutSuffix(text[:from], "."); ok {
		out = s.members(trailingOperand(operand))
	} else {
		out = s.unqualifiedNames()
	}
	matches := func(ignoreCase bool) []Candidate {
		var fit []Candidate
		for _, c := range out {
			if strings.HasPrefix(c.Name, prefix) ||
				ignoreCase && strings.HasPrefix(strings.ToLower(c.Name), strings.ToLower(prefix)) {
				fit = append(fit, c)
			}
		}
		return fit
	}
	if fit := matches(false); len(fit) > 0 {
		return from, fit
	}
	return from, matches(true)
}

// trailingIdent returns the identifier at the end of text.
func trailingIdent(text string) string {
	i := strings.LastIndexFunc(text, func(r rune) bool { return r != '_' && !token.IsIdentifier("x"+string(r)) })
	if i < 0 {
		return text
	}
	for i++; i < len(text) && text[i]&0xc0 == 0x80; i++ { // skip UTF-8 continuation bytes
	}
	return text[i:]
}

// trailingOperand returns the operand at the end of text. For example, it returns "f(x).y" for "1 + f(x).y".
func trailingOperand(text string) string {
	ws, _ := tokenize(text)
	if n := len(ws); n > 0 && ws[n-1].tok == token.SEMICOLON && ws[n-1].lit == "\n" {
		ws = ws[:n-1]
	}
	depth, begin := 0, len(text)
	for i, w := range slices.Backward(ws) {
		depth -= depthChange(w.tok)
		if depth < 0 {
			break
		}
		if begin = w.from; depth > 0 || w.tok == token.PERIOD {
			continue
		}
		follows := i > 0 && (ws[i-1].tok == token.PERIOD || w.tok != token.IDENT && w.tok != token.STRING &&
			(ws[i-1].tok == token.IDENT || isCloser(ws[i-1].tok)))
		if !follows {
			break
		}
	}
	return text[begin:]
}

// unqualifiedNames returns the completions for a name with no dot before it.
func (s *Session) unqualifiedNames() (out []Candidate) {
	if s.partial && len(s.defs.list) > 0 {
		s.check(s.defs.list, nil)
		s.partial = false
	}
	for _, d := range s.defs.list {
		for _, n := range d.names {
			if n.name != "_" && !strings.Contains(n.name, ".") {
				out = append(out, Candidate{Name: n.name, Shape: s.shape(s.pkg.Scope().Lookup(n.name))})
			}
		}
	}
	if !s.qualifyDSL {
		out = append(out, s.exported(DSL)...)
	}
	for _, p := range Packages() {
		name := symbols.Lookup(p).Name
		known := slices.ContainsFunc(out, func(c Candidate) bool { return c.Name == name })
		if !known && (p != DSL || s.qualifyDSL) {
			out = append(out, Candidate{Name: name, Shape: " package", Package: p})
		}
	}
	for _, name := range types.Universe.Names() {
		out = append(out, Candidate{Name: name})
	}
	return out
}

func (s *Session) exported(path string) (out []Candidate) {
	p, err := symbols.Types.Import(path)
	if err != nil {
		return nil
	}
	for _, name := range p.Scope().Names() {
		if token.IsExported(name) {
			out = append(out, Candidate{Name: name, Shape: s.shape(p.Scope().Lookup(name)), Package: path})
		}
	}
	return out
}

// members returns the completion candidates after a dot: the exported names of a package, or the fields and methods of
// an expression.
func (s *Session) members(operand string) (out []Candidate) {
	if token.IsIdentifier(operand) && s.defs.byName[operand] == nil {
		for _, p := range packagesNamed(operand) {
			out = append(out, s.exported(p)...)
		}
		return out
	}
	d := &def{piece: piece{text: operand, line: 1, col: 1}, kind: kindExpr, results: 1}
	if len(d.checkSyntax("")) > 0 {
		return nil
	}
	s.assignID(d)
	c, _ := s.check(s.defs.dependencies([]*def{d}, nil), []*def{d})
	if len(c.problems) > 0 {
		return nil
	}
	last := c.parsed[len(c.parsed)-1]
	spec := last.Decls[len(last.Decls)-1].(*ast.GenDecl).Specs[0].(*ast.ValueSpec)
	t := c.info.TypeOf(spec.Values[0])
	if t == nil {
		return nil
	}
	add := func(o types.Object, in types.Type) {
		if !o.Exported() && o.Pkg() != c.pkg {
			return
		}
		cand := Candidate{Name: o.Name(), Shape: s.shape(o)}
		if p, ok := in.(*types.Pointer); ok {
			in = p.Elem()
		}
		if n, ok := types.Unalias(in).(*types.Named); ok && o.Pkg() != c.pkg {
			cand.Package, cand.Of = o.Pkg().Path(), n.Obj().Name()
		}
		out = append(out, cand)
	}
	in := t
	if p, ok := t.Underlying().(*types.Pointer); ok {
		in = p.Elem()
	}
	if st, ok := in.Underlying().(*types.Struct); ok {
		for f := range st.Fields() {
			add(f, in)
		}
	}
	if !types.IsInterface(in) {
		t = types.NewPointer(in)
	}
	for m := range types.NewMethodSet(t).Methods() {
		add(m.Obj(), in)
	}
	slices.SortFunc(out, func(a, b Candidate) int { return cmp.Compare(a.Name, b.Name) })
	return out
}

// shape returns the type information for a completion candidate: a function's signature, a value's type, or the word
// "type".
func (s *Session) shape(o types.Object) string {
	if o == nil {
		return ""
	}
	text := types.TypeString(o.Type(), func(p *types.Package) string {
		if p == s.pkg || p.Path() == DSL || p == o.Pkg() || p.Name() == "main" {
			return ""
		}
		return p.Name()
	})
	switch o.(type) {
	case *types.Func:
		return strings.TrimPrefix(text, "func")
	case *types.TypeName:
		return " type"
	}
	return " " + text
}
