package interp

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// This file improves the error message for a user who has mixed up two related DSL functions, such as Compound and
// CompoundOf.

// pair explains an error about the number of arguments. Some DSL functions come in pairs, such as Compound and
// CompoundOf. If the user called one with the arguments of the other, the message suggests the other. Otherwise, the
// message is "".
func (c *checker) pair(e types.Error) string {
	_, fn, ok := strings.Cut(e.Msg, " arguments in call to ")
	fn, _, _ = strings.Cut(fn, "\n")
	nodes := c.around(e.Pos)
	i := slices.IndexFunc(nodes, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		return ok && types.ExprString(call.Fun) == fn
	})
	if !ok || i < 0 {
		return ""
	}
	call := nodes[i].(*ast.CallExpr)
	f, ok := c.calledObject(call.Fun).(*types.Func)
	if !ok || !c.isDSLFunc(call.Fun) || f.Signature().Recv() != nil {
		return ""
	}
	name, short := strings.CutSuffix(f.Name(), "Of")
	if !short {
		name += "Of"
	}
	other, ok := f.Pkg().Scope().Lookup(name).(*types.Func)
	if !ok || !c.acceptsArgs(other.Signature(), call.Args) {
		return ""
	}
	given := len(call.Args)
	if !other.Signature().Variadic() && given < other.Signature().Params().Len() {
		return ""
	}
	if 0 < given && given < f.Signature().Params().Len() && c.acceptsArgs(f.Signature(), call.Args[:1]) {
		return "" // the user probably meant f, and only left out its last arguments
	}
	var params, args []string
	for p := range f.Signature().Params().Variables() {
		params = append(params, p.Name())
	}
	for _, a := range call.Args {
		args = append(args, c.text(a))
	}
	return fmt.Sprintf("%s takes %s; did you mean %s(%s)?", fn, formatParams(params),
		strings.TrimSuffix(fn, f.Name())+name, strings.Join(args, ", "))
}

// formatParams formats a parameter list for a message.
func formatParams(params []string) string {
	if len(params) == 0 {
		return "no arguments"
	}
	return "(" + strings.Join(params, ", ") + ")"
}

// acceptsArgs reports whether each argument is assignable to the corresponding parameter of sig. There may be fewer
// arguments than parameters.
func (c *checker) acceptsArgs(sig *types.Signature, args []ast.Expr) bool {
	last := sig.Params().Len() - 1
	for i, a := range args {
		if i > last && !sig.Variadic() {
			return false
		}
		want := sig.Params().At(min(i, last)).Type()
		if s, ok := want.(*types.Slice); ok && sig.Variadic() && i >= last {
			want = s.Elem()
		}
		t := c.info.TypeOf(a)
		if t == nil || !types.AssignableTo(types.Default(t), want) {
			return false
		}
	}
	return true
}
