package path

import "slices"

// A stored collection that has not been created yet is called absent. This file makes it behave like nil, which
// navigators treat as an empty collection of any kind. For example, a list navigator fails on an existing map, but
// treats an absent map as an empty list.

type build = func(a at, n *Nav, next *chain) (*chain, error)

// nilUnless wraps b so that its navigator sees an absent collection as nil. Collections of the given shapes are passed
// on unchanged, so that a write can create them.
func nilUnless(b build, shapes ...Shape) build {
	return func(a at, n *Nav, next *chain) (*chain, error) {
		ch, err := b(a, n, next)
		if err != nil {
			return nil, err
		}
		normalize := func(v any) (any, error) {
			s, ok := v.(Struct)
			if !ok || slices.Contains(shapes, s.Shape()) {
				return v, nil
			}
			v, err := nilIfAbsent(s)
			return v, a.wrap(err)
		}
		out := &chain{
			sel: func(e *Env, v any) error {
				v, err := normalize(v)
				if err != nil {
					return err
				}
				return ch.sel(e, v)
			},
			xf: func(e *Env, v any) (any, bool, error) {
				v, err := normalize(v)
				if err != nil {
					return nil, false, err
				}
				return ch.xf(e, v)
			},
		}
		if ch.get != nil {
			out.get = func(e *Env, v any) (any, error) {
				v, err := normalize(v)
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

// buildNthOf builds a chain of Nth navigators, one for each index argument. A stored list that does not exist is
// treated as nil, so indexing it is not an out-of-range error.
func buildNthOf(a at, n *Nav, next *chain) (*chain, error) {
	var err error
	for i := len(n.Args) - 1; i >= 0 && err == nil; i-- {
		next, err = nilUnless(buildNth)(a, &Nav{Args: n.Args[i : i+1]}, next)
	}
	return next, err
}
