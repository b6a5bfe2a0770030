package path

import "github.com/ramaworkshop/ramaworkshop/engine/value"

// Shape says how a Struct is navigated.
type Shape uint8

// The shapes.
const (
	ShapeMap    Shape = iota // keys to values
	ShapeSet                 // elements, which are their own keys
	ShapeList                // elements by index
	ShapeFields              // fixed keys to values
)

// kinds are those of the values that are like a Struct.
var kinds = [...]value.Kind{value.KindMap, value.KindSet, value.KindList, value.KindMap}

// Struct is a structure that is stored element by element: a PState's top, a subindexed map,
// set or list, or the fixed keys around one. Keys come in order of values. A Struct may be
// absent; it then reads as nil, and the first Put creates it and all that is above it.
//
// An element that is itself such a structure is a Struct.
type Struct interface {
	Shape() Shape
	// Present reports whether the structure exists; an empty one does.
	Present() (bool, error)
	// Value returns the structure as a plain value, or an error when it may not be read as a
	// whole. An absent one is nil.
	Value() (any, error)
	// Get returns the element at k, nil when there is none. An element that would be a
	// structure is returned as a Struct, which may be absent, and ok says nothing then: to
	// know would cost a read that most paths do not need.
	Get(k any) (v any, ok bool, err error)
	Has(k any) (bool, error)
	// Put stores an element, of a set k itself. A Struct can only be put where it is.
	Put(k, v any) error
	Delete(k any) error
	Len() (int, error)
	// Scan visits the elements within b in order, or from the last to the first.
	Scan(b Bounds, backward bool, visit func(k, v any) (more bool, err error)) error
	// Clear removes all elements.
	Clear() error
	// Is reports whether s is the same structure: it stands at the same place.
	Is(s Struct) bool
}

// Bounds limit a scan; the zero value is everything.
type Bounds struct {
	Lo, Hi         any
	HasLo, HasHi   bool
	LoOpen, HiOpen bool // the bound itself is left out
}

// In reports whether k is within the bounds.
func (b Bounds) In(k any) bool { return b.aboveLo(k) && b.belowHi(k) }

func (b Bounds) aboveLo(k any) bool {
	if !b.HasLo {
		return true
	}
	c := value.Compare(k, b.Lo)
	return c > 0 || c == 0 && !b.LoOpen
}

func (b Bounds) belowHi(k any) bool {
	if !b.HasHi {
		return true
	}
	c := value.Compare(k, b.Hi)
	return c < 0 || c == 0 && !b.HiOpen
}

// Portable returns a visited value as data, or an error if it is or contains a subindexed structure.
func Portable(v any) (any, error) {
	if s, ok := v.(Struct); ok {
		return s.Value()
	}
	if r := value.ReferenceIn(v); r != nil {
		return nil, r.Unreadable()
	}
	return v, nil
}

// elemAt is Get for who has to know whether the element is there.
func elemAt(s Struct, k any) (any, bool, error) {
	v, ok, err := s.Get(k)
	if _, stored := v.(Struct); stored && err == nil {
		ok, err = s.Has(k)
	}
	return v, ok, err
}

func isStored(v any) bool {
	_, ok := v.(Struct)
	return ok
}

// nilIfAbsent returns v, and nil for a structure that does not exist.
func nilIfAbsent(v any) (any, error) {
	if s, ok := v.(Struct); ok {
		if ok, err := s.Present(); err != nil || !ok {
			return nil, err
		}
	}
	return v, nil
}

// same reports, without looking inside collections, whether two values are surely the same.
func same(a, b any) bool {
	switch x := a.(type) {
	case []byte:
		return false
	case Struct:
		y, ok := b.(Struct)
		return ok && (x == y || x.Is(y))
	}
	if _, ok := b.([]byte); ok {
		return false
	}
	return a == b
}
