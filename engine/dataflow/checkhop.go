package dataflow

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// hop checks a partitioner statement and adds its node to the dataflow graph.
func (c *checker) hop(a *Call, o PartitionOp) {
	if n := c.compileHop(a, o); n != nil {
		c.addHop(n)
	}
}

// compileHop compiles a partitioner. For an invalid partitioner, compileHop reports an error and returns nil.
func (c *checker) compileHop(a *Call, o PartitionOp) *nHop {
	n := &nHop{at: a.At, kind: o.Kind, starts: o.starts, on: target{slot: -1}}
	var to Object
	mirror, ok := c.mirror(o.PState)
	switch {
	case o.Of != "":
		if to, ok = c.hopTarget(n, o.Of); !ok {
			return nil
		}
	case ok:
		to = mirror
	}
	switch o.Kind {
	case PartOrigin:
		if !c.names.Origin() {
			c.failf(a.At, "OriginPartition can be used only in a query topology: to move to task 0, use GlobalPartition")
			return nil
		}
	case PartHash, PartDirect:
		n.arg = c.expr(a.At, a.Args[0])
	case PartPath:
		if !ok {
			if n.on, ok = c.state(a.At, o.PState); !ok {
				return nil
			}
		}
		if n.arg = c.leadingKey(a.At, o.Kind, o.Path); n.arg == nil {
			return nil
		}
	case PartCustom:
		n.n = c.prog.newSlot("")
		name := "*tasks (of the module)"
		c.vars[name] = n.n
		n.fn = c.expr(a.At, asFunctionCall(&Call{At: a.At, Op: o.Fn, Args: append([]any{Var(name)}, a.Args...)}))
		delete(c.vars, name)
	}
	if to.Name != "" {
		n.of = c.goTo(to)
	}
	return n
}

func (c *checker) addHop(n *nHop) {
	if !c.names.Tasks() {
		c.failf(n.at, "%s moves to another task, but %s", n.kind, c.noTasks())
		return
	}
	c.prog.async = true
	n.point = c.prog.newPoint(n.at, nil)
	c.add(n)
}

// hopSelect adds the hop that takes a Select to the task that owns the path's first key.
//
// To evaluate the key only once, it may rewrite o.Path to use a temporary variable. Call done to take that variable out
// of scope.
func (c *checker) hopSelect(a *Call, o *SelectOp) (done func()) {
	done = func() {}
	mirror, mirrored := c.mirror(o.PState)
	on := target{slot: -1}
	if !mirrored {
		var ok bool
		if on, ok = c.state(a.At, o.PState); !ok {
			return done
		}
	}
	key := c.leadingKey(a.At, PartSelect, o.Path)
	if key == nil {
		return done
	}
	switch key.(type) {
	case xConst, xSlot:
	default:
		key = c.once(a.At, key)
		name := fmt.Sprintf("*key (in %d)", key.(xSlot).n)
		c.vars[name] = key.(xSlot).n
		done = func() { delete(c.vars, name) }
		o.Path = slices.Clone(o.Path)
		o.Path[0].Args = slices.Clone(o.Path[0].Args)
		o.Path[0].Args[0] = Var(name)
	}
	n := &nHop{at: a.At, kind: PartSelect, on: on, arg: key}
	if mirrored {
		n.of = c.goTo(mirror)
	}
	c.addHop(n)
	return done
}

// leadingKey returns the first key of the path nav. That key determines which task evaluates the path.
func (c *checker) leadingKey(at Pos, kind Partitioner, nav []path.Nav) expr {
	if len(nav) == 0 || nav[0].Name != "Key" || len(nav[0].Args) == 0 {
		c.reject(at, errcode.SelectWithoutKey.Errorf(
			"%s partitions by the first key of the path: start the path with Key", kind))
		return nil
	}
	k := nav[0].Args[0]
	switch k.(type) {
	case Const, Var, *Call, *Template:
	default:
		k = Const{V: k}
	}
	return c.expr(at, k)
}
