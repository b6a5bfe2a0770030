package path

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Step records the values that one navigator visited while a path ran.
type Step struct {
	// Nav is the navigator as text, with the actual argument values: Key("a") rather than Key("*k").
	Nav string
	// Visited counts the values that the navigator visited, and First holds snapshots of the first few. If the
	// navigator writes values, as TermVal does, both fields describe the written values instead.
	Visited int
	First   []any
}

// Name returns the name of the navigator. Journals store it only as a part of Nav.
func (s Step) Name() string {
	name, _, _ := strings.Cut(s.Nav, "(")
	return name
}

// Limits on the number and size of the values that a Step records.
const (
	maxStepValues = 12
	maxStepBytes  = 1 << 10 // bytes of printed text
)

// Steps traces a path: it records the values that each of the path's navigators visits. Tracing is optional and costs
// nothing when it is off.
type Steps struct{ all []Step }

// All returns a snapshot of the steps so far. It returns nil if s is nil.
func (s *Steps) All() []Step {
	if s == nil {
		return nil
	}
	return slices.Clone(s.all)
}

// visit records v as a value visited by the path's i-th navigator.
func (s *Steps) visit(i int, v any) {
	st := &s.all[i]
	if st.Visited++; st.Visited > maxStepValues {
		return
	}
	budget := maxStepBytes
	v, err := Beginning(v, &budget)
	if err != nil {
		// The path will report this error when it runs.
		v = nil
	}
	st.First = append(st.First, v)
}

// removedMarker is recorded in a Step in place of a value that the path has deleted.
const removedMarker = "removed"

// following returns the chain of navigators that runs this path. If e.Steps is set, each navigator in the chain also
// records its results in e.Steps.
func (c *Compiled) following(e *Env) *chain {
	if e.Steps == nil {
		return c.chain
	}
	ch := c.watched.Load()
	if ch == nil {
		var err error
		if ch, err = compileTraced(c.nav, ending(c.nav, c.places)); err != nil {
			// Fall back to the untraced chain. A failure in tracing must not fail the user's program.
			ch = c.chain
		}
		c.watched.Store(ch)
	}
	e.Steps.begin(c.nav, e)
	return ch
}

// begin creates a Step for each navigator, with variables replaced by their values.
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
		s.all[i].Nav = value.Cut(n.String(), maxStepBytes)
	}
}

// compileTraced compiles the path p with tracing: as the path runs, each navigator records the values that it visits or
// writes in Env.Steps. The last navigator passes its values on to next.
func compileTraced(p []Nav, next *chain) (*chain, error) {
	ch := next
	for i := len(p) - 1; i >= 0; i-- {
		n := &p[i]
		def := DefOf(n.Name)
		if def.Move != Writes {
			ch = recordVisits(i, ch)
		}
		var err error
		if ch, err = def.build(at{p, i}, n, ch); err != nil {
			return nil, err
		}
		if def.Move == Writes {
			ch = recordWrites(i, ch)
		}
	}
	return ch, nil
}

// recordVisits returns a chain that records each value that navigator i visits, and then calls next.
func recordVisits(i int, next *chain) *chain {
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

// recordWrites wraps a terminal navigator, such as TermVal, to record the values that it writes. i is the navigator's
// index in the path.
func recordWrites(i int, terminal *chain) *chain {
	return &chain{sel: terminal.sel, xf: func(e *Env, v any) (any, bool, error) {
		nv, hit, err := terminal.xf(e, v)
		switch {
		case err != nil || !hit:
		case nv == none:
			e.Steps.visit(i, removedMarker)
		default:
			e.Steps.visit(i, nv)
		}
		return nv, hit, err
	}}
}
