package pstate

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// edit holds the path and the arguments of the running transform.
type edit struct {
	nav  []path.Nav
	args []any
}

// After a write, a collection with at most smallElems elements is validated in full. At that size, this is cheaper than
// finding the elements that changed.
var smallElems = 32

// onlyEdited is a shortcut for checking that the new value v matches the schema s. It looks only at the parts that the
// running transform changed, because the rest was validated earlier. keys is the location of v in the PState.
//
// If it returns true, v is valid. Otherwise, the caller must check the whole value.
func (p *Partition) onlyEdited(s *Schema, v any, keys []any) bool {
	return p.mig == nil && s.checkEdited(steps{nav: p.doing.nav}, p.doing.args, v, keys, false)
}

// checkEdited is a quick schema check that looks only at the parts of v that the transform t has changed. A true result
// means that those parts match the schema. A false result is inconclusive.
func (s *Schema) checkEdited(t steps, args []any, v any, keys []any, inMultiPath bool) bool {
	// A NilToVal step replaces nil with a default value, which might not match the schema. uncheckedDefault is set once
	// the path may have inserted such a value.
	uncheckedDefault := false
	for {
		switch k, isKey := t.key(); {
		case t.end():
			return false
		case isKey && len(keys) > 0: // this key is part of the path to v
			if uncheckedDefault {
				return false
			}
			if !value.Equal(filled(k, args), keys[0]) {
				// This path does not lead to v. In a MultiPath that is fine, because another branch wrote v. Otherwise,
				// the caller must check all of v.
				return inMultiPath
			}
			keys = keys[1:]
		case isKey:
			schema, e, allowed := s.elementAt(v, filled(k, args))
			if uncheckedDefault || !allowed {
				return false
			}
			if schema == nil { // the element was removed
				return true
			}
			s, v = schema, e
		case t.stays():
			if n := &t.nav[0]; len(n.Args) > 0 && path.DefOf(n.Name).Has(path.Defaults) {
				uncheckedDefault = uncheckedDefault || len(keys) > 0 || s.check(filled(n.Args[0], args)) != nil
			}
		case t.nav[0].Name == "MultiPath" && len(t.nav) == 1 && !uncheckedDefault:
			return !slices.ContainsFunc(t.nav[0].Paths, func(branch []path.Nav) bool {
				return !s.checkEdited(steps{nav: branch}, args, v, keys, true)
			})
		case len(keys) > 0, uncheckedDefault && t.nav[0].Name != "Term" && t.nav[0].Name != "TermVal":
			return false
		default:
			return s.checkPathEnd(v, t.nav, args, inMultiPath)
		}
		t.next()
	}
}

// elementAt returns the element of v at key k, and the element's schema. The schema is nil if the element does not
// exist. allowed reports whether s permits the key.
func (s *Schema) elementAt(v, k any) (schema *Schema, elem any, allowed bool) {
	switch v := v.(type) {
	case *value.Map:
		switch s.Kind {
		case MapSchema:
			schema = s.Elem
			allowed = s.Key.checkKey(k, s.indexed()) == nil
		case FixedSchema:
			schema = s.field(k)
			allowed = schema != nil
		}
		if e, has := v.Get(k); has {
			return schema, e, allowed
		}
		return nil, nil, allowed
	case *value.List:
		if i, ok := k.(int64); ok && s.Kind == ListSchema && i >= 0 && i < int64(v.Len()) {
			return s.Elem, v.At(int(i)), true
		}
	}
	return nil, nil, false
}

// checkPathEnd reports whether the write at the end of a path is certain to match the schema. It recognizes only writes
// that replace v, or that add or remove one element.
func (s *Schema) checkPathEnd(v any, nav []path.Nav, args []any, inMultiPath bool) bool {
	switch nav[0].Name {
	case "None":
		return true
	case "Term", "TermVal":
		if fn := nav[0].Fn; fn != nil && fn.Joins != nil {
			return s.check(filled(nav[0].Args[0], args)) == nil
		}
		return s.check(v) == nil
	}
	if len(nav) != 2 {
		return false
	}
	l, _ := v.(*value.List)
	switch end := nav[1]; nav[0].Name {
	case "NoneElem":
		_, isSet := v.(*value.Set)
		return isSet && s.Kind == SetSchema && end.Name == "TermVal" &&
			s.Elem.checkKey(filled(end.Args[0], args), s.indexed()) == nil
	case "SetElem":
		return end.Name == "None"
	case "AfterElem", "BeforeElem":
		switch {
		case s.Kind != ListSchema || l.Len() == 0:
			return false
		case end.Name == "TermVal":
			return s.Elem.check(filled(end.Args[0], args)) == nil
		// The code below expects the new element to be the first or last in the list. In a MultiPath it may be
		// elsewhere, because another branch may also have added an element.
		case end.Name != "Term" || inMultiPath:
			return false
		case nav[0].Name == "AfterElem":
			return s.Elem.check(l.At(l.Len()-1)) == nil
		}
		return s.Elem.check(l.At(0)) == nil
	}
	return false
}

// quick reports whether v is small and has no nested collections, so that validating all of v is cheap.
func (s *Schema) quick(v any) bool {
	n := 0
	switch v := v.(type) {
	case *value.Map:
		n = v.Len()
	case *value.List:
		n = v.Len()
	case *value.Set:
		n = v.Len()
	}
	if n > smallElems {
		return false
	}
	for _, f := range s.Fields {
		if f.Schema.Kind != ClassSchema {
			return false
		}
	}
	return s.Kind == ClassSchema || s.Elem == nil || s.Elem.Kind == ClassSchema
}
