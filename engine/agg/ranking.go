package agg

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Part is a function that extracts the ID or the sort key from an element being ranked.
type Part func(e *path.Env, elem any) (any, error)

// Ranking defines how elements are ordered and how many are kept.
type Ranking struct {
	N int // number of elements to keep
	// ID returns an element's identity. If several elements have the same identity, only the best ranked one is kept.
	// If ID is nil, no element counts as a duplicate.
	ID Part
	// Sort returns an element's sort key. If Sort is nil, the Top aggregator uses each element as its own key, and the
	// Limit aggregator does not sort at all.
	Sort Part
	// Ascending puts the smallest key first. By default, the largest key is first.
	Ascending bool
}

// Top returns an aggregator that keeps the N best-ranked elements in a List.
//
// During aggregation, the List is unsorted, may contain duplicate IDs, and grows to at most 2N-1 elements. Finish sorts
// the List and prunes it to N elements. The result does not depend on the order of the rows.
func Top(r Ranking) *Agg {
	if r.Sort == nil {
		r.Sort = func(_ *path.Env, elem any) (any, error) { return elem, nil }
	}
	return r.agg("aggs.TopMonotonic", func(args []any) any { return args[0] })
}

// Limit returns an aggregator that keeps the first n rows, each as a List of values.
//
// If sorted is true, each input row starts with a sort key, which is left out of the result. Limit then keeps the n
// rows with the smallest keys, in ascending order. If reverse is also true, it keeps the largest, in descending order.
func Limit(n int, sorted, reverse bool) *Agg {
	r := Ranking{N: n, Ascending: !reverse}
	if sorted {
		r.Sort = func(_ *path.Env, row any) (any, error) { return row.(*value.List).At(0), nil }
	}
	a := r.agg("aggs.Limit", func(args []any) any { return value.NewList(slices.Clone(args)...) })
	a.Args, a.AtEnd = -1, true
	if finish := a.finish; sorted {
		a.finish = func(e *path.Env, acc any) (any, error) {
			l, err := finish(e, acc)
			if err != nil {
				return nil, err
			}
			rows := slices.Clone(value.ElemsOf(l.(*value.List)))
			for i, row := range rows {
				row := row.(*value.List)
				rows[i] = row.Slice(1, row.Len())
			}
			return value.NewList(rows...), nil
		}
	}
	return a
}

func (r Ranking) agg(name string, elem func(args []any) any) *Agg {
	append := collectionStep(name, "a List", value.EmptyList, func(l *value.List, elems []any) (any, error) {
		return l.Append(elems...), nil
	})
	add := func(e *path.Env, acc any, elems ...any) (any, error) {
		all, err := append(e, acc, elems)
		if l, ok := all.(*value.List); ok && l.Len() >= 2*r.N {
			return r.topN(e, l)
		}
		return all, err
	}
	return &Agg{
		Name: name, Args: 1, start: constant(value.EmptyList),
		step:    func(e *path.Env, acc any, args []any) (any, error) { return add(e, acc, elem(args)) },
		combine: func(e *path.Env, a, b any) (any, error) { return add(e, a, value.ElemsOf(b.(*value.List))...) },
		finish:  func(e *path.Env, acc any) (any, error) { return r.topN(e, acc.(*value.List)) },
	}
}

// topN sorts l and returns its first N elements, skipping elements with a duplicate ID.
func (r Ranking) topN(e *path.Env, l *value.List) (any, error) {
	elems, err := r.sorted(e, value.ElemsOf(l))
	if err != nil {
		return nil, err
	}
	out := make([]any, 0, min(r.N, len(elems)))
	seen := value.EmptySet
	for _, x := range elems {
		if r.ID != nil {
			id, err := r.ID(e, x)
			if err != nil {
				return nil, err
			}
			if seen.Has(value.Match(seen, id)) {
				continue
			}
			seen = seen.Add(id)
		}
		if len(out) < r.N {
			out = append(out, x)
		}
	}
	return value.NewList(out...), nil
}

// sorted returns the elements in ranking order. It breaks ties by comparing the elements themselves, so that the result
// does not depend on the order of arrival.
func (r Ranking) sorted(e *path.Env, elems []any) ([]any, error) {
	if r.Sort == nil {
		return elems, nil
	}
	keys, order := make([]any, len(elems)), make([]int, len(elems))
	for i, x := range elems {
		key, err := r.Sort(e, x)
		if err != nil {
			return nil, err
		}
		keys[i], order[i] = key, i
	}
	keys = value.Current(keys)
	var current []any // the elements in one version of each struct; only ties need them
	slices.SortFunc(order, func(i, j int) int {
		c := value.Compare(keys[i], keys[j])
		if !r.Ascending {
			c = -c
		}
		if c != 0 {
			return c
		}
		if current == nil {
			current = value.Current(elems)
		}
		if c = value.Compare(current[i], current[j]); c != 0 {
			return c
		}
		return value.Compare(elems[i], elems[j])
	})
	out := make([]any, len(elems))
	for i, from := range order {
		out[i] = elems[from]
	}
	return out, nil
}
