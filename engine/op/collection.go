package op

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

func init() {
	add(nesting(
		fnN("Tuple", 0, -1, func(as []any) (any, error) {
			if err := element("Tuple", as...); err != nil {
				return nil, err
			}
			return value.NewList(slices.Clone(as)...), nil
		}),
		looking(fn1("Count", func(a any) (any, error) { return anyErr(count("Count", a)) })),
		looking(fn1("IsEmpty", func(a any) (any, error) {
			if s, ok := a.(path.Struct); ok {
				if t, ok := s.(path.Tracker); ok && !t.TracksLen() {
					_, some, err := storedEnd(s, false)
					return !some, err
				}
			}
			n, err := count("IsEmpty", a)
			return n == 0, err
		})),
		looking(fn2("Contains", contains)),
		looking(with2(fnN("Get", 2, 3, func(as []any) (any, error) {
			v, ok, err := find("Get", as[0], as[1])
			if !ok && err == nil {
				v = as[2]
			}
			return v, err
		}), func(a, k any) (any, error) {
			v, _, err := find("Get", a, k)
			return v, err
		})),
		fnN("GetIn", 2, 3, getIn),
		fnN("Assoc", 3, 3, func(as []any) (any, error) { return assoc("Assoc", as[0], as[1], as[2]) }),
		fnN("AssocIn", 3, 3, func(as []any) (any, error) {
			keys, err := keyPath("AssocIn", as[1])
			if err == nil && len(keys) == 0 {
				err = fmt.Errorf("ops.AssocIn takes at least one key, but got an empty List")
			}
			if err != nil {
				return nil, err
			}
			return assocIn(as[0], keys, as[2])
		}),
		fn2("Dissoc", dissoc),
		fn2("SelectKeys", selectKeys),
		fn1("MapKeys", func(a any) (any, error) { return half("MapKeys", a, 0) }),
		fn1("MapVals", func(a any) (any, error) { return half("MapVals", a, 1) }),
		fnN("Merge", 0, -1, merge),
		with2(fnN("Conj", 1, -1, func(as []any) (any, error) {
			c := as[0]
			for _, x := range as[1:] {
				var err error
				if c, err = conj(c, x); err != nil {
					return nil, err
				}
			}
			return c, nil
		}), conj),
		converting(fn1("ToList", func(a any) (any, error) {
			if l, ok := a.(*value.List); ok {
				return l, nil
			}
			es, err := Elems("ToList", a)
			return value.NewList(es...), err
		})),
		fn1("ToMap", toMap),
		fn2("ZipMap", zipMap),
		fn1("Frequencies", frequencies),
	)...)
}

const (
	anyColl = "a List, Set, Map, record, String or nil"
	anyMap  = "a Map, record or nil"
)

// count also takes a stored structure, which knows its size.
func count(name string, a any) (int64, error) {
	switch c := a.(type) {
	case nil:
		return 0, nil
	case *value.List:
		return int64(c.Len()), nil
	case *value.Set:
		return int64(c.Len()), nil
	case *value.Map:
		return int64(c.Len()), nil
	case *value.Record:
		return int64(len(value.TypeOf(c).Fields)), nil
	case string:
		return int64(utf8.RuneCountInString(c)), nil
	case []byte:
		return int64(len(c)), nil
	case path.Struct:
		n, err := c.Len()
		return int64(n), err
	}
	return 0, misfit(name, "a List, Set, Map, record, String, Bytes or nil", a)
}

// contains asks for a key of a map or record, an element of a set or list, a part of a string.
func contains(c, v any) (any, error) {
	switch x := c.(type) {
	case nil:
		return false, nil
	case *value.Set:
		return x.Has(value.Match(x, v)), nil
	case *value.Map:
		return x.Has(value.Match(x, v)), nil
	case *value.Record:
		f, _ := v.(string)
		return value.TypeOf(x).Index(f) >= 0, nil
	case *value.List:
		for e := range x.All() {
			if value.Equivalent(e, v) {
				return true, nil
			}
		}
		return false, nil
	case string:
		part, ok := v.(string)
		if !ok && isCollection(v) {
			return nil, swappedContains(c, v)
		} else if !ok {
			return nil, misfit("Contains", "a String when searching in a String", v)
		}
		return strings.Contains(x, part), nil
	case path.Struct:
		return anyErr(storedHas(x, v))
	}
	if isCollection(v) {
		return nil, swappedContains(c, v)
	}
	return nil, misfit("Contains", anyColl, c)
}

