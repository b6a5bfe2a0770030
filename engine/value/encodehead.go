package value

import "github.com/tinylib/msgp/msgp"

// AppendHead starts encoding a large List or Map piece by piece. It appends the header to b, and returns the elements
// in rest (for a Map: key, value, key, value, ...). The caller must encode each element with AppendBody.
//
// Any other value is encoded in full, and rest is nil.
func AppendHead(b []byte, v any) (head []byte, rest []any) {
	switch v := v.(type) {
	case *List:
		rest = make([]any, 0, v.Len())
		for e := range v.All() {
			rest = append(rest, e)
		}
		return msgp.AppendArrayHeader(b, uint32(v.Len())), rest
	case *Map:
		rest = make([]any, 0, 2*v.Len())
		for k, e := range v.All() {
			rest = append(rest, k, e)
		}
		return msgp.AppendMapHeader(b, uint32(v.Len())), rest
	}
	return AppendBody(b, v), nil
}
