package helpers

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// These fields are stored for each set. An element's position is its sequence number in insertion order, starting at 1.
const (
	fieldElements  = "elements"  // position → element
	fieldPositions = "positions" // element's ID → position
	fieldLast      = "last"      // the last position that was assigned
	fieldEvicted   = "evicted"   // the last position that was evicted
)

// Adding to a full set normally evicts one element. But after a module update lowers the size limit, a set can be far
// too large. Each Add then evicts at most maxEvictions elements.
const maxEvictions = 100

// Sets stores one insertion-ordered set per key. Read the sets with Newest, Oldest, Has and Size.
type Sets struct {
	name  string
	id    any // the function that returns an element's ID
	limit int // the maximum size of a set, or 0 for no limit
}

// SetOptions make a set compare its elements by an ID, such as one field of a record. By default, a set compares whole
// elements.
type SetOptions struct {
	// ID returns the ID of an element. It is a Go function, a RamaFn or a function of package ops.
	ID any
	// IDClass is the schema of an element's ID, such as String.
	IDClass Schema
}

// DeclareOrderedSets declares a PState that maps each key to an ordered set. The arguments key and element are schemas,
// such as String.
func DeclareOrderedSets(name string, t Topology, key, element Schema, options ...SetOptions) *Sets {
	return declareSets(declare(name, t), t, key, element, options)
}

// DeclareBoundedSets is like DeclareOrderedSets, but limits each set to the given number of elements. Adding an element
// to a full set evicts the oldest one.
func DeclareBoundedSets(name string, t Topology, key, element Schema, limit int, options ...SetOptions) *Sets {
	d := declare(name, t)
	if limit < 1 {
		d.failf("the limit of %s must be at least 1, but got %d; for sets without a limit, use DeclareOrderedSets",
			name, limit)
	}
	s := declareSets(d, t, key, element, options)
	s.limit = limit
	return s
}

func declareSets(d declaration, t Topology, key, element Schema, options []SetOptions) *Sets {
	o := optionalArg(d, options)
	switch {
	case (o.ID == nil) != (o.IDClass == nil):
		d.failf("the options of %s set only one of ID and IDClass: set both, or neither", d.name)
	case o.ID == nil:
		o = SetOptions{ID: ops.Identity, IDClass: element}
	}
	t.DeclarePState(d.withPosition(d.name), MapSchema(key, FixedKeys{
		fieldElements:  MapSchema(Long, element).Subindexed().WithoutSize(),
		fieldPositions: MapSchema(o.IDClass, Long).Subindexed(),
		fieldLast:      Long,
		fieldEvicted:   Long,
	}))
	return &Sets{name: d.name, id: o.ID}
}

// optionalArg returns the optional last argument of a Declare function, or the zero value if the argument was omitted.
func optionalArg[T any](d declaration, options []T) (o T) {
	if len(options) > 1 {
		d.failf("%s is declared with %d option structs: combine them into one", d.name, len(options))
	}
	if len(options) == 1 {
		o = options[0]
	}
	return o
}

// Add appends an element to the set at key. If the set already has an element with the same ID, Add replaces that
// element in place. Repeating an Add therefore does not change the order.
func (s *Sets) Add(key, element any) Stmt {
	k, e, id := GenVar("*key"), GenVar("*element"), GenVar("*id")
	existing, position := GenVar("*known"), GenVar("*position")
	return Do(
		Let(key).Out(k),
		Let(element).Out(e),
		Call(s.id, e).Out(id),
		If(ops.IsNil(id), Throw("cannot add to "+s.name+": the element or its ID is nil")),
		LocalSelect(s.name, Key(k, fieldPositions, id)).Out(existing),
		If(existing,
			LocalTransform(s.name, Key(k, fieldElements, existing), TermVal(e)),
		).Else(
			LocalSelect(s.name, Key(k, fieldLast), NilToVal(0), View(ops.Inc)).Out(position),
			LocalTransform(s.name, Key(k), MultiPath(
				Path(Key(fieldElements, position), TermVal(e)),
				Path(Key(fieldPositions, id), TermVal(position)),
				Path(Key(fieldLast), TermVal(position)),
			)),
			s.evict(k),
		),
	)
}

// evict returns a statement that trims the set at key k to s.limit elements, oldest first. One run of the statement
// removes at most maxEvictions elements.
func (s *Sets) evict(k string) Stmt {
	if s.limit == 0 {
		return Do()
	}
	size, evicted, position, e := GenVar("*size"), GenVar("*evicted"), GenVar("*position"), GenVar("*element")
	excess := ops.Min(ops.Minus(size, s.limit), maxEvictions)
	return Atomic(
		LocalSelect(s.name, Size(k)...).Out(size),
		Filter(ops.Gt(size, s.limit)),
		// Start the scan after the last evicted position, so that the store does not have to skip over deleted rows.
		LocalSelect(s.name, Key(k, fieldEvicted), NilToVal(0)).Out(evicted),
		LocalSelect(s.name, Key(k, fieldElements),
			SortedMapRangeFrom(evicted, RangeOptions{ExcludeStart: true, Max: excess}), All).Out(Elems(position, e)),
		s.delete(k, Call(s.id, e), position),
		LocalTransform(s.name, Key(k, fieldEvicted), TermVal(position)),
	)
}

// Remove removes the element with the given ID, if there is one, from the set at the given key.
func (s *Sets) Remove(key, id any) Stmt {
	k, i, position := GenVar("*key"), GenVar("*id"), GenVar("*position")
	return Do(
		Let(key).Out(k),
		Let(id).Out(i),
		LocalSelect(s.name, Key(k, fieldPositions, i)).Out(position),
		If(position, s.delete(k, i, position)),
	)
}

func (s *Sets) delete(k string, id any, position string) Stmt {
	return LocalTransform(s.name, Key(k), MultiPath(
		Path(Key(fieldElements, position), None),
		Path(Key(fieldPositions, id), None),
	))
}

// Clear removes a key and its whole set. Cursors into that set become invalid.
func (s *Sets) Clear(key any) Stmt { return LocalTransform(s.name, Key(key), None) }
