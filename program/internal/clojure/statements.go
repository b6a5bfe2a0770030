package clojure

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// The statements method translates a list of dataflow statements to Clojure forms. If a statement needs local
// functions, their definitions come directly before it in the result.
func (t *translator) statements(body []dataflow.Stmt) (out []*form) {
	outer := t.hoisted
	t.hoisted = &out
	for _, s := range body {
		if do, ok := s.(*dataflow.Do); ok && asSwitch(do) == nil {
			out = append(out, t.statements(do.Body)...)
			continue
		}
		f := t.statement(s)
		if f.at == "" {
			f.at = string(dataflow.PosOf(s))
		}
		out = append(out, f)
	}
	t.hoisted = outer
	return out
}

func (t *translator) block(goName string, head []*form, body []dataflow.Stmt) *form {
	return block(append(forms(t.name(goName)), head...), t.statements(body)...)
}

func (t *translator) statement(s dataflow.Stmt) *form {
	switch s := s.(type) {
	case *dataflow.Call:
		return t.callStatement(s)
	case *dataflow.If:
		f := t.block("If", forms(t.argument(s.Cond, nil)), s.Then)
		if len(s.Else) > 0 {
			f.add(t.call("IfStmt.Else")).add(t.statements(s.Else)...)
		}
		return f
	case *dataflow.Cond:
		return t.addCases(t.block("Cond", nil, nil), s, func(cond any) any { return cond })
	case *dataflow.Do:
		let := s.Body[0].(*dataflow.Call)
		f := withPos(let.At, t.block("Switch", forms(t.argument(let.Args[0], nil)), nil))
		return t.addCases(f, asSwitch(s), func(equal any) any { return equal.(*dataflow.Call).Args[1] })
	case *dataflow.SubSource:
		f := t.block("SubSource", forms(t.argument(s.Val, nil)), nil)
		for _, c := range s.Cases {
			head := t.addOutputs(t.call("On", t.record(c.Record)), []dataflow.Bind{c.Bind})
			f.add(withBlankLine(withPos(c.At, head))).add(t.statements(c.Body)...)
		}
		// The default branch of a SubSource has no known Clojure equivalent. Rama documents default branches only for
		// <<cond and <<switch.
		if s.HasDefault {
			f.add(withBlankLine(list(t.noEquivalent("SubSource.Default")))).add(t.statements(s.Default)...)
		}
		return f
	case *dataflow.Loop:
		vars := vector()
		for i, v := range s.Vars {
			vars.add(group(t.variable(v), t.argument(s.Inits[i], nil)))
		}
		return t.block("Loop", forms(t.addOutputs(vars, s.Outs)), s.Body)
	case *dataflow.ShadowIf:
		return t.call("ShadowIf", t.variable(s.Var), t.function(s.Pred), t.argument(s.Val, nil))
	case *dataflow.Local:
		kind := "LocalOp"
		if s.Def.Fn {
			kind = "LocalFn"
		}
		t.generator.bind(s.Var)
		return block(forms(t.name(kind), t.variable(s.Var)), vector(t.bindings(s.Def.In)...)).add(t.statements(s.Def.Body)...)
	case *dataflow.Atomic:
		return t.block("Atomic", nil, s.Body)
	case *dataflow.Anchor:
		return t.call("Anchor", anchor(s.Name))
	case *dataflow.Hook:
		return t.call("Hook", anchor(s.Name))
	case *dataflow.Branch:
		return t.block("Branch", forms(anchor(s.Name)), s.Body)
	case *dataflow.Unify:
		f := t.call("Unify")
		for _, n := range s.Names {
			f.add(anchor(n))
		}
		return f
	case *dataflow.Batch:
		return t.block("Batch", nil, s.Body)
	case *dataflow.Gen:
		return withBlankLine(t.call("Gen"))
	case *dataflow.GroupBy:
		keys := vector(t.arguments(s.Keys)...)
		if len(keys.kids) == 1 {
			keys = keys.kids[0]
		}
		return t.block("GroupBy", forms(keys), s.Body)
	}
	return list(t.noEquivalent(typeName(s)))
}

func typeName(v any) string {
	name := fmt.Sprintf("%T", v)
	return symbol(name[strings.LastIndexByte(name, '.')+1:])
}

func anchor(name string) *form { return atom(symbol("<" + strings.Trim(name, "<>") + ">")) }

