package replay

import (
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
)

// Code is the content of some dataflow, including the functions and operations that it calls.
type Code struct {
	Calls    []*dataflow.Call
	Literals []any
	visited  map[any]bool // pointers, and the types of operations
	// enclosing, if not nil, receives the callers and the enclosing statements of each call, innermost first. stack has
	// those of the current statement.
	enclosing map[*dataflow.Call][]dataflow.Pos
	stack     []dataflow.Pos
}

var syntaxPackages = []string{reflect.TypeFor[dataflow.Call]().PkgPath(), reflect.TypeFor[path.Nav]().PkgPath()}

// CodeOf collects the content of some statements.
func CodeOf(body []dataflow.Stmt) *Code {
	c := &Code{visited: map[any]bool{}}
	c.walk(reflect.ValueOf(body))
	return c
}

// walk uses reflection, so that it needs no change for a new kind of statement.
func (c *Code) walk(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if v.IsNil() || c.visited[v.Interface()] {
			return
		}
		c.visited[v.Interface()] = true
		if call, ok := v.Interface().(*dataflow.Call); ok {
			c.Calls = append(c.Calls, call)
			if c.enclosing != nil {
				c.enclosing[call] = slices.Concat(call.Callers, c.stack)
			}
		}
		c.walk(v.Elem())
	case reflect.Interface:
		switch x := v.Interface().(type) {
		case string, int64:
			c.Literals = append(c.Literals, x)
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
			c.Literals = append(c.Literals, fields.ScalarsOf(v.Interface().(dataflow.Const).V)...)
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

// CallsBuiltin reports whether the code calls the named operation of package ops.
func (c *Code) CallsBuiltin(name string) bool {
	return slices.ContainsFunc(c.Calls, func(call *dataflow.Call) bool {
		b, ok := call.Op.(dataflow.Builtin)
		return ok && b.Name == name
	})
}

// ChoosesRandomly reports whether the code draws random values other than IDs. Concurrent records then make other
// choices than they do in a serial order.
func (c *Code) ChoosesRandomly() bool {
	return slices.ContainsFunc(c.Calls, func(call *dataflow.Call) bool {
		b, ok := call.Op.(dataflow.Builtin)
		return ok && (strings.HasPrefix(b.Name, "Rand") && !strings.Contains(b.Name, "UUID") || b.Name == "Shuffle")
	})
}

// UsesOp reports whether the code calls an operation of type T, in a statement or in a path.
func UsesOp[T dataflow.Callee](c *Code) bool { return c.visited[reflect.TypeFor[T]()] }

// Selects reports whether the code reads a PState.
func (c *Code) Selects(pstate string) bool {
	return slices.ContainsFunc(c.Calls, func(call *dataflow.Call) bool {
		s, ok := call.Op.(dataflow.SelectOp)
		return ok && s.PState == pstate
	})
}

// Topologies returns the stream topologies of a module, and then its microbatch topologies.
func Topologies(m *engine.Module) []*engine.Topology { return slices.Concat(m.Streams, m.Microbatches) }

// IDCounters returns the PStates from which a module makes IDs, as helpers.IDs does: a Long on each task, which a
// source reads together with the task's number.
func IDCounters(m *engine.Module) (out []Object) {
	for _, t := range Topologies(m) {
		for _, p := range t.PStates {
			if s := p.Schema; s == nil || s.Kind != pstate.ClassSchema || s.Class != value.KindLong || p.Global {
				continue
			}
			if slices.ContainsFunc(t.Sources, func(s engine.Source) bool {
				c := CodeOf(s.Body)
				return c.CallsBuiltin("CurrentTaskID") && c.Selects(p.Name)
			}) {
				out = append(out, Object{m.Name, p.Name})
			}
		}
	}
	return out
}

// OffsetCounters makes the counters of a module's ID generators start at offset.
func OffsetCounters(m *engine.Module, counters []Object, offset int64) {
	for _, t := range Topologies(m) {
		for _, p := range t.PStates {
			if offset > 0 && slices.Contains(counters, Object{m.Name, p.Name}) {
				p.Initial = offset
			}
		}
	}
}

// Definitions holds what the checks need to know about the modules of a trace.
type Definitions struct {
	*Code
	// Modules has the last version of each module. The other fields cover all versions.
	Modules  []*engine.Module
	Counters []Object
	PStates  map[Object]*engine.PState
	Depots   map[Object]engine.Depot
	// Sources are the sources of stream topologies, by position.
	Sources map[string]engine.Source
	// partitioned has the PStates that some statement writes on only one task.
	partitioned map[Object]bool
}

// DefinitionsOf describes the modules that a trace launches.
func DefinitionsOf(trace []*Call) *Definitions {
	d := &Definitions{
		PStates: map[Object]*engine.PState{}, Depots: map[Object]engine.Depot{}, Sources: map[string]engine.Source{},
		partitioned: map[Object]bool{},
	}
	var body []dataflow.Stmt
	for _, c := range trace {
		m := c.Def
		if m == nil {
			continue
		}
		d.Counters = append(d.Counters, IDCounters(m)...)
		if i := slices.IndexFunc(d.Modules, func(o *engine.Module) bool { return o.Name == m.Name }); c.Kind == UpdateCall {
			d.Modules[i] = m
		} else {
			d.Modules = append(d.Modules, m)
		}
		for _, depot := range m.Depots {
			d.Depots[Object{m.Name, depot.Name}] = depot
		}
		for i, t := range Topologies(m) {
			for _, p := range t.PStates {
				d.PStates[Object{m.Name, p.Name}] = p
			}
			for _, s := range t.Sources {
				d.addPartitioned(m.Name, s.Body)
				body = append(body, s.Body...)
				if i < len(m.Streams) {
					d.Sources[string(s.At)] = s
				}
			}
		}
		for _, q := range m.Queries {
			body = append(body, q.Body...)
		}
	}
	d.Code = CodeOf(body)
	for _, p := range d.PStates {
		d.addFixedKeys(p.Schema)
	}
	return d
}

func (d *Definitions) addFixedKeys(s *pstate.Schema) {
	for ; s != nil; s = s.Elem {
		for _, f := range s.Fields {
			d.Literals = append(d.Literals, f.Key)
			d.addFixedKeys(f.Schema)
		}
	}
}

// InMicrobatch reports whether a microbatch topology owns a PState.
func (d *Definitions) InMicrobatch(o Object) bool {
	return slices.ContainsFunc(d.Modules, func(m *engine.Module) bool {
		return slices.ContainsFunc(m.Microbatches, func(t *engine.Topology) bool {
			return slices.Contains(t.PStates, d.PStates[o])
		})
	})
}

// TicksAt returns one tick of each tick depot, so many periods after the given time.
func (d *Definitions) TicksAt(millis, periods int64) (out []*Call) {
	for _, m := range d.Modules {
		for _, depot := range m.Depots {
			if depot.Every > 0 {
				millis += periods * depot.Every.Milliseconds()
				out = append(out, &Call{Kind: TickCall, Object: Object{m.Name, depot.Name}, Millis: millis})
			}
		}
	}
	return out
}

// IsBroadcast reports whether AllPartition is the last partitioner before every write to a PState.
func (d *Definitions) IsBroadcast(o Object) bool { return !d.partitioned[o] }

func (d *Definitions) addPartitioned(module string, body []dataflow.Stmt) {
	everywhere := false
	for _, call := range CodeOf(body).Calls {
		switch op := call.Op.(type) {
		case dataflow.PartitionOp:
			everywhere = op.Kind == dataflow.PartAll
		case dataflow.SelectOp:
			everywhere = everywhere && !op.Hop
		case dataflow.TransformOp:
			if !everywhere {
				d.partitioned[Object{module, op.PState}] = true
			}
		}
	}
}
