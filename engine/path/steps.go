package path

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Step is a navigator of a path, and the places that it led to in a run.
type Step struct {
	// Nav is the navigator as a program writes it, with the values of its arguments.
	Nav string
	// Visited is how many places there were, and First the first of them, as they were then. Of a terminal they are
	// what it left there.
	Visited int
	First   []any
}

// Of the places of a step the first ones are told, and of each its beginning.
const (
	toldPlaces = 12
	toldPlace  = 1 << 10 // bytes in print
)

// Steps are told which places each navigator visits. A path that runs without them does nothing for it.
type Steps struct{ all []Step }

// All returns the steps so far, none of nil. They stay as they are when the path goes on.
func (s *Steps) All() []Step {
	if s == nil {
		return nil
	}
	return slices.Clone(s.all)
}

// visit is told of a place.
func (s *Steps) visit(i int, v any) {
	st := &s.all[i]
	if st.Visited++; st.Visited > toldPlaces {
		return
	}
	left := toldPlace
	v, err := Beginning(v, &left)
	if err != nil {
		v = nil // the path itself will meet it
	}
	st.First = append(st.First, v)
}

// removed is how a terminal tells that it left nothing.
const removed = "removed"

// following returns the chain for an environment: the path's own, unless somebody wants to know its steps.
func (c *Compiled) following(e *Env) *chain {
	if e.Steps == nil {
		return c.chain
	}
	ch := c.watched.Load()
	if ch == nil {
		var err error
		if ch, err = compileWatched(c.nav, ending(c.nav, c.places)); err != nil {
			ch = c.chain // it was compiled before, so this is no mistake of the program
		}
		c.watched.Store(ch)
	}
	e.Steps.begin(c.nav, e)
	return ch
}

// begin notes the navigators, with what the variables in them are.
func (s *Steps) begin(p []Nav, e *Env) {
	filled, err := MapArgs(p, func(a any) (any, error) {
		if h, ok := a.(Hole); ok && h.N < len(e.Args) && value.KindOf(e.Args[h.N]) != value.KindNone {
			return e.Args[h.N], nil
		}
		return a, nil
	})
	if err != nil {
		filled = p
	}
	s.all = make([]Step, len(p))
	for i, n := range filled {
		s.all[i].Nav = value.Cut(n.String(), toldPlace)
	}
}

// compileWatched is compileTo for a path that tells its steps.
func compileWatched(p []Nav, next *chain) (*chain, error) {
	ch := next
	for i := len(p) - 1; i >= 0; i-- {
		n := &p[i]
		def := navs[n.Name]
		if !def.terminal {
			ch = arrival(i, ch)
		}
		var err error
		if ch, err = def.build(at{p, i}, n, ch); err != nil {
			return nil, err
		}
		if def.terminal {
			ch = departure(i, ch)
		}
	}
	return ch, nil
}

// arrival tells of the places that navigator i leads to.
func arrival(i int, next *chain) *chain {
	ch := &chain{
		sel: func(e *Env, v any) error {
			e.Steps.visit(i, v)
			return next.sel(e, v)
		},
		xf: func(e *Env, v any) (any, bool, error) {
			e.Steps.visit(i, v)
			return next.xf(e, v)
		},
	}
	if next.get != nil {
		ch.get = func(e *Env, v any) (any, error) {
			e.Steps.visit(i, v)
			return next.get(e, v)
		}
	}
	return ch
}

// departure tells what terminal i leaves at a place.
func departure(i int, terminal *chain) *chain {
	return &chain{sel: terminal.sel, xf: func(e *Env, v any) (any, bool, error) {
		nv, hit, err := terminal.xf(e, v)
		switch {
		case err != nil || !hit:
		case nv == none:
			e.Steps.visit(i, removed)
		default:
			e.Steps.visit(i, nv)
		}
		return nv, hit, err
	}}
}
