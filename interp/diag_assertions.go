package interp

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/interp/internal/symbols"
)

// Rama passes most values to Go functions with the type any, so a calculation needs a type assertion first. This file
// suggests such assertions. It type-checks each suggestion, so that the suggestion compiles when the learner types it.

// anyError matches the errors that a value of type any can cause.
var anyError = regexp.MustCompile(`\bany\b|not defined on interface\)$|^non-boolean condition`)

var (
	wantedValue = regexp.MustCompile(
		`(?s)^cannot use .+ as (.+) value in .+: (?:need type assertion|any does not implement .+)$`)
	wantedConvert   = regexp.MustCompile(`(?s)^cannot convert .+ to type (.+): need type assertion$`)
	mismatchedTypes = regexp.MustCompile(`(?s)^(invalid operation: .+) \(mismatched types .+\)$`)
)

// engineTypes lists the Go types in which the engine passes values to a program.
var engineTypes = []string{"int64", "float64", "bool", "[]any", "map[any]any", "string"}

// advice is a suggested edit that may fix the program.
type advice struct {
	at         ast.Node // the node to replace
	with       string
	message    string
	altMessage string // the message to append if this edit is offered as an alternative to another one
}

// held explains an error that is caused by a value held in an any where Go needs a concrete type. It returns a message
// that suggests a type assertion, or "" for other errors.
func (c *checker) held(e types.Error) string {
	if !anyError.MatchString(e.Msg) {
		return ""
	}
	nodes := c.around(e.Pos)
	slices.Reverse(nodes)
	message, left, baseline := "", math.MaxInt, 0
	for _, r := range c.raw {
		if !strings.HasPrefix(r.Msg, "\t") {
			baseline++
		}
	}
	for _, n := range nodes {
		for _, xs := range c.anyOperands(n) {
			if left < baseline {
				break // stop looking for a better suggestion
			}
			if s, l := c.bestAdvice(e, c.suggestAssertions(e, n, xs), baseline); l < left {
				message, left = s, l
			}
		}
		switch n.(type) {
		case ast.Stmt, ast.Spec, ast.Decl:
			if m := mismatchedTypes.FindStringSubmatch(e.Msg); m != nil && message != "" {
				message = m[1] + ": " + message
			}
			return message
		}
	}
	return ""
}

// anyOperands returns the combinations of expressions in n on which to try type assertions. The candidates are n and
// its operands, if they have the type any. For example, if a and b both have that type, the result for a+b is {a}, {b}
// and {a, b}.
func (c *checker) anyOperands(n ast.Node) (out [][]ast.Expr) {
	var of []ast.Expr
	switch n := n.(type) {
	case *ast.BinaryExpr:
		of = []ast.Expr{n.X, n.Y}
	case *ast.UnaryExpr:
		of = []ast.Expr{n.X}
	case *ast.IncDecStmt:
		of = []ast.Expr{n.X}
	case *ast.AssignStmt:
		of = slices.Concat(n.Lhs, n.Rhs)
	}
	if x, ok := n.(ast.Expr); ok {
		of = append(of, x)
	}
	of = slices.DeleteFunc(of, func(x ast.Expr) bool {
		v := c.info.Types[x]
		return !v.IsValue() || !types.Identical(v.Type, types.Universe.Lookup("any").Type())
	})
	for _, x := range of {
		out = append(out, []ast.Expr{x})
	}
	if len(of) > 1 {
		out = append(out, of)
	}
	return out
}

