package clojure

import (
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

// variables maps each variable in scope to its shapes: one for each branch that may have bound it. The shapes are
// unified only if the variable is read, because branches often reuse a name for unrelated values.
type variables map[string][]*shape

func (t *translator) bind(name string, s *shape) {
	t.generator.bind(name)
	if early := t.unbound[name]; early != nil {
		unify(early, s)
	}
	t.vars[name] = []*shape{s}
}

// shapeOf returns the shape of a variable that is being read.
func (t *translator) shapeOf(name string) *shape {
	shapes := t.vars[name]
	if len(shapes) == 0 {
		if strings.HasPrefix(name, "$$") {
			return t.sharedShape(t.object(name))
		}
		if t.unbound[name] == nil {
			t.unbound[name] = t.place()
		}
		return t.unbound[name]
	}
	for _, s := range shapes {
		unify(shapes[0], s.mark(used))
	}
	return shapes[0]
}

// common returns the variables that all branches bind.
func common(branches []variables) variables {
	out := variables{}
	for _, b := range branches {
		for name, shapes := range b {
			for _, s := range shapes {
				if !slices.Contains(out[name], s) {
					out[name] = append(out[name], s)
				}
			}
		}
	}
	maps.DeleteFunc(out, func(name string, _ []*shape) bool {
		return slices.ContainsFunc(branches, func(b variables) bool { return b[name] == nil })
	})
	return out
}

// branch is a translated branch of a conditional.
type branch struct {
	forms []*form
	vars  variables // at the end of the branch
	// ends reports that the statements after the conditional never run after this branch.
	ends bool
	// excluded reports that Rama does not unify the branch with the others.
	excluded bool
}

// branch translates body in a scope of its own. If head is not nil, it returns the form that starts the branch.
func (t *translator) branch(head func() *form, body []dataflow.Stmt) branch {
	outer := t.vars
	t.vars = maps.Clone(outer)
	b := branch{ends: endsEarly(body)}
	if head != nil {
		b.forms = forms(head())
	}
	b.forms = append(b.forms, t.statements(body)...)
	b.vars, t.vars = t.vars, outer
	return b
}

// addBranches appends the branches of a conditional to f. In Rama, a variable stays in scope only if every branch binds
// it, even one that throws, so addBranches binds the missing variables there.
func (t *translator) addBranches(f *form, branches ...branch) *form {
	var continuing []variables
	for _, b := range branches {
		if !b.ends {
			continuing = append(continuing, b.vars)
		}
	}
	if len(continuing) > 0 {
		t.vars = common(continuing)
	}
	for _, b := range branches {
		if f.add(b.forms...); !b.ends || b.excluded {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(t.vars)) {
			if b.vars[name] != nil {
				continue
			}
			s := t.place()
			if t.vars[name] = append(t.vars[name], s); s.has(used) {
				f.add(t.call("Let", atom("nil"), group(t.name("Expr.Out"), atom(symbol(name)))).with(explanation, noteUnify))
			}
		}
	}
	return f
}

// endsEarly reports whether every branch of body reaches a Throw or a Continue.
func endsEarly(body []dataflow.Stmt) bool {
	return slices.ContainsFunc(body, func(s dataflow.Stmt) bool {
		switch s := s.(type) {
		case *dataflow.Call:
			_, throws := s.Op.(dataflow.ThrowOp)
			_, continues := s.Op.(dataflow.ContinueOp)
			return throws || continues
		case *dataflow.Do:
			return endsEarly(s.Body)
		case *dataflow.If:
			return endsEarly(s.Then) && endsEarly(s.Else)
		case *dataflow.Cond:
			return endsEarly(s.Default) &&
				!slices.ContainsFunc(s.Cases, func(c dataflow.Case) bool { return !endsEarly(c.Body) })
		}
		return false
	})
}
