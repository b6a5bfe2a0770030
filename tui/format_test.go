package tui

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/value/valuetest"
)

// A value is shown as it is, or, when it is long, as it begins.
func TestShow(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		v := valuetest.Any(5).Draw(t, "v")
		if s := spelled(v); len(s) < mostShown/4 && show(v) != s {
			t.Errorf("got %q, want %q", show(v), s)
		}
	})
	es := make([]any, 100_000)
	for i := range es {
		es[i] = int64(i)
	}
	long := strings.Repeat("ä", 1<<20)
	for _, v := range []any{long, []byte(long), value.NewList(es...), value.NewSet(es...), value.MapOf(es...),
		value.NewList(value.NewList(es...), value.MapOf("a", long))} {
		s, ok := strings.CutSuffix(show(v), "…")
		if !ok || len(s) > mostShown+4 || len(s) < mostShown/2 || !strings.HasPrefix(spelled(v), s[:mostShown/2]) {
			t.Errorf("%d bytes, %.60q", len(s), s)
		}
	}
}
