package rama_test

import (
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// Randomly generated test programs use these operations to call a local function, such as "%f", from Go code or from a
// path.
type (
	// callback is an operation in which Go code calls a local function. The string is the function's name.
	callback string
	// The viewed operation calls the local function fn from inside a path: Key("a"), View(fn).
	viewed struct{ name, fn string }
)

func (o callback) expr(_ *builder, vs []any) *Expr {
	return Call(func(f func(int) int, v int) int { return f(v) }, string(o), vs[0])
}

func (o callback) text(vs []string) string {
	return fmt.Sprintf("Call(func(f func(int) int, v int) int { return f(v) }, %q, %s)", string(o), vs[0])
}

func (o viewed) expr(*builder, []any) *Expr { return LocalSelect(o.name, Key("a"), View(o.fn)) }

func (o viewed) text([]string) string {
	return fmt.Sprintf(`LocalSelect(%q, Key("a"), View(%q))`, o.name, o.fn)
}
