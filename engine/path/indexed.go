package path

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

const listLike = "a List or nil"

// listOf returns the elements of a list; nil is an empty one.
func listOf(a at, v any) ([]any, error) {
	if v == nil {
		return nil, nil
	}
	if l, ok := v.(*value.List); ok {
		return value.ElemsOf(l), nil
	}
	if !isStoredList(v) {
		return nil, a.misfit(v, listLike)
	}
	kvs, err := collect(a, v.(Struct))
	out := make([]any, len(kvs))
	for i, kv := range kvs {
		out[i] = kv.V
	}
	return out, err
}

// putList makes vs the elements of a list that had the elements old.
func putList(a at, v any, old, vs []any) (any, error) {
	s, ok := v.(Struct)
	if !ok {
		return value.NewList(vs...), nil
	}
	return v, a.wrap(putStoredList(s, old, vs))
}

func putStoredList(s Struct, old, vs []any) error {
	vs, err := detachElems(s, vs)
	if err != nil {
		return err
	}
	for i := len(old) - 1; i >= len(vs); i-- {
		if err := s.Delete(int64(i)); err != nil {
			return err
		}
	}
	for i, x := range vs {
		if i < len(old) && same(old[i], x) {
			continue
		}
		x, err := nilIfAbsent(x)
		if err == nil {
			err = keepAt(s, int64(i), x)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// buildIndexNav visits an index; another one in its place moves the element.
func buildIndexNav(a at, n *Nav, next *chain) (*chain, error) {
	arg := argOf(n.Args[0])
	find := func(e *Env, v any) (i, size int, ok bool, err error) {
		at, isLong := arg.of(e).(int64)
		if !isLong {
			return 0, 0, false, a.errf("an index must be a Long, not %s", value.Describe(arg.of(e)))
		}
		size, err = lengthOfList(a, v)
		return int(at), size, at >= 0 && at < int64(size), err
	}
	return &chain{
		sel: func(e *Env, v any) error {
			i, _, ok, err := find(e, v)
			if err != nil || !ok {
				return err
			}
			return next.sel(e, int64(i))
		},
		xf: func(e *Env, v any) (any, bool, error) {
			i, size, ok, err := find(e, v)
			if err != nil || !ok {
				return v, false, err
			}
			nv, hit, err := next.xf(e, int64(i))
			if err != nil || !hit {
				return v, hit, err
			}
			l, ok := nv.(int64)
			if !ok {
				return nil, false, a.errf("the new index must be a Long, not %s", describe(nv))
			}
			to := int(max(0, min(l, int64(size-1))))
			if to == i {
				return v, true, nil
			}
			// The elements between the two places move by one.
			from := min(i, to)
			old, err := slice(a, v, int64(from), int64(max(i, to)+1))
			if err != nil {
				return nil, false, err
			}
			vs := slices.Insert(slices.Delete(slices.Clone(old), i-from, i-from+1), to-from, old[i-from])
			return splice(a, v, from, old, vs, true)
		},
	}, nil
}

func describe(v any) string {
	if v == none {
		return "None"
	}
	if s, ok := v.(Struct); ok {
		return "a stored " + shapeNames[s.Shape()]
	}
	return value.Describe(v)
}

func buildIndexedVals(a at, n *Nav, next *chain) (*chain, error) {
	start := arg{int64(0), -1}
	if len(n.Args) == 1 {
		start = argOf(n.Args[0])
	}
	first := func(e *Env) (int, error) {
		i, ok := start.of(e).(int64)
		if !ok {
			return 0, a.errf("an index must be a Long, not %s", value.Describe(start.of(e)))
		}
		return int(i), nil
	}
	return &chain{
		sel: func(e *Env, v any) error {
			from, err := first(e)
			if err != nil {
				return err
			}
			vs, err := listOf(a, v)
			if err != nil {
				return err
			}
			for i, x := range vs {
				if err := next.sel(e, pair(int64(from+i), x)); err != nil {
					return err
				}
			}
			return nil
		},
		xf: func(e *Env, v any) (any, bool, error) {
			from, err := first(e)
			if err != nil {
				return nil, false, err
			}
			old, err := listOf(a, v)
			if err != nil {
				return nil, false, err
			}
			vs, hits, err := reindexed(a, e, old, from, next)
			if err != nil || !hits {
				return v, hits, err
			}
			out, err := putList(a, v, old, vs)
			return out, true, err
		},
	}, nil
}

// reindexed runs pairs of index and element through the rest of the path, each element in turn.
// The index that an element has counts the moves of those before it.
func reindexed(a at, e *Env, vs []any, from int, next *chain) (out []any, hits bool, err error) {
	type elem struct {
		x    any
		done bool // it was moved here
	}
	// What is before the element whose turn it is, and, from the end to the beginning, what is behind it: a move
	// costs as much as it is far.
	before, behind := make([]any, 0, len(vs)), make([]elem, len(vs))
	for i, x := range vs {
		behind[len(vs)-1-i].x = x
	}
	for len(behind) > 0 {
		cur := behind[len(behind)-1]
		behind = behind[:len(behind)-1]
		if cur.done {
			before = append(before, cur.x)
			continue
		}
		at := len(before)
		np, hit, err := next.xf(e, pair(int64(from+at), cur.x))
		if err != nil {
			return nil, false, err
		}
		hits = hits || hit
		switch {
		case !hit:
			before = append(before, cur.x)
			continue
		case np == none:
			continue
		}
		l, ok := elemsIn(np)
		if !ok || len(l) != 2 || value.KindOf(l[0]) != value.KindLong {
			return nil, false, a.errf("%s expects each result to be an [index element] pair, but found %s",
				a.path[a.i].Name, describe(np))
		}
		to := max(0, min(int(l[0].(int64))-from, at+len(behind)))
		if to <= at {
			before = slices.Insert(before, to, l[1])
		} else {
			behind = slices.Insert(behind, len(behind)-(to-at), elem{l[1], true})
		}
	}
	return before, hits, nil
}
