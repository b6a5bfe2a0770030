package path

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

func buildKey(a at, n *Nav, next *chain) (*chain, error) {
	for i := len(n.Args) - 1; i >= 0; i-- {
		next = keyChain(a, argOf(n.Args[i]), next)
	}
	return next, nil
}

// keyChain visits the value at a key, nil when there is none.
func keyChain(a at, key arg, next *chain) *chain {
	ch := &chain{
		sel: func(e *Env, v any) error {
			c, err := asked(a, e, v, key.of(e))
			if err != nil {
				return err
			}
			return next.sel(e, c)
		},
		xf: func(e *Env, v any) (any, bool, error) {
			k := key.of(e)
			if s, ok := inPlace(v); ok && next.put != nil {
				nc := next.put(e)
				if err := e.checkNewValue(nc); err != nil {
					return s, true, a.err(err)
				}
				return s, true, putIn(a, s, k, nc)
			}
			c, ok, err := child(a, v, k)
			if err != nil {
				return nil, false, err
			}
			if r, isRecord := v.(*value.Record); isRecord && !ok {
				c = addedField(a, r, k)
			}
			nc, hit, err := next.xf(e, c)
			if err != nil || !hit || !ok && nc == none {
				return v, false, err
			}
			if ok && same(c, nc) {
				return v, true, nil
			}
			nv, err := putChild(a, v, k, ok, nc)
			return nv, true, err
		},
	}
	if next.get != nil {
		ch.get = func(e *Env, v any) (any, error) {
			c, err := asked(a, e, v, key.of(e))
			if err != nil {
				return nil, err
			}
			return next.get(e, c)
		}
	}
	return ch
}

// addedField returns what a transform finds in a field that was added to a record's struct later. A path that only
// leads to its write, such as Key("n"), Term(ops.Inc), starts from the zero value. Others, such as one with NilToVal,
// see nil, as a select does.
func addedField(a at, r *value.Record, k any) any {
	for _, n := range a.path[a.i:] {
		if n.Name != "Key" && n.Name != "Term" && n.Name != "TermVal" {
			return nil
		}
	}
	field, _ := k.(string)
	r, _ = value.WithField(r, field)
	return r.Get(field)
}

// inPlace returns what is written without a look at what is there. Of a draft it has to be known whether
// anything was: it may be put where something else is.
func inPlace(v any) (Struct, bool) {
	s, ok := v.(Struct)
	if _, isDraft := v.(*draft); isDraft {
		return nil, false
	}
	return s, ok
}

func buildMust(a at, n *Nav, next *chain) (*chain, error) {
	for i := len(n.Args) - 1; i >= 0; i-- {
		next = mustChain(a, argOf(n.Args[i]), next)
	}
	return next, nil
}

// mustChain visits the value at a key when the key is there.
func mustChain(a at, key arg, next *chain) *chain {
	return &chain{
		sel: func(e *Env, v any) error {
			c, ok, err := known(a, v, key.of(e))
			if err != nil || !ok {
				return err
			}
			return next.sel(e, c)
		},
		xf: func(e *Env, v any) (any, bool, error) {
			k := key.of(e)
			c, ok, err := known(a, v, k)
			if err != nil || !ok {
				return v, false, err
			}
			nc, hit, err := next.xf(e, c)
			if err != nil || !hit || same(c, nc) {
				return v, hit, err
			}
			nv, err := putChild(a, v, k, true, nc)
			return nv, true, err
		},
	}
}

const keyed = "a Map, a List (with an index), a record or nil"

const keyedNotSet = keyed + " (for a Set, use SetElem, or NoneElem to add an element)"

// asked is child for a select: of a record, it tells of a key that its type cannot have.
func asked(a at, e *Env, v, k any) (any, error) {
	if value.OnLookup.Load() != nil {
		if _, ok := k.(string); ok && slices.Contains(a.path[a.i].Args, k) {
			value.NoteLookup(e.At, v, k)
		}
	}
	if r, ok := v.(*value.Record); ok {
		if f, ok := k.(string); ok {
			return value.Asked(r, e.At, f), nil
		}
	}
	c, _, err := selectedChild(a, v, k)
	return c, err
}

// selectedChild is like child, but also finds an element in a set, as Clojure's get does.
func selectedChild(a at, v, k any) (any, bool, error) {
	switch c := v.(type) {
	case *value.Set:
		if elem := value.Match(c, k); c.Has(elem) {
			return elem, true, nil
		}
		return nil, false, nil
	case Struct:
		if c.Shape() != ShapeSet {
			break
		}
		if ok, err := c.Has(k); err != nil || !ok {
			return nil, false, a.wrap(err)
		}
		return k, true, nil
	}
	return child(a, v, k)
}

// child returns what is at k in v, and whether it is there.
func child(a at, v, k any) (any, bool, error) {
	switch c := v.(type) {
	case nil:
		return nil, false, nil
	case *value.Map:
		e, ok := c.Get(value.Match(c, k))
		return e, ok, nil
	case *value.List:
		i, ok := k.(int64)
		if !ok || i < 0 || i >= int64(c.Len()) {
			return nil, false, nil
		}
		return c.At(int(i)), true, nil
	case *value.Record:
		if f, ok := k.(string); ok {
			e, ok := c.Field(f)
			return e, ok, nil
		}
		return nil, false, nil
	case Struct:
		if c.Shape() != ShapeSet {
			e, ok, err := c.Get(k)
			return e, ok, a.wrap(err)
		}
		if there, err := c.Present(); err != nil || !there {
			return nil, false, a.wrap(err)
		}
		return nil, false, a.misfit(v, keyedNotSet)
	case *value.Set:
		return nil, false, a.misfit(v, keyedNotSet)
	}
	return nil, false, a.misfit(v, keyed)
}

