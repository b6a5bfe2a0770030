package value

import "github.com/tinylib/msgp/msgp"

// AppendHead starts encoding a large value piece by piece. For a List, it appends the header and returns the elements.
// For a Map, it appends the header and returns alternating keys and values. The caller then encodes the returned values
// with AppendBody. Any other value is appended whole.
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
