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

func firstReference(v any) Reference {
	for child := range Children(v) {
		if r := ReferenceIn(child); r != nil {
			return r
		}
	}
	r, _ := v.(Reference)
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
	if r, ok := v.(Reference); ok {
		return f(r)
	}
	return ReplaceChildren(v, func(child any) any { return ReplaceReferences(child, f) })
}

// Recordable returns v with each Reference replaced by its printed form, so that v can be encoded.
func Recordable(v any) any { return ReplaceReferences(v, func(r Reference) any { return r.String() }) }
