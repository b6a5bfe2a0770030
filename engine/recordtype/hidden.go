package recordtype

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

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

// mayHideAnonymous reports whether a hidden struct may have made the anonymous records of a shape. Its next struct is
// then unrelated, and only a parameter of some function.
func (c *Check) mayHideAnonymous(s *shape) bool {
	makes := func(r Ref) bool { return r.Usage != Takes && r.is(anonymous, s.next) }
	return s.record.Name == anonymous && !c.New.Complete && c.Old.Format == 0 &&
		!slices.ContainsFunc(c.New.refsIn(scope{object: c.Object}), makes)
}
