package interp

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/interp/internal/host"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/link"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/lower"
)

// Session runs what is typed at a prompt, piece after piece, in this process.
//
// Each piece is a program of its own, made of everything that was declared before and of what is new. The types and
// variables of the programs are the same ones (link.Kept), so that values live on; modules that were launched, and
// functions that are values, run in the program that they come from. That way a prompt understands, checks and explains
// what a file may have, and a declaration can take the place of an older one. A program that is run again for each
// line would append its records again; one interpreter that is fed line by line would have to get right itself what is
// lowered here.
type Session struct {
	load   LoadOptions
	kept   link.Kept
	stop   *host.Cell
	defs   *defs
	opened []*def // what the files declare, as they were read last
	serial int
	named  bool // names of the DSL have its package before them, as a file declares some of them
	marks  []placed

	// Of the program that was checked last, which had all declarations, or only some.
	part  bool
	files map[string]*sessionFile
	fset  *token.FileSet
	pkg   *types.Package
	info  *types.Info
	funcs map[*types.Func]*ast.FuncDecl
}

// placed are the places of a program's statements, whose marks follow those before it.
type placed struct {
	before int64
	at     []token.Position
}

// Typed is what came of a piece.
type Typed struct {
	// Text is the piece.
	Text string
	// Values are those of an expression.
	Values []reflect.Value
	// Defined are the variables that := has made.
	Defined []string
	// Gone says of older declarations that they do not fit to the new ones, and are no more.
	Gone []string
}

// NewSession begins with nothing but the DSL.
func NewSession(o LoadOptions) *Session {
	s := &Session{load: o, stop: newCell(), defs: newDefs(nil)}
	if s.load.Mark == nil {
		s.load.Mark = &newCell().N
	}
	s.kept.ID, s.kept.Needs = s.id, s.needs
	return s
}

// Stop ends what runs, at its next loop or call, until Continue. Other goroutines may call it.
func (s *Session) Stop() { atomic.StoreInt64(&s.stop.N, 1) }

// Continue lets pieces run again.
func (s *Session) Continue() { atomic.StoreInt64(&s.stop.N, 0) }

// Stopped reports whether an error is that of a piece that Stop has ended.
func Stopped(err error) bool { return errors.Is(err, host.ErrStopped) }

// Run runs a text; positions are those in a file called shown. each gets what came of a piece as soon as it has run.
// The first piece with problems, or with an error, which is a *Panic or a Problem, ends it; those before it have run.
func (s *Session) Run(shown, text string, each func(Typed)) ([]Problem, error) {
	ps := pieces(text)
	for _, p := range ps {
		if p.isDataflow() {
			continue
		}
		if problems := p.syntax(shown); len(problems) > 0 {
			return problems, nil
		}
	}
	imports := map[string]string{}
	var waiting []*def // declarations may mention those that follow
	for i, p := range ps {
		if atomic.LoadInt64(&s.stop.N) != 0 {
			return nil, host.ErrStopped
		}
		d := &def{shown: shown, piece: p, imports: imports}
		var t Typed
		var problems []Problem
		var err error
		switch {
		case p.first == token.PACKAGE:
			continue
		case p.first == token.IMPORT:
			problems = d.importing()
		case p.isDataflow():
			d.kind, d.results, d.dataflow = valued, 1, true
			t, problems, err = s.declare([]*def{d}, false)
		case p.declares():
			d.names = p.declarations()
			if waiting = append(waiting, d); i < len(ps)-1 && ps[i+1].declares() {
				continue
			}
			t, problems, err = s.declare(waiting, false)
			waiting = nil
		default:
			t, problems, err = s.statement(d)
		}
		if len(problems) > 0 || err != nil {
			return problems, err
		}
		if t.Text = p.text; p.first != token.IMPORT {
			each(t)
		}
	}
	return nil, nil
}

// statement runs a piece that is no declaration.
func (s *Session) statement(d *def) (Typed, []Problem, error) {
	f, err := parser.ParseFile(token.NewFileSet(), "", bodyHead+d.text+"\n}", parser.SkipObjectResolution)
	if err != nil {
		return Typed{}, nil, err // syntax has let it through
	}
	d.kind = running
	if d.first == token.RETURN {
		return Typed{}, []Problem{{File: d.shown, Line: d.line, Col: d.col, Kind: Type,
			Message: "return outside a function; to display a value, enter the expression by itself"}}, nil
	}
	switch stmt := f.Decls[0].(*ast.FuncDecl).Body.List[0].(type) {
	case *ast.ExprStmt:
		if !prints(stmt.X) {
			d.kind, d.results = valued, 1
		}
	case *ast.AssignStmt:
		if stmt.Tok == token.DEFINE {
			return s.define(d, stmt)
		}
	}
	return s.declare([]*def{d}, false)
}

