package path

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

const listPart = "a sublist"

// partElems reads what takes the place of what: no elements when that is removed.
func partElems(a at, what string, part any) ([]any, error) {
	if vs, ok := elemsIn(part); ok {
		return vs, nil
	}
	if part == nil || part == none {
		return nil, nil
	}
	return nil, a.errf("the replacement for %s must be a List, not %s", what, describe(part))
}

// buildSRange visits the elements from one index up to another as one list.
func buildSRange(a at, n *Nav, next *chain) (*chain, error) {
	from, to := argOf(n.Args[0]), argOf(n.Args[1])
	return srange(a, next, func(e *Env, _ any) (any, any, error) { return from.of(e), to.of(e), nil }), nil
}

// buildSRangeDynamic is buildSRange with functions: the first gets the list, the second the list
// and where the part begins.
func buildSRangeDynamic(a at, n *Nav, next *chain) (*chain, error) {
	if n.Fn2 == nil {
		return nil, a.errf("SRangeDynamic needs two functions")
	}
	call := func(e *Env, f *Func, l any, more ...any) (any, error) {
		var err error
		if l, err = nilIfAbsent(l); err == nil && isStored(l) && !f.Stored {
			var vs []any
			if vs, err = listOf(a, l); err == nil {
				l, err = Portable(listFrom(vs...))
			}
		}
		if l == nil {
			l = value.EmptyList
		}
		if err != nil {
			return nil, err
		}
		bound, err := f.Call(e, append([]any{l}, more...))
		return bound, a.reject(l, err)
	}
	return srange(a, next, func(e *Env, l any) (from, to any, err error) {
		if from, err = call(e, n.Fn, l); err == nil {
			to, err = call(e, n.Fn2, l, from)
		}
		return from, to, a.wrap(err)
	}), nil
}

func srange(a at, next *chain, bounds func(e *Env, l any) (from, to any, err error)) *chain {
	find := func(e *Env, v any) (vs []any, from int, err error) {
		n, err := lengthOfList(a, v)
		if err != nil {
			return nil, 0, err
		}
		lo, hi, err := bounds(e, v)
		if err != nil {
			return nil, 0, err
		}
		i, ok := lo.(int64)
		j, ok2 := hi.(int64)
		switch {
		case !ok || !ok2:
			return nil, 0, a.errf("the bounds must be Longs, not %s and %s", value.Describe(lo),
				value.Describe(hi))
		case i < 0 || j < i || j > int64(n):
			return nil, 0, a.err(errcode.OutOfRange.Errorf(
				"the sublist from %d to %d is out of range for a List of length %d", i, j, n))
		}
		vs, err = slice(a, v, i, j)
		return vs, int(i), err
	}
	return &chain{
		sel: func(e *Env, v any) error {
			vs, _, err := find(e, v)
			if err != nil {
				return err
			}
			return next.sel(e, listFrom(vs...))
		},
		xf: func(e *Env, v any) (any, bool, error) {
			vs, from, err := find(e, v)
			if err != nil {
				return nil, false, err
			}
			part, hit, err := next.xf(e, listFrom(vs...))
			if err != nil || !hit {
				return v, hit, err
			}
			mid, err := partElems(a, listPart, part)
			if err != nil {
				return nil, false, err
			}
			return splice(a, v, from, vs, mid, part != nil && part != none)
		},
	}
}

// lengthOfList returns how many elements a list has.
func lengthOfList(a at, v any) (int, error) {
	switch c := v.(type) {
	case nil:
		return 0, nil
	case *value.List:
		return c.Len(), nil
	case Struct:
		if c.Shape() == ShapeList {
			n, err := c.Len()
			return n, a.wrap(err)
		}
	}
	return 0, a.misfit(v, listLike)
}

// slice returns the elements of a list from index i up to index j.
func slice(a at, v any, i, j int64) ([]any, error) {
	if i == j {
		return nil, nil
	}
	if l, ok := v.(*value.List); ok {
		return value.ElemsOf(l.Slice(int(i), int(j))), nil
	}
	vs := make([]any, 0, j-i)
	err := v.(Struct).Scan(Bounds{Lo: i, Hi: j, HasLo: true, HasHi: true, HiOpen: true}, false,
		func(_, x any) (bool, error) {
			vs = append(vs, x)
			return true, nil
		})
	return vs, a.wrap(err)
}

// splice puts the elements mid in the place of old, which begin at index i. Out of nothing comes a list only
// when make says so.
func splice(a at, v any, i int, old, mid []any, make bool) (any, bool, error) {
	there, err := nilIfAbsent(v)
	if err != nil {
		return nil, false, a.err(err)
	}
	switch l := there.(type) {
	case nil:
		if !make {
			return v, false, nil
		}
		l2, err := Portable(listFrom(mid...))
		return l2, true, a.wrap(err)
	case *value.List:
		return l.Splice(i, i+len(old), mid...), true, nil
	}
	return v, true, a.wrap(spliceStored(v.(Struct), i, old, mid))
}

