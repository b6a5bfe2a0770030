package review

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/govalue"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/inputs"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
)

// world implements ramabridge.World for one moment of a replay.
type world struct {
	p       *observer
	now     int64
	history []*replay.Outcome
	dumps   map[replay.Object][]any
	// past is set for the result of Before, which has only the dumps of the remembered PStates.
	past bool
	// offered is the record that an assumption is asked about, and pending counts the unprocessed records before it.
	offered *inputs.Step
	pending int
	*reading
}

// reading describes one call of an invariant or an assumption.
type reading struct {
	function Gap
	read     []replay.Object
	// queries are the accesses of the invoked queries.
	queries []task.Access
	// entries are their journal entries.
	entries            []*journal.Entry
	usesSent, usesAcks bool
	// mistake is a wrong name or type. panicked describes any other panic of the function.
	mistake, panicked, queryError error
	// forgotten is set if the function needs an earlier state that the replay has not kept.
	forgotten bool
}

// observer evaluates invariants and assumptions in a replay.
type observer struct {
	*replay.Replay
	r *reviewer
	// previous is the state that State.Before returns.
	previous *world
	// broken has the invariants that the end of the replay violates. Only reviewer.observe sets it.
	broken []*invariant
}

func (p *observer) world(now int64) *world {
	return &world{p: p, now: now, history: p.History, dumps: map[replay.Object][]any{}}
}

// remember makes w the state that Before returns from now on.
func (w *world) remember() {
	for o := range w.p.r.remembered {
		if w.dumps[o] == nil {
			w.dumps[o] = w.p.Partitions(o)
		}
	}
	w.p.previous = w
}

// call runs a function of the user, and fills w.reading. what names the function for the watchdog.
func (w *world) call(what Gap, f func()) {
	p := w.p
	current, draws := p.Current, p.Draws
	w.reading, p.Current = &reading{function: what},
		&replay.Outcome{Call: &replay.Call{Kind: replay.QueryCall, Millis: w.now}}
	p.r.Work += 2
	p.r.watchdog.set(what)
	defer func() {
		p.r.watchdog.set(Gap{})
		w.entries = p.Current.Entries
		w.queries, p.Current, p.Draws = p.Current.Accesses, current, draws
		if v := recover(); v != nil {
			w.explainPanic(v)
		}
	}()
	p.WithoutFaults(f)
}

func (w *world) explainPanic(v any) {
	text, at := fmt.Sprint("panic: ", v), dataflow.Pos("")
	if dataflow.ExplainPanic != nil {
		text, at = dataflow.ExplainPanic(v)
	}
	if at != "" {
		text += " (" + report.LineOf(string(at)) + ")"
	}
	if w.mistake == nil && w.queryError == nil && !w.forgotten {
		w.panicked = errors.New(text)
	}
}

func (w *world) misuse(format string, args ...any) {
	w.mistake = fmt.Errorf(format, args...)
	panic(w.mistake)
}

// find resolves a name, which may start with its module.
func (w *world) find(what, name string, all []replay.Object) replay.Object {
	found := lists.Filter(all, func(o replay.Object) bool { return o.IsNamed(name) })
	if len(found) > 1 {
		w.misuse("several modules have a %s %s; write %q", what, name, found[0].Module+"/"+name)
	} else if len(found) == 0 {
		var names []string
		for _, o := range all {
			names = append(names, o.Name)
		}
		w.misuse("there is no %s %q; the modules have %s", what, name, cmp.Or(strings.Join(names, ", "), "none"))
	}
	return found[0]
}

// partitions returns the schema of a PState, and its value on each task.
func (w *world) partitions(name string) (replay.Object, *pstate.Schema, []any) {
	all, schemas := make([]replay.Object, 0, 16), make([]*pstate.Schema, 0, 16)
	for _, c := range w.p.Launched {
		for _, t := range replay.Topologies(c.Def) {
			for _, p := range t.PStates {
				all, schemas = append(all, replay.Object{Module: c.Module, Name: p.Name}), append(schemas, p.Schema)
			}
		}
	}
	o := w.find("PState", name, all)
	w.read = append(w.read, o)
	if w.dumps[o] == nil && w.past {
		w.p.r.remembered[o], w.forgotten = true, true
		panic("the review must repeat this replay")
	} else if w.dumps[o] == nil {
		w.dumps[o] = w.p.Partitions(o)
	}
	return o, schemas[slices.Index(all, o)], w.dumps[o]
}

// PState implements ramabridge.World.
func (w *world) PState(dst any, name string) {
	o, schema, parts := w.partitions(name)
	copies := w.p.r.replicated[o] || w.p.r.IsBroadcast(o) && areCopies(parts)
	var all any
	for _, v := range parts {
		if all == nil || !copies {
			all = merged(all, v)
		}
	}
	w.store(dst, all, schema, name)
}

// Partitions implements ramabridge.World.
func (w *world) Partitions(dst any, name string) {
	_, schema, parts := w.partitions(name)
	w.store(dst, value.NewList(parts...), &pstate.Schema{Elem: schema}, name)
}