// prints reports whether an expression is a call for what it prints, not for how many bytes that are.
func prints(e ast.Expr) bool {
	call, ok := e.(*ast.CallExpr)
	if !ok {
		return false
	}
	f, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	of, ok := f.X.(*ast.Ident)
	return ok && of.Name == "fmt" && (strings.HasPrefix(f.Sel.Name, "Print") || strings.HasPrefix(f.Sel.Name, "Fprint"))
}

const bodyHead = fileHead + "func _(){"

// define makes variables. Until they have their values they have other names, as x := x+1 is made of the x of before.
func (s *Session) define(d *def, stmt *ast.AssignStmt) (Typed, []Problem, error) {
	for _, l := range stmt.Lhs {
		id, ok := l.(*ast.Ident)
		at := int(l.Pos()) - 1 - len(bodyHead)
		msg := ""
		if !ok {
			msg = "the left side of := must be a name; use = to assign to an existing variable, field or element"
		} else if m, taken := dotImported(fmt.Sprintf("%s already declared through dot-import of package rama (%q)", id.Name,
			DSL), DSL); taken && exports(DSL, id.Name) {
			msg = m
		}
		if msg != "" {
			return Typed{}, []Problem{{File: d.shown, Line: d.line, Col: d.col + at, Kind: Type, Message: msg}}, nil
		}
		d.names = append(d.names, declared{id.Name, at})
	}
	d.kind = defining
	d.skip = int(stmt.Rhs[0].Pos()) - 1 - len(bodyHead)
	t, problems, err := s.declare([]*def{d}, false)
	if len(problems) > 0 || err != nil {
		return t, problems, err
	}
	d.kind = defined
	changed := false
	for _, n := range d.names {
		if n.name == "_" {
			continue
		}
		t.Defined = append(t.Defined, n.name)
		if old := s.defs.by[n.name]; old != nil && old.types[n.name] != d.types[n.name] {
			changed = true
		}
	}
	s.retake(d.names)
	s.defs.put(d)
	if !changed {
		return t, nil, nil
	}
	// What mentions the old one may not fit.
	for olds := s.defs.needed(nil, s.defs.using(d.names)); len(olds) > 0; {
		c, _ := s.check(olds, nil)
		gone := s.broken(c, olds)
		if len(gone) == 0 {
			break
		}
		olds = s.drop(gone, olds, &t)
		s.remove(gone)
	}
	return t, nil, nil
}

// declare adds new declarations, runs what they calculate, and lets go of what is old in their place. With all, the
// program has everything that was declared.
func (s *Session) declare(news []*def, all bool) (t Typed, _ []Problem, _ error) {
	var names []declared
	for _, d := range news {
		s.name(d)
		if d.kind == declaring {
			names = append(names, d.names...)
		}
	}
	olds := s.defs.list
	if !all {
		olds = s.defs.needed(news, s.defs.using(names))
	}
	olds = without(olds, names)
	lost := map[*def]string{}
	var c *checker
	var p *lower.Package
	for {
		if c, p = s.check(olds, news); len(c.problems) > 0 {
			return t, c.sorted(), nil
		}
		var wrong []types.Error
		for i, e := range c.raw {
			follows := strings.HasPrefix(e.Msg, "\t") && i > 0 && len(wrong) > 0
			if follows || slices.Contains(news, s.defAt(e.Pos)) {
				wrong = append(wrong, e)
			}
		}
		if len(wrong) > 0 {
			if d := news[0]; d.kind == valued && d.otherwise(c) {
				return s.declare(news, all)
			}
			if !all { // what is wrong may be explained with any name that there is
				return s.declare(news, true)
			}
			c.raw = c.packagesAlone(wrong)
			c.report()
			return t, s.told(c), nil
		}
		gone := s.broken(c, olds)
		if len(gone) == 0 {
			break
		}
		olds = s.drop(gone, olds, &t)
		maps.Copy(lost, gone)
	}
	if c.once(c.parsed); len(c.problems) > 0 {
		return t, s.told(c), nil
	}
	unit := c.lower(p)
	if len(c.problems) > 0 {
		return t, s.told(c), nil
	}
	checked := &Checked{unit: unit, fset: c.fset, pkg: p.Types, own: news[0].shown}
	before := s.kept
	s.kept.Part = !all
	program, err := checked.load(s.load, s)
	if err == nil {
		err = program.typed(news[0], &t)
	}
	if err != nil {
		s.kept = before
		for _, d := range news {
			s.forget(d, d.names)
		}
		return t, nil, err
	}
	s.remove(lost)
	s.retake(names)
	for _, d := range news {
		if d.kind == declaring || d.kind == defining {
			d.settle(s.pkg)
		}
		if d.kind == declaring {
			s.defs.put(d)
		}
	}
	return t, nil, nil
}

