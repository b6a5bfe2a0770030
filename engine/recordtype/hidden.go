package recordtype

import "github.com/ramaworkshop/ramaworkshop/engine/value"

// The catalog of a program that uses the library lacks the types that only function bodies name. If the old catalog
// does not describe a stored record either, a misfit can be the result of such a hidden type, and not of an edit.

// hidesImplementation reports whether a fact is about an interface field that holds a hidden type. Its methods are not
// known.
func (c *Check) hidesImplementation(f Fact, s *shape) bool {
	if c.New.Complete || s.old != nil && !s.old.isUntyped() || f.Inner == nil {
		return false
	}
	t := s.next.typeAt(f)
	return t != nil && t.Interface != "" && c.New.Structs[f.Inner.Name] == nil && value.GoTypes(f.Inner.Name) == nil
}

// hiddenStructAdvice returns the remedy for anonymous records that a hidden struct may have made, or "".
func (c *Check) hiddenStructAdvice(f Fact) string {
	if f.Record.Name != anonymous || c.New.Complete || c.Old.Format > 0 {
		return ""
	}
	return " (if the stored struct is unchanged, and only a function's body has it, add it to setup.DeclareTypes)"
}
