package value_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestSplice checks that splicing a List gives the same result as splicing a slice, for many sizes and for small
// changes near either end.
func TestSplice(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range suite.Size(400, 2000) {
		want := make([]any, rng.IntN(400))
		for i := range want {
			want[i] = int64(i)
		}
		l := value.NewList(slices.Clone(want)...)
		for range 5 {
			from := rng.IntN(len(want) + 1)
			to := from + rng.IntN(len(want)-from+1)
			if rng.IntN(2) == 0 {
				to = min(to, from+2)
			}
			vs := make([]any, rng.IntN(4))
			want = slices.Replace(slices.Clone(want), from, to, vs...)
			if l = l.Splice(from, to, vs...); !value.Equal(l, value.NewList(want...)) {
				t.Fatalf("%d to %d: got %v, want %v", from, to, l, want)
			}
		}
	}
}
