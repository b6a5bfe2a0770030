package interp

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

// FuncSource describes where a function value of a program comes from.
type FuncSource struct {
	// Name is the name that the program uses for the function. It is "" for a function literal.
	Name string
	// At is the position of Text, as file:line:column.
	At string
	// Text is the function's source code, followed by the program's functions, variables and constants that it uses.
	// For an imported function, Text is only the qualified name, such as strings.ToUpper.
	Text string
	// Captured names the parameters and loop variables of enclosing functions that Text uses, separated by commas.
	// Closures with the same source can have different values for them.
	Captured string
}

// SourceOf returns the source code of the function fn, or false if it is unknown. Source code is recorded only if
// CheckOptions.FuncSources is set, and only for functions that the program has passed to the DSL or converted to the
// type "any".
func (p *Program) SourceOf(fn any) (FuncSource, bool) {
	s := p.checked.funcs
	if s == nil {
		return FuncSource{}, false
	}
	number, ok := s.values.Load(reflect.ValueOf(fn))
	if !ok {
		return FuncSource{}, false
	}
	return s.describe(s.nodes[number.(int)]), true
}

// NameOf returns the Name of a function's FuncSource, and the position of the expression that produced the function. It
// is much faster than SourceOf.
func (c *Checked) NameOf(fn any) (name, at string, ok bool) {
	if c.funcs == nil {
		return "", "", false
	}
	number, ok := c.funcs.values.Load(reflect.ValueOf(fn))
	if !ok {
		return "", "", false
	}
	n := c.funcs.nodes[number.(int)]
	if id := funcName(n); id != nil {
		name = id.Name
	}
	return name, c.fset.Position(n.Pos()).String(), true
}

// CallSite is the extent of a call in a program's source.
type CallSite struct{ From, To token.Position }

// Contains reports whether a position, given as file:line or file:line:column, is on one of the call's lines.
func (c CallSite) Contains(position string) bool {
	file, line, _ := dataflow.Pos(position).Split()
	return file == c.From.Filename && c.From.Line <= line && line <= c.To.Line
}

// CallsOf returns the calls of the function with the given full name, such as "net/url.Parse". It needs
// CheckOptions.FuncSources.
func (p *Program) CallsOf(fullName string) (calls []CallSite) {
	s := p.checked.funcs
	if s == nil {
		return nil
	}
	for _, file := range s.parsed {
		for n := range ast.Preorder(file) {
			if call, ok := n.(*ast.CallExpr); ok {
				if fn, ok := s.info.Uses[funcName(call.Fun)].(*types.Func); ok && fn.FullName() == fullName {
					calls = append(calls, CallSite{s.fset.Position(call.Pos()), s.fset.Position(call.End())})
				}
			}
		}
	}
	return calls
}

// Declared returns the names of the program's package-level variables and functions, in source order.
func (p *Program) Declared() []string {
	unit, scope := p.checked.unit, p.checked.pkg.Scope()
	names := slices.AppendSeq(slices.Collect(maps.Keys(unit.Vars)), maps.Keys(unit.Funcs))
	names = slices.DeleteFunc(names, func(n string) bool { return scope.Lookup(n) == nil })
	slices.SortFunc(names, func(a, b string) int { return int(scope.Lookup(a).Pos() - scope.Lookup(b).Pos()) })
	return names
}

// funcSources maps function values to the expressions that produced them. The key is the function's reflect.Value,
// which holds the address of the closure. Code pointers would not work as keys, because all interpreted functions share
// one code pointer.
type funcSources struct {
	fset   *token.FileSet
	info   *types.Info
	pkg    *types.Package
	files  []File
	parsed []*ast.File
	nodes  []ast.Node
	values sync.Map // maps a function's reflect.Value to the index of its syntax node in nodes
	noted  atomic.Int64
}

func (s *funcSources) number(n ast.Node) int {
	s.nodes = append(s.nodes, n)
	return len(s.nodes) - 1
}

// maxNoted bounds the memory of a program that creates closures in a loop, because a noted function is never freed.
const maxNoted = 50_000

func (s *funcSources) note(number int, fn any) {
	if s.noted.Add(1) <= maxNoted {
		s.values.LoadOrStore(reflect.ValueOf(fn), number)
	}
}

