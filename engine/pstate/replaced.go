package pstate

import (
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// keptReplacements is the number of replacements that a partition remembers from earlier batches.
const keptReplacements = 1000

// replacements records the locations at which a stored collection was replaced or deleted. A reference names a
// location, so this is how it finds out that its collection is gone.
type replacements struct {
	count     int              // replacements are numbered from 1
	forgotten int              // latest may lack the replacements up to this number
	latest    map[location]int // the number of the last replacement at each location
}

// A location is a place in the schema, with the encoded keys that lead to one collection there.
type location struct {
	pl  *place
	key string
	// alone excludes the collections inside that one.
	alone bool
}

// add records the replacement of the collection at s, and of all collections in it.
func (r *replacements) add(s spot) { r.record(location{pl: s.pl, key: string(s.key)}) }

func (r *replacements) record(at location) {
	if r.latest == nil {
		r.latest = map[location]int{}
	}
	r.count++
	r.latest[at] = r.count
}

// refill is path.Refill. It counts as a replacement of a subindexed s, but not of the collections that stay in it.
func refill(s path.Struct, v any) (ok bool, err error) {
	ok, err = path.Refill(s, v)
	if c, isColl := s.(*coll); ok && isColl && c.Subindexed() {
		c.p.replaced.record(location{c.pl, string(c.key), true})
	}
	return ok, err
}

// after reports whether a replacement with a number above n affected the collection that keys lead to from top.
func (r *replacements) after(n int, top *place, keys []any) bool {
	if n == r.count {
		return false
	}
	pl, key := top, []byte(nil)
	for _, k := range keys {
		if r.latest[location{pl, string(key), false}] > n {
			return true
		}
		if pl.node >= 0 { // the fixed keys of an element share its row
			key = value.AppendKey(key, k)
		}
		pl = pl.at(k)
	}
	return max(r.latest[location{pl, string(key), false}], r.latest[location{pl, string(key), true}]) > n
}

// trim bounds the memory that is used between batches.
func (r *replacements) trim() {
	if len(r.latest) <= 2*keptReplacements {
		return
	}
	r.forgotten = r.count - keptReplacements
	kept := make(map[location]int, keptReplacements)
	for at, n := range r.latest {
		if n > r.forgotten {
			kept[at] = n
		}
	}
	r.latest = kept
}