// Query implements ramabridge.World.
func (w *world) Query(dst any, name string, args []any) {
	if w.past {
		w.misuse("the query %s cannot be invoked on the result of Before; read its PStates instead", name)
	}
	var all []replay.Object
	arity := map[replay.Object]int{}
	for _, c := range w.p.Launched {
		for _, q := range c.Def.Queries {
			o := replay.Object{Module: c.Module, Name: q.Name}
			all, arity[o] = append(all, o), len(q.In)
		}
	}
	c := &replay.Call{Kind: replay.QueryCall, Object: w.find("query", name, all)}
	if len(args) != arity[c.Object] {
		w.misuse("the query %s takes %s, but got %d", name, plural.Count(arity[c.Object], "argument"), len(args))
	}
	for _, a := range args {
		v, err := value.From(a)
		if err != nil {
			w.misuse("an argument of the query %s: %v", name, err)
		}
		c.Args = append(c.Args, v)
	}
	v, err := w.p.Cluster.Invoke(w.p.r.Ctx, c.Module, c.Name, c.Args)
	if err != nil {
		w.queryError = fmt.Errorf("%s fails: %w", c, err)
		panic(w.queryError)
	}
	w.store(dst, v, nil, "the result of "+c.String())
}

// Sent implements ramabridge.World.
func (w *world) Sent(dst any, withResends bool) {
	w.usesSent = true
	list := w.target(dst)
	if list.Kind() != reflect.Slice {
		w.misuse("the records need a pointer to a slice, but got %T", dst)
	}
	w.p.r.checkSentType(w.function, list.Type().Elem())
	for i, o := range w.history {
		if !withResends && slices.ContainsFunc(w.history[:i], o.Repeats) {
			continue
		}
		if v, ok := o.RecordAs(list.Type().Elem()); ok {
			list.Grow(len(w.history) - i)
			list.SetLen(list.Len() + 1)
			list.Index(list.Len() - 1).Set(v)
		}
	}
	w.p.r.Work += len(w.history) / 4
}

// checkSentType reports a function that asks for records which no input has, so that it checks nothing about them.
func (r *reviewer) checkSentType(function Gap, t reflect.Type) {
	if r.sentTypes[t] {
		return
	}
	r.sentTypes[t] = true
	if !slices.ContainsFunc(lists.Filter(r.recorded, (*replay.Call).IsAppend), func(c *replay.Call) bool {
		_, ok := govalue.RecordAs(c.Args[0], t)
		return ok
	}) {
		r.report.Incomplete = true
		r.gap(function.At, "%s reads the records of type %v, but Main sends none, so that list is always empty. Send such a "+
			"record, or correct the type: a map matches a struct only if it has a key for each field.", function.Text,
			new(govalue.Printer).TypeName(t))
	}
}

func hasRecord(history []*replay.Outcome, depot replay.Object, record any) bool {
	return slices.ContainsFunc(history, func(o *replay.Outcome) bool {
		return o.Object == depot && value.Equal(o.Record, record)
	})
}

// Records implements ramabridge.World.
func (w *world) Records() (out []ramabridge.SentRecord) {
	w.usesSent, w.usesAcks = true, true
	for _, o := range w.history {
		r := ramabridge.SentRecord{Depot: o.Name, Value: govalue.Natural(o.Record), Millis: o.Millis, Acks: map[string]any{}}
		for _, a := range o.Acks {
			r.Acks[a.Topology] = govalue.Natural(a.V)
			if r.Ack == nil {
				r.Ack = r.Acks[a.Topology]
			}
		}
		out = append(out, r)
	}
	w.p.r.Work += len(w.history) / 4
	return out
}

// NowMillis implements ramabridge.World.
func (w *world) NowMillis() int64 { return w.now }

// IdleMillis implements ramabridge.World.
func (w *world) IdleMillis() int64 {
	if len(w.history) == 0 {
		return 0
	}
	return w.now - w.p.History[len(w.history)-1].Millis // w.history may be reordered
}

// Pending implements ramabridge.World.
func (w *world) Pending() int { return w.pending }

// Before implements ramabridge.World.
func (w *world) Before() ramabridge.World {
	if w.offered != nil {
		return w
	} else if w.past {
		w.misuse("Before cannot be called on the result of Before")
	}
	before := w.p.previous
	return &world{
		p: w.p, now: before.now, history: w.history[:len(before.history)], dumps: before.dumps, past: true,
		reading: w.reading,
	}
}

// Offered implements ramabridge.World.
func (w *world) Offered() (isResend, lacksKey bool) {
	if w.offered == nil {
		return false, false
	}
	return hasRecord(w.history, w.offered.Object, w.p.Bound(w.offered.Call).Args[0]), w.offered.LacksKey()
}

// target returns the variable to which dst points, after clearing it.
func (w *world) target(dst any) reflect.Value {
	v := reflect.ValueOf(dst)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		w.misuse("the result needs a pointer to a variable, but got %T", dst)
	}
	v.Elem().SetZero()
	return v.Elem()
}

func (w *world) store(dst, v any, s *pstate.Schema, what string) {
	if err := govalue.Convert(w.target(dst), v, s); err != nil {
		w.misuse("%s does not fit the type %v: %v", what, reflect.TypeOf(dst).Elem(), err)
	}
}

// merged combines the values that two tasks have at the same place.
func merged(a, b any) any {
	if a == nil {
		return b
	} else if value.KindOf(a) != value.KindOf(b) {
		return a
	}
	switch x := a.(type) {
	case int64:
		return x + b.(int64)
	case float64:
		return x + b.(float64)
	case *value.List:
		return x.Append(b.(*value.List).Elems()...)
	case *value.Set:
		for e := range b.(*value.Set).All() {
			x = x.Add(e)
		}
		return x
	case *value.Map:
		for k, e := range b.(*value.Map).All() {
			old, _ := x.Get(k)
			x = x.Set(k, merged(old, e))
		}
		return x
	}
	return a
}

// areCopies reports whether several partitions all hold the same map, which is not empty.
func areCopies(parts []any) bool {
	if len(parts) < 2 {
		return false
	}
	m, _ := parts[0].(*value.Map)
	return m != nil && m.Len() > 0 && !slices.ContainsFunc(parts, func(v any) bool { return !value.Equal(v, m) })
}