// suggestAssertions returns edits of n that give the operands xs a concrete type, the most likely
// first.
func (c *checker) suggestAssertions(e types.Error, n ast.Node, xs []ast.Expr) (out []advice) {
	var names []string
	for _, x := range xs {
		names = append(names, c.text(x))
	}
	x := names[0]
	intro := x + " has type any; use a type assertion"
	if len(names) > 1 {
		intro = strings.Join(names, " and ") + " have type any; use type assertions"
	}
	if m := wantedConvert.FindStringSubmatch(e.Msg); m != nil {
		return c.suggestConversion(xs[0], intro, x, m[1])
	}
	if len(xs) == 1 {
		if want := c.expectedType(e, n, xs[0]); want != "" {
			if in := c.engineType(want, e.Pos); in != "" {
				with := fmt.Sprintf("%s(%s.(%s))", want, x, in)
				return []advice{{at: xs[0], with: with, message: intro + " and a conversion: " + with}}
			}
			return []advice{{at: xs[0], with: x + ".(" + want + ")", message: fmt.Sprintf("%s: %s.(%s)%s%s", intro, x,
				want, assertionPurpose(want), c.recordOf(want, e.Pos))}}
		}
	}
	held := slices.Clone(engineTypes)
	switch {
	// Suggest only assertions to collections. An assertion to int64 would compile too, because Go can range over an
	// integer, but it is unlikely to be what the learner wants.
	case strings.HasPrefix(e.Msg, "cannot range over "):
		held = []string{"[]any", "map[any]any"}
	// Try float64 first, because a value that is being converted to an integer is probably not an integer yet.
	case c.inConversion(e.Pos):
		held[0], held[1] = held[1], held[0]
	}
	for _, t := range held {
		a := advice{at: n}
		switch s := n.(type) {
		case *ast.IncDecStmt:
			a.with = fmt.Sprintf("%s = %[1]s.(%s) %s 1", x, t, s.Tok.String()[1:])
		case *ast.AssignStmt:
			if s.Tok == token.ASSIGN || s.Tok == token.DEFINE || s.Lhs[0] != xs[0] {
				break
			}
			right := c.text(s.Rhs[0])
			if len(xs) > 1 {
				right += ".(" + t + ")"
			}
			a.with = fmt.Sprintf("%s = %[1]s.(%s) %s %s", x, t, strings.TrimSuffix(s.Tok.String(), "="), right)
		}
		switch b, ok := n.(*ast.BinaryExpr); {
		case a.with != "":
			a.message = intro + ": " + a.with
		case len(xs) > 1 && ok:
			a.with = fmt.Sprintf("%s.(%s) %s %s.(%[2]s)", x, t, b.Op, names[1])
			a.message = intro + ": " + a.with
			a.altMessage = ", or the same with " + t
		case len(xs) == 1:
			a.at, a.with = xs[0], x+".("+t+")"
			a.message = intro + ": " + a.with + assertionPurpose(t)
			a.altMessage = ", or " + a.with + assertionPurpose(t)
		default:
			continue
		}
		out = append(out, a)
	}
	return out
}

// assertionPurpose returns a phrase such as " for a list" that explains an assertion to type t. It returns "" if the
// type needs no explanation.
func assertionPurpose(t string) string {
	switch t {
	case "[]any":
		return " for a list"
	case "map[any]any":
		return " for a map"
	}
	return ""
}

// suggestConversion suggests fixes for an invalid conversion such as int(x), where x has the type any.
func (c *checker) suggestConversion(x ast.Expr, intro, name, to string) []advice {
	var call ast.Node = x
	for _, n := range c.around(x.Pos()) {
		if f, ok := n.(*ast.CallExpr); ok && len(f.Args) == 1 && f.Args[0] == x {
			call = f
		}
	}
	as := func(t string) advice {
		return advice{at: call, with: name + ".(" + t + ")", message: fmt.Sprintf("%s: %s.(%s)", intro, name, t)}
	}
	of := func(in, more string) advice {
		with := fmt.Sprintf("%s(%s.(%s))", to, name, in)
		return advice{at: call, with: with, message: intro + " and a conversion: " + with, altMessage: more}
	}
	switch to {
	case "int64":
		return []advice{as(to), of("float64", fmt.Sprintf(", or int64(%s.(float64)) if it holds a float64", name))}
	case "float64":
		return []advice{as(to), of("int64", fmt.Sprintf(", or float64(%s.(int64)) if it holds an int64", name))}
	case "string":
		a := as(to)
		a.message += fmt.Sprintf(", or fmt.Sprint(%s) to format any value as a string", name)
		return []advice{a}
	}
	if in := c.engineType(to, x.Pos()); in != "" {
		return []advice{of(in, "")}
	}
	return []advice{as(to)}
}

// expectedType returns the type expected in place of x, which has type any. It takes the type from
// the error message or from the other operand of n, and returns "" if neither has one.
func (c *checker) expectedType(e types.Error, n ast.Node, x ast.Expr) string {
	want := ""
	if m := wantedValue.FindStringSubmatch(e.Msg); m != nil {
		want = m[1]
	} else if other := c.info.TypeOf(otherSide(n, x)); other != nil {
		want = types.TypeString(other, func(p *types.Package) string {
			if p == c.pkg {
				return ""
			}
			return p.Name()
		})
	}
	if strings.HasPrefix(want, "untyped ") {
		return ""
	}
	if c.importedAt(e.Pos, DSL) {
		want = strings.ReplaceAll(want, "rama.", "") // the DSL is dot-imported
	}
	return want
}