func isCollection(v any) bool {
	switch v.(type) {
	case *value.List, *value.Set, *value.Map, value.Reference, path.Struct:
		return true
	}
	return false
}

func swappedContains(first, second any) error {
	return errcode.WrongType.About("ops.Contains").Found(first).Errorf("ops.Contains takes the collection first, but got "+
		"%s and then %s; swap the arguments", shown(first), shown(second))
}

// find returns what a collection holds at a key; of a set the element itself.
func find(name string, a, k any) (v any, ok bool, err error) {
	switch c := a.(type) {
	case nil:
		return nil, false, nil
	case *value.Map:
		v, ok = c.Get(value.Match(c, k))
		return v, ok, nil
	case *value.Record:
		f, _ := k.(string)
		v, ok = c.Field(f)
		return v, ok, nil
	case *value.List:
		if i, isLong := k.(int64); isLong && i >= 0 && i < int64(c.Len()) {
			return c.At(int(i)), true, nil
		}
		return nil, false, nil
	case *value.Set:
		if c.Has(value.Match(c, k)) {
			return k, true, nil
		}
		return nil, false, nil
	case path.Struct:
		v, ok, err := storedGet(c, k)
		if !ok {
			v = nil
		}
		return v, ok, err
	}
	return nil, false, misfit(name, "a Map, record, List, Set or nil", a)
}

// keyPath returns the keys that lead inwards.
func keyPath(name string, keys any) ([]any, error) {
	switch ks := keys.(type) {
	case nil:
		return nil, nil
	case *value.List:
		if ks.Len() > value.MaxDepth {
			return nil, fmt.Errorf("ops.%s takes at most %d keys, but got %d", name, value.MaxDepth, ks.Len())
		}
		return value.ElemsOf(ks), nil
	}
	return nil, misfit(name, "a List of keys", keys)
}

func getIn(as []any) (any, error) {
	keys, err := keyPath("GetIn", as[1])
	if err != nil {
		return nil, err
	}
	v, ok := as[0], true
	for _, k := range keys {
		if v, ok, err = find("GetIn", v, k); err != nil {
			return nil, err
		}
		if !ok {
			break
		}
	}
	if !ok && len(as) == 3 {
		return as[2], nil
	}
	return v, nil
}

func assoc(name string, c, k, v any) (any, error) {
	if err := element(name, k, v); err != nil {
		return nil, err
	}
	switch c := c.(type) {
	case nil:
		return value.MapOf(k, v), nil
	case *value.Map:
		return c.Set(value.Match(c, k), v), nil
	case *value.Record:
		f, _ := k.(string)
		c, i := value.WithField(c, f)
		if i < 0 {
			return nil, fmt.Errorf("ops.%s: %s has no field %s; its fields are %s",
				name, c.TypeName(), value.Brief(k), strings.Join(value.TypeOf(c).Fields, ", "))
		}
		return c.SetAt(i, v), nil
	case *value.List:
		switch i, err := long(name, "a Long as the index into a List", k); {
		case err != nil:
			return nil, err
		case i >= 0 && i < int64(c.Len()):
			return c.Set(int(i), v), nil
		case i == int64(c.Len()):
			return c.Append(v), nil
		}
		return nil, outOfRange(name, k, c.Len())
	}
	return nil, misfit(name, "a Map, record, List or nil", c)
}

func assocIn(c any, keys []any, v any) (any, error) {
	if len(keys) > 1 {
		inner, _, err := find("AssocIn", c, keys[0])
		if err != nil {
			return nil, err
		}
		if v, err = assocIn(inner, keys[1:], v); err != nil {
			return nil, err
		}
	}
	return assoc("AssocIn", c, keys[0], v)
}

func dissoc(c, k any) (any, error) {
	switch m := c.(type) {
	case nil:
		return nil, nil
	case *value.Map:
		return m.Delete(value.Match(m, k)), nil
	case *value.Record:
		return m.Map().Delete(k), nil
	}
	return nil, misfit("Dissoc", anyMap, c)
}