// known is child for who has to know whether k is there, of a structure, too.
func known(a at, v, k any) (any, bool, error) {
	if s, ok := v.(Struct); ok && s.Shape() != ShapeSet {
		c, ok, err := elemAt(s, k)
		return c, ok, a.wrap(err)
	}
	return child(a, v, k)
}

func (a at) wrap(err error) error {
	if err == nil || err == errStop {
		return err
	}
	return a.err(err)
}

// putChild returns v with nc at k, or without k when nc is none; had says whether k was there.
func putChild(a at, v, k any, had bool, nc any) (any, error) {
	switch c := v.(type) {
	case nil:
		if nc == none {
			return nil, nil
		}
		return value.MapOf(k, nc), nil
	case *value.Map:
		if nc == none {
			return c.Delete(value.Match(c, k)), nil
		}
		return c.Set(value.Match(c, k), nc), nil
	case *value.List:
		return putElem(a, c, k, had, nc)
	case *value.Record:
		return putField(a, c, k, nc)
	case Struct:
		return c, putIn(a, c, k, nc)
	}
	return nil, a.misfit(v, keyed)
}

func putIn(a at, s Struct, k, nc any) error {
	if s.Shape() == ShapeSet {
		if there, err := s.Present(); err != nil || !there && nc == none {
			return a.wrap(err)
		}
		return a.misfit(s, keyedNotSet)
	}
	if nc == none {
		return a.wrap(s.Delete(k))
	}
	return a.wrap(keepAt(s, k, nc))
}

// putElem writes element k of a list: in range it replaces or removes, at the length it
// appends.
func putElem(a at, l *value.List, k any, had bool, nc any) (any, error) {
	i, ok := k.(int64)
	if !ok {
		return nil, a.errf("writing to a List requires a Long index, not %s", value.Brief(k))
	}
	switch {
	case had && nc == none:
		return l.Splice(int(i), int(i)+1), nil
	case had:
		return l.Set(int(i), nc), nil
	case nc == none:
		return l, nil
	case i == int64(l.Len()):
		return l.Append(nc), nil
	}
	return nil, a.err(errcode.OutOfRange.Errorf("index %d is out of range for a List of length %d", i, l.Len()))
}

func putField(a at, r *value.Record, k, nc any) (any, error) {
	f, _ := k.(string)
	r, i := value.WithField(r, f)
	if i < 0 {
		return nil, a.errf("%s has no field %s", r.TypeName(), value.Brief(k))
	}
	if nc == none {
		return r.Map().Delete(f), nil
	}
	return r.SetAt(i, nc), nil
}

func buildMapKey(a at, n *Nav, next *chain) (*chain, error) {
	key := argOf(n.Args[0])
	return &chain{
		sel: func(e *Env, v any) error {
			k := key.of(e)
			_, ok, err := known(a, v, k)
			if err != nil || !ok {
				return err
			}
			return next.sel(e, k)
		},
		xf: func(e *Env, v any) (any, bool, error) {
			k := key.of(e)
			c, ok, err := known(a, v, k)
			if err != nil || !ok {
				return v, false, err
			}
			nk, hit, err := next.xf(e, k)
			if err != nil || !hit || same(k, nk) {
				return v, hit, err
			}
			if nk == none {
				v, err = putChild(a, v, k, true, none)
				return v, true, err
			}
			if value.Equal(k, nk) {
				return v, true, nil
			}
			if c, err = nilIfAbsent(c); err != nil {
				return v, false, a.err(err)
			}
			if v, err = putChild(a, v, k, true, none); err != nil {
				return v, true, err
			}
			_, had, err := known(a, v, nk)
			if err == nil {
				v, err = putChild(a, v, nk, had, c)
			}
			return v, true, err
		},
	}, nil
}

func buildSetElem(a at, n *Nav, next *chain) (*chain, error) {
	elem := argOf(n.Args[0])
	return &chain{
		sel: func(e *Env, v any) error {
			el := elem.of(e)
			ok, err := hasElem(a, v, el)
			if err != nil || !ok {
				return err
			}
			return next.sel(e, el)
		},
		xf: func(e *Env, v any) (any, bool, error) {
			el := elem.of(e)
			if s, ok := inPlace(v); ok && s.Shape() == ShapeSet && next.put != nil &&
				next.put(e) == none {
				return s, true, a.wrap(s.Delete(el))
			}
			ok, err := hasElem(a, v, el)
			if err != nil || !ok {
				return v, false, err
			}
			ne, hit, err := next.xf(e, el)
			if err != nil || !hit || same(el, ne) {
				return v, hit, err
			}
			if s, ok := v.(Struct); ok {
				if err := s.Delete(el); err != nil || ne == none {
					return s, true, a.wrap(err)
				}
				return s, true, a.wrap(s.Put(ne, nil))
			}
			s := v.(*value.Set)
			s = s.Delete(value.Match(s, el))
			if ne != none {
				s = s.Add(value.Match(s, ne))
			}
			return s, true, nil
		},
	}, nil
}

func hasElem(a at, v, el any) (bool, error) {
	switch c := v.(type) {
	case nil:
		return false, nil
	case *value.Set:
		return c.Has(value.Match(c, el)), nil
	case Struct:
		if c.Shape() == ShapeSet {
			ok, err := c.Has(el)
			return ok, a.wrap(err)
		}
	}
	return false, a.misfit(v, "a Set or nil")
}
