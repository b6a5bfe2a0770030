package value

// These constants are the memory overhead of each part of a decoded value, in bytes.
const (
	slotBytes       = 16 // one element of a collection, stored as an interface value
	collectionBytes = 64
)

// Overhead estimates how many more bytes v takes in memory than in encoded form. For speed, it measures only the first
// element of each collection, and assumes that the others are similar.
func Overhead(v any) int {
	switch v := v.(type) {
	case nil, bool:
		return 0
	case int64, float64:
		return 8
	case *List:
		for e := range v.All() {
			return collectionBytes + v.Len()*(slotBytes+Overhead(e))
		}
		return collectionBytes
	case *Set:
		for e := range v.All() {
			return collectionBytes + v.Len()*(2*slotBytes+Overhead(e))
		}
		return collectionBytes
	case *Map:
		for k, e := range v.All() {
			return collectionBytes + v.Len()*(2*slotBytes+Overhead(k)+Overhead(e))
		}
		return collectionBytes
	case *Record:
		n := collectionBytes
		for _, e := range v.vals {
			n += slotBytes + Overhead(e)
		}
		return n
	}
	return 24
}
