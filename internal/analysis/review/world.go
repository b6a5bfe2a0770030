package review

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
)

// world implements ramabridge.World for one moment of a replay.
type world struct {
	p       *replay
	now     int64
	history []*outcome
	dumps   map[object][]any
	// past is set for the result of Before, which has only the dumps of the remembered PStates.
	past bool
	// offered is the record that an assumption is asked about, and pending counts the unprocessed records before it.
	offered *step
	pending int
	*reading
}

// reading describes one call of an invariant or an assumption.
type reading struct {
	function Gap
	read     []object
	// queries are the accesses of the invoked queries.
	queries            []task.Access
	usesSent, usesAcks bool
	// mistake is a wrong name or type. panicked describes any other panic of the function.
	mistake, panicked, queryError error
	// forgotten is set if the function needs an earlier state that the replay has not kept.
	forgotten bool
}

func (p *replay) world(now int64) *world {
	return &world{p: p, now: now, history: p.history, dumps: map[object][]any{}}
}

// remember makes w the state that Before returns from now on.
func (w *world) remember() {
	for o := range w.p.r.remembered {
		if w.dumps[o] == nil {
			w.dumps[o] = w.p.partitions(o)
		}
	}
	w.p.previous = w
}

// call runs a function of the user, and fills w.reading. what names the function for the watchdog.
func (w *world) call(what Gap, f func()) {
	p := w.p
	current, draws := p.current, p.draws
	w.reading, p.current = &reading{function: what}, &outcome{call: &call{kind: queryCall, millis: w.now}}
	p.r.work += 2
	p.r.watchdog.set(what)
	defer func() {
		p.r.watchdog.set(Gap{})
		w.queries, p.current, p.draws = p.current.accesses, current, draws
		if v := recover(); v != nil {
			w.explainPanic(v)
		}
	}()
	p.withoutFaults(f)
}

func (w *world) explainPanic(v any) {
	text, at := fmt.Sprint("panic: ", v), dataflow.Pos("")
	if dataflow.ExplainPanic != nil {
		text, at = dataflow.ExplainPanic(v)
	}
	if at != "" {
		text += " (" + lineOf(string(at)) + ")"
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
func (w *world) find(what, name string, all []object) object {
	found := filter(all, func(o object) bool { return o.isNamed(name) })
	if len(found) > 1 {
		w.misuse("several modules have a %s %s; write %q", what, name, found[0].module+"/"+name)
	} else if len(found) == 0 {
		var names []string
		for _, o := range all {
			names = append(names, o.name)
		}
		w.misuse("there is no %s %q; the modules have %s", what, name, cmp.Or(strings.Join(names, ", "), "none"))
	}
	return found[0]
}

// partitions returns the schema of a PState, and its value on each task.
func (w *world) partitions(name string) (object, *pstate.Schema, []any) {
	var all []object
	var schemas []*pstate.Schema
	for _, c := range w.p.launched {
		for _, t := range topologies(c.def) {
			for _, p := range t.PStates {
				all, schemas = append(all, object{c.module, p.Name}), append(schemas, p.Schema)
			}
		}
	}
	o := w.find("PState", name, all)
	w.read = append(w.read, o)
	if w.dumps[o] == nil && w.past {
		w.p.r.remembered[o], w.forgotten = true, true
		panic("the review must repeat this replay")
	} else if w.dumps[o] == nil {
		w.dumps[o] = w.p.partitions(o)
	}
	return o, schemas[slices.Index(all, o)], w.dumps[o]
}

// PState implements ramabridge.World.
func (w *world) PState(dst any, name string) {
	o, schema, parts := w.partitions(name)
	var all any
	for _, v := range parts {
		if all == nil || !w.p.r.replicated[o] {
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
	var all []object
	arity := map[object]int{}
	for _, c := range w.p.launched {
		for _, q := range c.def.Queries {
			o := object{c.module, q.Name}
			all, arity[o] = append(all, o), len(q.In)
		}
	}
	c := &call{kind: queryCall, object: w.find("query", name, all)}
	if len(args) != arity[c.object] {
		w.misuse("the query %s takes %s, but got %d", name, plural.Count(arity[c.object], "argument"), len(args))
	}
	for _, a := range args {
		v, err := value.From(a)
		if err != nil {
			w.misuse("an argument of the query %s: %v", name, err)
		}
		c.args = append(c.args, v)
	}
	v, err := w.p.cluster.Invoke(w.p.r.ctx, c.module, c.name, c.args)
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
		if !withResends && hasRecord(w.history[:i], o.object, o.record) {
			continue
		}
		if v, ok := recordAs(o.record, list.Type().Elem()); ok {
			list.Set(reflect.Append(list, v))
		}
	}
	w.p.r.work += len(w.history) / 4
}

// checkSentType reports a function that asks for records which no input has, so that it checks nothing about them.
func (r *reviewer) checkSentType(function Gap, t reflect.Type) {
	if r.sentTypes[t] {
		return
	}
	r.sentTypes[t] = true
	if !slices.ContainsFunc(filter(r.recorded, (*call).isAppend), func(c *call) bool {
		_, ok := recordAs(c.args[0], t)
		return ok
	}) {
		r.report.Incomplete = true
		r.gap(function.At, "%s reads the records of type %v, but Main sends none, so that list is always empty. Send such a "+
			"record, or correct the type: a map matches a struct only if it has a key for each field.", function.Text, goType(t))
	}
}

func hasRecord(history []*outcome, depot object, record any) bool {
	return slices.ContainsFunc(history, func(o *outcome) bool {
		return o.object == depot && value.Equal(o.record, record)
	})
}

// Records implements ramabridge.World.
func (w *world) Records() (out []ramabridge.SentRecord) {
	w.usesSent, w.usesAcks = true, true
	for _, o := range w.history {
		r := ramabridge.SentRecord{Depot: o.name, Value: natural(o.record), Millis: o.millis, Acks: map[string]any{}}
		for _, a := range o.acks {
			r.Acks[a.Topology] = natural(a.V)
			if r.Ack == nil {
				r.Ack = r.Acks[a.Topology]
			}
		}
		out = append(out, r)
	}
	w.p.r.work += len(w.history) / 4
	return out
}

// NowMillis implements ramabridge.World.
func (w *world) NowMillis() int64 { return w.now }

// IdleMillis implements ramabridge.World.
func (w *world) IdleMillis() int64 {
	if len(w.history) == 0 {
		return 0
	}
	return w.now - w.p.history[len(w.history)-1].millis // w.history may be reordered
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
	return hasRecord(w.history, w.offered.object, w.p.bound(w.offered.call).args[0]), w.offered.lacksKey()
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
	if err := convert(w.target(dst), v, s); err != nil {
		w.misuse("%s does not fit the type %v: %v", what, reflect.TypeOf(dst).Elem(), err)
	}
}
