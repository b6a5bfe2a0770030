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

// putBack avoids rewriting rows when a transform assigns a stored structure to the location that it already has. Call
// putBack before writing the value v to the key k of the structure s. If the result is false, the caller must still
// perform that write.
//
// putBack handles two cases. If v is the structure that is already at k, nothing needs to be written. If v is a
// collection with references to stored structures, putBack updates the structure at k in place.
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
	return path.Refill(old, v)
}
