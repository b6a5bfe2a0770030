package rama

import (
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// inherited is the source position of a macro call. (A macro is a Go function that returns statements.)
//
// Statements from a compiled macro have no positions, so the methods below give them this one. The methods cover only
// the kinds of statement that compiled macros return.
type inherited dataflow.Pos

// parts assigns the macro call's position to every part of s that has no position.
func (at inherited) parts(s dataflow.Stmt) {
	if do, ok := s.(*dataflow.Do); ok {
		at.body(do.Body)
	} else if call, ok := s.(*dataflow.Call); ok {
		at.call(call)
	}
}

// setIfEmpty sets *p to the macro call's position if *p is empty, and reports whether it did.
func (at inherited) setIfEmpty(p *dataflow.Pos) bool {
	if *p != "" {
		return false
	}
	*p = dataflow.Pos(at)
	return true
}

func (at inherited) body(body []dataflow.Stmt) {
	for _, s := range body {
		if branch, ok := s.(*dataflow.If); ok && at.setIfEmpty(&branch.At) {
			at.args(branch.Cond)
			at.body(branch.Then)
			at.body(branch.Else)
		} else if atomic, ok := s.(*dataflow.Atomic); ok && at.setIfEmpty(&atomic.At) {
			at.body(atomic.Body)
		} else if call, ok := s.(*dataflow.Call); !ok || !isInvalid(call) && at.setIfEmpty(&call.At) {
			at.parts(s)
		}
	}
}

// isInvalid reports whether c is a placeholder for an invalid statement, such as nil. A placeholder is left without a
// source position, so that its error points to the preceding statement, near the mistake.
func isInvalid(c *dataflow.Call) bool {
	_, ok := c.Op.(dataflow.InvalidOp)
	return ok
}

func (at inherited) call(c *dataflow.Call) {
	at.args(c.Args...)
	if o, ok := c.Op.(dataflow.SelectOp); ok {
		at.path(o.Path)
	} else if o, ok := c.Op.(dataflow.TransformOp); ok {
		at.path(o.Path)
	}
}

func (at inherited) path(navs []path.Nav) {
	for _, n := range navs {
		at.args(n.Args...)
		at.args(n.Range.Max)
		for _, p := range n.Paths {
			at.path(p)
		}
	}
}

func (at inherited) args(args ...any) {
	for _, a := range args {
		if call, ok := a.(*dataflow.Call); ok && at.setIfEmpty(&call.At) {
			at.call(call)
		} else if t, ok := a.(*dataflow.Template); ok {
			at.args(t.Items...)
		}
	}
}
