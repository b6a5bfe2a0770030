package recordtype

import "github.com/ramaworkshop/ramaworkshop/engine/value"

// marshaled reports keys that were stored without the unexported fields that the new version adds to a key.
//
// The facts do not show whether those fields were dropped or were zero. Keys of rows need no check, because
// value.CheckKey refuses a key that has data in such fields.
func (c *Check) marshaled(f Fact, s *shape) *Problem {
	r := f.Record
	if f.Role != Key || r.Index(value.BinaryField) >= 0 || !c.New.Marshaled[r.Name] || c.Old.Marshaled[r.Name] {
		return nil
	}
	return &Problem{
		Change: "unexported fields of " + r.Short(), Was: "not part of a key", Want: "part of it",
		Do: "some keys or set elements were stored without these fields, so a key with data in them would not match. " +
			"The change is harmless if they have been zero in those keys. Otherwise, tag them `rama:\"-\"`",
		Uncertain: s.old == nil, invisible: true,
	}
}
