package value

import (
	"fmt"
	"runtime"
	"testing"
)

// TestOverhead checks the estimate of a decoded value's memory use, which is the encoded size plus Overhead. The
// estimate must be within a factor of two of the real use.
func TestOverhead(t *testing.T) {
	var numbers, entries, nested []any
	for i := range int64(20_000) {
		numbers, entries = append(numbers, 1000+i), append(entries, fmt.Sprint("key ", i), 1000+i)
		nested = append(nested, MapOf("a", 1000+i, "b", "text"))
	}
	live := func() int {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc)
	}
	for name, v := range map[string]any{
		"list": NewList(numbers...), "set": NewSet(numbers...), "map": MapOf(entries...), "nested": NewList(nested...),
	} {
		b := Encode(nil, v)
		before := min(live(), live()) // it takes two garbage collections to empty a sync.Pool
		decoded, err := Decode(b)
		used := live() - before
		if estimate := len(b) + Overhead(decoded); err != nil || estimate < used/2 || estimate > 2*used {
			t.Errorf("%s: estimated %d bytes, but it occupies %d: %v", name, estimate, used, err)
		}
		runtime.KeepAlive(b)
		runtime.KeepAlive(v)
	}
}
