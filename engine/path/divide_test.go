package path

import (
	"strings"
	"testing"
)

// TestDivide checks that a path is split at its first client-side function, even if the function is in a nested path.
// The split must not come after a navigator that collects values.
func TestDivide(t *testing.T) {
	key := Nav{Name: "Key", Args: []any{"k"}}
	call := func(name, fn string) Nav { return Nav{Name: name, Fn: &Func{Name: fn}} }
	inside := func(name string, p ...Nav) Nav { return Nav{Name: name, Paths: [][]Nav{p}} }
	goes, stays := call("Pred", "ops.IsEven"), call("View", "mine")
	for _, c := range []struct {
		path        []Nav
		there, here string
	}{
		{[]Nav{key, goes}, `Key("k"), Pred(ops.IsEven)`, ""},
		{[]Nav{key, goes, stays, goes}, `Key("k"), Pred(ops.IsEven)`, "View(mine), Pred(ops.IsEven)"},
		{[]Nav{key, inside("Selected", inside("Selected", stays)), goes}, `Key("k")`, "Selected(Selected(View(mine))), Pred(ops.IsEven)"},
		{[]Nav{stays}, "", "View(mine)"},
		{[]Nav{key, inside("Subselect", inside("Collect", goes)), stays}, `Key("k"), Subselect(Collect(Pred(ops.IsEven)))`, "View(mine)"},
		{[]Nav{key, inside("Collect", goes), stays}, "", ""},
	} {
		there, here := Divide(c.path, func(f *Func) bool { return !strings.HasPrefix(f.Name, "ops.") })
		if String(there) != c.there || String(here) != c.here {
			t.Errorf("%s: %s there, and %s here; want %s and %s", String(c.path), String(there), String(here), c.there, c.here)
		}
	}
}
