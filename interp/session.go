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

// Session runs the input of a REPL in this process, one piece (declaration or statement) at a time.
//
// Each piece is compiled as a separate program, together with the earlier declarations. The prompt therefore accepts
// the same code as a file, and gives the same diagnostics. Values persist, because the programs share their types and
// variables (see link.Kept).
//
// A new declaration can replace an older one. Existing function values and launched modules continue to use the old
// code.
//
// Two simpler designs do not work. Rerunning the whole program for each line would repeat its appends. Feeding lines
// directly to one interpreter would bypass package lower, which corrects the interpreter's deviations from Go.
type Session struct {
	// SkipDeferred makes Run ignore top-level defer statements, so that later inputs can use what they would close.
	SkipDeferred bool

	load    LoadOptions
	kept    link.Kept
	stop    *host.Cell
	defs    *defs
	opened  []*def   // the declarations loaded by the last call of Open or Reopen
	checked *Checked // the files of that call
	serial  int
	// packageName is that of the files passed to Open. It is part of the names of records.
	packageName string
	// qualifyDSL is set if an opened file declares a name that conflicts with the DSL. DSL names then need the prefix
	// "rama.".
	qualifyDSL bool
	marks      []markTable

	// The remaining fields describe the last type-checked program. partial is true if that program contained only some
	// of the session's declarations.
	partial bool
	files   map[string]*sessionFile
	fset    *token.FileSet
	pkg     *types.Package
	info    *types.Info
	funcs   map[*types.Func]*ast.FuncDecl
}

// markTable maps one program's statement numbers, called marks, to source positions. Marks are unique across the
// session, so this table starts at mark base+1.
type markTable struct {
	base      int64
	positions []token.Position
}

// Typed is the result of running one declaration or statement that was typed at the prompt.
type Typed struct {
	// Text is the source of the declaration or statement.
	Text string
	// Values holds the results if the input was an expression.
	Values []reflect.Value
	// Defined lists the variables that the input declared with :=.
	Defined []string
	// Gone has a message for each older declaration that was removed because it no longer compiles.
	Gone []string
}

// NewSession returns a session in which only the DSL is declared.
func NewSession(o LoadOptions) *Session {
	s := &Session{load: o, stop: newCell(), defs: newDefs(nil), packageName: "main"}
	if s.load.Mark == nil {
		s.load.Mark = &newCell().N
	}
	s.kept.ID, s.kept.Needs = s.id, s.fingerprint
	return s
}

// Stop interrupts running code at its next loop iteration or call, and stays in effect until
// Continue. It may be called from any goroutine.
func (s *Session) Stop() { atomic.StoreInt64(&s.stop.N, 1) }

// Continue undoes Stop, so that input can run again.
func (s *Session) Continue() { atomic.StoreInt64(&s.stop.N, 0) }

// Stopped reports whether err was caused by Stop.
func Stopped(err error) bool { return errors.Is(err, host.ErrStopped) }

// Run splits REPL input into declarations and statements, and runs them in order. It calls onResult after each one.
// Source positions use the given filename. Top-level defer statements are evaluated last, in reverse order.
//
// Run stops at the first failure, and does not undo the code that has already run. Compile problems are returned in the
// slice. A run-time failure is returned as the error, which is a *Panic or a Problem. After Stop, the error satisfies
// [Stopped].
func (s *Session) Run(filename, text string, onResult func(Typed)) ([]Problem, error) {
	ps := splitPieces(text)
	for _, p := range ps {
		if p.isDataflow() {
			continue
		}
		if problems := p.checkSyntax(filename); len(problems) > 0 {
			return problems, nil
		}
	}
	deferred := slices.DeleteFunc(slices.Clone(ps), func(p piece) bool { return p.first != token.DEFER || s.SkipDeferred })
	slices.Reverse(deferred)
	ps = append(slices.DeleteFunc(ps, func(p piece) bool { return p.first == token.DEFER }), deferred...)
	imports := map[string]string{}
	// Collect consecutive declarations and compile them together, because a declaration may refer to a later one.
	var pending []*def
	for i, p := range ps {
		if atomic.LoadInt64(&s.stop.N) != 0 {
			return nil, host.ErrStopped
		}
		d := &def{filename: filename, piece: p, imports: imports}
		var t Typed
		var problems []Problem
		var err error
		switch {
		case p.first == token.PACKAGE:
			continue
		case p.first == token.IMPORT:
			problems = d.recordImports()
		case p.isDataflow():
			d.kind, d.results, d.dataflow = kindExpr, 1, true
			t, problems, err = s.declare([]*def{d}, false)
		case p.isDeclaration():
			d.names = p.declarations()
			if pending = append(pending, d); i < len(ps)-1 && ps[i+1].isDeclaration() {
				continue
			}
			t, problems, err = s.declare(pending, false)
			pending = nil
		default:
			t, problems, err = s.runStatement(d)
		}
		if len(problems) > 0 || err != nil {
			return problems, err
		}
		if t.Text = p.text; p.first != token.IMPORT {
			onResult(t)
		}
	}
	return nil, nil
}

