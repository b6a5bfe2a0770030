package value

import (
	"iter"
	"slices"

	"github.com/benbjohnson/immutable"
)

// List is an immutable list. The nil *List is an empty list to read from.
//
// A list that was just built is one array; the first change of a large one turns it into a
// tree. Replacing and appending share structure; inserting and deleting inside copy.
type List struct {
	flat []any
	more *listMore // nil: flat holds the elements, and none of them is a collection
}

// listMore is what a list has besides an array of plain elements.
//
// No field and no method signature names the tree's type. If one did, the compiler would compile the tree's generic
// methods again for each package that uses values.
type listMore struct {
	tree   any  // see listTree
	levels int  // at most so many collections nest, this one included
	bytes  bool // see holdsBytes
}

// flatLists are the listMores of arrays, by levels.
var flatLists = func() (out [MaxDepth + 1]listMore) {
	for i := range out {
		out[i].levels = i
	}
	return out
}()

// flatList makes a list of an array, in which at most so many collections nest.
func flatList(es []any, levels int) *List {
	switch {
	case levels <= 1:
		return &List{flat: es}
	case levels < len(flatLists):
		return &List{es, &flatLists[levels]}
	}
	return &List{es, &listMore{levels: levels}}
}

func treeList(t *immutable.List[any], levels int) *List {
	return &List{more: &listMore{tree: t, levels: levels}}
}

func (l *List) holdsBytes() bool { return l != nil && l.more != nil && l.more.bytes }

// holding records that l, which was just created, holds Bytes if bytes is true.
func (l *List) holding(bytes bool) *List {
	if bytes {
		l.more = &listMore{listTree(l), l.levels(), true}
	}
	return l
}

// listTree returns the tree that holds the elements, nil when the array does.
func listTree(l *List) *immutable.List[any] {
	if l.more == nil {
		return nil
	}
	t, _ := l.more.tree.(*immutable.List[any])
	return t
}

func (l *List) levels() int {
	if l == nil || l.more == nil {
		return 1
	}
	return l.more.levels
}

// EmptyList is the list without elements.
var EmptyList = &List{}

// listFlatMax is up to how many elements a changed list stays one array.
const listFlatMax = 32

// NewList makes a list of elements, which it takes over.
func NewList(elems ...any) *List {
	return flatList(elems, levelsAround(1, elems)).holding(anyHoldsBytes(elems))
}

// Len returns the number of elements.
func (l *List) Len() int {
	switch {
	case l == nil:
		return 0
	case listTree(l) != nil:
		return listTree(l).Len()
	}
	return len(l.flat)
}

// At returns element i, which must be in range.
func (l *List) At(i int) any {
	if t := listTree(l); t != nil {
		return t.Get(i)
	}
	return l.flat[i]
}

// Set returns the list with v as element i, which must be in range.
func (l *List) Set(i int, v any) *List {
	levels, bytes := max(l.levels(), 1+levelsOf(v)), l.holdsBytes() || holdsBytes(v)
	if t := largeList(l); t != nil {
		return treeList(t.Set(i, v), levels).holding(bytes)
	}
	es := slices.Clone(l.flat)
	es[i] = v
	return flatList(es, levels).holding(bytes)
}

// Append returns the list with vs at its end.
func (l *List) Append(vs ...any) *List {
	switch {
	case l.Len() == 0:
		return NewList(slices.Clone(vs)...)
	case len(vs) == 0:
		return l
	}
	levels, bytes := levelsAround(l.levels(), vs), l.holdsBytes() || anyHoldsBytes(vs)
	if t := largeList(l); t != nil {
		for _, v := range vs {
			t = t.Append(v)
		}
		return treeList(t, levels).holding(bytes)
	}
	return flatList(slices.Concat(l.flat, vs), levels).holding(bytes)
}

// Prepend returns the list with v as its first element.
func (l *List) Prepend(v any) *List {
	if t := largeList(l); t != nil {
		return treeList(t.Prepend(v), max(l.levels(), 1+levelsOf(v))).holding(l.holdsBytes() || holdsBytes(v))
	}
	return l.Splice(0, 0, v)
}

// treeCost is how many elements are copied in the time in which a tree gets one more.
const treeCost = 16

// Splice returns the list with the elements from ≤ i < to replaced by vs. Near the beginning or the end of a
// large list it costs what is between; else it copies.
func (l *List) Splice(from, to int, vs ...any) *List {
	switch n := l.Len(); {
	case n <= listFlatMax:
	case (n-to+len(vs))*treeCost < n:
		return l.Slice(0, from).Append(vs...).Append(ElemsOf(l.Slice(to, n))...)
	case (from+len(vs))*treeCost < n:
		out, head := l.Slice(to, n), slices.Concat(ElemsOf(l.Slice(0, from)), vs)
		for _, v := range slices.Backward(head) {
			out = out.Prepend(v)
		}
		return out
	}
	es := ElemsOf(l)
	out := make([]any, 0, len(es)-(to-from)+len(vs))
	out = append(append(append(out, es[:from]...), vs...), es[to:]...)
	return flatList(out, levelsAround(l.levels(), vs)).holding(l.holdsBytes() || anyHoldsBytes(vs))
}

// Slice returns the elements from ≤ i < to as a list.
func (l *List) Slice(from, to int) *List {
	if l.Len() == 0 {
		return EmptyList
	}
	if t := listTree(l); t != nil {
		return treeList(t.Slice(from, to), l.levels()).holding(l.holdsBytes())
	}
	return flatList(l.flat[from:to:to], l.levels()).holding(l.holdsBytes())
}

// largeList returns the list as a tree when a change should share structure.
func largeList(l *List) *immutable.List[any] {
	switch {
	case l == nil:
		return nil
	case listTree(l) != nil:
		return listTree(l)
	case len(l.flat) <= listFlatMax:
		return nil
	}
	return immutable.NewList(l.flat...)
}

// Elems returns a copy of the elements. A program can call the methods of a List, so none of them returns the list's
// own array. The engine uses ElemsOf.
func (l *List) Elems() []any {
	if l != nil && listTree(l) == nil {
		return slices.Clone(l.flat)
	}
	return ElemsOf(l)
}

// ElemsOf returns all elements; the slice may be the list's own and must not be written to.
func ElemsOf(l *List) []any {
	switch {
	case l == nil:
		return nil
	case listTree(l) == nil:
		return l.flat
	}
	es := make([]any, 0, listTree(l).Len())
	for it := listTree(l).Iterator(); !it.Done(); {
		_, v := it.Next()
		es = append(es, v)
	}
	return es
}

// All iterates over the elements.
func (l *List) All() iter.Seq[any] {
	return func(yield func(any) bool) {
		if l == nil {
			return
		}
		if listTree(l) == nil {
			for _, v := range l.flat {
				if !yield(v) {
					return
				}
			}
			return
		}
		for it := listTree(l).Iterator(); !it.Done(); {
			if _, v := it.Next(); !yield(v) {
				return
			}
		}
	}
}

// String prints the list.
func (l *List) String() string { return String(l) }
