package clojure

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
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
		out = append(out, t.withRemarks(f))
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
		var otherwise func() *form
		if len(s.Else) > 0 {
			otherwise = func() *form { return t.call("IfStmt.Else") }
		}
		f := t.block("If", forms(t.argument(s.Cond, t.place())), nil)
		return t.addBranches(f, t.branch(nil, s.Then), t.branch(otherwise, s.Else))
	case *dataflow.Cond:
		return t.addCases(t.block("Cond", nil, nil), s, func(cond any) any { return cond })
	case *dataflow.Do:
		let := s.Body[0].(*dataflow.Call)
		f := withPos(let.At, t.block("Switch", forms(t.argument(let.Args[0], t.place())), nil))
		return t.addCases(f, asSwitch(s), func(equal any) any { return equal.(*dataflow.Call).Args[1] })
	case *dataflow.SubSource:
		return t.subSource(s)
	case *dataflow.Loop:
		return t.loopStatement(s)
	case *dataflow.ShadowIf:
		v := t.shapeOf(s.Var)
		return t.call("ShadowIf", t.variable(s.Var), t.functionOf(s.Pred, t.place(), v), t.argument(s.Val, v))
	case *dataflow.Local:
		kind := "LocalOp"
		if s.Def.Fn {
			kind = "LocalFn"
		}
		t.bind(s.Var, t.sharedShape(s.Def))
		params, body := t.functionBody(s.Def)
		return block(forms(t.name(kind), t.variable(s.Var)), params).add(body...)
	case *dataflow.Atomic:
		return t.block("Atomic", nil, s.Body)
	case *dataflow.Anchor:
		t.anchors[anchor(s.Name).text] = maps.Clone(t.vars)
		return t.call("Anchor", anchor(s.Name))
	case *dataflow.Hook:
		return t.call("Hook", t.attach(s.Name)...)
	case *dataflow.Branch:
		b := t.branch(func() *form { return t.attach(s.Name)[0] }, s.Body)
		return t.block("Branch", b.forms[:1], nil).add(b.forms[1:]...)
	case *dataflow.Unify:
		return t.call("Unify", t.attach(s.Names...)...)
	case *dataflow.Batch:
		return t.block("Batch", nil, s.Body)
	case *dataflow.Gen:
		return withBlankLine(t.call("Gen"))
	case *dataflow.GroupBy:
		keys := vector(t.arguments(s.Keys, t.place())...)
		if len(keys.kids) == 1 {
			keys = keys.kids[0]
		}
		return t.block("GroupBy", forms(keys), s.Body)
	}
	return list(t.noEquivalent(typeName(s)))
}

// attach brings the variables of the named anchors into scope, and returns the anchors' symbols.
func (t *translator) attach(names ...string) (symbols []*form) {
	var branches []variables
	for _, name := range names {
		symbols, branches = append(symbols, anchor(name)), append(branches, t.anchors[anchor(name).text])
	}
	maps.Copy(t.vars, common(branches))
	return symbols
}

func (t *translator) subSource(s *dataflow.SubSource) *form {
	f := t.block("SubSource", forms(t.argument(s.Val, t.place().mark(isMap|isRecord))), nil)
	var branches []branch
	for _, c := range s.Cases {
		branches = append(branches, t.branch(func() *form {
			outs := t.place()
			unify(outs.nth(0), t.recordShape(c.Record))
			if v, ok := s.Val.(dataflow.Var); ok {
				t.bind(string(v), outs.nth(0))
			}
			return withBlankLine(withPos(c.At, t.addOutputs(t.call("On", t.record(c.Record)), []dataflow.Bind{c.Bind}, outs)))
		}, c.Body))
	}
	// Rama documents default branches only for <<cond and <<switch.
	if s.HasDefault {
		head := func() *form { return withBlankLine(list(t.noEquivalent("SubSource.Default"))) }
		branches = append(branches, t.branch(head, s.Default))
	}
	return t.addBranches(f, branches...)
}

