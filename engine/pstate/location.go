package pstate

import (
	"bytes"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A spot identifies a structure that is stored in a PState. pl is the structure's position in the schema, and key is
// its row key.
type spot struct {
	pl  *place
	key []byte
}

func (c *coll) spot() spot    { return spot{c.pl, c.key} }
func (f *fields) spot() spot  { return spot{f.pl, f.key} }
func (u *unmoved) spot() spot { return spot{u.q, u.key} }

func (s spot) holds(other path.Struct) bool {
	o, ok := other.(interface{ spot() spot })
	return ok && o.spot().pl == s.pl && bytes.Equal(o.spot().key, s.key)
}

// Is implements path.Struct.
func (c *coll) Is(s path.Struct) bool { return c.spot().holds(s) }

// Is implements path.Struct.
func (f *fields) Is(s path.Struct) bool { return f.spot().holds(s) }

// Is implements path.Struct.
func (u *unmoved) Is(s path.Struct) bool { return u.spot().holds(s) }

// putBack tries to perform the write s[k] = v without rewriting rows that are already stored. If it returns false, the
// caller must do the write itself.
//
// If v is the very structure that is stored at s[k], there is nothing to write. If v is a collection that refers to
// stored structures, putBack updates s[k] in place.
func putBack(s path.Struct, k, v any) (done bool, err error) {
	in, isStruct := v.(path.Struct)
	if !isStruct && value.ReferenceIn(v) == nil {
		return false, nil
	}
	current, _, err := s.Get(k)
	old, ok := current.(path.Struct)
	switch {
	case err != nil || !ok:
		return false, err
	case isStruct:
		return old.Is(in), nil
	}
	return refill(old, v)
}
