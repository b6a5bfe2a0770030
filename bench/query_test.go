//go:build medium

package bench

import (
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// BenchmarkSelectOutside counts the client's allocations in the figure select-outside.
func BenchmarkSelectOutside(b *testing.B) {
	c, cleanup, err := deployWords(b.Context(), 1)
	defer cleanup()
	if err != nil {
		b.Fatal(err)
	}
	if _, err := flood(b.Context(), c, 1000); err != nil {
		b.Fatal(err)
	}
	counts := c.PState("Words", "$$counts")
	b.ReportAllocs()
	for b.Loop() {
		if n, err := counts.SelectOne(b.Context(), Key("word-1")); n != int64(1) {
			b.Fatal(n, err)
		}
	}
}
