package path

import "github.com/ramaworkshop/ramaworkshop/engine/value"

// substructure makes a navigator that visits one part of v, taken out by take; what the rest
// of the path makes of it is put back by put.
func substructure(
	next *chain,
	take func(e *Env, v any) (any, error),
	put func(e *Env, v, old, part any) (any, error),
) *chain {
	ch := &chain{
		sel: func(e *Env, v any) error {
			part, err := take(e, v)
			if err != nil {
				return err
			}
			return next.sel(e, part)
		},
		xf: func(e *Env, v any) (any, bool, error) {
			old, err := take(e, v)
			if err != nil {
				return nil, false, err
			}
			was := asTaken(old)
			part, hit, err := next.xf(e, old)
			if err != nil || !hit {
				return v, hit, err
			}
			if same(was, part) { // but put into nothing, it makes the collection
				if there, err := nilIfAbsent(v); err != nil || there != nil {
					return v, true, err
				}
			}
			nv, err := put(e, v, was, part)
			return nv, nv != nil, err // nothing was there, and nothing came
		},
	}
	if next.get != nil {
		ch.get = func(e *Env, v any) (any, error) {
			part, err := take(e, v)
			if err != nil {
				return nil, err
			}
			return next.get(e, part)
		}
	}
	return ch
}

// asTaken returns what a part stays as while it is changed: a draft is changed in place.
func asTaken(part any) any {
	if d, ok := part.(*draft); ok {
		was := *d
		return &was
	}
	return part
}

// buildSubselect visits one list of everything that a path selects. What takes their place is dealt back to
// the places in order; where it runs out, the rest is removed.
func buildSubselect(a at, n *Nav, next *chain) (*chain, error) {
	inner, err := compileTo(n.Paths[0], &chain{
		sel: func(e *Env, v any) error {
			if len(e.collected) > 0 {
				v = listFrom(e.with(v)...)
			}
			return e.visit(v)
		},
		xf: func(e *Env, v any) (any, bool, error) {
			if len(e.deal) == 0 {
				return none, true, nil
			}
			x := e.deal[0]
			e.deal = e.deal[1:]
			if d, ok := x.(*draft); ok {
				x, err := d.dealtTo(e, v)
				return x, true, a.wrap(err)
			}
			return x, true, nil
		},
	})
	if err != nil {
		return nil, err
	}
	ch := substructure(next, func(e *Env, v any) (any, error) {
		vs, err := inner.all(e, v)
		return listFrom(vs...), err
	}, nil)
	ch.xf = func(e *Env, v any) (any, bool, error) { return transformSelected(a, e, v, inner, next) }
	return ch, nil
}

// transformSelected runs next on the list of everything that inner selects in v, and deals the result back.
//
// Several branches of inner may lead to the same stored structure, or one into another. To behave as values do, each
// element of the list is an independent draft, and the elements are dealt into a draft of v, where a later one
// replaces an earlier one. Nothing stored changes until all are dealt.
func transformSelected(a at, e *Env, v any, inner, next *chain) (any, bool, error) {
	whole, err := draftOf(v)
	if err != nil {
		return nil, false, a.err(err)
	}
	vs, err := inner.all(e, whole)
	if err != nil {
		return nil, false, err
	}
	for i := range vs {
		if vs[i], err = draftOf(vs[i]); err != nil {
			return nil, false, a.err(err)
		}
	}
	part, hit, err := next.xf(e, listFrom(vs...))
	if err != nil || !hit {
		return v, false, err
	}
	if vs, err = partElems(a, "the selected values", part); err != nil {
		return nil, false, err
	}
	saved := e.deal
	e.deal = vs
	nv, hit, err := inner.xf(e, whole)
	e.deal = saved
	if err != nil || !hit {
		return v, whole != nil, err
	}
	if d, ok := nv.(*draft); ok {
		nv, err = d.settle(v)
	}
	return nv, true, a.wrap(err)
}

func buildSubmap(a at, n *Nav, next *chain) (*chain, error) {
	args := argsOf(n.Args)
	return submap(a, next, func(e *Env) ([]any, error) { return evalAll(e, args), nil }), nil
}

func buildSubmapOf(a at, n *Nav, next *chain) (*chain, error) {
	keys := argOf(n.Args[0])
	return submap(a, next, func(e *Env) ([]any, error) { return elemsOf(a, keys.of(e)) }), nil
}

func buildSubset(a at, n *Nav, next *chain) (*chain, error) {
	args := argsOf(n.Args)
	return subset(a, next, func(e *Env) ([]any, error) { return evalAll(e, args), nil }), nil
}

