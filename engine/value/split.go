package value

import "github.com/tinylib/msgp/msgp"

// AppendHead appends the start of what AppendBody would append, and returns the values whose bodies have to follow. For
// a List these are its elements, and for a Map its keys and values. Any other value is appended whole.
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
