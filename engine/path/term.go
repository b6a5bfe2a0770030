package path

import "errors"

// errTermInSelect is a select that reached a terminal.
var errTermInSelect = errors.New("a terminal cannot be used in a select, which is read-only")

func terminal(a at, xf func(e *Env, v any) (any, bool, error)) *chain {
	return &chain{
		sel: func(*Env, any) error { return a.err(errTermInSelect) },
		xf:  xf,
	}
}

func buildTerm(a at, n *Nav, _ *chain) (*chain, error) {
	call := caller(a, n)
	return terminal(a, func(e *Env, v any) (any, bool, error) {
		if s, ok := v.(Struct); ok && n.Fn.Joins != nil {
			more := argOf(n.Args[0]).of(e)
			if err := e.checkNewValue(more); err != nil {
				return nil, false, a.err(err)
			}
			return s, true, a.wrap(n.Fn.Joins(s, more))
		}
		if isStored(v) {
			var err error
			if v, err = argument(v); err != nil {
				return nil, false, a.err(err)
			}
		}
		if len(e.collected) > 0 {
			nv, err := callCollected(e, n, v)
			if err != nil {
				return nv, true, a.reject(v, err)
			}
			return nv, true, a.wrap(e.checkNewValue(nv))
		}
		nv, err := call(e, v)
		if err == nil {
			err = a.wrap(e.checkNewValue(nv))
		}
		return nv, true, err
	}), nil
}

// callCollected calls a terminal's function with what was collected, the value, and its own
// arguments.
func callCollected(e *Env, n *Nav, v any) (any, error) {
	return n.Fn.Call(e, append(e.with(v), evalAll(e, argsOf(n.Args))...))
}

func buildTermVal(a at, n *Nav, _ *chain) (*chain, error) {
	val := argOf(n.Args[0])
	ch := terminal(a, func(e *Env, _ any) (any, bool, error) {
		nv := val.of(e)
		return nv, true, a.wrap(e.checkNewValue(nv))
	})
	ch.put = val.of
	return ch, nil
}

func buildNone(a at, _ *Nav, _ *chain) (*chain, error) {
	ch := terminal(a, func(*Env, any) (any, bool, error) { return none, true, nil })
	ch.put = func(*Env) any { return none }
	return ch, nil
}
