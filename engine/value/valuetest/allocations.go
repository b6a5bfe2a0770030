package valuetest

import (
	"runtime/metrics"
	"testing"
)

// InProportion checks that the decoder f allocates memory in proportion to its input, whose size is given in bytes.
// This catches a decoder that allocates memory for a corrupt length.
func InProportion(t *testing.T, bytes int, f func()) {
	t.Helper()
	before := allocated() // the metric is coarse, so allow a few megabytes of noise
	f()
	if took, may := allocated()-before, uint64(8<<20+2000*bytes); took > may {
		t.Errorf("decoding %d bytes took %d bytes of memory", bytes, took)
	}
}

func allocated() uint64 {
	s := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(s)
	return s[0].Value.Uint64()
}