// runStatement runs a statement or expression that was typed at the prompt.
func (s *Session) runStatement(d *def) (Typed, []Problem, error) {
	f, err := parser.ParseFile(token.NewFileSet(), "", bodyHead+d.text+"\n}", parser.SkipObjectResolution)
	if err != nil {
		return Typed{}, nil, err // unexpected: the piece has passed the syntax check
	}
	d.kind = kindStmt
	if d.first == token.RETURN {
		return Typed{}, []Problem{{File: d.filename, Line: d.line, Col: d.col, Kind: Type,
			Message: "return outside a function; to display a value, enter the expression by itself"}}, nil
	}
	switch stmt := f.Decls[0].(*ast.FuncDecl).Body.List[0].(type) {
	case *ast.ExprStmt:
		if !isPrintCall(stmt.X) {
			d.kind, d.results = kindExpr, 1
		}
	case *ast.AssignStmt:
		if stmt.Tok == token.DEFINE {
			return s.define(d, stmt)
		}
	}
	return s.declare([]*def{d}, false)
}

// isPrintCall reports whether e calls a function such as fmt.Println. The REPL does not show the byte count and error
// that such a call returns.
func isPrintCall(e ast.Expr) bool {
	call, ok := e.(*ast.CallExpr)
	if !ok {
		return false
	}
	f, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	pkg, ok := f.X.(*ast.Ident)
	return ok && pkg.Name == "fmt" &&
		(strings.HasPrefix(f.Sel.Name, "Print") || strings.HasPrefix(f.Sel.Name, "Fprint"))
}

const bodyHead = fileHead + "func _(){"

// define runs a := statement that was typed at the prompt. The new variables have temporary names until they are
// initialized, so that the right side of x := x+1 still refers to the previous x.
func (s *Session) define(d *def, stmt *ast.AssignStmt) (Typed, []Problem, error) {
	for _, l := range stmt.Lhs {
		id, ok := l.(*ast.Ident)
		at := int(l.Pos()) - 1 - len(bodyHead)
		msg := ""
		if !ok {
			msg = "the left side of := must be a name; use = to assign to an existing variable, field or element"
		} else if exports(DSL, id.Name) {
			msg = alreadyDeclared(id.Name, "the DSL")
		}
		if msg != "" {
			return Typed{}, []Problem{{File: d.filename, Line: d.line, Col: d.col + at, Kind: Type, Message: msg}}, nil
		}
		d.names = append(d.names, declaredName{id.Name, at})
	}
	d.kind = kindPendingVar
	d.rhsOffset = int(stmt.Rhs[0].Pos()) - 1 - len(bodyHead)
	t, problems, err := s.declare([]*def{d}, false)
	if len(problems) > 0 || err != nil {
		return t, problems, err
	}
	d.kind = kindVar
	changed := false
	for _, n := range d.names {
		if n.name == "_" {
			continue
		}
		t.Defined = append(t.Defined, n.name)
		if old := s.defs.byName[n.name]; old != nil && old.types[n.name] != d.types[n.name] {
			changed = true
		}
	}
	s.undeclare(d.names)
	s.defs.put(d)
	if !changed {
		return t, nil, nil
	}
	// A variable was redeclared with another type. Recheck the declarations that depend on the variable, and remove
	// those that no longer compile.
	for olds := s.defs.dependencies(nil, s.defs.dependents(d.names)); len(olds) > 0; {
		c, _ := s.check(olds, nil)
		broken := s.findBroken(c, olds)
		if len(broken) == 0 {
			break
		}
		olds = s.dropBroken(broken, olds, &t)
		s.remove(broken)
	}
	return t, nil, nil
}

// declare adds declarations to the session and runs their initializers. Older declarations of the same names are
// removed.
//
// If compileAll is set, the whole session is recompiled. Otherwise, only the affected declarations and their
// dependencies are compiled.
func (s *Session) declare(added []*def, compileAll bool) (t Typed, _ []Problem, _ error) {
	var names []declaredName
	for _, d := range added {
		s.assignID(d)
		if d.kind == kindDecl {
			names = append(names, d.names...)
		}
	}
	existing := s.defs.list
	if !compileAll {
		existing = s.defs.dependencies(added, s.defs.dependents(names))
	}
	existing = withoutNames(existing, names)
	removed := map[*def]string{}
	var c *checker
	var p *lower.Package
	for {
		if c, p = s.check(existing, added); len(c.problems) > 0 {
			return t, c.sorted(), nil
		}
		var newErrors []types.Error
		for i, e := range c.raw {
			follows := strings.HasPrefix(e.Msg, "\t") && i > 0 && len(newErrors) > 0
			if follows || slices.Contains(added, s.defAt(e.Pos)) {
				newErrors = append(newErrors, e)
			}
		}
		if len(newErrors) > 0 {
			if d := added[0]; d.kind == kindExpr && d.fixResultCount(c) {
				return s.declare(added, compileAll)
			}
			// So far, only the declarations related to this input were compiled. Try again with all of them, so that
			// the error messages can suggest any name in the session.
			if !compileAll {
				return s.declare(added, true)
			}
			c.raw = c.reportBarePackages(newErrors)
			c.report()
			return t, s.visibleProblems(c), nil
		}
		broken := s.findBroken(c, existing)
		if len(broken) == 0 {
			break
		}
		existing = s.dropBroken(broken, existing, &t)
		maps.Copy(removed, broken)
	}
	if c.once(c.parsed); len(c.problems) > 0 {
		return t, s.visibleProblems(c), nil
	}
	unit := c.lower(p)
	if len(c.problems) > 0 {
		return t, s.visibleProblems(c), nil
	}
	checked := &Checked{unit: unit, fset: c.fset, pkg: p.Types, own: added[0].filename}
	before := s.kept
	s.kept.Part = !compileAll
	program, err := checked.load(s.load, s)
	if err == nil {
		err = program.runPiece(added[0], &t)
	}
	if err != nil {
		s.kept = before
		for _, d := range added {
			s.releaseVars(d, d.names)
		}
		return t, nil, err
	}
	s.remove(removed)
	s.undeclare(names)
	for _, d := range added {
		if d.kind == kindDecl || d.kind == kindPendingVar {
			d.recordTypes(s.pkg)
		}
		if d.kind == kindDecl {
			s.defs.put(d)
		}
	}
	return t, nil, nil
}

