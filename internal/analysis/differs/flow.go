package differs

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

// flow is what may have happened on the paths that lead to a statement. vars and continues are copied on write.
type flow struct {
	// vars omits the variables about which nothing is known, except in a batch.
	vars map[string]fact
	// joined, in a batch, collects the variables that a branch reads without binding them.
	joined map[string]bool
	effects
	// ended is set if no path arrives in this engine.
	ended bool
	// continues are the Continue statements from which a path arrives in Rama.
	continues []pendingContinue
}

type effects struct {
	hopped   bool         // since the start of the enclosing operation
	written  string       // a PState with uncommitted writes
	appended dataflow.Pos // a DepotAppend that did not end the event
}

func merge(a, b flow) flow {
	if a.ended {
		a, b = b, a
	}
	for _, p := range b.continues {
		if !slices.ContainsFunc(a.continues, func(o pendingContinue) bool { return o.call == p.call }) {
			a.continues = append(slices.Clip(a.continues), p)
		}
	}
	if b.ended {
		return a
	}
	a.effects = effects{a.hopped || b.hopped, cmp.Or(a.written, b.written), cmp.Or(a.appended, b.appended)}
	return a.withVars(func(vars map[string]fact) {
		for name, v := range b.vars {
			vars[name] = vars[name].or(v)
		}
	})
}

func (f flow) withVars(change func(vars map[string]fact)) flow {
	vars := map[string]fact{}
	maps.Copy(vars, f.vars)
	change(vars)
	f.vars = vars
	return f
}

func (f flow) bind(binds []dataflow.Bind, values []fact) flow {
	for i, b := range binds {
		v := nth(values, i)
		if b.Var != "" && (f.vars[b.Var] != v || f.joined != nil) {
			f = f.withVars(func(vars map[string]fact) { vars[b.Var] = v })
		}
		for _, k := range b.Keys {
			f = f.bind([]dataflow.Bind{k.Bind}, []fact{v.at(k.Key)})
		}
		f = f.bind(b.Elems, nil)
	}
	return f
}

func (f flow) set(name string, v fact) flow { return f.bind([]dataflow.Bind{{Var: name}}, []fact{v}) }

func (f flow) commit() flow {
	f.effects = effects{hopped: f.hopped}
	return f
}

func (f flow) hop() flow {
	f.effects = effects{hopped: true}
	return f.withVars(func(vars map[string]fact) {
		for name, v := range vars {
			v.stale = v.parameter
			vars[name] = v
		}
	})
}

// resume returns the flow after an operation or loop emits.
func (f flow) resume(e *exit, outs []dataflow.Bind) flow {
	if e == nil {
		return f.bind(outs, nil)
	}
	if e.hopped {
		f = f.hop()
	}
	f.written, f.appended = e.written, e.appended
	return f.bind(outs, e.values)
}

// exit summarizes the Emit statements of one output stream, or the Continue statements of a loop.
type exit struct {
	effects
	values []fact
}

// exits is keyed by the name of the output stream.
type exits map[string]*exit

func (e exits) add(stream string, f flow, values []fact) {
	if old := e[stream]; old != nil {
		f = merge(f, flow{effects: old.effects})
		for i := range values {
			values[i] = values[i].or(nth(old.values, i))
		}
	}
	e[stream] = &exit{f.effects, values}
}

// scope is the context of the current statement.
type scope struct {
	anchors map[string]flow
	// emits belongs to the innermost loop or operation, streams to the operation, and iterations to the loop.
	emits, streams, iterations exits
	conditions                 []condition
}

func newScope() scope {
	e := exits{}
	return scope{anchors: map[string]flow{}, emits: e, streams: e, iterations: exits{}}
}

func (c *checker) block(f flow, body []dataflow.Stmt) flow {
	for _, s := range body {
		f = c.statement(f, s)
	}
	return f
}

// statement handles the statements that only direct the flow.
func (c *checker) statement(f flow, s dataflow.Stmt) flow {
	switch s := s.(type) {
	case *dataflow.Do:
		return c.block(f, s.Body)
	case *dataflow.If:
		return c.conditional(f, []dataflow.Case{{At: s.At, Cond: s.Cond, Body: s.Then}}, s.Else, true)
	case *dataflow.Cond:
		return c.conditional(f, s.Cases, s.Default, s.HasDefault)
	case *dataflow.Anchor:
		c.anchors[s.Name] = f
		return f
	case *dataflow.Hook:
		return c.anchors[s.Name].beside(f)
	case *dataflow.Branch:
		return f.beside(c.block(c.anchors[s.Name].beside(f), s.Body))
	case *dataflow.Unify:
		f = flow{ended: true}
		for _, name := range s.Names {
			f = merge(f, c.anchors[name])
		}
		return f
	}
	for _, p := range f.continues {
		c.warn(skippedByContinue, p.call.At, dataflow.PosOf(s))
	}
	f.continues = nil
	return c.action(f, s)
}

// beside adds the writes of another branch, unless that branch has left the event.
func (f flow) beside(other flow) flow {
	if f.hopped == other.hopped {
		f.written = cmp.Or(f.written, other.written)
	}
	return f
}

func (c *checker) action(f flow, s dataflow.Stmt) flow {
	switch s := s.(type) {
	case *dataflow.Call:
		f, _ = c.call(f, s, s.At)
	case *dataflow.SubSource:
		f, _ = c.argument(f, s.Val, s.At)
		out := flow{ended: true}
		for _, on := range s.Cases {
			record := fact{schema: schemaOfType(on.Struct)}
			out = merge(out, c.block(f.bind([]dataflow.Bind{on.Bind}, []fact{record}), on.Body))
		}
		if s.HasDefault {
			out = merge(out, c.block(f, s.Default))
		}
		return out
	case *dataflow.Loop:
		return c.loop(f, s)
	case *dataflow.ShadowIf:
		after, v := c.argument(f, s.Val, s.At)
		return after.set(s.Var, v.or(f.vars[s.Var]))
	case *dataflow.Local:
		c.invoke(s.Def, f.vars, nil, flow{})
		return f.set(s.Var, fact{def: s.Def})
	case *dataflow.Atomic:
		return f.beside(c.block(f, s.Body))
	case *dataflow.Batch:
		c.batch(f, s.Body)
	case *dataflow.GroupBy:
		if len(s.Keys) > maxGroupKeys {
			c.warn(manyGroupKeys, s.At, len(s.Keys))
		}
		f, _ = c.arguments(f, s.Keys, s.At)
		return c.block(f.hop(), s.Body)
	}
	return f
}

func (c *checker) loop(f flow, s *dataflow.Loop) flow {
	f, values := c.arguments(f, s.Inits, s.At)
	outer, start := c.scope, f
	c.scope = newScope()
	c.streams = outer.streams
	for i, name := range s.Vars {
		start = start.set(name, nth(values, i))
	}
	c.block(start, s.Body)
	// The effects of one iteration precede the statements of the next.
	if again := merge(start, start.resume(c.iterations[""], nil)); again.effects != start.effects {
		c.block(again, s.Body)
	}
	emitted := c.emits[""]
	c.scope = outer
	return f.resume(emitted, s.Outs)
}