// asSwitch recognizes a Switch statement, which the DSL has expanded to Do(Let(...), Cond(...)). It returns the Cond,
// or nil if the block did not come from a Switch.
func asSwitch(do *dataflow.Do) *dataflow.Cond {
	if len(do.Body) != 2 {
		return nil
	}
	let, _ := do.Body[0].(*dataflow.Call)
	cond, _ := do.Body[1].(*dataflow.Cond)
	if let == nil || cond == nil || len(let.Args) != 1 || len(let.Outs) != 1 ||
		!strings.HasPrefix(let.Outs[0].Var, "*switch__") {
		return nil
	}
	for _, c := range cond.Cases {
		if eq, ok := c.Cond.(*dataflow.Call); !ok || len(eq.Args) != 2 || eq.Args[0] != dataflow.Var(let.Outs[0].Var) {
			return nil
		}
	}
	return cond
}

// addCases translates the branches of a Cond or Switch, and appends them to f.
//
// caseValue selects the part of each condition to print. For example, a Switch prints only the 1 of "x equals 1".
func (t *translator) addCases(f *form, s *dataflow.Cond, caseValue func(cond any) any) *form {
	for _, c := range s.Cases {
		f.add(withBlankLine(withPos(c.At, t.call("Case", t.argument(caseValue(c.Cond), nil))))).
			add(t.statements(c.Body)...)
	}
	if s.HasDefault {
		f.add(withBlankLine(t.call("Default"))).add(t.statements(s.Default)...)
	}
	return f
}

func (t *translator) callStatement(c *dataflow.Call) *form {
	f := t.expression(c)
	var options []*form // in Clojure, an aggregator's options come after its outputs
	if last := f.kids[len(f.kids)-1]; last.open == "" && len(last.kids) == 2 && last.kids[0].text == optionsKeyword {
		f.kids, options = f.kids[:len(f.kids)-1], forms(last)
	}
	t.addOutputs(f, c.Outs)
	for _, s := range c.Streams {
		stream := group(streamName(s.Label))
		if s.Anchor != "" {
			stream.add(anchor(s.Anchor))
		}
		f.add(stream.add(t.bindings(s.Outs)...))
	}
	return f.add(options...)
}

func streamName(label string) *form { return atom(":" + symbol(label) + ">") }

// addOutputs appends a statement's output variables to f, as in ":> *a *b". It appends nothing if no variable is bound.
func (t *translator) addOutputs(f *form, outs []dataflow.Bind) *form {
	if len(outs) == 0 || len(outs) == 1 && outs[0].Var == "" && len(outs[0].Keys)+len(outs[0].Elems) == 0 {
		return f
	}
	return f.add(group(t.name("Expr.Out")).add(t.bindings(outs)...))
}

func (t *translator) bindings(bs []dataflow.Bind) (out []*form) {
	for _, b := range bs {
		out = append(out, t.binding(b))
	}
	return out
}

func (t *translator) binding(b dataflow.Bind) *form {
	t.generator.bind(b.Var)
	var asClause []*form
	if b.Var != "" {
		asClause = forms(group(t.name("Binding.As"), t.variable(b.Var)))
	}
	switch {
	case len(b.Elems) > 0:
		return vector(t.bindings(b.Elems)...).add(asClause...)
	case len(b.Keys) == 0 && b.Var == "":
		return atom("_")
	case len(b.Keys) == 0:
		return t.variable(b.Var)
	}
	names := vector()
	var entries []*form
	for _, k := range b.Keys {
		key, to := t.key(dataflow.Const{V: k.Key}, nil), t.binding(k.Bind)
		if key.isAtom() && key.text[0] == ':' && to.text == "*"+key.text[1:] {
			names.add(to)
		} else {
			entries = append(entries, group(to, key))
		}
	}
	if len(names.kids) > 0 {
		entries = slices.Insert(entries, 0, group(t.name("Keys"), names))
	}
	return hashMap(append(entries, asClause...)...)
}

