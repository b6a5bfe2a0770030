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

// allowForHiddenStruct adjusts a problem with anonymous records that a hidden struct may have made. The shape's next
// struct would then be unrelated, which is likely if functions only take it.
func (c *Check) allowForHiddenStruct(p *Problem, s *shape) {
	if s.record.Name != anonymous || c.New.Complete || c.Old.Format > 0 {
		return
	}
	makes := func(r Ref) bool { return r.Usage != Takes && r.is(anonymous, s.next) }
	p.Uncertain = p.Uncertain || !slices.ContainsFunc(c.New.refsIn(scope{object: c.Object}), makes)
	p.Do += " (if the stored struct is unchanged, and only a function's body has it, add it to setup.DeclareTypes)"
}
