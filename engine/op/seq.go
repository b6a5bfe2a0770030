package op

import (
	"iter"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

func init() {
	add(nesting(
		looking(fn2("Nth", nth)),
		looking(fn1("First", func(a any) (any, error) {
			if s, ok := a.(path.Struct); ok {
				v, _, err := storedEnd(s, false)
				return v, err
			}
			v, _, err := elemAt("First", a, 0)
			return v, err
		})),
		fn1("Second", func(a any) (any, error) {
			v, _, err := elemAt("Second", a, 1)
			return v, err
		}),
		looking(fn1("Last", last)),
		fn1("Next", func(a any) (any, error) { return tail("Next", a, true) }),
		fn1("Rest", func(a any) (any, error) { return tail("Rest", a, false) }),
		fn1("Seq", func(a any) (any, error) {
			es, err := Elems("Seq", a)
			if err != nil || len(es) == 0 {
				return nil, err
			}
			return value.NewList(es...), nil
		}),
		fnN("Concat", 0, -1, concat),
		fn1("Reverse", func(a any) (any, error) {
			es, err := Elems("Reverse", a)
			out := slices.Clone(es)
			slices.Reverse(out)
			return value.NewList(out...), err
		}),
		fn2("Take", func(a, n any) (any, error) {
			return part("Take", a, n, func(n, size int) (int, int) { return 0, min(n, size) })
		}),
		fn2("TakeLast", func(a, n any) (any, error) {
			return part("TakeLast", a, n, func(n, size int) (int, int) { return size - min(n, size), size })
		}),
		fn2("Drop", func(a, n any) (any, error) {
			return part("Drop", a, n, func(n, size int) (int, int) { return min(n, size), size })
		}),
		fn2("DropLast", func(a, n any) (any, error) {
			return part("DropLast", a, n, func(n, size int) (int, int) { return 0, size - min(n, size) })
		}),
		fnN("Slice", 2, 3, slice),
		fn2("IndexOf", indexOf),
	)...)
}

// all iterates over the elements of a collection, as Elems lists them.
func all(name string, a any) (iter.Seq[any], error) { return atLeast(name, a, math.MaxInt) }

// atLeast is all for a caller that needs only the first n elements: of a stored structure, it reads no more.
func atLeast(name string, a any, n int) (iter.Seq[any], error) {
	switch c := a.(type) {
	case nil:
		return func(func(any) bool) {}, nil
	case *value.List:
		return c.All(), nil
	case *value.Set:
		return c.All(), nil
	case *value.Map:
		return func(yield func(any) bool) {
			for k, v := range c.All() {
				if !yield(value.NewList(k, v)) {
					return
				}
			}
		}, nil
	case *value.Record:
		return func(yield func(any) bool) {
			for i, f := range value.TypeOf(c).Fields {
				if !yield(value.NewList(f, c.At(i))) {
					return
				}
			}
		}, nil
	case string:
		return func(yield func(any) bool) {
			for _, r := range c {
				if !yield(string(r)) {
					return
				}
			}
		}, nil
	case path.Struct:
		es, err := storedElems(c, n)
		return slices.Values(es), err
	}
	return nil, misfit(name, anyColl, a)
}

// Elems returns the elements of a collection in order: of a map or record pairs [key value],
// of a string its characters, of nil none. The slice must not be written to.
func Elems(name string, a any) ([]any, error) {
	if l, ok := a.(*value.List); ok {
		return value.ElemsOf(l), nil
	}
	seq, err := all(name, a)
	if err != nil || a == nil {
		return nil, err
	}
	n, _ := count(name, a)
	return slices.AppendSeq(make([]any, 0, n), seq), nil
}

// FirstElems returns up to n of the elements that Elems returns.
func FirstElems(name string, a any, n int) ([]any, error) {
	if l, ok := a.(*value.List); ok {
		return value.ElemsOf(l.Slice(0, min(n, l.Len()))), nil
	}
	seq, err := atLeast(name, a, n)
	if err != nil {
		return nil, err
	}
	out := make([]any, 0, n)
	for e := range seq {
		if len(out) == n {
			break
		}
		out = append(out, e)
	}
	return out, nil
}

// listOrSet returns the elements of a List or Set.
func listOrSet(name string, a any) ([]any, error) {
	switch kindOf(a) {
	case value.KindNil, value.KindList, value.KindSet:
		return Elems(name, a)
	}
	return nil, misfit(name, "a List or Set, or nil", a)
}

// elemAt returns element i, which is not negative; ok is false when there is none.
func elemAt(name string, a any, i int) (v any, ok bool, err error) {
	if l, isList := a.(*value.List); isList {
		if i >= l.Len() {
			return nil, false, nil
		}
		return l.At(i), true, nil
	}
	return walkTo(name, a, i)
}

// walkTo is elemAt for what has to be gone through. It stands alone because what its loop changes
// lives on the heap.
func walkTo(name string, a any, i int) (v any, ok bool, err error) {
	seq, err := atLeast(name, a, i+1)
	if err != nil {
		return nil, false, err
	}
	for e := range seq {
		if i == 0 {
			return e, true, nil
		}
		i--
	}
	return nil, false, nil
}

func nth(a, i any) (any, error) {
	n, err := long("Nth", "a Long as the index", i)
	if err != nil || a == nil {
		return nil, err
	}
	size, err := count("Nth", a)
	if err != nil {
		return nil, misfit("Nth", anyColl, a)
	}
	if n < 0 || n >= size {
		return nil, outOfRange("Nth", i, int(size))
	}
	if s, ok := a.(path.Struct); ok {
		if s.Shape() != path.ShapeList {
			return nil, errcode.WrongType.About("ops.Nth").Errorf(
				"ops.Nth cannot index this PState structure, because it is not a List: navigate to its " +
					"elements with All or a range in the path")
		}
		v, _, err := storedGet(s, n)
		return v, err
	}
	v, _, err := elemAt("Nth", a, int(n))
	return v, err
}

func last(a any) (any, error) {
	switch c := a.(type) {
	case path.Struct:
		v, _, err := storedEnd(c, true)
		return v, err
	case *value.List:
		if c.Len() > 0 {
			return c.At(c.Len() - 1), nil
		}
		return nil, nil
	case *value.Set:
		for e := range c.Backward() {
			return e, nil
		}
		return nil, nil
	case *value.Map:
		for k, v := range c.Backward() {
			return value.NewList(k, v), nil
		}
		return nil, nil
	}
	es, err := Elems("Last", a)
	if err != nil || len(es) == 0 {
		return nil, err
	}
	return es[len(es)-1], nil
}

// tail returns all but the first element; empty, it is nil or an empty list.
func tail(name string, a any, nilWhenEmpty bool) (any, error) {
	l, ok := a.(*value.List)
	if !ok {
		es, err := Elems(name, a)
		if err != nil {
			return nil, err
		}
		l = value.NewList(es...)
	}
	switch {
	case l.Len() > 1:
		return l.Slice(1, l.Len()), nil
	case nilWhenEmpty:
		return nil, nil
	}
	return value.EmptyList, nil
}

// concat puts what is before and behind the longest list to it: little and a long list cost little.
func concat(as []any) (any, error) {
	longest, at := value.EmptyList, -1
	for i, a := range as {
		if l, ok := a.(*value.List); ok && l.Len() > longest.Len() {
			longest, at = l, i
		}
	}
	var before, behind []any
	for i, a := range as {
		if i == at {
			continue
		}
		es, err := Elems("Concat", a)
		switch {
		case err != nil:
			return nil, err
		case i < at:
			before = append(before, es...)
		default:
			behind = append(behind, es...)
		}
	}
	n := longest.Len()
	return longest.Splice(n, n, behind...).Splice(0, 0, before...), nil
}

// part returns the elements between two bounds that follow from a number and the size.
func part(name string, a, n any, bounds func(n, size int) (from, to int)) (any, error) {
	want, err := amount(name, n)
	if err != nil {
		return nil, err
	}
	size, err := sizeOf(name, a)
	if err != nil {
		return nil, err
	}
	from, to := bounds(int(min(want, int64(size))), size)
	return between(name, a, from, to)
}

// sizeOf is the number of elements that between counts.
func sizeOf(name string, a any) (int, error) {
	if _, isBytes := a.([]byte); isBytes {
		return 0, misfit(name, anyColl, a)
	}
	n, err := count(name, a)
	if err != nil {
		return 0, misfit(name, anyColl, a)
	}
	return int(n), nil
}

// between returns the elements from ≤ i < to, which are there: of a string a string, else a list.
func between(name string, a any, from, to int) (any, error) {
	switch c := a.(type) {
	case *value.List:
		return c.Slice(from, to), nil
	case string:
		head := byteIndex(c, from)
		return c[head : head+byteIndex(c[head:], to-from)], nil
	}
	seq, err := atLeast(name, a, to)
	if err != nil {
		return nil, err
	}
	out := make([]any, 0, to-from)
	i := 0
	for e := range seq {
		if i >= to {
			break
		}
		if i >= from {
			out = append(out, e)
		}
		i++
	}
	return value.NewList(out...), nil
}

// byteIndex returns where in s the n-th character begins.
func byteIndex(s string, n int) int {
	for i := range s {
		if n == 0 {
			return i
		}
		n--
	}
	return len(s)
}

func slice(as []any) (any, error) {
	size, err := sizeOf("Slice", as[0])
	if err != nil {
		return nil, err
	}
	from, err := long("Slice", "Longs as bounds", as[1])
	to := int64(size)
	if err == nil && len(as) == 3 {
		to, err = long("Slice", "Longs as bounds", as[2])
	}
	switch {
	case err != nil:
		return nil, err
	case from < 0 || to < from || to > int64(size):
		return nil, errcode.OutOfRange.Errorf("ops.Slice: the slice from %d to %d is out of range: %s", from, to,
			thereAre(size))
	}
	return between("Slice", as[0], int(from), int(to))
}

// indexOf returns where an element, or a part of a string, is first; nil when it is nowhere.
func indexOf(a, v any) (any, error) {
	switch c := a.(type) {
	case nil:
		return nil, nil
	case *value.List:
		i := int64(0)
		for e := range c.All() {
			if value.Equivalent(e, v) {
				return i, nil
			}
			i++
		}
		return nil, nil
	case string:
		s, ok := v.(string)
		if !ok {
			return nil, misfit("IndexOf", "a String when searching in a String", v)
		}
		i := strings.Index(c, s)
		if i < 0 {
			return nil, nil
		}
		return int64(utf8.RuneCountInString(c[:i])), nil
	}
	return nil, misfit("IndexOf", "a List, String or nil", a)
}
