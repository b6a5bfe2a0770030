package interp

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file diagnoses DSL calls that follow the conventions of Clojure, Java or plain Go.

// builtinOperations maps Go's built-in functions to the corresponding operations.
var builtinOperations = map[string]string{
	"len": "ops.Count", "append": "ops.Conj", "delete": "ops.Dissoc", "min": "ops.Min", "max": "ops.Max",
}

// explainCall returns a message for a wrong number of operands, a built-in function used as an operation, or an option
// used as a method. For other errors, it returns "".
func (c *checker) explainCall(e types.Error) string {
	if name, ok := strings.CutSuffix(e.Msg, " (built-in) must be called"); ok && builtinOperations[name] != "" {
		if a, ok := c.argumentAt(e.Pos); ok && c.isDSLFunc(a.call.Fun) {
			return fmt.Sprintf("Go's built-in %s cannot be passed as a function; write %s", name, builtinOperations[name])
		}
	}
	for _, n := range slices.Backward(c.around(e.Pos)) {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			continue
		}
		// Go reports too many arguments at the first extra one, which may itself be a call of the same function.
		if call.Pos() != e.Pos && strings.Contains(e.Msg, " arguments in call to "+types.ExprString(call.Fun)+"\n") {
			return c.explainOperandCount(call)
		}
		if call.Pos() == e.Pos && strings.Contains(e.Msg, "(no value) used as value") {
			if msg := c.explainChainedOption(call); msg != "" {
				return msg
			}
		}
	}
	return ""
}

// explainStructOfVariables explains a struct literal that has a dataflow variable for a field that is not a string.
func (c *checker) explainStructOfVariables(e types.Error) string {
	if !isMisfit(e.Msg) {
		return ""
	}
	for _, n := range slices.Backward(c.around(e.Pos)) {
		lit, ok := n.(*ast.CompositeLit)
		if !ok {
			continue
		}
		t := c.info.TypeOf(lit)
		if t == nil || lit.Type == nil || !isStruct(t) || isDSL(t, "") {
			return ""
		}
		fields, atVariable := t.Underlying().(*types.Struct), false
		var entries []string
		for i, element := range lit.Elts {
			if kv, ok := element.(*ast.KeyValueExpr); ok {
				element = kv.Value
				isNamed := func(f *types.Var) bool { return f.Name() == c.text(kv.Key) }
				i = slices.IndexFunc(slices.Collect(fields.Fields()), isNamed)
			}
			if i < 0 || i >= fields.NumFields() {
				return ""
			}
			atVariable = atVariable || element.Pos() == e.Pos && c.isVariable(element)
			key := cmp.Or(reflect.StructTag(fields.Tag(i)).Get("rama"), value.FieldKey(fields.Field(i).Name()))
			entries = append(entries, fmt.Sprintf("%q: %s", key, c.text(element)))
		}
		if !atVariable {
			return ""
		}
		return fmt.Sprintf("Go builds this struct once, when the dataflow is defined, so it cannot contain variables; write "+
			"Make(%s{}, M{%s})", c.text(lit.Type), strings.Join(entries, ", "))
	}
	return ""
}

// explainOperandCount explains a call of an operation with the wrong number of arguments, such as ops.Eq(a, b, c).
func (c *checker) explainOperandCount(call *ast.CallExpr) string {
	f, ok := c.calledObject(call.Fun).(*types.Func)
	if !ok || f.Pkg() == nil || f.Pkg().Path() != DSL+"/ops" || f.Signature().Variadic() {
		return ""
	}
	fn := c.text(call.Fun)
	if len(call.Args) > 2 && slices.Contains([]string{"Eq", "Lt", "Le", "Gt", "Ge"}, f.Name()) {
		var pairs []string
		for i, right := range call.Args[1:] {
			pairs = append(pairs, fmt.Sprintf("%s(%s, %s)", fn, c.text(call.Args[i]), c.text(right)))
		}
		return fmt.Sprintf("%s compares exactly two values; combine several comparisons with And or Or, as in And(%s)",
			fn, strings.Join(pairs, ", "))
	}
	var params []string
	for p := range f.Signature().Params().Variables() {
		params = append(params, p.Name())
	}
	return fmt.Sprintf("%s takes %s, but this call has %s", fn, formatParams(params),
		plural.Count(len(call.Args), "argument"))
}

// explainChainedOption explains a call such as setup.DeclareDepot(...).Global().
func (c *checker) explainChainedOption(call *ast.CallExpr) string {
	method, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return ""
	}
	declaration, ok := method.X.(*ast.CallExpr)
	if !ok || !strings.HasPrefix(c.dslName(declaration), "Declare") {
		return ""
	}
	f, name := c.calledObject(declaration.Fun), method.Sel.Name
	prefix := fmt.Sprintf("%s returns nothing, so .%s cannot follow it; ", f.Name(), name)
	if name == "Subindexed" {
		return prefix + "call it on a nested schema, as in SetSchema(String).Subindexed()"
	}
	if o := f.Pkg().Scope().Lookup(name); o != nil {
		t := o.Type()
		if sig, ok := t.(*types.Signature); ok && sig.Results().Len() == 1 {
			name, t = formatCall(name, t), sig.Results().At(0).Type()
		}
		if isDSL(t, "Option") {
			return prefix + fmt.Sprintf("pass the option %s as the last argument of %s", name, f.Name())
		}
	}
	return prefix + "write each declaration as a separate statement"
}
