//go:build medium

package inspector

import (
	"fmt"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
)

func TestFindNameOrKey(t *testing.T) {
	m := journal.At([]*journal.Entry{{Module: "M", To: 1, Vals: []any{"$$p", "$$q"}}}, 1).Modules["M"]
	m.PStates["$$p"].Tasks[0] = value.MapOf("$", true, "$$p   ", true, "$$q b", true, "$$rest", true)
	m.PStates["$$q"].Tasks[0] = value.MapOf("a", value.MapOf("x", true), "b", true, "c, d", true)
	for text, want := range map[string]string{
		"$$p   ": "$$p[$$p   ]", "$$q b": "$$p[$$q b]", "$$r": "$$p[$$rest]",
		"$$q": "$$q[a]", `$$q "b"`: "$$q[b]", "$$q a, x": "$$q[a x]", "$$q c, d": "$$q[c, d]",
	} {
		var v View
		v.Do(browse.Open("$$p", browse.NoTask), Find(text, nil))
		v.Settle(t.Context(), browse.OfJournal(m), 10)
		row, _ := v.Selected()
		if got := fmt.Sprint(row.Place.Object, row.Place.Keys); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}
