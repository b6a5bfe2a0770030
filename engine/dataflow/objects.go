package dataflow

import (
	"errors"
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// ObjectKind is what a name of a module stands for.
type ObjectKind uint8

// The kinds of objects.
const (
	DepotObject ObjectKind = iota
	PStateObject
	TaskGlobalObject
	QueryObject
)

// Object is what a name of a module stands for.
type Object struct {
	Kind ObjectKind
	Ref  Ref // among those of its kind
	Name string
	// Mirror is the module that a mirrored object belongs to, "" for an object of this one.
	Mirror string
	// Global objects have one partition. Of an Unknown mirror that is not known.
	Global, Unknown bool
	// Tick depots make their records themselves; a Consumed one has a source in the topology that
	// asks.
	Tick, Consumed bool
	// Inputs is how many arguments a query takes, below 0 where that is not known.
	Inputs int
}

// AckLevel is what a DepotAppend waits for.
type AckLevel uint8

// The levels: until the topologies that listen have processed the record; until the depot has it;
// not at all.
const (
	FullAck AckLevel = iota
	AppendAck
	NoAck
)

// AppendOp appends its argument to the current task's partition of a depot.
type AppendOp struct {
	Depot string
	Level AckLevel
}

func (AppendOp) callee() {}

// inPartition is the hidden variable that says on which partition of a module's mirrored objects
// the dataflow is.
func inPartition(module string) string { return string(partitionSign) + module }

const partitionSign = '@'

// object resolves the name of a depot or PState of the module, for what is about to be done with it.
func (c *checker) object(at Pos, name string) (Object, bool) {
	o, ok := c.names.Object(name)
	switch {
	case ok && o.Kind != TaskGlobalObject && o.Kind != QueryObject:
		return o, true
	case ok:
		c.failf(at, "%s is a task global and has no partitions: each task has its own instance", name)
	case c.self != nil && c.outer == nil:
		c.failf(at, "a standalone function or operation cannot refer to a depot or PState such as %s: write a macro "+
			"instead (a Go function that returns the statements with Do)", name)
	default:
		s := fmt.Sprintf("unknown depot or PState %s", name)
		if like := near.Name(name, c.names.Objects()); like != "" {
			s += fmt.Sprintf("; did you mean %s?", like)
		} else {
			s += ": declare it, or mirror it from another module"
		}
		c.reject(at, errcode.UnknownObject.About(name).Errorf("%s", s))
	}
	return Object{}, false
}

// mirror returns the mirror of a PState that a name stands for.
func (c *checker) mirror(name string) (Object, bool) {
	if _, bound := c.lookup(name); bound {
		return Object{}, false
	}
	o, ok := c.names.Object(name)
	return o, ok && o.Kind == PStateObject && o.Mirror != ""
}

// partitionOf returns the slot that says which partition of a mirror is meant: -1 for an object of this
// module, and for one that has a single partition.
func (c *checker) partitionOf(at Pos, o Object) (slot int, ok bool) {
	if o.Mirror == "" || o.Global {
		return -1, true
	}
	slot, ok = c.vars[inPartition(o.Mirror)]
	switch {
	case !ok && o.Unknown:
		return -1, true
	case !ok:
		c.reject(at, errcode.NoMirrorPartition.Errorf(
			"%s mirrors an object of module %s, but no partition was selected: call HashPartitionOf(%q, key) first",
			o.Name, o.Mirror, o.Name))
	}
	return slot, ok
}

// hopOf is the object whose partitions a partitioner goes to.
type hopOf struct {
	object Object
	part   int // the slot that gets the partition of a mirror, -1 for other objects
}

// goTo makes a partitioner go to the partitions of an object.
func (c *checker) goTo(o Object) *hopOf {
	h := &hopOf{o, -1}
	if o.Mirror != "" {
		name := inPartition(o.Mirror)
		h.part = c.prog.newSlot(name)
		c.vars[name] = h.part
	}
	return h
}

// hopTarget resolves the object of a partitioner; a parameter $$p gives the target of n.
func (c *checker) hopTarget(n *nHop, name string) (o Object, ok bool) {
	if slot, bound := c.lookup(name); bound && strings.HasPrefix(name, "$$") {
		n.on = target{0, slot, name}
		return Object{Kind: PStateObject, Name: name}, true
	}
	return c.object(n.at, name)
}

// mirrorSelect checks a select of another module's PState.
func (c *checker) mirrorSelect(a *Call, o SelectOp, obj Object, into []binder) {
	n := &nMirror{at: a.At, object: obj}
	var ok bool
	n.path, n.args = c.path(a.At, o.Path)
	n.part, ok = c.partitionOf(a.At, obj)
	outs := c.outs(a, into)
	switch {
	case n.path == nil || !ok:
		return
	case len(outs) > 1:
		c.reject(a.At, errcode.TooManyOutputs.Errorf(
			`a select emits one value at a time, but Out binds %d: to destructure a List or a Map entry, use Out(Elems("*a", `+
				`"*b"))`, len(outs)))
		return
	case !c.names.Tasks():
		c.failf(a.At, "reading the mirror %s ends the current event, which is not allowed here; %s", obj.Name, c.noTasks())
		return
	}
	c.prog.async = true
	n.site = c.prog.newPoint(a.At, atLeastOne(outs))
	c.add(n)
	c.traceOuts(a)
}

func atLeastOne(outs []binder) []binder {
	if len(outs) == 0 {
		return []binder{{slot: -1}}
	}
	return outs
}

// appendTo checks an append to a depot.
func (c *checker) appendTo(a *Call, o AppendOp, into []binder) {
	x := c.expr(a.At, a.Args[0])
	obj, ok := c.object(a.At, o.Depot)
	part := -1
	if ok {
		part, ok = c.partitionOf(a.At, obj)
	}
	outs := c.outs(a, into)
	switch {
	case !ok:
		return
	case obj.Kind != DepotObject:
		c.failf(a.At, "DepotAppend requires a depot, but %s is a PState", obj.Name)
		return
	case obj.Tick:
		c.failf(a.At, "cannot append to %s: it is a tick depot", obj.Name)
		return
	case o.Level == FullAck && obj.Consumed:
		c.failf(a.At, "this append to %s would deadlock: with FullAck, the topology would wait for itself to process the "+
			"appended record; use AppendAck, or append to a depot that this topology does not consume", obj.Name)
		return
	case len(outs) > 1:
		c.reject(a.At, errcode.TooManyOutputs.Errorf("DepotAppend emits one value, but Out binds %d", len(outs)))
		return
	case o.Level == NoAck:
		c.add(&nAppend{a.At, obj, part, x, o.Level, nil})
		if len(outs) > 0 {
			c.add(&nEval{a.At, xConst{value.EmptyMap}, outs[0]})
		}
	case !c.names.Tasks():
		c.failf(a.At, "an append that waits for an acknowledgment ends the current event, which is not allowed here; %s. "+
			"Alternatively, append with NoAck, which does not wait", c.noTasks())
		return
	default:
		c.prog.async = true
		c.add(&nAppend{a.At, obj, part, x, o.Level, c.prog.newPoint(a.At, atLeastOne(outs))})
	}
	c.traceOuts(a)
}

// globalArg is an argument that is a task global.
type globalArg struct{ o Object }

// goExprs resolves the arguments of a Go function, which may be task globals.
func (c *checker) goExprs(at Pos, as []any) []expr {
	out := make([]any, len(as))
	for i, a := range as {
		out[i] = a
		if v, ok := a.(Var); ok {
			if _, bound := c.lookup(string(v)); bound {
				continue
			}
			if o, ok := c.names.Object(string(v)); ok && o.Kind == TaskGlobalObject {
				out[i] = globalArg{o}
			}
		}
	}
	return c.exprs(at, out)
}

// notAValue says why the name of an object cannot be an argument; false when it is none.
func (c *checker) notAValue(at Pos, name string) bool {
	o, ok := c.names.Object(name)
	if !ok {
		return false
	}
	switch o.Kind {
	case TaskGlobalObject:
		c.failf(at, "%s is a task global and can be used only as an argument to a Go function: Call(fn, %q)", name, name)
	default:
		c.failf(at, "%s is a depot, not a variable: read from it with Source, or append to it with DepotAppend",
			name)
	}
	return true
}

type (
	// xGlobal is the current task's instance of a task global.
	xGlobal struct{ o Object }
	// nAppend appends to a depot; with a site what follows runs when that is acknowledged.
	nAppend struct {
		at     Pos
		object Object
		part   int // as in partitionOf
		x      expr
		level  AckLevel
		site   *point
	}
	// nMirror reads a partition of another module's PState; what follows runs when the answer is here.
	nMirror struct {
		at     Pos
		object Object
		part   int // as in partitionOf
		path   *path.Compiled
		args   []expr
		site   *point
	}
)

// partExprs is the slot of a mirror's partition as an expression.
func partExprs(part int, xs ...expr) []expr {
	if part < 0 {
		return xs
	}
	return append([]expr{xSlot{part}}, xs...)
}

func (f *frame) partition(slot int) int {
	if slot < 0 {
		return 0
	}
	n, _ := f.s[slot].(int64)
	return int(n)
}

// buildAppend builds an append: a step of a row when it waits for nothing.
func buildAppend(n *nAppend, k step) step {
	x := buildObserved("DepotAppend", n.x)[0]
	if n.site != nil {
		n.site.k = k
	}
	return func(f *frame) error {
		v, err := x(f)
		if err == nil {
			if err = value.CheckSent(v); err != nil {
				err = fmt.Errorf("append to %s: %w", n.object.Name, err)
			}
		}
		var m *Message
		if err == nil && n.site != nil {
			m, err = f.capture(n.site)
		}
		if err == nil {
			err = f.x.host.DepotAppend(n.at, n.object, f.partition(n.part), v, n.level, m)
		}
		return failAt(n.at, err)
	}
}

func buildMirror(n *nMirror, k step) step {
	args := buildAll(n.args)
	n.site.k = k
	return func(f *frame) error {
		vs, err := evalAll(f, args)
		var m *Message
		p := n.path
		if err == nil && len(vs) > 0 {
			p, err = filled(p, vs)
		}
		if err == nil {
			m, err = f.capture(n.site)
		}
		if err == nil {
			err = f.x.host.SelectMirror(n.at, n.object, f.partition(n.part), p, m)
		}
		return failAt(n.at, err)
	}
}

// filled returns a path with values in its holes: it leaves the module.
func filled(p *path.Compiled, vs []any) (*path.Compiled, error) {
	nav, err := path.MapArgs(p.Nav(), func(a any) (any, error) {
		if h, ok := a.(path.Hole); ok {
			return detach(vs[h.N]), nil
		}
		return a, nil
	})
	if err != nil {
		return nil, err
	}
	if hasFunction(vs) {
		nav = path.BindArgs(nav, IsFunction)
	}
	return path.Compile(nav)
}

// errNotKnown is that of a partitioner whose partition only another module knows.
var errNotKnown = errors.New("only the module that owns the mirrored object can determine the partition")

// hopToKey goes to a partition that only another module knows.
func (f *frame) hopToKey(n *nHop, key any) error {
	m, err := f.capture(n.point)
	if err != nil {
		return err
	}
	why := Why{Kind: n.kind, Key: key}
	return f.x.host.HopToKey(n.at, n.of.object, why, m, func(p int) { m.set(n.of.part, int64(p)) })
}

// hopOf is hop for the partitions of an object.
func (f *frame) hopOf(n *nHop, key any, to func(task int) error) error {
	h, o := f.x.host, n.of.object
	parts, err := f.partitions(n)
	if err != nil {
		return err
	}
	send := func(p int) error {
		if n.of.part >= 0 {
			f.s[n.of.part] = int64(p)
		}
		return to(p % h.NumTasks())
	}
	switch n.kind {
	case PartAll:
		for p := range parts {
			if err := send(p); err != nil {
				return err
			}
		}
		return nil
	case PartHash:
		if value.KindOf(key) == value.KindNone {
			return fmt.Errorf("cannot partition by %s: it is not hashable", value.Describe(key))
		}
		return send(value.TaskOf(key, parts))
	case PartPath, PartSelect:
		p, known, err := h.PartitionOf(o, key)
		switch {
		case err != nil:
			return err
		case !known:
			return errNotKnown
		}
		return send(p)
	case PartDirect, PartCustom:
		i, ok := key.(int64)
		if !ok || i < 0 || i >= int64(parts) {
			return fmt.Errorf("%sOf expects a partition number of %s (0 to %d), but got %s",
				n.kind, o.Name, parts-1, value.Brief(key))
		}
		return send(int(i))
	}
	return send(0)
}

// partitions counts the partitions of what a partitioner goes to.
func (f *frame) partitions(n *nHop) (int, error) {
	o := n.of.object
	if n.on.slot >= 0 {
		ref, s, err := f.at(n.on)
		if err != nil {
			return 0, err
		}
		if s != nil {
			return 0, errNoTasks
		}
		o.Ref = ref
	}
	return f.x.host.Partitions(o)
}
