package dataflow

import "strings"

// This file warns about values that have no effect.

// warnIfDropped warns about a statement without Out that does nothing but compute a value.
func (c *checker) warnIfDropped(a *Call) {
	if Warn == nil || c.dry || len(a.Outs) > 0 {
		return
	}
	switch o := a.Op.(type) {
	case SelectOp:
		// A select whose path visits exactly one value is compiled as an expression.
		if n := len(c.out.nodes); n > 0 && !o.Hop && !o.Yield {
			if last, ok := c.out.nodes[n-1].(*nEval); ok && last.at == a.At && last.out.slot < 0 {
				Warnf(a.At, "this select has no effect: it binds nothing, and its path always emits one value, even nil or "+
					"false; bind the value with Out, or filter with a navigator such as Must, SetElem or Pred")
			}
		}
	default:
		if isPure(a) {
			Warnf(a.At, "the result of %s is never used, and the operation does not change its arguments; bind the result "+
				"with Out, or test it with Filter", calleeName(a.Op))
		}
	}
}

// isPure reports whether an argument emits one value and has no other effect.
func isPure(arg any) bool {
	var parts []any
	switch a := arg.(type) {
	case *Template:
		parts = a.Items
	case *Call:
		switch o := a.Op.(type) {
		case Builtin:
			if o.Here != nil || o.Emits() {
				return false
			}
		case AndOp, OrOp, IfOp, MakeOp:
		default:
			return false
		}
		parts = a.Args
	}
	for _, part := range parts {
		if !isPure(part) {
			return false
		}
	}
	return true
}

// A rebinding is a binding that shadows another.
type rebinding struct {
	at Pos
	// settled is set once a statement has read the value, or a warning has been given.
	settled bool
}

// rebindings lists the rebindings that concern one slot.
type rebindings struct {
	// held are those whose value the slot may hold. There are several after branches have merged.
	held []*rebinding
	// lost are those whose conditional has ended with the value of this slot instead.
	lost []*rebinding
}

// noteMerge is called when the slots of several branches are moved to one.
func (c *checker) noteMerge(merged int, slots []int) {
	if len(c.unread) == 0 {
		return
	}
	var all rebindings
	for _, slot := range slots {
		r := c.unread[c.original(slot)]
		all.held, all.lost = append(all.held, r.held...), append(all.lost, r.lost...)
	}
	c.unread[merged] = all
}

// noteLostBindings is called after a conditional, with the scopes before it and at the ends of its branches.
func (c *checker) noteLostBindings(before scope, ends []scope) {
	if len(c.unread) == 0 {
		return
	}
	for _, end := range ends {
		for name, slot := range end {
			was, existed := before[name]
			if existed && c.vars[name] == was && c.original(slot) > was {
				earlier := c.unread[c.original(was)]
				earlier.lost = append(earlier.lost, c.unread[c.original(slot)].held...)
				c.unread[c.original(was)] = earlier
			}
		}
	}
}

// noteRead warns if a statement reads a variable's earlier value after a branch has bound it again in vain.
func (c *checker) noteRead(name string, slot int) {
	if len(c.unread) == 0 {
		return
	}
	read := c.unread[c.original(slot)]
	delete(c.unread, c.original(slot))
	for _, r := range read.held {
		r.settled = true
	}
	for _, r := range read.lost {
		if !r.settled && strings.HasPrefix(name, "*") {
			r.settled = true
			Warnf(r.at, "this value of %s is never used: after the conditional, %[1]s has its earlier value, because only "+
				"some branches bind it again; bind it in every branch, or use ShadowIf", name)
		}
	}
}
