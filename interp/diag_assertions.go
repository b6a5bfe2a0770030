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

	"github.com/ramaworkshop/ramaworkshop/internal/goversion"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/symbols"
)

// Rama passes most values to Go functions as type any, so the learner needs a type assertion before calculating with
// them. This file suggests such assertions. Each suggestion is type-checked before it is offered.

// anyError matches the compile errors that a value of type "any" can cause.
var anyError = regexp.MustCompile(`\bany\b|not defined on interface\)$|^non-boolean condition`)

var (
	wantedValue = regexp.MustCompile(
		`(?s)^cannot use .+ as (.+) value in .+: (?:need type assertion|any does not implement .+)$`)
	wantedConvert   = regexp.MustCompile(`(?s)^cannot convert .+ to type (.+): need type assertion$`)
	mismatchedTypes = regexp.MustCompile(`(?s)^(invalid operation: .+) \(mismatched types .+\)$`)
)

// engineTypes lists the Go types of the values that the engine passes to a program.
var engineTypes = []string{"int64", "float64", "bool", "[]any", "map[any]any", "string"}

// A suggestion is an edit that may fix the program.
type suggestion struct {
	node        ast.Node // the node to replace
	replacement string
	message     string
	// altMessage is used instead of message when this suggestion is shown as a second choice. Example: ", or the same
	// with float64".
	altMessage string
}