// name gives a def its id.
func (s *Session) name(d *def) {
	s.serial++
	d.n, d.id, d.named = s.serial, fmt.Sprintf("typed%d", s.serial), s.named
}

// typed runs a statement, or takes the values of an expression.
func (p *Program) typed(d *def, t *Typed) (err error) {
	switch d.kind {
	case running:
		f, _ := p.Lookup(hidden)
		defer func() {
			if r := recover(); r != nil {
				err = p.Explain(r)
			}
		}()
		f.Call(nil)
	case valued:
		for i := range d.results {
			v, _ := p.Lookup(fmt.Sprint(hidden, i))
			t.Values = append(t.Values, v)
		}
	}
	return nil
}

// told are the problems of what is new, without the names that only the session knows.
func (s *Session) told(c *checker) []Problem {
	for i := range c.problems {
		c.problems[i].Message = strings.ReplaceAll(c.problems[i].Message, hidden, "")
	}
	return c.sorted()
}

// check checks the types of a program. What is new is in its last files.
func (s *Session) check(olds, news []*def) (*checker, *lower.Package) {
	c := &checker{fset: token.NewFileSet(), session: s}
	taken := map[string]bool{}
	for _, d := range slices.Concat(olds, news) {
		for _, n := range d.names {
			taken[n.name] = true
		}
	}
	s.fset, s.files, s.part = c.fset, map[string]*sessionFile{}, true
	for i, f := range append(files(olds, taken), files(news, taken)...) {
		name := fmt.Sprintf("file%d", i)
		s.files[name] = f
		c.files = append(c.files, File{Name: name, Text: f.whole(s.named)})
	}
	c.ran = func(pos token.Pos) bool {
		d := s.defAt(pos)
		return d != nil && d.ran
	}
	parsed := c.parse()
	if len(c.problems) > 0 {
		return c, nil
	}
	p := c.types(parsed)
	s.pkg, s.info, s.funcs = c.pkg, c.info, map[*types.Func]*ast.FuncDecl{}
	for _, f := range parsed {
		for _, d := range f.Decls {
			if fd, ok := d.(*ast.FuncDecl); ok {
				if o, ok := c.info.Defs[fd.Name].(*types.Func); ok {
					s.funcs[o] = fd
				}
			}
		}
	}
	return c, p
}

// broken are the old declarations that do not fit to new ones, each with the reason.
func (s *Session) broken(c *checker, olds []*def) map[*def]string {
	out := map[*def]string{}
	for _, e := range c.raw {
		if d := s.defAt(e.Pos); d != nil && out[d] == "" {
			if out[d] = typeSentence(e.Msg); strings.HasPrefix(e.Msg, "undefined: ") {
				out[d] = strings.TrimPrefix(e.Msg, "undefined: ") + " is no longer declared"
			}
		}
	}
	for _, d := range olds {
		for _, n := range d.names {
			if v, ok := c.pkg.Scope().Lookup(n.name).(*types.Var); ok && out[d] == "" && s.id(v) == d.id+"."+n.name &&
				!s.kept.Fits(v) {
				out[d] = "its type was redeclared"
			}
		}
	}
	return out
}

// drop leaves out what is broken, and tells of it.
func (s *Session) drop(gone map[*def]string, defs []*def, t *Typed) (left []*def) {
	for _, d := range defs {
		why, ok := gone[d]
		if !ok {
			left = append(left, d)
			continue
		}
		var names []string
		for _, n := range d.names {
			if n.name != "_" {
				names = append(names, n.name)
			}
		}
		t.Gone = append(t.Gone, fmt.Sprintf("%s: %s", strings.Join(names, ", "), why))
	}
	return left
}

// without are the declarations without those of some names. What was there stays as it was.
func without(defs []*def, names []declared) (out []*def) {
	for _, d := range defs {
		left := slices.Clone(d.names)
		for i, n := range left {
			if slices.ContainsFunc(names, func(other declared) bool { return other.name == n.name && n.name != "_" }) {
				left[i].name = "_"
			}
		}
		switch {
		case slices.Equal(left, d.names):
			out = append(out, d)
		case slices.ContainsFunc(left, func(n declared) bool { return n.name != "_" }):
			other := *d
			other.names = left
			out = append(out, &other)
		}
	}
	return out
}
