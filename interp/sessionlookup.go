package interp

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
)

// marked returns the highest statement number used so far. Statements are numbered consecutively across all of the
// session's programs.
func (s *Session) marked() int64 {
	if len(s.marks) == 0 {
		return 0
	}
	last := s.marks[len(s.marks)-1]
	return last.base + int64(len(last.positions))
}

// mark records the source positions of the statements in program c, so that Session.position can look up a statement by
// its number.
func (s *Session) mark(c *Checked) {
	p := markTable{base: s.marked()}
	for _, pos := range c.unit.Marks {
		p.positions = append(p.positions, c.fset.Position(pos))
	}
	s.marks = append(s.marks, p)
}

// position returns the source position of the statement whose number is mark. It searches all of the session's
// programs.
func (s *Session) position(mark int64) token.Position {
	for _, p := range slices.Backward(s.marks) {
		if n := mark - p.base; n > 0 && n <= int64(len(p.positions)) {
			return p.positions[n-1]
		}
	}
	return token.Position{}
}

// Where returns the position of the running statement as file:line:col, or "" if it is unknown.
func (s *Session) Where() string {
	if at := s.position(atomic.LoadInt64(s.load.Mark)); at.IsValid() {
		return at.String()
	}
	return ""
}

// Variable returns a variable of the session as a settable value.
func (s *Session) Variable(name string) (reflect.Value, bool) {
	if d := s.defs.byName[name]; d != nil {
		return s.kept.Variable(d.id + "." + name)
	}
	return reflect.Value{}, false
}

// id returns the key by which the linker identifies the package-level object o. The key stays the same from one REPL
// input to the next.
func (s *Session) id(o types.Object) string {
	switch {
	case o.Pkg() == nil:
		return o.Name()
	case o.Pkg() != s.pkg:
		return o.Pkg().Path() + "." + o.Name()
	}
	name := strings.TrimPrefix(o.Name(), generatedPrefix)
	if f, ok := o.(*types.Func); ok && f.Signature().Recv() != nil {
		name = types.TypeString(f.Signature().Recv().Type(), nil) + "." + name
	}
	if d := s.defAt(o.Pos()); d != nil {
		name = d.id + "." + name
	}
	return name
}

// fingerprint summarizes all declarations that the method m uses, directly or indirectly. A changed fingerprint tells
// the linker that m is out of date (see link.Kept.Needs).
func (s *Session) fingerprint(m *types.Func) string {
	found := map[types.Object]bool{}
	var visit func(f *types.Func)
	visit = func(f *types.Func) {
		d := s.funcs[f.Origin()]
		if d == nil {
			return
		}
		ast.Inspect(d, func(n ast.Node) bool {
			id, ok := n.(*ast.Ident)
			if !ok {
				return true
			}
			o := s.info.Uses[id]
			if o == nil || o.Pkg() != s.pkg || found[o] {
				return true
			}
			f, isFunc := o.(*types.Func)
			if !isFunc && o.Parent() != s.pkg.Scope() {
				return true
			}
			found[o] = true
			if isFunc {
				visit(f)
			}
			return true
		})
	}
	visit(m)
	var ids []string
	for o := range maps.Keys(found) {
		ids = append(ids, s.id(o))
	}
	slices.Sort(ids)
	return strings.Join(ids, "+")
}

// DSL returns a DSL name as it must be typed at the REPL prompt. For example, "Key" becomes "rama.Key" if a name
// conflict keeps the session from dot-importing the DSL.
func (s *Session) DSL(name string) string {
	if s.qualifyDSL {
		return "rama." + name
	}
	return name
}

// Names returns the declared names, in order of declaration.
func (s *Session) Names() (names []string) {
	for _, d := range s.defs.list {
		for _, n := range d.names {
			names = append(names, n.name)
		}
	}
	return names
}
