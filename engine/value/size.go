package value

import "fmt"

// MaxSize is the size limit in bytes for a record, and for each argument in a client's path. Files of several megabytes
// fit easily. The limit is not higher because a process holds several copies of a record while storing it.
const MaxSize = 128 << 20

// ErrTooLarge is returned for a value that is larger than MaxSize.
var ErrTooLarge = fmt.Errorf("the value exceeds the size limit of %d MB: split it into parts, or store it elsewhere "+
	"and send a reference", MaxSize>>20)

// CheckSent checks that v can be sent in a message. It returns an error if v contains a Reference, if v is nested too
// deeply, or if its estimated size after encoding exceeds MaxSize.
func CheckSent(v any) error {
	_, err := SentSize(v)
	return err
}

// SentSize is like CheckSent, but also returns the Size of v.
func SentSize(v any) (int, error) {
	if err := CheckPortable(v); err != nil {
		return 0, err
	}
	if TooDeep(v) {
		return 0, ErrTooDeep
	}
	size := Size(v)
	if size > MaxSize {
		return 0, ErrTooLarge
	}
	return size, nil
}

// Size estimates the size of v after encoding. The estimate stops soon after MaxSize.
func Size(v any) int { return MaxSize - subtractSize(v, MaxSize) }

// subtractSize returns n minus the estimated size of v. It stops as soon as the result is negative.
func subtractSize(v any, n int) int {
	n--
	switch v := v.(type) {
	case int64, float64:
		return n - 8
	case string:
		return n - len(v)
	case []byte:
		return n - len(v)
	case *List:
		for e := range v.All() {
			if n = subtractSize(e, n); n < 0 {
				break
			}
		}
	case *Set:
		for e := range v.All() {
			if n = subtractSize(e, n); n < 0 {
				break
			}
		}
	case *Map:
		for k, e := range v.All() {
			if n = subtractSize(e, subtractSize(k, n)); n < 0 {
				break
			}
		}
	case *Record:
		for _, e := range v.vals {
			if n = subtractSize(e, n); n < 0 {
				break
			}
		}
	}
	return n
}