func (t *translator) loopStatement(s *dataflow.Loop) *form {
	loop, outer, emitter := t.place(), t.loop, t.emitter
	inits := t.arguments(s.Inits, loop.inputs())
	t.loop, t.emitter = loop, loop
	b := t.branch(func() *form {
		vars := vector()
		for i, v := range s.Vars {
			t.bind(v, loop.inputs().nth(i))
			vars.add(group(t.variable(v), inits[i]))
		}
		return vars
	}, s.Body)
	t.loop, t.emitter = outer, emitter
	return t.block("Loop", forms(t.addOutputs(b.forms[0], s.Outs, loop.outputs(""))), nil).add(b.forms[1:]...)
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
	var branches []branch
	for _, c := range s.Cases {
		branches = append(branches, t.branch(func() *form {
			return withBlankLine(withPos(c.At, t.call("Case", t.argument(caseValue(c.Cond), t.place()))))
		}, c.Body))
	}
	if s.HasDefault {
		b := t.branch(func() *form { return withBlankLine(t.call("Default")) }, s.Default)
		if b.excluded = b.ends; b.excluded {
			b.forms[0].add(atom(":unify"), atom("false"))
		}
		branches = append(branches, b)
	}
	return t.addBranches(f, branches...)
}

func (t *translator) callStatement(c *dataflow.Call) *form {
	outs := t.place()
	f := t.expression(c, outs)
	var options []*form // in Clojure, an aggregator's options come after its outputs
	if last := f.kids[len(f.kids)-1]; last.open == "" && len(last.kids) == 2 && last.kids[0].text == optionsKeyword {
		f.kids, options = f.kids[:len(f.kids)-1], forms(last)
	}
	var streams []*form
	for _, s := range c.Streams {
		stream := group(streamName(s.Label))
		if s.Anchor != "" {
			stream.add(anchor(s.Anchor))
		}
		b := t.branch(func() *form { return stream.add(t.outputs(s.Outs, t.signature(c.Op).outputs(s.Label))...) }, nil)
		if streams = append(streams, stream); s.Anchor != "" {
			t.anchors[anchor(s.Anchor).text] = b.vars
		} else {
			t.vars = b.vars
		}
	}
	t.addOutputs(f, c.Outs, outs).add(streams...)
	return f.add(options...)
}

func streamName(label string) *form { return atom(":" + symbol(label) + ">") }

// addOutputs appends a statement's output variables to f, as in ":> *a *b". It appends nothing if no variable is bound.
func (t *translator) addOutputs(f *form, outs []dataflow.Bind, tuple *shape) *form {
	if vars := t.outputs(outs, tuple); len(vars) > 0 {
		f.add(group(t.name("Expr.Out")).add(vars...))
	}
	return f
}

// outputs binds the values of an emitted tuple. Rama needs a variable either for each value or for none.
func (t *translator) outputs(outs []dataflow.Bind, tuple *shape) []*form {
	if !slices.ContainsFunc(outs, binds) {
		return nil
	}
	missing := make([]dataflow.Bind, max(tuple.length()-len(outs), 0))
	return t.bindings(slices.Concat(outs, missing), tuple)
}

func binds(b dataflow.Bind) bool { return b.Var != "" && b.Var != "_" || len(b.Keys)+len(b.Elems) > 0 }

func (t *translator) bindings(bs []dataflow.Bind, tuple *shape) (out []*form) {
	for i, b := range bs {
		out = append(out, t.binding(b, tuple.nth(i)))
	}
	return out
}

func (t *translator) binding(b dataflow.Bind, s *shape) *form {
	if !binds(b) {
		t.ignored++
		return atom(fmt.Sprintf("*_%d", t.ignored))
	}
	var asClause []*form
	if b.Var != "" {
		t.bind(b.Var, s)
		asClause = forms(group(t.name("Binding.As"), t.variable(b.Var)))
	}
	switch {
	case len(b.Elems) > 0:
		f := vector(t.bindings(b.Elems, s)...).add(asClause...)
		if s.isOnly(isSet | isMap | isString) {
			f.withNote(noteOrder)
		}
		return f
	case len(b.Keys) == 0:
		return t.variable(b.Var)
	}
	names := vector()
	var entries []*form
	for _, k := range b.Keys {
		key, to := t.key(dataflow.Const{V: k.Key}, s), t.binding(k.Bind, s.at(dataflow.Const{V: k.Key}))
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
