package value

import "github.com/tinylib/msgp/msgp"

// AppendHead lets the caller encode a large List or Map piece by piece. It appends only the header to b. The caller
// then encodes each element of rest with AppendBody. For a Map, rest alternates keys and values.
//
// If v is neither a List nor a Map, AppendHead appends all of v.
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