// expression translates a dataflow call to a Clojure list, without the call's output variables.
func (t *translator) expression(c *dataflow.Call) *form {
	switch o := c.Op.(type) {
	case dataflow.Builtin:
		return t.operation(o.Name, t.operands(o.Name, c.Args))
	case dataflow.MakeOp:
		return t.makeRecord(o, c.Args)
	case dataflow.SelectOp:
		name := "LocalSelect"
		if o.Hop {
			name = "Select"
		}
		f := t.call(name, t.path(o.Path, t.schemaOf(o.PState)), t.variable(o.PState))
		if o.Yield {
			f.add(equivalent("Expr.AllowYield", nil))
		}
		return f
	case dataflow.TransformOp:
		if len(o.Leaves) > 0 {
			return t.aggregation(o.Leaves, o.PState)
		}
		return t.call("LocalTransform", t.path(o.Path, t.schemaOf(o.PState)), t.variable(o.PState))
	case dataflow.CompoundOp:
		return t.call("CompoundOf", t.template(o.Leaves, 0, nil))
	case dataflow.LimitOp:
		return t.limit(o, c.Args)
	case dataflow.SubBatchOp:
		return t.subBatch(o)
	}
	return t.apply(c.Op, t.arguments(c.Args))
}

// apply returns a call of callee with arguments that have already been translated.
func (t *translator) apply(callee dataflow.Callee, args []*form) *form {
	switch o := callee.(type) {
	case dataflow.Builtin:
		return t.operation(o.Name, args)
	case *dataflow.Def, *dataflow.GoFunc, *dataflow.GoOp, dataflow.Frag:
		return list(t.function(o)).add(args...)
	case dataflow.EmitOp:
		if o.Stream != "" {
			return list(streamName(o.Stream)).add(args...)
		}
		return t.call("Emit", args...)
	case dataflow.ThrowOp:
		return equivalent("Throw", map[string]*form{"message": args[0]})
	case dataflow.ClearOp:
		return t.call("LocalClear", t.variable(o.PState))
	case dataflow.AsyncOp:
		return t.call("Async", t.apply(o.Fn, args))
	case dataflow.PartitionOp:
		return t.partitioner(o, args)
	case dataflow.AppendOp:
		level := map[dataflow.AckLevel]string{
			dataflow.FullAck: "FullAck", dataflow.AppendAck: "AppendAck", dataflow.NoAck: "NoAck",
		}[o.Level]
		return t.call("DepotAppend", t.variable(o.Depot), args[0], t.name(level))
	case dataflow.QueryOp:
		return t.call("InvokeQuery", t.query(o.Name)).add(args...)
	case dataflow.AggOp:
		return t.aggregator(o.Agg, args, nil)
	}
	if name, ok := plainCalls[typeName(callee)]; ok {
		return t.call(name, args...)
	}
	return list(t.noEquivalent(typeName(callee))).add(args...)
}

// plainCalls lists the built-in callees that need no special translation. It maps each callee's Go type name to its
// name in the DSL.
var plainCalls = map[string]string{
	typeName(dataflow.Self{}): "Self", typeName(dataflow.ContinueOp{}): "Continue", typeName(dataflow.AndOp{}): "And",
	typeName(dataflow.OrOp{}): "Or", typeName(dataflow.IfOp{}): "IfExpr", typeName(dataflow.FilterOp{}): "Filter",
	typeName(dataflow.AssertOp{}): "Assert", typeName(dataflow.YieldOp{}): "YieldIfOvertime",
	typeName(dataflow.AckReturnOp{}): "AckReturn", typeName(dataflow.MaterializeOp{}): "Materialize",
}

func (t *translator) query(name string) *form {
	if t.curModule != nil {
		for _, m := range t.curModule.Mirrors {
			if m.Query && m.Name == name {
				return t.variable(queryVariable(name))
			}
		}
	}
	return str(name)
}

func (t *translator) partitioner(o dataflow.PartitionOp, args []*form) *form {
	f := t.call(o.Kind.String())
	if o.Of != "" {
		f = t.call(o.Kind.String()+"Of", t.variable(o.Of))
	}
	switch o.Kind {
	case dataflow.PartPath:
		f.add(t.variable(o.PState), t.path(o.Path, t.schemaOf(o.PState)))
	case dataflow.PartCustom:
		f.add(t.function(o.Fn))
	}
	return f.add(args...)
}

// generator tracks the bound and free variables of a SubBatch. In Clojure, the SubBatch becomes a top-level definition,
// so its free variables must become parameters.
type generator struct{ bound, free []string }

func (g *generator) bind(name string) {
	if g != nil {
		g.bound = append(g.bound, name)
	}
}

func (t *translator) variable(name string) *form {
	g := t.generator
	if g == nil || strings.HasPrefix(name, "*") || slices.Contains(g.bound, name) {
		return atom(symbol(name))
	}
	if !slices.Contains(g.free, name) {
		g.free = append(g.free, name)
	}
	return generatorParameter(name)
}