func selectKeys(c, keys any) (any, error) {
	if !mapLike(c) {
		return nil, misfit("SelectKeys", anyMap, c)
	}
	ks, err := listOrSet("SelectKeys", keys)
	if err != nil {
		return nil, err
	}
	es := make([]value.Entry, 0, len(ks))
	for _, k := range ks {
		v, ok, err := find("SelectKeys", c, k)
		if err != nil {
			return nil, err
		}
		if ok {
			es = append(es, value.Entry{K: k, V: v})
		}
	}
	return value.NewMap(es...), nil
}

// mapLike reports whether a is a map, plain or stored, a record or nil.
func mapLike(a any) bool {
	k := kindOf(a)
	return k == value.KindNil || k == value.KindMap || k == value.KindRecord
}

// half returns the keys or the values of a map or record.
func half(name string, a any, i int) (any, error) {
	if !mapLike(a) {
		return nil, misfit(name, anyMap, a)
	}
	es, err := Elems(name, a)
	out := make([]any, len(es))
	for j, e := range es {
		out[j] = e.(*value.List).At(i)
	}
	return value.NewList(out...), err
}

func merge(as []any) (any, error) {
	out := value.EmptyMap
	for _, a := range as {
		m, ok := a.(*value.Map)
		if r, isRecord := a.(*value.Record); isRecord {
			m, ok = r.Map(), true
		}
		switch {
		case a == nil:
		case !ok:
			return nil, misfit("Merge", "Maps, records or nil", a)
		case out.Len() < m.Len(): // what is in m wins
			for k, v := range out.All() {
				if !m.Has(value.Match(m, k)) {
					m = m.Set(k, v)
				}
			}
			out = m
		default:
			for k, v := range m.All() {
				out = out.Set(value.Match(out, k), v)
			}
		}
	}
	return out, nil
}

func conj(c, x any) (any, error) {
	if err := element("Conj", x); err != nil {
		return nil, err
	}
	switch s := c.(type) {
	case nil:
		return value.NewList(x), nil
	case *value.List:
		return s.Append(x), nil
	case *value.Set:
		return s.Add(value.Match(s, x)), nil
	case *value.Map:
		pair, ok := x.(*value.List)
		if !ok || pair.Len() != 2 {
			return nil, misfit("Conj", "a [key value] pair when adding to a Map", x)
		}
		return s.Set(value.Match(s, pair.At(0)), pair.At(1)), nil
	}
	return nil, misfit("Conj", "a List, Set, Map or nil", c)
}

func toMap(a any) (any, error) {
	switch c := a.(type) {
	case *value.Map:
		return c, nil
	case *value.Record:
		return c.Map(), nil
	}
	pairs, err := listOrSet("ToMap", a)
	if err != nil {
		return nil, misfit("ToMap", "a Map, a record, or a List or Set of [key value] pairs", a)
	}
	es := make([]value.Entry, len(pairs))
	for i, p := range pairs {
		pair, ok := p.(*value.List)
		if !ok || pair.Len() != 2 {
			return nil, misfit("ToMap", "[key value] pairs", p)
		}
		es[i] = value.Entry{K: pair.At(0), V: pair.At(1)}
	}
	return value.NewMap(es...), nil
}

func zipMap(keys, vals any) (any, error) {
	ks, err := Elems("ZipMap", keys)
	if err != nil {
		return nil, err
	}
	vs, err := Elems("ZipMap", vals)
	if err != nil {
		return nil, err
	}
	es := make([]value.Entry, min(len(ks), len(vs)))
	for i := range es {
		es[i] = value.Entry{K: ks[i], V: vs[i]}
	}
	return value.NewMap(es...), nil
}

func frequencies(a any) (any, error) {
	elems, err := Elems("Frequencies", a)
	if err != nil {
		return nil, err
	}
	sorted := slices.SortedFunc(slices.Values(value.Current(elems)), value.Compare)
	var es []value.Entry
	for i := 0; i < len(sorted); {
		n := i + 1
		for n < len(sorted) && value.Equal(sorted[i], sorted[n]) {
			n++
		}
		es = append(es, value.Entry{K: sorted[i], V: int64(n - i)})
		i = n
	}
	return value.NewMap(es...), nil
}
