package path

import "github.com/ramaworkshop/ramaworkshop/engine/value"

// buildTransformed builds the Transformed navigator. The navigator applies a transform path to the current value, and
// continues with the result. If the value is a structure stored in a PState, the changes go into a temporary draft, and
// the PState is not modified.
func buildTransformed(a at, n *Nav, next *chain) (*chain, error) {
	inner, err := compile(n.Paths[0])
	if err != nil {
		return nil, err
	}
	transform := func(e *Env, v any) (any, error) {
		v, err := draftOf(v)
		if err != nil {
			return nil, a.err(err)
		}
		nv, hit := any(nil), false
		err = e.fresh(func() (err error) {
			nv, hit, err = inner.xf(e, v)
			return err
		})
		switch {
		case err != nil:
			return nil, err
		case !hit:
			return v, nil
		case nv == none:
			return nil, a.errf("None cannot remove the value at which the inner path starts: navigate to a key or an element " +
				"first")
		}
		return nv, nil
	}
	return &chain{
		sel: func(e *Env, v any) error {
			v, err := transform(e, v)
			if err != nil {
				return err
			}
			return next.sel(e, v)
		},
		xf: func(e *Env, v any) (any, bool, error) {
			nv, err := transform(e, v)
			if err != nil {
				return nil, false, err
			}
			nv, hit, err := next.xf(e, nv)
			if err != nil || !hit {
				return v, false, err
			}
			if d, ok := nv.(*draft); ok {
				nv, err = d.settle(v)
			}
			return nv, true, a.wrap(err)
		},
	}, nil
}

// buildWalker builds a navigator that finds the values that satisfy a predicate, at any depth. For example, a search
// for numbers in [1 ["a" 2]] visits 1 and 2. The search begins with the value itself, and does not look inside a match.
// A map is searched as a list of key-value pairs.
func buildWalker(a at, n *Nav, next *chain) (*chain, error) {
	call := caller(a, n)
	walk := &chain{}
	inside, err := buildAll(a, nil, walk)
	if err != nil {
		return nil, err
	}
	// chainFor chooses the next step for v. If v matches the predicate, the rest of the path runs on it. If not, the
	// search descends into v's elements. A nil result means a dead end: v does not match and is not a collection.
	chainFor := func(e *Env, v any) (*chain, error) {
		r, err := call(e, v)
		switch {
		case err != nil:
			return nil, err
		case value.Truthy(r):
			return next, nil
		case isColl(v) || isStored(v):
			return inside, nil
		}
		return nil, nil
	}
	walk.sel = func(e *Env, v any) error {
		on, err := chainFor(e, v)
		if err != nil || on == nil {
			return err
		}
		return on.sel(e, v)
	}
	walk.xf = func(e *Env, v any) (any, bool, error) {
		on, err := chainFor(e, v)
		if err != nil || on == nil {
			return v, false, err
		}
		return on.xf(e, v)
	}
	return walk, nil
}
