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

// smallElems is the size up to which validating a whole collection is cheaper than finding its
// changed elements.
var smallElems = 32

// onlyEdited is a fast check that the new value v matches the schema s. It examines only the parts of v that the
// running transform changed. The other parts were validated when they were written. The "at" argument lists the keys
// that lead to v.
//
// A true result means that v is valid. A false result is inconclusive.
func (p *Partition) onlyEdited(s *Schema, v any, at []any) bool {
	return p.mig == nil && s.checkEdited(steps{nav: p.doing.nav}, p.doing.args, v, at, false)
}

// checkEdited checks the parts of v that the transform path t has changed. A true result means that they match the
// schema, and false is inconclusive. The fork argument is true if t is one branch of a MultiPath.
func (s *Schema) checkEdited(t steps, args []any, v any, at []any, fork bool) bool {
	// "made" becomes true if a NilToVal navigator may have inserted an unvalidated default value.
	made := false
	for {
		switch k, isKey := t.key(); {
		case t.end():
			return false
		case isKey && len(at) > 0: // this key is part of the path to v
			if made {
				return false
			}
			if !value.Equal(filled(k, args), at[0]) {
				// This path does not lead to v. If it is one branch of a MultiPath (fork is true), another branch wrote
				// v, so there is nothing to check here.
				return fork
			}
			at = at[1:]
		case isKey:
			in, e, known := s.elementAt(v, filled(k, args))
			if made || !known {
				return false
			}
			if in == nil { // the element was removed
				return true
			}
			s, v = in, e
		case t.stays():
			made = made || t.nav[0].Name == "NilToVal" && (len(at) > 0 || s.check(filled(t.nav[0].Args[0], args)) != nil)
		case t.nav[0].Name == "MultiPath" && len(t.nav) == 1 && !made:
			return !slices.ContainsFunc(t.nav[0].Paths, func(way []path.Nav) bool {
				return !s.checkEdited(steps{nav: way}, args, v, at, true)
			})
		case len(at) > 0, made && t.nav[0].Name != "Term" && t.nav[0].Name != "TermVal":
			return false
		default:
			return s.checkPathEnd(v, t.nav, args, fork)
		}
		t.next()
	}
}

// elementAt looks up the key k in v. It returns the element's schema and the element. That schema is nil if the element
// does not exist. The "known" result reports whether the schema s allows k as a key of v.
func (s *Schema) elementAt(v, k any) (in *Schema, e any, known bool) {
	switch v := v.(type) {
	case *value.Map:
		switch s.Kind {
		case MapSchema:
			in = s.Elem
			known = s.Key.checkKey(k) == nil
		case FixedSchema:
			in = s.field(k)
			known = in != nil
		}
		if e, has := v.Get(k); has {
			return in, e, known
		}
		return nil, nil, known
	case *value.List:
		if i, ok := k.(int64); ok && s.Kind == ListSchema && i >= 0 && i < int64(v.Len()) {
			return s.Elem, v.At(int(i)), true
		}
	}
	return nil, nil, false
}

// checkPathEnd reports whether the data written by nav is known to match the schema. nav holds the last navigators of a
// transform path. These navigators have either replaced all of v, or added or removed one element.
func (s *Schema) checkPathEnd(v any, nav []path.Nav, args []any, fork bool) bool {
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
		_, is := v.(*value.Set)
		return is && s.Kind == SetSchema && end.Name == "TermVal" && s.Elem.checkKey(filled(end.Args[0], args)) == nil
	case "SetElem":
		return end.Name == "None"
	case "AfterElem", "BeforeElem":
		switch {
		case s.Kind != ListSchema || l.Len() == 0:
			return false
		case end.Name == "TermVal":
			return s.Elem.check(filled(end.Args[0], args)) == nil
		case end.Name != "Term" || fork: // in a MultiPath, another branch may also have added an element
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
