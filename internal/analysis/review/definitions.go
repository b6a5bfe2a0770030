package review

import (
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// code is the content of some dataflow, including the functions and operations that it calls.
type code struct {
	calls    []*dataflow.Call
	literals []any
	visited  map[any]bool // pointers, and the types of operations
	// enclosing, if not nil, receives the callers and the enclosing statements of each call, innermost first. stack has
	// those of the current statement.
	enclosing map[*dataflow.Call][]dataflow.Pos
	stack     []dataflow.Pos
}

var syntaxPackages = []string{reflect.TypeFor[dataflow.Call]().PkgPath(), reflect.TypeFor[path.Nav]().PkgPath()}

func codeOf(body []dataflow.Stmt) *code {
	c := &code{visited: map[any]bool{}}
	c.walk(reflect.ValueOf(body))
	return c
}

// walk uses reflection, so that it needs no change for a new kind of statement.
func (c *code) walk(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if v.IsNil() || c.visited[v.Interface()] {
			return
		}
		c.visited[v.Interface()] = true
		if call, ok := v.Interface().(*dataflow.Call); ok {
			c.calls = append(c.calls, call)
			if c.enclosing != nil {
				c.enclosing[call] = slices.Concat(call.Callers, c.stack)
			}
		}
		c.walk(v.Elem())
	case reflect.Interface:
		switch x := v.Interface().(type) {
		case string, int64:
			c.literals = append(c.literals, x)
		case dataflow.Callee:
			c.visited[reflect.TypeOf(x)] = true
		}
		c.walk(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			c.walk(v.Index(i))
		}
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[dataflow.Const]() {
			c.literals = append(c.literals, scalarsOf(v.Interface().(dataflow.Const).V)...)
		}
		outer := c.stack
		for i := range v.NumField() {
			f := v.Field(i)
			if !f.CanInterface() || !slices.Contains(syntaxPackages, v.Type().PkgPath()) {
				continue
			}
			if c.enclosing != nil && f.Type() == reflect.TypeFor[dataflow.Pos]() {
				c.stack = append([]dataflow.Pos{dataflow.Pos(f.String())}, outer...)
			}
			c.walk(f)
		}
		c.stack = outer
	}
}

func (c *code) callsBuiltin(name string) bool {
	return slices.ContainsFunc(c.calls, func(call *dataflow.Call) bool {
		b, ok := call.Op.(dataflow.Builtin)
		return ok && b.Name == name
	})
}

// choosesRandomly reports whether the code draws random values other than IDs. Concurrent records then make other
// choices than they do in a serial order.
func (c *code) choosesRandomly() bool {
	return slices.ContainsFunc(c.calls, func(call *dataflow.Call) bool {
		b, ok := call.Op.(dataflow.Builtin)
		return ok && (strings.HasPrefix(b.Name, "Rand") && !strings.Contains(b.Name, "UUID") || b.Name == "Shuffle")
	})
}

// usesOp reports whether the code calls an operation of type T, in a statement or in a path.
func usesOp[T dataflow.Callee](c *code) bool { return c.visited[reflect.TypeFor[T]()] }

func (c *code) selects(pstate string) bool {
	return slices.ContainsFunc(c.calls, func(call *dataflow.Call) bool {
		s, ok := call.Op.(dataflow.SelectOp)
		return ok && s.PState == pstate
	})
}

func topologies(m *engine.Module) []*engine.Topology { return slices.Concat(m.Streams, m.Microbatches) }

// idCounters returns the PStates from which a module makes IDs, as helpers.IDs does: a Long on each task, which a
// source reads together with the task's number.
func idCounters(m *engine.Module) (out []object) {
	for _, t := range topologies(m) {
		for _, p := range t.PStates {
			if s := p.Schema; s == nil || s.Kind != pstate.ClassSchema || s.Class != value.KindLong || p.Global {
				continue
			}
			if slices.ContainsFunc(t.Sources, func(s engine.Source) bool {
				c := codeOf(s.Body)
				return c.callsBuiltin("CurrentTaskID") && c.selects(p.Name)
			}) {
				out = append(out, object{m.Name, p.Name})
			}
		}
	}
	return out
}

func offsetCounters(m *engine.Module, counters []object, offset int64) {
	for _, t := range topologies(m) {
		for _, p := range t.PStates {
			if offset > 0 && slices.Contains(counters, object{m.Name, p.Name}) {
				p.Initial = offset
			}
		}
	}
}

// definitions holds what the checks need to know about the modules of a trace.
type definitions struct {
	*code
	// modules has the last version of each module. The other fields cover all versions.
	modules  []*engine.Module
	counters []object
	pstates  map[object]*engine.PState
	depots   map[object]engine.Depot
	// sources are the sources of stream topologies, by position.
	sources map[string]engine.Source
}

func definitionsOf(trace []*call) *definitions {
	d := &definitions{
		pstates: map[object]*engine.PState{}, depots: map[object]engine.Depot{}, sources: map[string]engine.Source{},
	}
	var body []dataflow.Stmt
	for _, c := range trace {
		m := c.def
		if m == nil {
			continue
		}
		d.counters = append(d.counters, idCounters(m)...)
		if i := slices.IndexFunc(d.modules, func(o *engine.Module) bool { return o.Name == m.Name }); c.kind == updateCall {
			d.modules[i] = m
		} else {
			d.modules = append(d.modules, m)
		}
		for _, depot := range m.Depots {
			d.depots[object{m.Name, depot.Name}] = depot
		}
		for i, t := range topologies(m) {
			for _, p := range t.PStates {
				d.pstates[object{m.Name, p.Name}] = p
			}
			for _, s := range t.Sources {
				if body = append(body, s.Body...); i < len(m.Streams) {
					d.sources[string(s.At)] = s
				}
			}
		}
		for _, q := range m.Queries {
			body = append(body, q.Body...)
		}
	}
	d.code = codeOf(body)
	for _, p := range d.pstates {
		d.addFixedKeys(p.Schema)
	}
	return d
}

func (d *definitions) addFixedKeys(s *pstate.Schema) {
	for ; s != nil; s = s.Elem {
		for _, f := range s.Fields {
			d.literals = append(d.literals, f.Key)
			d.addFixedKeys(f.Schema)
		}
	}
}

// inMicrobatch reports whether a microbatch topology owns a PState.
func (d *definitions) inMicrobatch(o object) bool {
	return slices.ContainsFunc(d.modules, func(m *engine.Module) bool {
		return slices.ContainsFunc(m.Microbatches, func(t *engine.Topology) bool {
			return slices.Contains(t.PStates, d.pstates[o])
		})
	})
}

// ticksAt returns one tick of each tick depot, so many periods after the given time.
func (d *definitions) ticksAt(millis, periods int64) (out []*call) {
	for _, m := range d.modules {
		for _, depot := range m.Depots {
			if depot.Every > 0 {
				millis += periods * depot.Every.Milliseconds()
				out = append(out, &call{kind: tickCall, object: object{m.Name, depot.Name}, millis: millis})
			}
		}
	}
	return out
}
