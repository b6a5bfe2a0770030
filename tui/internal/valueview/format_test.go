package valueview

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/value/valuetest"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// TestShow checks that a short value is formatted in full, and a long one is truncated.
func TestShow(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		v := valuetest.Any(5).Draw(t, "v")
		if s := draw.Sanitize(value.String(v)); len(s) < MaxFormatted/4 && Verbatim.Format(v) != s {
			t.Errorf("got %q, want %q", Verbatim.Format(v), s)
		}
	})
	es := make([]any, 100_000)
	for i := range es {
		es[i] = int64(i)
	}
	long := strings.Repeat("ä", 1<<20)
	for _, v := range []any{long, []byte(long), value.NewList(es...), value.NewSet(es...), value.MapOf(es...),
		value.NewList(value.NewList(es...), value.MapOf("a", long))} {
		s, ok := strings.CutSuffix(Verbatim.Format(v), "…")
		if !ok || len(s) > MaxFormatted+4 || len(s) < MaxFormatted/2 || !strings.HasPrefix(draw.Sanitize(value.String(v)), s[:MaxFormatted/2]) {
			t.Errorf("%d bytes, %.60q", len(s), s)
		}
	}
}
