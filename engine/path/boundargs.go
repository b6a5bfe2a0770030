package path

import "slices"

// withArgs returns a function that calls f with extra trailing arguments: the values of args.
func withArgs(f *Func, args []arg) *Func {
	return &Func{Name: f.Name, Call: func(e *Env, as []any) (any, error) {
		return f.Call(e, append(as, evalAll(e, args)...))
	}}
}

// withBoundArgs returns a copy of n that carries its arguments in a closure. In effect, Term(f, arg) becomes
// Term(func(v) { return f(v, arg) }).
//
// A navigator with two functions, such as SRangeDynamic, uses Args differently. Either function can be a placeholder
// (Indirect), and Args then holds the real functions, in order.
func (n Nav) withBoundArgs() Nav {
	if n.Fn2 == nil {
		n.Fn, n.Args = withArgs(n.Fn, argsOf(n.Args)), nil
		return n
	}
	for _, f := range []**Func{&n.Fn, &n.Fn2} {
		if (*f).Indirect && len(n.Args) > 0 {
			*f, n.Args = withArgs(*f, argsOf(n.Args[:1])), n.Args[1:]
		}
	}
	return n
}

// BindArgs returns a copy of p with local arguments hidden in closures. isLocal reports whether an argument is local,
// meaning that it cannot be sent to another process.
//
// For example, Term(f, arg) in effect becomes Term(func(v) { return f(v, arg) }).
func BindArgs(p []Nav, isLocal func(arg any) bool) []Nav {
	p = slices.Clone(p)
	for i := range p {
		n := &p[i]
		if n.Fn != nil && n.Fn.Call != nil && slices.ContainsFunc(n.Args, isLocal) {
			*n = n.withBoundArgs()
		}
		n.Paths = slices.Clone(n.Paths)
		for j, inner := range n.Paths {
			n.Paths[j] = BindArgs(inner, isLocal)
		}
	}
	return p
}

// buildSRangeIndirect compiles the SRangeDynamic navigator, in which two functions compute the start and end of a
// range. Either function may be passed as an argument at run time (see Func.Indirect).
func buildSRangeIndirect(a at, n *Nav, next *chain) (*chain, error) {
	b := n.withBoundArgs()
	if len(b.Args) > 0 {
		return nil, a.errf("wrong number of arguments for %s: got %d", n.Name, len(n.Args))
	}
	return buildSRangeDynamic(a, &b, next)
}
