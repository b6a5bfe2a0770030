package value

import (
	"sync/atomic"

	"github.com/cespare/xxhash/v2"
	"github.com/tinylib/msgp/msgp"
)

// rowMax is the size of the largest map whose keys are interned. The keys of a small map are probably field names,
// which recur in many maps.
const rowMax = 32

// readMap reads the n entries of a map.
func readMap(b []byte, n, depth int) (any, []byte, error) {
	if n > len(b)/2 {
		return nil, nil, msgp.ErrShortBytes
	}
	// In MessagePack, the first byte of a short string is fixstr plus the string's length. lengthMask extracts the
	// length.
	const fixstr, lengthMask = 0xa0, 0x1f
	es := make([]Entry, n)
	for i := range es {
		var err error
		if n <= rowMax && len(b) > 0 && b[0]&^lengthMask == fixstr && int(b[0]&lengthMask) < len(b) {
			end := 1 + b[0]&lengthMask
			es[i].K, b = InternKey(b[1:end]), b[end:]
		} else if es[i].K, b, err = readBody(b, depth+1); err != nil {
			return nil, nil, err
		}
		if es[i].V, b, err = readBody(b, depth+1); err != nil {
			return nil, nil, err
		}
	}
	return NewMap(es...), b, nil
}

// fieldNames interns recently decoded map keys, indexed by hash. Rows repeat the same few keys, so interning saves two
// allocations per key.
var fieldNames [4096]atomic.Value

// InternKey returns a map's key as a string value. It does not allocate for a short key that it has seen recently.
func InternKey(name []byte) any {
	if len(name) > maxComparedKey {
		return string(name)
	}
	slot := &fieldNames[xxhash.Sum64(name)%uint64(len(fieldNames))]
	v := slot.Load()
	if s, ok := v.(string); !ok || s != string(name) {
		v = string(name)
		slot.Store(v)
	}
	return v
}