// The held method suggests a type assertion, such as x.(int64), if e was caused by using an "any" value where Go needs
// a concrete type. For other errors, it returns "".
func (c *checker) held(e types.Error) string {
	if !anyError.MatchString(e.Msg) {
		return ""
	}
	nodes := c.around(e.Pos)
	slices.Reverse(nodes)
	message, fewestErrors, baseline := "", math.MaxInt, 0
	for _, r := range c.raw {
		if !strings.HasPrefix(r.Msg, "\t") {
			baseline++
		}
	}
	for _, n := range nodes {
		for _, xs := range c.anyOperands(n) {
			if fewestErrors < baseline {
				break // the suggestion found so far is good enough: it reduces the number of errors
			}
			if s, l := c.bestSuggestion(e, c.suggestAssertions(e, n, xs), baseline); l < fewestErrors {
				message, fewestErrors = s, l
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

// anyOperands returns the combinations of n's operands that may need a type assertion. For example, if n is a+b and
// both operands have type "any", it returns {a}, {b} and {a, b}.
func (c *checker) anyOperands(n ast.Node) (out [][]ast.Expr) {
	var operands []ast.Expr
	switch n := n.(type) {
	case *ast.BinaryExpr:
		operands = []ast.Expr{n.X, n.Y}
	case *ast.UnaryExpr:
		operands = []ast.Expr{n.X}
	case *ast.IncDecStmt:
		operands = []ast.Expr{n.X}
	case *ast.AssignStmt:
		operands = slices.Concat(n.Lhs, n.Rhs)
	}
	if x, ok := n.(ast.Expr); ok {
		operands = append(operands, x)
	}
	operands = slices.DeleteFunc(operands, func(x ast.Expr) bool {
		v := c.info.Types[x]
		return !v.IsValue() || !types.Identical(v.Type, types.Universe.Lookup("any").Type())
	})
	for _, x := range operands {
		out = append(out, []ast.Expr{x})
	}
	if len(operands) > 1 {
		out = append(out, operands)
	}
	return out
}

// suggestAssertions returns type assertions, such as x.(string), that may fix the error e. The most likely fix comes
// first. xs holds the operands of n that have type "any".
func (c *checker) suggestAssertions(e types.Error, n ast.Node, xs []ast.Expr) (out []suggestion) {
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
				return []suggestion{{node: xs[0], replacement: with, message: intro + " and a conversion: " + with}}
			}
			return []suggestion{{node: xs[0], replacement: x + ".(" + want + ")", message: fmt.Sprintf(
				"%s: %s.(%s)%s%s", intro, x, want, assertionPurpose(want), c.recordOf(want, e.Pos))}}
		}
	}
	candidates := slices.Clone(engineTypes)
	switch {
	// For a range loop, suggest only lists and maps. Ranging over an int64 would compile too, but the learner is
	// unlikely to want that.
	case strings.HasPrefix(e.Msg, "cannot range over "):
		candidates = []string{"[]any", "map[any]any"}
	// The learner's code converts the value to an integer, so the value is probably a float. Try float64 first.
	case c.inConversion(e.Pos):
		candidates[0], candidates[1] = candidates[1], candidates[0]
	}
	for _, t := range candidates {
		a := suggestion{node: n}
		switch s := n.(type) {
		case *ast.IncDecStmt:
			a.replacement = fmt.Sprintf("%s = %[1]s.(%s) %s 1", x, t, s.Tok.String()[1:])
		case *ast.AssignStmt:
			if s.Tok == token.ASSIGN || s.Tok == token.DEFINE || s.Lhs[0] != xs[0] {
				break
			}
			right := c.text(s.Rhs[0])
			if len(xs) > 1 {
				right += ".(" + t + ")"
			}
			a.replacement = fmt.Sprintf("%s = %[1]s.(%s) %s %s", x, t, strings.TrimSuffix(s.Tok.String(), "="), right)
		}
		switch b, ok := n.(*ast.BinaryExpr); {
		case a.replacement != "":
			a.message = intro + ": " + a.replacement
		case len(xs) > 1 && ok:
			a.replacement = fmt.Sprintf("%s.(%s) %s %s.(%[2]s)", x, t, b.Op, names[1])
			a.message = intro + ": " + a.replacement
			a.altMessage = ", or the same with " + t
		case len(xs) == 1:
			a.node, a.replacement = xs[0], x+".("+t+")"
			a.message = intro + ": " + a.replacement + assertionPurpose(t)
			a.altMessage = ", or " + a.replacement + assertionPurpose(t)
		default:
			continue
		}
		out = append(out, a)
	}
	return out
}

// assertionPurpose returns a phrase such as " for a list", which explains the type t in an error message. It returns ""
// if t needs no explanation.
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
func (c *checker) suggestConversion(x ast.Expr, intro, name, to string) []suggestion {
	var call ast.Node = x
	for _, n := range c.around(x.Pos()) {
		if f, ok := n.(*ast.CallExpr); ok && len(f.Args) == 1 && f.Args[0] == x {
			call = f
		}
	}
	assert := func(t string) suggestion {
		return suggestion{
			node: call, replacement: name + ".(" + t + ")", message: fmt.Sprintf("%s: %s.(%s)", intro, name, t),
		}
	}
	convert := func(in, alt string) suggestion {
		with := fmt.Sprintf("%s(%s.(%s))", to, name, in)
		return suggestion{node: call, replacement: with, message: intro + " and a conversion: " + with, altMessage: alt}
	}
	switch to {
	case "int64":
		return []suggestion{
			assert(to), convert("float64", fmt.Sprintf(", or int64(%s.(float64)) if it holds a float64", name)),
		}
	case "float64":
		return []suggestion{
			assert(to), convert("int64", fmt.Sprintf(", or float64(%s.(int64)) if it holds an int64", name)),
		}
	case "string":
		a := assert(to)
		a.message += fmt.Sprintf(", or fmt.Sprint(%s) to format any value as a string", name)
		return []suggestion{a}
	}
	if in := c.engineType(to, x.Pos()); in != "" {
		return []suggestion{convert(in, "")}
	}
	return []suggestion{assert(to)}
}

// expectedType returns the name of the type that x should have, or "" if unknown. The type is taken from the error
// message, or else from the other operand of n.
func (c *checker) expectedType(e types.Error, n ast.Node, x ast.Expr) string {
	want := ""
	if m := wantedValue.FindStringSubmatch(e.Msg); m != nil {
		want = m[1]
	} else if other := c.info.TypeOf(otherOperand(n, x)); other != nil {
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

// otherOperand returns y if n has a form such as x + y, y + x or x = y. It returns nil unless n has exactly two
// operands.
func otherOperand(n ast.Node, x ast.Expr) ast.Expr {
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

// engineType returns the type that a Go value has inside the engine. For example, "int" becomes "int64", and "float32"
// becomes "float64". The result is "" if the type stays the same, or is not a number, string or bool.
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

// recordOf returns a hint that Rama passes a *Record rather than a struct. It returns "" if name is not a struct type.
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

// bestSuggestion picks the candidate that fixes e and leaves the fewest errors. It returns that candidate's message and
// error count. If two candidates tie, the message offers both.
//
// baseline is the error count without any fix.
func (c *checker) bestSuggestion(e types.Error, candidates []suggestion, baseline int) (message string, remaining int) {
	remaining = math.MaxInt
	needsAlt := false
	for _, a := range candidates {
		switch n, fixed := c.trySuggestion(e, a); {
		case !fixed || n > remaining:
		case n < remaining:
			message, remaining, needsAlt = a.message, n, true
		case needsAlt:
			message, needsAlt = message+a.altMessage, false
			if remaining < baseline {
				return message, remaining
			}
		}
	}
	return message, remaining
}

// trySuggestion type-checks the program with the suggested edit applied. It returns the number of remaining errors, and
// whether the edit fixes the type error e.
func (c *checker) trySuggestion(e types.Error, a suggestion) (remaining int, fixed bool) {
	at, from, to := c.inFile(e.Pos), c.inFile(a.node.Pos()), c.inFile(a.node.End())
	fset := token.NewFileSet()
	var files []*ast.File
	for _, f := range c.files {
		text := f.Text
		if f.Name == from.Filename {
			text = slices.Concat(text[:from.Offset], []byte(a.replacement), text[to.Offset:])
		}
		p, err := parser.ParseFile(fset, f.Name, text, parser.SkipObjectResolution)
		if err != nil {
			return 0, false
		}
		files = append(files, p)
	}
	fixed = true
	conf := types.Config{Importer: symbols.Types, GoVersion: goversion.Language, Error: func(err error) {
		var other types.Error
		if errors.As(err, &other) && !strings.HasPrefix(other.Msg, "\t") {
			p := fset.PositionFor(other.Pos, false)
			fixed = fixed && (p.Filename != at.Filename || p.Offset != at.Offset)
			remaining++
		}
	}}
	_, _ = conf.Check(files[0].Name.Name, fset, files, nil) // the errors go to the handler above
	return remaining, fixed
}
