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

// referenceLevels is the artificially large nesting depth that a Reference counts as, like anything else that is not
// data. A collection with a smaller depth contains only data, so it does not have to be searched.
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

// nonDataIn returns the first thing in the collection v that is not data, such as a function. It returns nil if there
// is none.
func nonDataIn(v any) any {
	if levelsOf(v) < referenceLevels {
		return nil
	}
	for child := range Children(v) {
		if KindOf(child) == KindNone {
			return child
		}
		if found := nonDataIn(child); found != nil {
			return found
		}
	}
	return nil
}

// CheckPortable returns an error if v is or contains a Reference, or is a collection that contains something other than
// data, such as a function or a PState. Neither can be sent or stored.
func CheckPortable(v any) error {
	if levelsOf(v) < referenceLevels {
		return nil
	}
	if r := ReferenceIn(v); r != nil {
		return fmt.Errorf("a reference to the %s cannot be sent or stored: select the elements that you need, for "+
			"example with Subselect(All), and use those instead", r.Target())
	}
	if found := nonDataIn(v); found != nil {
		return fmt.Errorf("a collection that contains %s cannot be sent or stored: put only data in the "+
			"collection, such as the result of a call or a select", Describe(found))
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

// Recordable returns v with everything that is not data, such as a Reference, replaced by its printed form. The result
// can be encoded.
func Recordable(v any) any {
	switch {
	case levelsOf(v) < referenceLevels:
		return v
	case KindOf(v) == KindNone:
		return String(v)
	}
	return ReplaceChildren(v, Recordable)
}
