package path

import "slices"

// This file handles stored structures that do not exist. Such a structure is equivalent to nil, and nil acts as an
// empty collection of any kind. For example, a list navigator that reaches a missing map continues with nil instead of
// failing.

type build = func(a at, n *Nav, next *chain) (*chain, error)

// nilUnless wraps the builder b so that its navigator receives nil in place of a missing structure. Structures with one
// of the given shapes are passed through unchanged, so the navigator can still create them.
func nilUnless(b build, shapes ...Shape) build {
	return func(a at, n *Nav, next *chain) (*chain, error) {
		ch, err := b(a, n, next)
		if err != nil {
			return nil, err
		}
		seen := func(v any) (any, error) {
			s, ok := v.(Struct)
			if !ok || slices.Contains(shapes, s.Shape()) {
				return v, nil
			}
			v, err := nilIfAbsent(s)
			return v, a.wrap(err)
		}
		out := &chain{
			sel: func(e *Env, v any) error {
				v, err := seen(v)
				if err != nil {
					return err
				}
				return ch.sel(e, v)
			},
			xf: func(e *Env, v any) (any, bool, error) {
				v, err := seen(v)
				if err != nil {
					return nil, false, err
				}
				return ch.xf(e, v)
			},
		}
		if ch.get != nil {
			out.get = func(e *Env, v any) (any, error) {
				v, err := seen(v)
				if err != nil {
					return nil, err
				}
				return ch.get(e, v)
			}
		}
		return out, nil
	}
}

func ofMap(b build) build  { return nilUnless(b, ShapeMap, ShapeFields) }
func ofSet(b build) build  { return nilUnless(b, ShapeSet) }
func ofList(b build) build { return nilUnless(b, ShapeList) }

// buildNthOf builds an Nth navigator for each index. It treats a missing list as nil, so no index
// is out of range.
func buildNthOf(a at, n *Nav, next *chain) (*chain, error) {
	var err error
	for i := len(n.Args) - 1; i >= 0 && err == nil; i-- {
		next, err = nilUnless(buildNth)(a, &Nav{Args: n.Args[i : i+1]}, next)
	}
	return next, err
}
