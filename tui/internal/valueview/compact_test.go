package valueview

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

func TestCompact(t *testing.T) {
	var keys *KeyColors
	profile := value.MapOf("createdAtMillis", int64(1735689600000), "location", "Oslo", "name", "Bob")
	for w, want := range map[int]string{
		5: `{…}`, 12: `{"Bob", …}`, 20: `{"name": "Bob", …}`, 40: `{"name": "Bob", "location": "Oslo", …}`,
	} {
		if got := keys.Compact(profile, w); got != want {
			t.Errorf("in %d cells: got %s, want %s", w, got, want)
		}
	}
	for _, v := range []any{nil, "漢字漢字", profile, value.NewList(profile), value.NewSet(profile, "a"), value.EmptyMap} {
		for w := -2; w < 80; w++ {
			if got := keys.Compact(v, w); draw.Width(got) > max(0, w) {
				t.Errorf("%s does not fit in %d cells", got, w)
			}
		}
	}
}