func (s *funcSources) describe(n ast.Node) FuncSource {
	var out FuncSource
	shown := n
	if id := funcName(n); id != nil {
		out.Name = id.Name
		if d := s.declaration(s.info.Uses[id]); d != nil {
			shown = d
		}
	}
	out.At, out.Text = s.fset.Position(shown.Pos()).String(), s.text(shown)
	if _, isCall := n.(*ast.CallExpr); isCall && shown != n {
		// The function was created by a call, such as makeAdder(2). Show the call as well as the source of makeAdder,
		// because each call can return a different function.
		out.At, out.Text = s.fset.Position(n.Pos()).String(), s.text(n)+"\n\n"+out.Text
	}
	texts, captured := s.dependencies(n, shown)
	for _, text := range texts {
		out.Text += "\n\n" + text
	}
	out.Captured = strings.Join(captured, ", ")
	return out
}

// dependencies returns the declarations of the functions, variables and constants that the nodes use, directly or
// indirectly. captured names the parameters and loop variables among them.
func (s *funcSources) dependencies(nodes ...ast.Node) (texts, captured []string) {
	seen := map[types.Object]bool{}
	for i := 0; i < len(nodes); i++ {
		for n := range ast.Preorder(nodes[i]) {
			id, _ := n.(*ast.Ident)
			o := s.info.Uses[id]
			if o == nil || o.Pkg() != s.pkg || seen[o] ||
				slices.ContainsFunc(nodes, func(n ast.Node) bool { return n.Pos() <= o.Pos() && o.Pos() < n.End() }) {
				continue
			}
			seen[o] = true
			d := s.declaration(o)
			switch o := o.(type) {
			case *types.Const:
				if spec, ok := d.(*ast.ValueSpec); ok && o.Val().Kind() == constant.Float && len(spec.Values) > 0 {
					texts, nodes = append(texts, "const "+s.text(d)), append(nodes, d)
				} else {
					texts = append(texts, "const "+o.Name()+" = "+o.Val().ExactString())
				}
			case *types.Func:
				if _, ok := d.(*ast.FuncDecl); ok {
					texts, nodes = append(texts, s.text(d)), append(nodes, d)
				}
			case *types.Var:
				if o.IsField() {
					continue
				}
				switch d.(type) {
				case *ast.ValueSpec:
					texts, nodes = append(texts, "var "+s.text(d)), append(nodes, d)
				case *ast.AssignStmt:
					texts, nodes = append(texts, s.text(d)), append(nodes, d)
				default: // a parameter or a loop variable
					captured = append(captured, o.Name())
					texts = append(texts, fmt.Sprintf("// %s is declared at %s.", o.Name(), s.fset.Position(o.Pos())))
				}
			}
		}
	}
	return texts, captured
}

// funcName returns the identifier that names the function in the expression n, or nil if there is none. For example, it
// returns F for pkg.F, F[int] and F(x).
func funcName(n ast.Node) *ast.Ident {
	switch n := n.(type) {
	case *ast.Ident:
		return n
	case *ast.SelectorExpr:
		return n.Sel
	case *ast.ParenExpr:
		return funcName(n.X)
	case *ast.IndexExpr:
		return funcName(n.X)
	case *ast.IndexListExpr:
		return funcName(n.X)
	case *ast.CallExpr:
		return funcName(n.Fun)
	}
	return nil
}

// declaration returns the innermost declaration that contains the definition of o. For a parameter, that is the
// enclosing function. It returns nil if o is defined outside the program.
func (s *funcSources) declaration(o types.Object) (found ast.Node) {
	if o == nil || o.Pkg() != s.pkg {
		return nil
	}
	for _, f := range s.parsed {
		ast.Inspect(f, func(n ast.Node) bool {
			if n == nil || o.Pos() < n.Pos() || o.Pos() >= n.End() {
				return false
			}
			switch n := n.(type) {
			case *ast.FuncDecl, *ast.FuncLit, *ast.ValueSpec, *ast.AssignStmt, *ast.TypeSpec:
				found = n
			case *ast.ForStmt:
				if n.Init != nil && o.Pos() < n.Init.End() { // the initial value does not describe the variable
					found = n
					return false
				}
			}
			return true
		})
	}
	return found
}

// text returns the source code of n. The indentation of n's first line is removed from every line.
func (s *funcSources) text(n ast.Node) string {
	file := s.fset.File(n.Pos())
	i := slices.IndexFunc(s.files, func(f File) bool { return f.Name == file.Name() })
	if i < 0 || file.Offset(n.End()) > len(s.files[i].Text) {
		return ""
	}
	src, from := string(s.files[i].Text), file.Offset(n.Pos())
	line := src[strings.LastIndexByte(src[:from], '\n')+1 : from]
	indent := line[:len(line)-len(strings.TrimLeft(line, " \t"))]
	return strings.ReplaceAll(src[from:file.Offset(n.End())], "\n"+indent, "\n")
}
