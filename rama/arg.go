package rama

import (
	"fmt"
	"reflect"
	"sort"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// arg turns what a program gave as an argument into dataflow's own: a variable, a constant, a
// nested call or a template.
func arg(v any) any { return argIn(v, 0) }

// argIn is arg inside of so many collections.
func argIn(v any, depth int) any {
	switch v := v.(type) {
	case string:
		if dataflow.IsVar(v) {
			return dataflow.Var(v)
		}
		return dataflow.Const{V: v}
	case value.Lit:
		c := constant(v)
		if k, ok := c.(dataflow.Const); ok {
			k.Lit = true
			return k
		}
		return c
	case *Expr:
		if v == nil {
			return dataflow.Invalid{Reason: "an argument is a nil expression"}
		}
		return v.call
	case *Fn:
		return dataflow.Const{V: v.fragment()}
	case *OpDef:
		return dataflow.Const{V: v.callee}
	case L:
		return template(value.KindList, v, depth)
	case []any:
		return template(value.KindList, v, depth)
	case Set:
		return template(value.KindSet, v, depth)
	case M:
		return template(value.KindMap, sortedItems(v), depth)
	case map[any]any:
		return template(value.KindMap, sortedItems(v), depth)
	case Schema:
		return classArg(v)
	case Nav:
		return dataflow.Invalid{Reason: navAsValue(v.nav()), Code: errcode.NavigatorAsValue}
	case []Nav:
		return dataflow.Invalid{Reason: "a path cannot be used as an argument here: pass paths only to select statements, " +
			"transform statements and MultiPath"}
	case Stmt:
		return dataflow.Invalid{Reason: "a statement has no value and cannot be used as an argument: move the inner " +
			`statement before the outer one, bind its output with .Out("*v"), and pass "*v"`}
	case *TestPState:
		if v == nil {
			return dataflow.Invalid{Reason: "an argument is a nil TestPState"}
		}
		return dataflow.Const{V: testState{v}}
	}
	if reflect.ValueOf(v).Kind() == reflect.Func {
		c, err := callee(v)
		if err != nil {
			return dataflow.Invalid{Reason: err.Error()}
		}
		return dataflow.Const{V: c}
	}
	return constant(v)
}

// navAsValue says what to type instead of a navigator where a value belongs.
func navAsValue(n path.Nav) string {
	if n.Name == "None" {
		return "None is a terminal, not a value: use it directly in the path, without TermVal"
	}
	text := fmt.Sprintf("%s is a navigator and can be used only in a path, not as an argument", n)
	if n.Name == "Key" && len(n.Args) == 1 {
		text += fmt.Sprintf("; did you mean %s?", shown(n.Args[0]))
	} else {
		text += "; check that the parenthesis of the previous navigator is closed before it"
	}
	return text
}

// shown is an argument as a program writes it.
func shown(a any) string {
	if v, ok := a.(dataflow.Var); ok {
		return strconv.Quote(string(v))
	}
	if c, ok := a.(dataflow.Const); ok {
		return value.Brief(c.V)
	}
	return fmt.Sprint(a)
}

// classArg is a class as a value, for ops.IsA.
func classArg(s Schema) any {
	c := s.schema()
	switch {
	case c.Kind != pstate.ClassSchema:
		return dataflow.Invalid{Reason: fmt.Sprintf("the schema %s cannot be used as an argument: to test the type of a "+
			"value, pass a class instead, such as String or ClassOf(Item{})", s.Name())}
	case c.Record != nil:
		return dataflow.Const{V: op.Class(c.Record.Name)}
	case c.Class == value.KindNone:
		return dataflow.Const{V: op.Class(op.ObjectClass)}
	}
	return dataflow.Const{V: op.Class(c.Class.String())}
}

func args(vs []any) []any { return argsIn(vs, 0) }

func argsIn(vs []any, depth int) []any {
	out := make([]any, len(vs))
	for i, v := range vs {
		out[i] = argIn(v, depth)
	}
	return out
}

func constant(v any) any {
	c, err := value.From(v)
	if err != nil {
		return dataflow.Invalid{Reason: "invalid argument: " + err.Error()}
	}
	return dataflow.Const{V: c}
}

// template is a collection literal: a constant when there is nothing variable inside.
func template(kind value.Kind, items []any, depth int) any {
	if depth >= value.MaxDepth {
		return dataflow.Invalid{Reason: fmt.Sprintf(
			"an argument is nested more than %d levels deep; check whether it contains itself", value.MaxDepth)}
	}
	t := &dataflow.Template{Kind: kind, Items: argsIn(items, depth+1)}
	for _, a := range t.Items {
		if _, ok := a.(dataflow.Const); !ok {
			return t
		}
	}
	vs := make([]any, len(t.Items))
	for i, a := range t.Items {
		vs[i] = a.(dataflow.Const).V
		if value.KindOf(vs[i]) == value.KindNone {
			return dataflow.Invalid{Reason: "a function cannot be stored in a collection"}
		}
	}
	switch kind {
	case value.KindSet:
		return dataflow.Const{V: value.NewSet(vs...), Lit: true}
	case value.KindMap:
		return dataflow.Const{V: value.MapOf(vs...), Lit: true}
	}
	return dataflow.Const{V: value.NewList(vs...), Lit: true}
}

// sortedItems returns keys and values in turn, in an order that does not change.
func sortedItems(m map[any]any) []any {
	type item struct {
		text string
		k, v any
	}
	items := make([]item, 0, len(m))
	for k, v := range m {
		text := fmt.Sprintf("%T", k)
		if reflect.ValueOf(k).Kind() != reflect.Pointer { // what it points to may hold itself
			text = fmt.Sprintf("%s %v", text, k)
		}
		items = append(items, item{text, k, v})
	}
	sort.Slice(items, func(i, j int) bool { return items[i].text < items[j].text })
	out := make([]any, 0, 2*len(items))
	for _, i := range items {
		out = append(out, i.k, i.v)
	}
	return out
}

var exprType = reflect.TypeFor[*Expr]()

// callee turns what a program gave as a function into what dataflow calls: an operation of ops,
// a RamaFn, a RamaOp, a fragment variable, or a Go function.
func callee(fn any) (dataflow.Callee, error) {
	if s, ok := fn.(Schema); ok {
		return nil, fmt.Errorf("%s is a class or schema, not a function: test a value's class with ops.IsA, or with "+
			"Pred(ops.IsA, %[1]s) in a path", s.Name())
	}
	switch f := fn.(type) {
	case *Fn:
		if f != nil {
			if c, ok := f.fragment().(dataflow.Callee); ok {
				return c, nil
			}
		}
		return nil, fmt.Errorf("this function is a closure and can be called only from dataflow code, with Invoke")
	case *OpDef:
		return f.callee, nil
	case func(any) *Expr:
		return f(nil).call.Op, nil
	}
	if name, ok := fn.(string); ok {
		if dataflow.IsFragmentVar(name) {
			return dataflow.Frag{Var: name}, nil
		}
		return nil, fmt.Errorf("expected a function, but got the string %q: for a Go or DSL function, remove the quotes; "+
			"for a function held in a fragment variable, use Invoke(%q)", name, "%"+strings.TrimLeft(name, "*%$"))
	}
	r := reflect.ValueOf(fn)
	if r.Kind() != reflect.Func {
		return nil, fmt.Errorf("expected a function (a RamaFn, a Go function, or a function from package ops written "+
			"without parentheses), but got %s", describe(fn))
	}
	if t := r.Type(); t.NumOut() == 1 && t.Out(0) == exprType && !r.IsNil() {
		in := make([]reflect.Value, t.NumIn())
		for i := range in {
			in[i] = reflect.Zero(t.In(i))
		}
		if t.IsVariadic() {
			return r.CallSlice(in)[0].Interface().(*Expr).call.Op, nil
		}
		return r.Call(in)[0].Interface().(*Expr).call.Op, nil
	}
	return dataflow.NewGoFunc(fn)
}

func describe(v any) string {
	c, err := value.From(v)
	if err != nil {
		return fmt.Sprintf("a Go %T", v)
	}
	return value.Describe(c)
}

// builtin returns an operation of ops by its name.
func builtin(name string) dataflow.Builtin {
	o := op.Get(name)
	if o == nil {
		panic(fmt.Sprintf("rama: unknown operation %q", name))
	}
	return dataflow.Builtin{Op: o}
}

// bind turns an output or parameter into dataflow's own.
func bind(v any) dataflow.Bind {
	switch v := v.(type) {
	case string:
		return dataflow.Bind{Var: v}
	case Binding:
		return v.bind()
	case L, []any:
		return dataflow.Bind{Bad: `a list is not a valid binding: destructure with Elems, as in Out(Elems("*a", "*b"))`}
	case M, map[any]any:
		return dataflow.Bind{Bad: "a map is not a valid binding: destructure with Keys, or with KeysAs if the variable " +
			"names differ from the keys"}
	}
	return dataflow.Bind{Bad: "a binding must be a variable, Keys, KeysAs or Elems, not " + describe(v)}
}

func binds(vs []any) []dataflow.Bind {
	out := make([]dataflow.Bind, len(vs))
	for i, v := range vs {
		out[i] = bind(v)
	}
	return out
}
