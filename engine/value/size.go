package value

import "fmt"

// MaxSize is how many bytes a value may have that is sent: a record, or an argument of a client's path. Records have
// some hundred bytes and files some megabytes, while the process holds a record several times until it is stored.
const MaxSize = 128 << 20

// ErrTooLarge is the reason why a value is refused that is larger than MaxSize.
var ErrTooLarge = fmt.Errorf("the value exceeds the size limit of %d MB: split it into parts, or store it elsewhere "+
	"and send a reference", MaxSize>>20)

// CheckSent refuses what may not be sent: values that contain a Reference, nest too deeply, or have more than MaxSize
// bytes, roughly as they are stored. It counts no further.
func CheckSent(v any) error {
	if err := CheckPortable(v); err != nil {
		return err
	}
	if TooDeep(v) {
		return ErrTooDeep
	}
	if left(v, MaxSize) < 0 {
		return ErrTooLarge
	}
	return nil
}

// left returns what is left of a number of bytes without those of v, negative when v has more.
func left(v any, n int) int {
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
			if n = left(e, n); n < 0 {
				break
			}
		}
	case *Set:
		for e := range v.All() {
			if n = left(e, n); n < 0 {
				break
			}
		}
	case *Map:
		for k, e := range v.All() {
			if n = left(e, left(k, n)); n < 0 {
				break
			}
		}
	case *Record:
		for _, e := range v.vals {
			if n = left(e, n); n < 0 {
				break
			}
		}
	}
	return n
}
