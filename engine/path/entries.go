package path

import "github.com/ramaworkshop/ramaworkshop/engine/value"

const mapLike = "a Map, a record or nil"

func buildMapVals(a at, _ *Nav, next *chain) (*chain, error) {
	return &chain{
		sel: func(e *Env, v any) error {
			if m, ok := v.(*value.Map); ok {
				for _, x := range m.All() {
					if err := next.sel(e, x); err != nil {
						return err
					}
				}
				return nil
			}
			if v != nil && !isMap(v) {
				return a.misfit(v, mapLike)
			}
			return each(a, v, false, mapLike, func(_, x any) (bool, error) {
				return true, next.sel(e, x)
			})
		},
		xf: func(e *Env, v any) (any, bool, error) {
			switch c := v.(type) {
			case nil:
				return nil, false, nil
			case *value.Map:
				return mapVals(e, c, next)
			case Struct:
				if isMap(v) {
					return structVals(a, e, c, next)
				}
			case *value.Record:
				var out any = c
				hits := false
				for i, f := range value.TypeOf(c).Fields {
					nx, hit, err := next.xf(e, c.At(i))
					if err == nil && hit {
						hits = true
						out, err = putChild(a, out, f, true, nx)
					}
					if err != nil {
						return nil, false, err
					}
				}
				return out, hits, nil
			}
			return nil, false, a.misfit(v, mapLike)
		},
	}, nil
}

func mapVals(e *Env, m *value.Map, next *chain) (any, bool, error) {
	out, hits, changed := make([]value.Entry, 0, m.Len()), false, false
	for k, x := range m.All() {
		nx, hit, err := next.xf(e, x)
		if err != nil {
			return nil, false, err
		}
		if !hit {
			nx = x
		}
		hits, changed = hits || hit, changed || hit && !same(x, nx)
		if nx != none {
			out = append(out, value.Entry{K: k, V: nx})
		}
	}
	if !changed {
		return m, hits, nil
	}
	return value.NewMap(out...), true, nil
}

func structVals(a at, e *Env, s Struct, next *chain) (any, bool, error) {
	kvs, err := collect(a, s)
	if err != nil {
		return nil, false, err
	}
	hits := false
	for _, kv := range kvs {
		nx, hit, err := next.xf(e, kv.V)
		if err != nil {
			return nil, false, err
		}
		if !hit || same(kv.V, nx) {
			hits = hits || hit
			continue
		}
		hits = true
		if err := putIn(a, s, kv.K, nx); err != nil {
			return nil, false, err
		}
	}
	return s, hits, nil
}

func buildMapKeys(a at, _ *Nav, next *chain) (*chain, error) {
	return &chain{
		sel: func(e *Env, v any) error {
			if v != nil && !isMap(v) {
				return a.misfit(v, mapLike)
			}
			return each(a, v, false, mapLike, func(k, _ any) (bool, error) {
				return true, next.sel(e, k)
			})
		},
		xf: func(e *Env, v any) (any, bool, error) {
			var kvs []value.Entry
			switch c := v.(type) {
			case nil:
				return nil, false, nil
			case *value.Map:
				for k, x := range c.All() {
					kvs = append(kvs, value.Entry{K: k, V: x})
				}
				out, hits, err := renamed(e, kvs, next)
				if err != nil || !hits {
					return v, false, err
				}
				return value.NewMap(out...), true, nil
			case Struct:
				if isMap(v) {
					return renameStored(a, e, c, next)
				}
			}
			return nil, false, a.misfit(v, "a Map or nil in a transform")
		},
	}, nil
}

// renamed runs the keys of entries through the rest of the path.
func renamed(e *Env, kvs []value.Entry, next *chain) (out []value.Entry, hits bool, err error) {
	for _, kv := range kvs {
		nk, hit, err := next.xf(e, kv.K)
		if err != nil {
			return nil, false, err
		}
		if hit {
			hits = true
			kv.K = nk
		}
		if kv.K != none {
			out = append(out, kv)
		}
	}
	return out, hits, nil
}

func renameStored(a at, e *Env, s Struct, next *chain) (any, bool, error) {
	was, err := collect(a, s)
	if err != nil {
		return nil, false, err
	}
	now, hits := make([]*value.Entry, len(was)), false
	for i, kv := range was {
		nk, hit, err := next.xf(e, kv.K)
		if err != nil {
			return nil, false, err
		}
		if hits = hits || hit; hit && nk == none {
			continue
		}
		if hit {
			kv.K = nk
		}
		now[i] = &kv
	}
	if !hits {
		return s, false, nil
	}
	return s, true, a.wrap(putEntries(s, was, now))
}

// putEntries puts new entries, or nil, in the place of those that a stored map has. Of equal keys the last
// wins, as in a new map.
func putEntries(s Struct, was []value.Entry, now []*value.Entry) error {
	var es []value.Entry
	for i, kv := range now {
		if kv == nil {
			continue
		}
		es = append(es, value.Entry{K: kv.K, V: i})
	}
	from := value.NewMap(es...) // the entry for each key
	var writes []value.Entry
	for k, i := range from.All() {
		old, kv := was[i.(int)], now[i.(int)]
		if value.Equal(k, old.K) && same(old.V, kv.V) {
			continue
		}
		v, err := detach(s, k, kv.V)
		if err != nil {
			return err
		}
		writes = append(writes, value.Entry{K: k, V: v})
	}
	for _, kv := range was {
		if !from.Has(kv.K) {
			if err := s.Delete(kv.K); err != nil {
				return err
			}
		}
	}
	for _, kv := range writes {
		if err := keepAt(s, kv.K, kv.V); err != nil {
			return err
		}
	}
	return nil
}

// allEntries changes the entries of a stored map: they are read first, then written.
func allEntries(a at, e *Env, s Struct, next *chain) (any, bool, error) {
	was, err := collect(a, s)
	if err != nil {
		return nil, false, err
	}
	now, hits := make([]*value.Entry, len(was)), false
	for i, kv := range was {
		np, hit, err := next.xf(e, pair(kv.K, kv.V))
		if err != nil {
			return nil, false, err
		}
		keep := true
		if hit {
			hits = true
			if vs, ok := elemsIn(np); ok {
				np = value.NewList(vs...)
			}
			if kv.K, kv.V, keep, err = entryOf(a, np); err != nil {
				return nil, false, err
			}
		}
		if keep {
			now[i] = &kv
		}
	}
	if !hits {
		return s, false, nil
	}
	return s, true, a.wrap(putEntries(s, was, now))
}