func spliceStored(s Struct, i int, old, mid []any) error {
	n, err := s.Len()
	mid = slices.Clone(mid)
	for j := 0; j < len(mid) && err == nil; j++ {
		if j < len(old) {
			mid[j], err = detach(s, int64(i+j), mid[j])
		} else {
			mid[j], err = detachInserted(s, int64(i+j), mid[j])
		}
	}
	if err != nil {
		return err
	}
	more, behind := len(mid)-len(old), i+len(old)
	// put writes what an index has in the end.
	put := func(k int) error {
		var x any
		if k < i+len(mid) {
			if x = mid[k-i]; k < behind && same(old[k-i], x) {
				return nil
			}
		} else if x, _, err = s.Get(int64(k - more)); err != nil {
			return err
		} else if x, err = detach(s, int64(k), x); err != nil {
			return err
		}
		return keepAt(s, int64(k), x)
	}
	end := n + more
	if more == 0 {
		end = behind
	}
	if more > 0 { // what moves up is read before it is written over
		for k := n; k < end && err == nil; k++ {
			err = put(k)
		}
		for k := n - 1; k >= i && err == nil; k-- {
			err = put(k)
		}
		return err
	}
	for k := i; k < end && err == nil; k++ {
		err = put(k)
	}
	for k := n - 1; k >= n+more && err == nil; k-- {
		err = s.Delete(int64(k))
	}
	return err
}

// buildEdge makes Beginning and End: in a transform they visit an empty list, and splice in what
// comes of it.
func buildEdge(end bool) func(a at, n *Nav, next *chain) (*chain, error) {
	return func(a at, _ *Nav, next *chain) (*chain, error) {
		return &chain{
			sel: func(e *Env, v any) error { return next.sel(e, emptyLike(v)) },
			xf: func(e *Env, v any) (any, bool, error) {
				part, hit, err := next.xf(e, emptyLike(v))
				if err != nil || !hit || part == none {
					return v, false, err
				}
				if s, ok := v.(string); ok {
					more, ok := part.(string)
					switch {
					case !ok:
						return nil, false, a.errf("only a String can be added to a String, not %s", value.Describe(part))
					case end:
						return s + more, true, nil
					}
					return more + s, true, nil
				}
				at, err := lengthOfList(a, v)
				if err != nil {
					return nil, false, err
				}
				if !end {
					at = 0
				}
				more, err := partElems(a, listPart, part)
				if err != nil {
					return nil, false, err
				}
				return splice(a, v, at, nil, more, part != nil)
			},
		}, nil
	}
}

func emptyLike(v any) any {
	if _, ok := v.(string); ok {
		return ""
	}
	return value.EmptyList
}

// buildFiltered visits one list of the elements for which a path visits anything. What comes of
// it is dealt back to their places; where it runs out, they are removed.
func buildFiltered(a at, n *Nav, next *chain) (*chain, error) {
	picked := []Nav{{Name: "All"}, {Name: "Selected", Paths: n.Paths}}
	ch, err := buildSubselect(a, &Nav{Name: n.Name, Paths: [][]Nav{picked}}, next)
	if err != nil {
		return nil, err
	}
	return filter(ch, func(_ *Env, v any) (bool, error) {
		if v != nil && !isStored(v) && !isColl(v) {
			return false, a.misfit(v, anyColl)
		}
		return true, nil
	}), nil
}

// buildContinuousSubseqs visits, as lists, the longest runs of elements for which a function is
// true. What comes of each takes its place.
func buildContinuousSubseqs(a at, n *Nav, next *chain) (*chain, error) {
	call := caller(a, n)
	// runs returns the elements, and the bounds of the runs.
	runs := func(e *Env, v any) (vs []any, bounds [][2]int, err error) {
		if vs, err = listOf(a, v); err != nil {
			return nil, nil, err
		}
		in := false
		for i, x := range vs {
			r, err := call(e, x)
			if err != nil {
				return nil, nil, err
			}
			switch ok := value.Truthy(r); {
			case ok && in:
				bounds[len(bounds)-1][1] = i + 1
			case ok:
				bounds = append(bounds, [2]int{i, i + 1})
			}
			in = value.Truthy(r)
		}
		return vs, bounds, nil
	}
	return &chain{
		sel: func(e *Env, v any) error {
			vs, bounds, err := runs(e, v)
			for _, b := range bounds {
				if err == nil {
					err = next.sel(e, listFrom(vs[b[0]:b[1]]...))
				}
			}
			return err
		},
		xf: func(e *Env, v any) (any, bool, error) {
			vs, bounds, err := runs(e, v)
			if err != nil {
				return nil, false, err
			}
			var out []any
			done, hits := 0, false
			for _, b := range bounds {
				part, hit, err := next.xf(e, listFrom(vs[b[0]:b[1]]...))
				if err != nil {
					return nil, false, err
				}
				if !hit {
					continue
				}
				mid, err := partElems(a, listPart, part)
				if err != nil {
					return nil, false, err
				}
				out = append(append(out, vs[done:b[0]]...), mid...)
				done, hits = b[1], true
			}
			if !hits {
				return v, false, nil
			}
			nv, err := putList(a, v, vs, append(out, vs[done:]...))
			return nv, true, err
		},
	}, nil
}
