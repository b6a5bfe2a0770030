package value

import "fmt"

// A Reference is a handle to a subindexed structure of a PState. A dataflow variable can hold a Reference, directly or
// inside a collection. A Reference is valid only on the task that stores the structure, and cannot be encoded.
type Reference interface {
	fmt.Stringer
	// Target describes the structure: `subindexed set at ["a"] in $$p`.
	Target() string
	// Location returns the name of the PState, followed by the keys that lead to the structure.
	Location() *List
	// Unreadable returns an error saying that the structure cannot be used as a single value. It does not access the
	// stored data.
	Unreadable() error
}

// referenceLevels is the artificially large nesting depth that a Reference counts as. A collection with a smaller depth
// cannot contain a Reference, so ReferenceIn does not have to search it.
const referenceLevels = 1 << 20

// ReferenceIn returns v if it is a Reference, or else the first Reference nested inside v. It returns nil if there is
// none.
func ReferenceIn(v any) Reference {
	if levelsOf(v) < referenceLevels {
		return nil
	}
	return firstReference(v)
}

func firstReference(v any) (r Reference) {
	visit := func(e any) bool {
		r = ReferenceIn(e)
		return r == nil
	}
	switch v := v.(type) {
	case Reference:
		return v
	case *List:
		v.All()(visit)
	case *Set:
		v.All()(visit)
	case *Map:
		v.All()(func(k, e any) bool { return visit(k) && visit(e) })
	case *Record:
		for i := 0; i < len(v.vals) && r == nil; i++ {
			visit(v.vals[i])
		}
	}
	return r
}

// CheckPortable returns an error if v is or contains a Reference. A Reference cannot be sent or stored.
func CheckPortable(v any) error {
	if r := ReferenceIn(v); r != nil {
		return fmt.Errorf("a reference to the %s cannot be sent or stored: select the elements that you need, for "+
			"example with Subselect(All), and use those instead", r.Target())
	}
	return nil
}

// ReplaceReferences returns v with each Reference replaced by the result of f.
func ReplaceReferences(v any, f func(r Reference) any) any {
	if levelsOf(v) < referenceLevels {
		return v
	}
	replaceAll := func(es []any) []any {
		out := make([]any, len(es))
		for i, e := range es {
			out[i] = ReplaceReferences(e, f)
		}
		return out
	}
	var es []any
	switch v := v.(type) {
	case Reference:
		return f(v)
	case *List:
		return NewList(replaceAll(ElemsOf(v))...)
	case *Set:
		for e := range v.All() {
			es = append(es, e)
		}
		return NewSet(replaceAll(es)...)
	case *Map:
		for k, e := range v.All() {
			es = append(es, k, e)
		}
		return MapOf(replaceAll(es)...)
	case *Record:
		return NewRecord(TypeOf(v), replaceAll(v.vals)...)
	}
	return v
}

// Recordable returns v with each Reference replaced by its printed form, so that v can be encoded.
func Recordable(v any) any { return ReplaceReferences(v, func(r Reference) any { return r.String() }) }