// assignID assigns d its sequence number and ID.
func (s *Session) assignID(d *def) {
	s.serial++
	d.seq, d.id, d.qualifyDSL = s.serial, fmt.Sprintf("typed%d", s.serial), s.qualifyDSL
}

// runPiece runs d, a statement or expression that the user typed. The results of an expression are added to t.Values.
func (p *Program) runPiece(d *def, t *Typed) (err error) {
	switch d.kind {
	case kindStmt:
		f, _ := p.Lookup(generatedPrefix)
		defer func() {
			if r := recover(); r != nil {
				err = p.Explain(r)
			}
		}()
		f.Call(nil)
	case kindExpr:
		for i := range d.results {
			v, _ := p.Lookup(fmt.Sprint(generatedPrefix, i))
			t.Values = append(t.Values, v)
		}
	}
	return nil
}

// visibleProblems returns the checker's problems, ready to show to the user. It strips generatedPrefix, which marks the
// session's internal identifiers, from the messages.
func (s *Session) visibleProblems(c *checker) []Problem {
	for i := range c.problems {
		c.problems[i].Message = strings.ReplaceAll(c.problems[i].Message, generatedPrefix, "")
	}
	return c.sorted()
}

// check type-checks the existing and added declarations as one program. The added declarations go in the program's last
// files.
func (s *Session) check(existing, added []*def) (*checker, *lower.Package) {
	c := &checker{fset: token.NewFileSet(), session: s}
	declared := map[string]bool{}
	for _, d := range slices.Concat(existing, added) {
		for _, n := range d.names {
			declared[n.name] = true
		}
	}
	s.fset, s.files, s.partial = c.fset, map[string]*sessionFile{}, true
	for i, f := range append(groupIntoFiles(existing, declared), groupIntoFiles(added, declared)...) {
		name := fmt.Sprintf("file%d", i)
		s.files[name] = f
		c.files = append(c.files, File{Name: name, Text: f.source(s.packageName, s.qualifyDSL)})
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

// findBroken returns the existing declarations that no longer compile, each with the reason.
func (s *Session) findBroken(c *checker, existing []*def) map[*def]string {
	out := map[*def]string{}
	for _, e := range c.raw {
		if d := s.defAt(e.Pos); d != nil && out[d] == "" {
			if out[d] = typeSentence(e.Msg); strings.HasPrefix(e.Msg, "undefined: ") {
				out[d] = strings.TrimPrefix(e.Msg, "undefined: ") + " is no longer declared"
			}
		}
	}
	for _, d := range existing {
		for _, n := range d.names {
			if v, ok := c.pkg.Scope().Lookup(n.name).(*types.Var); ok && out[d] == "" && s.id(v) == d.id+"."+n.name &&
				!s.kept.Fits(v) {
				out[d] = "its type was redeclared"
			}
		}
	}
	return out
}

// dropBroken returns defs without the declarations that no longer compile. For each one that it drops, it adds a
// message with the reason to t.Gone.
func (s *Session) dropBroken(broken map[*def]string, defs []*def, t *Typed) (remaining []*def) {
	for _, d := range defs {
		why, ok := broken[d]
		if !ok {
			remaining = append(remaining, d)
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
	return remaining
}

// withoutNames returns defs without the declarations of the given names. It does not modify its arguments.
func withoutNames(defs []*def, names []declaredName) (out []*def) {
	for _, d := range defs {
		left := slices.Clone(d.names)
		for i, n := range left {
			if slices.ContainsFunc(names, func(o declaredName) bool { return o.name == n.name && n.name != "_" }) {
				left[i].name = "_"
			}
		}
		switch {
		case slices.Equal(left, d.names):
			out = append(out, d)
		case slices.ContainsFunc(left, func(n declaredName) bool { return n.name != "_" }):
			other := *d
			other.names = left
			out = append(out, &other)
		}
	}
	return out
}
