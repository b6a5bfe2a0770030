package valuetest

import (
	"runtime/metrics"
	"testing"
)

// InProportion runs f, which decodes an input of inputBytes bytes. It checks that the memory that f allocates is
// proportional to that size. This catches a decoder that trusts a corrupt length field and allocates a huge buffer.
func InProportion(t *testing.T, inputBytes int, f func()) {
	t.Helper()
	// allocated is imprecise, so the limit below includes 8 MB of slack.
	before := allocated()
	f()
	if used, limit := allocated()-before, uint64(8<<20+2000*inputBytes); used > limit {
		t.Errorf("decoding %d bytes took %d bytes of memory", inputBytes, used)
	}
}

func allocated() uint64 {
	s := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(s)
	return s[0].Value.Uint64()
}
