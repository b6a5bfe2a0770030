package dataflow

import (
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

func buildOpCall(n *nOpCall, k step) step {
	args, p, site, captured := buildAll(n.args), n.prog, n.site, len(n.captured)
	site.k = k
	return func(f *frame) error {
		nf := f.x.frame(p)
		nf.parent, nf.site = f, site
		copy(nf.s, f.s[:captured])
		for i, b := range p.in {
			v, err := args[i](f)
			if err == nil {
				err = nf.bind(b, v)
			}
			if err != nil {
				return failAt(n.at, err)
			}
		}
		if err := f.x.start(nf); err != nil {
			return failAt(n.at, err)
		}
		if p.fn { // called so for its named streams
			return failAt(n.at, f.returned(nf, site))
		}
		f.x.release(nf)
		return nil
	}
}

// returned binds what a function has emitted, and runs what follows in its caller f.
func (f *frame) returned(nf *frame, site *point) error {
	if nf.emits == 0 {
		return noEmit(nf.prog)
	}
	out := append([]any{nf.ret}, nf.rets...)
	f.x.release(nf)
	return f.emitted(site, "", out)
}

// buildFrag calls what a fragment variable holds: a closure, or a definition handed on.
func buildFrag(n *nFrag, k step) step {
	args, site := buildAll(n.args), n.site
	site.k = k
	return func(f *frame) error {
		vs, err := evalAll(f, args)
		if err == nil {
			err = f.invoke(f.s[n.slot], vs, site)
		}
		return failAt(n.at, err)
	}
}

func (f *frame) invoke(fragment any, vs []any, site *point) error {
	if h, ok := fragment.(Handle); ok {
		return f.each(h, len(vs), site)
	}
	if o, ok := fragment.(Builtin); ok {
		return f.invokeBuiltin(o.Op, vs, site)
	}
	if o, ok := fragment.(*GoOp); ok {
		if err := o.CheckArity(len(vs)); err != nil {
			return err
		}
		return o.callOn(f.x, vs, func(stream string, out []any) error { return f.emitted(site, stream, out) })
	}
	p, captured, err := progOf(fragment)
	if err != nil {
		return err
	}
	if g, ok := fragment.(*GoFunc); ok {
		if err := g.CheckArity(len(vs)); err != nil {
			return err
		}
		if g.results == 1 {
			v, err := g.call1On(f.x, vs)
			if err != nil {
				return err
			}
			return f.emitted(site, "", []any{v})
		}
		out, err := g.callOn(f.x, vs)
		if err != nil {
			return err
		}
		return f.emitted(site, "", out)
	}
	if len(p.in) != len(vs) {
		return arityError(p.name, len(p.in), len(vs))
	}
	nf := f.x.frame(p)
	nf.parent, nf.site = f, site
	copy(nf.s, captured)
	for i, b := range p.in {
		if err := nf.bind(b, vs[i]); err != nil {
			return err
		}
	}
	if err := f.x.start(nf); err != nil {
		return err
	}
	if p.fn {
		return f.returned(nf, site)
	}
	f.x.release(nf)
	return nil
}

// invokeBuiltin calls an operation of ops that a fragment variable holds.
func (f *frame) invokeBuiltin(o *op.Op, vs []any, site *point) error {
	if err := o.CheckArity(len(vs)); err != nil {
		return err
	}
	switch {
	case o.Emit1 != nil:
		return o.Emit1(vs, func(v any) error { return f.emitted(site, "", []any{v}) })
	case o.Emit2 != nil:
		return o.Emit2(vs, func(v, w any) error { return f.emitted(site, "", []any{v, w}) })
	case o.EmitN != nil:
		return o.EmitN(vs, func(out []any) error { return f.emitted(site, "", out) })
	}
	var v any
	var err error
	if o.Here != nil {
		v, err = o.Here(f.x.context(site.at), vs)
	} else {
		v, err = o.Call(vs)
	}
	if err != nil {
		return err
	}
	return f.emitted(site, "", []any{v})
}

// progOf returns the program of a fragment's value; a Go function has none.
func progOf(fragment any) (p *prog, captured []any, err error) {
	switch c := fragment.(type) {
	case *Closure:
		return c.prog, c.captured, nil
	case *Def:
		p, err = compileDef(c, false)
		return p, nil, err
	case *GoFunc:
		return nil, nil, nil
	}
	return nil, nil, errcode.NotCallable.About("Invoke").Found(fragment).Errorf(
		"only a function or an operation can be invoked, but got %s: %s", value.Describe(fragment), value.Brief(fragment))
}

func (p *prog) buildEmitter(n *nEmitter, k step) step {
	args, stop := buildAll(n.args), p.deadEnd(n.at, "ops."+n.op.Name, nil, n.args...)
	one := func(i int) binder {
		if i < len(n.outs) {
			return n.outs[i]
		}
		return binder{slot: -1}
	}
	a, b := one(0), one(1)
	return func(f *frame) error {
		vs, err := evalAll(f, args)
		if err != nil {
			return failAt(n.at, err)
		}
		before := f.x.emits
		next := func() error {
			f.x.emits++
			if k == nil {
				return nil
			}
			return k(f)
		}
		switch o := n.op; {
		case o.Emit1 != nil:
			err = o.Emit1(vs, func(v any) error {
				if err := f.bind(a, v); err != nil {
					return failAt(n.at, err)
				}
				return next()
			})
		case o.Emit2 != nil:
			err = o.Emit2(vs, func(v, w any) error {
				if err := f.bind(a, v); err != nil {
					return failAt(n.at, err)
				}
				if err := f.bind(b, w); err != nil {
					return failAt(n.at, err)
				}
				return next()
			})
		default:
			err = emitN(n.op, vs, n.outs, f, next)
		}
		if err == nil && stop != nil && f.x.emits == before {
			return stop(f)
		}
		return failAt(n.at, err)
	}
}

func emitN(o *op.Op, vs []any, outs []binder, f *frame, next func() error) error {
	return o.EmitN(vs, func(out []any) error {
		if len(out) != len(outs) {
			return errcode.TooManyOutputs.Errorf("ops.%s emits %d values here, but Out binds %d",
				o.Name, len(out), len(outs))
		}
		if err := f.bindAll(outs, out); err != nil {
			return err
		}
		return next()
	})
}

// buildSelect reads everything that a path visits and then emits each value: what follows may
// write what was read.
func (p *prog) buildSelect(n *nSelect, k step) step {
	args, decision := buildAll(n.args), p.selectDecision(n)
	guards := decision != nil && !p.bindsNames(n.out) // no Bind entry shows that it continued
	read := func(f *frame, e *path.Env, visit func(v any) error) error {
		return f.selectAll(n.on, n.path, e, visit)
	}
	if n.val != nil {
		val := build(n.val)
		read = func(f *frame, e *path.Env, visit func(v any) error) error {
			v, err := val(f)
			if err != nil {
				return err
			}
			return n.path.Select(e, v, visit)
		}
	}
	return func(f *frame) error {
		e := f.x.env(n.at, len(args))
		for i, a := range args {
			v, err := a(f)
			if err != nil {
				return failAt(n.at, err)
			}
			e.Args[i] = v
		}
		var found []any
		err := read(f, e, func(v any) error {
			found = append(found, v)
			if decision != nil {
				observeFound()
			}
			return nil
		})
		f.x.drop(e)
		if err != nil {
			return failAt(n.at, err)
		}
		if len(found) == 0 {
			decision.record(f, journal.Stop)
		} else if guards {
			decision.record(f, journal.Branch)
		}
		for _, v := range found {
			if err := f.bind(n.out, v); err != nil {
				return failAt(n.at, err)
			}
			if k == nil {
				continue
			}
			if err := k(f); err != nil {
				return err
			}
		}
		return nil
	}
}

// buildAway hands what a statement asks for to the host: what follows it runs in an event of its own, with m.
func buildAway(at Pos, args []expr, site *point, k step, hand func(f *frame, vs []any, m *Message) error) step {
	xs := buildAll(args)
	site.k = k
	return func(f *frame) error {
		vs, err := evalAll(f, xs)
		var m *Message
		if err == nil {
			m, err = f.capture(site)
		}
		if err == nil {
			err = hand(f, vs, m)
		}
		return failAt(at, err)
	}
}

// buildPaged hands the path to the host: what follows runs in events of their own.
func buildPaged(n *nPaged, k step) step {
	return buildAway(n.at, n.args, n.site, k, func(f *frame, vs []any, m *Message) error {
		return f.paged(n, &path.Env{Host: f.x, Args: vs}, m)
	})
}

func (f *frame) paged(n *nPaged, e *path.Env, m *Message) error {
	ref, s, err := f.at(n.on)
	switch {
	case err != nil:
		return err
	case s != nil:
		return errors.New("AllowYield requires a PState that belongs to a module: remove AllowYield")
	}
	return f.x.host.SelectPaged(n.at, ref, n.path, e, m)
}

var errFnHop = errors.New("a partitioner ran inside a RamaFn, but a RamaFn cannot leave its task: make it a RamaOp")

func buildHop(n *nHop, k step) step {
	n.point.k = k
	key := n.key()
	return func(f *frame) error {
		v, err := key(f)
		if err == nil {
			err = f.hop(n, v, func(task int) error { return f.send(n, task, Why{n.kind, v, n.starts}) })
		}
		if err == errNotKnown {
			err = f.hopToKey(n, v)
		}
		return failAt(n.at, err)
	}
}

// key works out what a partitioner goes by.
func (n *nHop) key() eval {
	var arg, fn eval
	if n.arg != nil {
		arg = build(n.arg)
	}
	if n.fn != nil {
		fn = build(n.fn)
	}
	return func(f *frame) (key any, err error) {
		if arg != nil {
			key, err = arg(f)
		}
		if fn != nil {
			tasks := f.x.host.NumTasks()
			if n.of != nil {
				tasks, err = f.partitions(n)
			}
			if f.s[n.n] = int64(tasks); err == nil {
				key, err = fn(f)
			}
		}
		return key, err
	}
}

// HashObserver is a Host that is notified when a collection or record is hashed to select a task.
type HashObserver interface{ Hashed(key any) }

// hop calls to for the tasks that a partitioner names.
func (f *frame) hop(n *nHop, key any, to func(task int) error) error {
	if n.of != nil {
		return f.hopOf(n, key, to)
	}
	h := f.x.host
	if n.kind == PartAll {
		for t := range h.NumTasks() {
			if err := to(t); err != nil {
				return err
			}
		}
		return nil
	}
	task := 0
	switch n.kind {
	case PartHash:
		if kind := value.KindOf(key); kind == value.KindNone {
			return fmt.Errorf("cannot partition by %s: it is not hashable", value.Describe(key))
		} else if o, ok := h.(HashObserver); ok && kind >= value.KindList {
			o.Hashed(key)
		}
		task = value.TaskOf(key, h.NumTasks())
	case PartShuffle:
		task = h.Shuffle()
	case PartOrigin:
		task = h.Origin()
	case PartPath, PartSelect:
		var err error
		if task, err = f.taskOf(n.on, key); err != nil {
			return err
		}
	case PartDirect, PartCustom:
		i, ok := key.(int64)
		if !ok || i < 0 || i >= int64(h.NumTasks()) {
			return fmt.Errorf("%s expects a task number from 0 to %d, but got %s",
				n.kind, h.NumTasks()-1, value.Brief(key))
		}
		task = int(i)
	}
	return to(task)
}

func (f *frame) send(n *nHop, task int, why Why) error {
	m, err := f.capture(n.point)
	if err != nil {
		return err
	}
	return f.x.host.Hop(n.at, task, why, m)
}