func generatorParameter(name string) *form {
	if base, ok := strings.CutPrefix(name, "$$"); ok {
		return atom(symbol(base + "-pstate"))
	}
	return atom(symbol(strings.TrimPrefix(name, "%") + "-source"))
}

func (t *translator) subBatch(o dataflow.SubBatchOp) *form {
	g := &generator{}
	f := list(t.define(g, "subbatch", func(sym *form) {
		t.generator = g
		outs, params := vector(), vector()
		for _, v := range o.Vars {
			outs.add(atom(symbol(v)))
		}
		body := t.statements(o.Body)
		for _, name := range g.free {
			params.add(generatorParameter(name))
		}
		template := equivalent("SubBatch", nil) // has the shape (defgenerator g [] (batch<- …))
		t.emit(block(forms(template.kids[0], sym, params), block(forms(template.kids[3].kids[0], outs), body...)))
	}))
	for _, name := range g.free {
		f.add(t.variable(name))
	}
	return f
}

// function translates a function that is passed as a value, for example to HashBy. origin is a dataflow.Callee, or nil
// if unknown.
func (t *translator) function(origin any) *form {
	switch o := origin.(type) {
	case *dataflow.Def:
		return t.def(o)
	case *dataflow.GoFunc:
		name := o.Name
		// For an anonymous function, o.Name is a description that contains spaces, so it cannot serve as a name.
		if strings.Contains(name, " ") {
			name = ""
		}
		return t.placeholder(o.Func(), name)
	case *dataflow.GoOp:
		return t.placeholder(o.Func(), o.Name)
	case dataflow.Frag:
		return t.variable(o.Var)
	case dataflow.Builtin:
		if name := "ops." + o.Name; !isReordered(name) {
			return t.name(name)
		}
		return t.lambda(paramNames(o.Name), func(params []*form) *form { return t.operation(o.Name, params) })
	}
	return t.noEquivalent(typeName(origin))
}

// lambda translates an anonymous function to a Clojure (fn ...) form.
//
// In dataflow code, Rama forbids that form, so lambda instead adds a named function to t.hoisted and returns the name.
func (t *translator) lambda(names []string, body func(params []*form) *form) *form {
	var params []*form
	for _, n := range names {
		if t.hoisted != nil {
			n = "*" + n + "__"
		}
		params = append(params, atom(n))
	}
	if t.hoisted == nil {
		return list(atom("fn"), vector(params...), body(params))
	}
	t.locals++
	name := atom(fmt.Sprintf("%%f__%d", t.locals))
	*t.hoisted = append(*t.hoisted, block(forms(t.name("LocalFn"), name), vector(params...), t.call("Emit", body(params))))
	return name
}

// pathFunction translates a navigator's function to Clojure, with args already bound. For Term(ops.Plus, 1), it returns
// (partial + 1).
func (t *translator) pathFunction(fn *path.Func, args []any) *form {
	callee, args := calleeOf(fn, args)
	if len(args) == 0 {
		return t.function(callee)
	}
	op, _ := callee.(dataflow.Builtin)
	switch {
	case op.Op == nil:
	// Plus and Times are commutative, so it does not matter that Clojure's "partial" computes 1+v instead of v+1.
	case op.Name == "Plus" || op.Name == "Times":
		return list(atom("partial"), t.function(op)).add(t.arguments(args)...)
	// IsA takes the class as its first argument, so "partial" can bind it.
	case op.Name == "IsA":
		return list(atom("partial"), t.function(op)).add(t.operands(op.Name, args)...)
	}
	return t.lambda([]string{"v"}, func(v []*form) *form {
		return t.apply(callee, append(v, t.extraArgs(callee, args)...))
	})
}

// calleeOf returns the function that a navigator calls, and the extra arguments of that call. For Term(ops.Plus, 1),
// these are ops.Plus and 1.
func calleeOf(fn *path.Func, args []any) (dataflow.Callee, []any) {
	if fn.Indirect {
		return dataflow.Frag{Var: fn.Name}, args[:max(len(args)-1, 0)]
	}
	callee, _ := fn.Origin.(dataflow.Callee)
	return callee, args
}

// extraArgs translates a navigator's extra arguments, such as the 1 in Term(ops.Plus, 1). They start at callee's second
// parameter, because the first is the visited value.
func (t *translator) extraArgs(callee dataflow.Callee, args []any) []*form {
	if op, ok := callee.(dataflow.Builtin); ok {
		return t.operands(op.Name, append([]any{dataflow.Const{}}, args...))[1:]
	}
	return t.arguments(args)
}