func buildSubsetOf(a at, n *Nav, next *chain) (*chain, error) {
	elems := argOf(n.Args[0])
	return subset(a, next, func(e *Env) ([]any, error) { return elemsOf(a, elems.of(e)) }), nil
}

func evalAll(e *Env, args []arg) []any {
	out := make([]any, len(args))
	for i, x := range args {
		out[i] = x.of(e)
	}
	return out
}

func elemsOf(a at, v any) ([]any, error) {
	var out []any
	if isMap(v) {
		return nil, a.misfit(v, "a List or Set of keys")
	}
	err := each(a, v, false, "a List or Set of keys", func(k, x any) (bool, error) {
		if _, ok := v.(*value.List); !ok {
			x = k
		}
		out = append(out, x)
		return true, nil
	})
	return out, err
}

func submap(a at, next *chain, keys func(*Env) ([]any, error)) *chain {
	take := func(e *Env, v any) (any, error) {
		ks, err := keys(e)
		if err != nil {
			return nil, err
		}
		if v != nil && !isMap(v) {
			return nil, a.misfit(v, mapLike)
		}
		var es []value.Entry
		for _, k := range ks {
			x, ok, err := known(a, v, k)
			if err != nil {
				return nil, err
			}
			if ok {
				es = append(es, value.Entry{K: k, V: x})
			}
		}
		return mapOf(es), nil
	}
	return substructure(next, take, func(_ *Env, v, old, part any) (any, error) {
		return replacePart(a, v, old, part)
	})
}

// replacePart puts a changed part of a map back: keys that are gone from it vanish.
func replacePart(a at, v, was, part any) (any, error) {
	old, _ := entriesIn(was)
	m, ok := entriesIn(part)
	if !ok && part != nil && part != none {
		return nil, a.errf("the replacement for a submap must be a Map, not %s", describe(part))
	}
	var err error
	var writes []value.Entry
	for k, x := range m.All() {
		if was, ok := old.Get(k); ok && same(was, x) {
			continue
		}
		if s, ok := v.(Struct); ok {
			if x, err = detach(s, k, x); err != nil {
				return nil, a.wrap(err)
			}
		}
		writes = append(writes, value.Entry{K: k, V: x})
	}
	for k := range old.All() {
		if m.Has(k) {
			continue
		}
		if v, err = putChild(a, v, k, true, none); err != nil {
			return nil, err
		}
	}
	for _, kv := range writes {
		if v, err = putChild(a, v, kv.K, old.Has(kv.K), kv.V); err != nil {
			return nil, err
		}
	}
	if ok && m.Len() == 0 {
		return madeOf(v, value.EmptyMap)
	}
	return v, nil
}

// madeOf returns v, and empty where an empty part was put into nothing: that makes the collection.
func madeOf(v, empty any) (any, error) {
	there, err := nilIfAbsent(v)
	if err == nil && there == nil {
		return empty, nil
	}
	return v, err
}

func subset(a at, next *chain, elems func(*Env) ([]any, error)) *chain {
	take := func(e *Env, v any) (any, error) {
		es, err := elems(e)
		if err != nil {
			return nil, err
		}
		var in []any
		for _, x := range es {
			ok, err := hasElem(a, v, x)
			if err != nil {
				return nil, err
			}
			if ok {
				in = append(in, x)
			}
		}
		return value.NewSet(in...), nil
	}
	return substructure(next, take, func(_ *Env, v, old, part any) (any, error) {
		return replaceElems(a, v, old, part)
	})
}

// replaceElems is replacePart for sets.
func replaceElems(a at, v, was, part any) (any, error) {
	old := was.(*value.Set)
	set, ok := part.(*value.Set)
	if !ok && part != nil && part != none {
		return nil, a.errf("the replacement for a subset must be a Set, not %s", describe(part))
	}
	var err error
	for x := range old.All() {
		if !set.Has(x) && err == nil {
			v, err = putMember(a, v, x, false)
		}
	}
	for x := range set.All() {
		if !old.Has(x) && err == nil {
			v, err = putMember(a, v, x, true)
		}
	}
	if err == nil && ok && set.Len() == 0 {
		return madeOf(v, value.EmptySet)
	}
	return v, err
}

// putMember returns a set with x, or without it.
func putMember(a at, v, x any, in bool) (any, error) {
	switch c := v.(type) {
	case *value.Set:
		if in {
			return c.Add(value.Match(c, x)), nil
		}
		return c.Delete(value.Match(c, x)), nil
	case Struct:
		if in {
			return c, a.wrap(c.Put(x, nil))
		}
		return c, a.wrap(c.Delete(x))
	}
	return value.NewSet(x), nil
}
