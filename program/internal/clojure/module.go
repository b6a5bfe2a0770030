package clojure

import (
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func (t *translator) module(m *engine.Module) *form {
	t.enter(m)
	defer func() { t.scope = scope{} }()
	head := forms(t.name("Module"), t.define(m, m.Name, func(*form) {}))
	if head[1].text != m.Name {
		head = append(head, hashMap(group(atom(":module-name"), str(m.Name))))
	}
	body := forms(vector(t.name("Setup"), t.name("Topologies")))
	for _, d := range m.Depots {
		body = append(body, t.withRemarks(withPos(d.At, t.depot(d))))
	}
	for _, g := range m.Globals {
		// In Rama, a task global is one object with methods. Here it is three functions (g.Make, g.Tick and g.Close),
		// so combine them into one Clojure form.
		object := list(t.placeholder(g.Make, ""))
		for _, hook := range []struct {
			name string
			fn   func(any)
		}{{"OnTick", g.Tick}, {"OnClose", g.Close}} {
			if hook.fn != nil {
				object.add(t.call(hook.name, t.placeholder(hook.fn, "")))
			}
		}
		body = append(body, withPos(g.At, t.setup("DeclareTaskGlobal", t.variable(g.Name), object).withNote(noteTaskGlobal)))
	}
	for _, o := range m.Mirrors {
		body = append(body, withPos(o.At, t.mirror(o)))
	}
	for _, o := range m.Options {
		body = append(body, withPos(o.At, t.launchOption(o)))
	}
	for _, s := range m.Streams {
		body = append(body, t.topology(s, "s", "Topologies.Stream"))
	}
	for _, s := range m.Microbatches {
		body = append(body, t.topology(s, "mb", "Topologies.Microbatch"))
	}
	for _, q := range m.Queries {
		t.enter(m)
		query := t.sharedShape(t.object(q.Name))
		signature := vector(t.bindings(q.In, query.inputs())...).add(group(t.name("Expr.Out"), t.variable(q.Out)))
		f := block(forms(t.name("Topologies.Query"), t.name("Topologies"), str(q.Name)), signature)
		body = append(body, withBlankLine(withPos(q.At, f.add(t.statements(q.Body)...))))
		unify(query.outputs("").nth(0), t.shapeOf(q.Out))
	}
	return withPos(m.At, block(head, body...))
}

func withBlankLine(f *form) *form {
	f.blankBefore = true
	return f
}

// setup translates a call of the given method of rama.Setup.
func (t *translator) setup(method string, args ...*form) *form {
	return t.call("Setup."+method, t.name("Setup")).add(args...)
}

func (t *translator) depot(d engine.Depot) *form {
	if d.Every > 0 {
		return t.setup("DeclareTickDepot", t.variable(d.Name), integer(d.Every.Milliseconds()))
	}
	partitioner, record := t.name("Random"), t.sharedShape(t.object(d.Name))
	switch {
	case d.Disallow:
		partitioner = t.name("Disallow")
	case d.Field != "":
		partitioner = t.call("HashBy", t.fieldFunction(d.Field, record))
	case d.PartitionOrigin == nil:
	case d.By == "PartitionBy":
		unify(record, t.signature(d.PartitionOrigin).inputs().nth(0))
		name := strings.TrimLeft(d.Name, "*") + "-partitioner"
		partitioner = t.define(d.Name+" of "+t.curModule.Name, name, func(sym *form) {
			params := forms(atom("data"), atom("num-partitions"))
			t.emit(block(forms(t.name("PartitionBy"), sym, vector(params...)), t.apply(d.PartitionOrigin, params)))
		})
	default:
		partitioner = t.call("HashBy", t.partitionKey(t.functionOf(d.PartitionOrigin, t.place(), record)))
	}
	var options []*form
	if d.Global {
		options = append(options, flag("Global"))
	}
	if m := d.Migration; m != nil {
		fn := t.functionOf(m.Origin, record, record)
		migration := equivalent("DepotMigration", map[string]*form{`"id"`: str(m.ID), "f": fn})
		options = append(options, group(migration.kids...))
	}
	return withOptions(t.setup("DeclareDepot", t.variable(d.Name), partitioner), options)
}

// fieldFunction returns a Clojure function that reads a field of a record. Usually this is just a keyword, since in
// Clojure (:age record) reads the field "age".
func (t *translator) fieldFunction(field string, record *shape) *form {
	key := t.fieldKey(field, record.mark(isMap))
	if key.text[0] == ':' {
		return key
	}
	data := atom("data")
	return t.partitionKey(t.lambda(forms(data), t.coreOperation("Get", forms(data, key))))
}

// partitionKey gives an anonymous function a top-level name, which hash-by requires.
func (t *translator) partitionKey(fn *form) *form {
	if fn.isAtom() {
		return fn
	}
	return t.define(fn.flat(), "partition-key", func(sym *form) {
		t.emit(block(forms(atom("defn"), sym, fn.kids[1]), fn.kids[2:]...))
	})
}

func (t *translator) mirror(m engine.Mirror) *form {
	method, name := "MirrorDepot", m.Name
	switch {
	case m.Query:
		method, name = "MirrorQuery", queryVariable(m.Name)
	case strings.HasPrefix(m.Name, "$$"):
		method = "MirrorPState"
	}
	f := t.setup(method, t.variable(name), str(namespace+"/"+m.Module), str(m.Object))
	if !t.modules[m.Module] {
		f.notes = []note{{text: m.Module + noteMirror, once: true}}
	}
	return f
}

// queryVariable returns the Clojure variable name for a query mirrored from another module. For example, "total"
// becomes "*total-query".
func queryVariable(name string) string { return "*" + strings.TrimPrefix(name, "*") + "-query" }

func (t *translator) launchOption(o engine.Option) *form {
	fn, args := t.name("Setup.SetOption").text, forms(str(o.Name), t.constant(o.Value, t.place()))
	if o.Target != "" {
		kind := "topology"
		if strings.HasPrefix(o.Target, "*") {
			kind = "depot"
		} else if strings.HasPrefix(o.Target, "$$") {
			kind = "pstate"
		}
		fn, args = strings.Replace(fn, "module", kind, 1), slices.Insert(args, 0, str(o.Target))
	}
	return list(atom(fn), t.name("Setup")).add(args...)
}

func (t *translator) topology(s *engine.Topology, local, method string) *form {
	f := block(forms(atom("let"), vector(group(atom(local), t.call(method, t.name("Topologies"), str(s.Name))))))
	if method == "Topologies.Stream" && len(s.PStates) > 0 {
		f.notes = []note{{text: noteRerun, once: true}}
	}
	for _, p := range s.PStates {
		f.add(t.withRemarks(withPos(p.At, t.pstate(p, local))))
	}
	if len(s.Sources) > 0 {
		sources := block(forms(t.name("StreamTopology.Source"), atom(local)))
		for _, src := range s.Sources {
			t.enter(t.curModule)
			t.topologyKind = method
			outs := t.place()
			record := outs.nth(0)
			if method == "Topologies.Microbatch" {
				record = record.outputs("").nth(0)
			}
			unify(record, t.sharedShape(t.object(src.Depot)))
			head := withOptions(t.call("StreamTopology.SourceWith", t.variable(src.Depot)), t.sourceOptions(src))
			head = t.withRemarks(withPos(src.At, t.addOutputs(head, []dataflow.Bind{src.In}, outs)))
			sources.add(withBlankLine(head)).add(t.statements(src.Body)...)
		}
		f.add(withBlankLine(sources))
	}
	return withBlankLine(withPos(s.At, f))
}

func (t *translator) pstate(p *engine.PState, topology string) *form {
	var options []*form
	if p.Global {
		options = append(options, flag("Global"))
	}
	if p.Private {
		options = append(options, flag("Private"))
	}
	s := t.sharedShape(t.object(p.Name))
	if p.Initial != nil {
		options = append(options, t.option("InitialValue", t.constant(p.Initial, s)))
	} else if start := t.initial[t.object(p.Name)]; start != nil && p.Schema.Kind == pstate.ClassSchema {
		options = append(options, t.option("InitialValue", t.constant(start, s)).with(explanation, noteInitial))
	}
	if p.KeyOrigin != nil {
		options = append(options, t.option("KeyPartitioner", t.placeholder(p.KeyOrigin, "")))
	}
	f := t.call("StreamTopology.DeclarePState", atom(topology), t.variable(p.Name), t.schema(p.Schema, s))
	f.layout, f.head = stacked, 1
	return withOptions(f, options)
}

func (t *translator) sourceOptions(s engine.Source) (options []*form) {
	if s.ID != "" {
		options = append(options, t.option("SourceOptions.ID", str(s.ID)))
	}
	if s.Start.From != task.FromEnd {
		options = append(options, t.startFrom(s.Start))
	}
	switch s.Retry {
	case task.AllAfter:
		options = append(options, flag("AllAfter"))
	case task.NoRetry:
		options = append(options, flag("NoRetry"))
	}
	if a, ok := s.AckOrigin.(dataflow.AggOp); ok {
		name, configured := t.aggregatorName(a.Agg), t.aggregator(a.Agg, nil, nil, t.place())
		if len(configured.kids) > 1 { // Rama's option cannot express an aggregator with parameters
			name = list(t.noEquivalent("SourceOptions.AckReturnAgg"), configured)
		}
		options = append(options, t.option("SourceOptions.AckReturnAgg", name))
	} else if s.AckOrigin != nil {
		options = append(options, t.option("SourceOptions.AckReturnAgg", t.call("aggs.Combiner", t.function(s.AckOrigin))))
	}
	return options
}

func (t *translator) startFrom(s task.Start) *form {
	const day = int64(24 * time.Hour / time.Millisecond)
	var from *form
	switch {
	case s.From == task.FromBeginning:
		return flag("SourceOptions.StartFrom")
	case s.From == task.FromAfter:
		from = t.call("AfterTimestamp", integer(s.N))
	case s.From == task.FromRecordsAgo:
		from = t.call("OffsetAgo", integer(s.N), atom(":records"))
	case s.N%day == 0:
		from = t.call("OffsetAgo", integer(s.N/day), atom(":days"))
	// The duration is not a whole number of days. We do not know Rama's names for shorter units, so write the
	// placeholder "no-equivalent/millis".
	default:
		from = t.call("OffsetAgo", integer(s.N), t.noEquivalent("millis"))
	}
	return t.option("SourceOptions.StartFrom", from)
}

func (t *translator) schema(s *pstate.Schema, of *shape) *form {
	if s == nil {
		return atom("nil")
	}
	f := t.baseSchema(s, of)
	m := s.Migration
	if m == nil {
		return f
	}
	options := vector()
	if m.Subindexed {
		options.add(t.call("MigrateToSubindexed"))
	}
	for i, keys := range [][]string{m.Add, m.Remove} {
		var set []*form
		for _, k := range keys {
			set = append(set, t.fieldKey(k, of))
		}
		if len(set) > 0 {
			options.add(t.call([]string{"KeyAdditions", "KeyRemovals"}[i], hashSet(set...)))
		}
	}
	if f = t.call("Migrated", f, str(m.ID), t.functionOf(m.Origin, of, of)); len(options.kids) > 0 {
		f.add(options)
	} else if s.Kind != pstate.ClassSchema {
		f.withDifference("Migrated")
	}
	return f
}

// baseSchema translates a schema to Clojure, without the schema's migration. A subindexed collection becomes a
// constructor call. Any other collection becomes a map, set or vector literal.
func (t *translator) baseSchema(s *pstate.Schema, of *shape) *form {
	var literal *form
	var constructor string
	var parts []*form
	switch s.Kind {
	case pstate.ClassSchema:
		if s.Record != nil {
			return t.record(s.Record)
		}
		if s.Class == value.KindNone {
			return t.name("Object")
		}
		return t.class(s.Class.String())
	case pstate.FixedSchema:
		var fields []*form
		for _, f := range s.Fields {
			fields = append(fields, group(t.fieldKey(f.Key, of), t.schema(f.Schema, of.field(f.Key))))
		}
		keys := hashMap(fields...)
		keys.layout = broken
		return t.call("FixedKeys", keys)
	case pstate.MapSchema:
		parts = forms(t.schema(s.Key, of.keys()), t.schema(s.Elem, of.values()))
		constructor, literal = "MapSchema", hashMap(group(parts...))
	case pstate.SetSchema:
		parts = forms(t.schema(s.Elem, of.values()))
		constructor, literal = "SetSchema", hashSet(parts...)
	default:
		parts = forms(t.schema(s.Elem, of.values()))
		constructor, literal = "ListSchema", vector(parts...)
	}
	switch {
	case !s.Subindexed:
		return literal
	case s.NoSize && s.Kind == pstate.ListSchema:
		return t.call(constructor, parts...).add(equivalent("CollSchema.Subindexed", nil)).with(explanation, noteListSize)
	case s.NoSize:
		return t.call(constructor, parts...).add(equivalent("CollSchema.WithoutSize", nil))
	}
	return t.call(constructor, parts...).add(equivalent("CollSchema.Subindexed", nil))
}

// class translates the name of a DSL class, such as Long.
func (t *translator) class(name string) *form {
	if name == "Bytes" {
		return fromPrelude(name).withNote(noteBytes)
	}
	if f := equivalent(name, nil); f != nil && f.isAtom() {
		return f
	}
	return t.noEquivalent(symbol(name))
}

// pstatesOf returns the PStates of m, which may be nil.
func pstatesOf(m *engine.Module) (out []*engine.PState) {
	if m != nil {
		for _, s := range slices.Concat(m.Streams, m.Microbatches) {
			out = append(out, s.PStates...)
		}
	}
	return out
}