// otherSide returns the operand of n opposite x, or nil.
func otherSide(n ast.Node, x ast.Expr) ast.Expr {
	var sides []ast.Expr
	switch n := n.(type) {
	case *ast.BinaryExpr:
		sides = []ast.Expr{n.X, n.Y}
	case *ast.AssignStmt:
		sides = slices.Concat(n.Lhs, n.Rhs)
	}
	if len(sides) != 2 {
		return nil
	}
	if sides[0] == x {
		return sides[1]
	}
	return sides[0]
}

// typeOf returns the type that name denotes at pos, or nil.
func (c *checker) typeOf(name string, pos token.Pos) types.Type {
	v, err := types.Eval(c.fset, c.pkg, pos, name)
	if err != nil || !v.IsType() {
		return nil
	}
	return v.Type
}

// engineType returns the Go type that the engine uses for values of the given type, such as "int64" for "int" or
// "time.Duration". It returns "" if the two are the same, or if the given type is not a number, string or bool.
func (c *checker) engineType(name string, pos token.Pos) string {
	t := c.typeOf(name, pos)
	if t == nil {
		return ""
	}
	b, ok := t.Underlying().(*types.Basic)
	in := ""
	switch {
	case !ok:
	case b.Info()&types.IsInteger != 0:
		in = "int64"
	case b.Info()&types.IsFloat != 0:
		in = "float64"
	case b.Info()&types.IsString != 0:
		in = "string"
	case b.Info()&types.IsBoolean != 0:
		in = "bool"
	}
	if in == name {
		return ""
	}
	return in
}

// recordOf returns a hint for a learner who expects a struct where Rama passes a *Record. It returns "" unless the
// given name denotes a struct type.
func (c *checker) recordOf(name string, pos token.Pos) string {
	if t := c.typeOf(name, pos); t == nil || !isStruct(t) || !c.importedAt(pos, DSL) {
		return ""
	}
	return "; Rama passes a record to Go as a *Record; call Record.As to copy it into a struct"
}

// inConversion reports whether pos is inside a conversion to an integer type.
func (c *checker) inConversion(pos token.Pos) bool {
	return slices.ContainsFunc(c.around(pos), func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok || !c.info.Types[call.Fun].IsType() {
			return false
		}
		b, ok := c.info.TypeOf(call.Fun).Underlying().(*types.Basic)
		return ok && b.Info()&types.IsInteger != 0
	})
}

// bestAdvice type-checks each suggested fix for e, and picks the first one that fixes e and leaves the fewest other
// errors. It returns that suggestion's message and the number of remaining errors. If a second suggestion is equally
// good, the message mentions it too. The baseline is the number of errors in the unmodified program.
func (c *checker) bestAdvice(e types.Error, as []advice, baseline int) (message string, left int) {
	left = math.MaxInt
	more := false
	for _, a := range as {
		switch n, fixed := c.tryAdvice(e, a); {
		case !fixed || n > left:
		case n < left:
			message, left, more = a.message, n, true
		case more:
			message, more = message+a.altMessage, false
			if left < baseline {
				return message, left
			}
		}
	}
	return message, left
}

// tryAdvice type-checks the program with a suggestion applied. It returns the number of errors left
// and whether e is fixed.
func (c *checker) tryAdvice(e types.Error, a advice) (left int, fixed bool) {
	at, from, to := c.inFile(e.Pos), c.inFile(a.at.Pos()), c.inFile(a.at.End())
	fset := token.NewFileSet()
	var files []*ast.File
	for _, f := range c.files {
		text := f.Text
		if f.Name == from.Filename {
			text = slices.Concat(text[:from.Offset], []byte(a.with), text[to.Offset:])
		}
		p, err := parser.ParseFile(fset, f.Name, text, parser.SkipObjectResolution)
		if err != nil {
			return 0, false
		}
		files = append(files, p)
	}
	fixed = true
	conf := types.Config{Importer: symbols.Types, Error: func(err error) {
		var other types.Error
		if errors.As(err, &other) && !strings.HasPrefix(other.Msg, "\t") {
			p := fset.PositionFor(other.Pos, false)
			fixed = fixed && (p.Filename != at.Filename || p.Offset != at.Offset)
			left++
		}
	}}
	_, _ = conf.Check(files[0].Name.Name, fset, files, nil) // the errors go to the handler above
	return left, fixed
}
