package pstate

import (
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Navigate returns the schema of the values that n selects in a value of schema s, which may be nil. It returns nil if
// no part of s describes them: for example, for the entries of a map, or if collected values are added to them.
func Navigate(s *Schema, n path.Nav) *Schema {
	def := path.DefOf(n.Name)
	if s == nil || def.Has(path.Collects) {
		return nil
	}
	isMap := s.Kind == MapSchema || s.Kind == FixedSchema || s.Class == value.KindMap
	switch move := def.Move; {
	case move == path.Stays, move == path.ToPart:
		return s
	case move == path.ToKeys, move == path.ToIndexes && !isMap:
		for _, key := range n.Args {
			s = Child(s, key)
		}
		return s
	case move == path.ToElements && !isMap, move == path.ToMapValues && isMap:
		return s.Elem
	case move == path.ToMapKeys:
		return s.Key
	}
	return nil
}
