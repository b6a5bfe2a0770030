package dataflow

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// failOrWarn reports a problem in a path: as an error if the path always fails, and as a warning if failure depends on
// the data.
func (c *checker) failOrWarn(at Pos, alwaysFails bool, reason string) {
	if alwaysFails {
		c.failf(at, "%s", reason)
		return
	}
	if !c.dry {
		Warnf(at, "%s", reason)
	}
}

// writes() checks the path of a transform. Every branch must end with a terminal, such as TermVal.
func (c *checker) writes(at Pos, p *path.Compiled) {
	last, ok := missingTerminal(p.Nav())
	if !ok {
		return
	}
	where := "the transform's path is empty"
	if last.Name != "" {
		where = fmt.Sprintf("the transform's path ends with %s, which is not a terminal", last)
	}
	c.failOrWarn(at, p.One(), where+": end it with TermVal(value) to set the value, Term(fn) to apply a function to "+
		"it, or None to remove it")
}

// The reads method checks that the path of a select contains no navigator that writes, such as TermVal.
func (c *checker) reads(at Pos, p *path.Compiled) {
	for i, n := range p.Nav() {
		if !path.IsTerminal(n.Name) {
			continue
		}
		before, err := path.Compile(p.Nav()[:i])
		advice := "use LocalTransform to write"
		if n.Name == "Term" {
			advice = fmt.Sprintf("use View(%s) to read the function's result", n.Fn.Name)
		}
		c.failOrWarn(at, err == nil && before.One(), fmt.Sprintf("%s is a terminal and cannot be used in a select, which is "+
			"read-only: %s", n.Name,
			advice))
	}
}

// missingTerminal reports whether any branch of a transform path lacks a terminal (a final write, such as TermVal). If
// so, it also returns the last navigator of that branch.
func missingTerminal(nav []path.Nav) (last path.Nav, ok bool) {
	if len(nav) == 0 {
		return path.Nav{}, true
	}
	n := nav[len(nav)-1]
	switch n.Name {
	// A path may end with one of these navigators instead of a terminal such as TermVal. For example, a custom
	// navigator may perform the write itself.
	case "Stop", "Self", "RecursivePath", "CustomNav":
		return n, false
	case "MultiPath", "IfPath", "CondPath":
	default:
		return n, !path.IsTerminal(n.Name)
	}
	for i, w := range n.Paths {
		if last, ok := missingTerminal(w); ok && !path.IsCondition(n, i) {
			if last.Name == "" {
				last = n
			}
			return last, true
		}
	}
	return n, false
}

// misused returns an error if the path passes a function to a navigator that expects a value.
func misused(nav []path.Nav) error {
	for _, n := range nav {
		for _, a := range n.Args {
			k, ok := a.(Const)
			fn, isFn := k.V.(Callee)
			if !ok || !isFn || n.Fn != nil {
				continue
			}
			name := calleeName(fn)
			if b, ok := fn.(Builtin); ok && b.Max == 0 {
				return fmt.Errorf("%s takes a value, but %s is a function; write %[2]s()", n.Name, name)
			}
			return fmt.Errorf("%s takes a value, but %s is a function: use Term(%[2]s) to update the current value, "+
				"View(%[2]s) to read the function's result, or Pred(%[2]s) to filter values", n.Name, name)
		}
		for _, p := range n.Paths {
			if err := misused(p); err != nil {
				return err
			}
		}
	}
	return nil
}
