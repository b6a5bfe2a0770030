package rama_test

import (
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// These types are used in randomly generated programs. Each calls the function in a fragment variable, such as "%f", by
// some means other than Invoke.
type (
	// callback passes the function to a Go function, which calls it with the argument.
	callback string
	// viewed calls the function from a path, on the value at key "a" of a map.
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
