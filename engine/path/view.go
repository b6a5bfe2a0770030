package path

import "github.com/ramaworkshop/ramaworkshop/engine/value"

// buildView visits what a function makes of the value. In a transform the result takes the
// value's place.
func buildView(a at, n *Nav, next *chain) (*chain, error) {
	call := caller(a, n)
	ch := &chain{
		sel: func(e *Env, v any) error {
			v, err := call(e, v)
			if err != nil {
				return err
			}
			return next.sel(e, v)
		},
		xf: func(e *Env, v any) (any, bool, error) {
			v, err := call(e, v)
			if err != nil {
				return nil, false, err
			}
			return transformInstead(a, e, v, next)
		},
	}
	if next.get != nil {
		ch.get = func(e *Env, v any) (any, error) {
			v, err := call(e, v)
			if err != nil {
				return nil, err
			}
			return next.get(e, v)
		}
	}
	return ch, nil
}

// transformInstead continues a transform on v, which takes the place of the current value.
func transformInstead(a at, e *Env, v any, next *chain) (any, bool, error) {
	nv, hit, err := next.xf(e, v)
	if err == nil && hit {
		err = a.wrap(e.checkNewValue(nv))
	}
	return nv, hit, err
}

func buildNilToVal(a at, n *Nav, next *chain) (*chain, error) {
	return nilTo(a, argOf(n.Args[0]), next), nil
}

func buildNilToList(a at, _ *Nav, next *chain) (*chain, error) {
	return nilTo(a, argOf(value.EmptyList), next), nil
}

func buildNilToSet(a at, _ *Nav, next *chain) (*chain, error) {
	return nilTo(a, argOf(value.EmptySet), next), nil
}

// buildNoneToVal visits v in the place of an element that a virtual navigator is about to add.
func buildNoneToVal(a at, n *Nav, next *chain) (*chain, error) {
	instead := argOf(n.Args[0])
	return &chain{
		sel: next.sel,
		get: next.get,
		xf: func(e *Env, v any) (any, bool, error) {
			if v == nil && e.void {
				return transformInstead(a, e, instead.of(e), next)
			}
			return next.xf(e, v)
		},
	}, nil
}

// nilTo visits a value in the place of nil.
func nilTo(a at, instead arg, next *chain) *chain {
	or := func(e *Env, v any) (any, error) {
		if s, ok := v.(Struct); ok {
			if there, err := s.Present(); err != nil || there {
				return v, err
			}
			v = nil
		}
		if v == nil {
			v = instead.of(e)
		}
		return v, nil
	}
	ch := &chain{
		sel: func(e *Env, v any) error {
			v, err := or(e, v)
			if err != nil {
				return err
			}
			return next.sel(e, v)
		},
		xf: func(e *Env, v any) (any, bool, error) {
			// A stored structure is created by what is put into it.
			if v != nil {
				return next.xf(e, v)
			}
			return transformInstead(a, e, instead.of(e), next)
		},
	}
	if next.get != nil {
		ch.get = func(e *Env, v any) (any, error) {
			v, err := or(e, v)
			if err != nil {
				return nil, err
			}
			return next.get(e, v)
		}
	}
	return ch
}
