package rama_test

import (
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// These types are operations for randomly generated test programs. Each one makes an indirect call of a local function,
// such as "%f". The call comes from Go code or from a path.
type (
	// callback passes the named local function to Go code, which calls it.
	callback string
	// viewed is a test operation that evaluates the path Key("a"), View(fn), where fn names a local function.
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
