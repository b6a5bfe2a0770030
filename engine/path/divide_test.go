package path

import (
	"strings"
	"testing"
)

// TestDivide checks that a path is split at the first navigator whose function only the client can run. A path cannot
// be split after a Collect, because collected values cannot be sent between processes.
func TestDivide(t *testing.T) {
	key := Nav{Name: "Key", Args: []any{"k"}}
	call := func(name, fn string) Nav { return Nav{Name: name, Fn: &Func{Name: fn}} }
	inside := func(name string, p ...Nav) Nav { return Nav{Name: name, Paths: [][]Nav{p}} }
	remote, local := call("Pred", "ops.IsEven"), call("View", "mine")
	for _, c := range []struct {
		path           []Nav
		prefix, suffix string
	}{
		{[]Nav{key, remote}, `Key("k"), Pred(ops.IsEven)`, ""},
		{[]Nav{key, remote, local, remote}, `Key("k"), Pred(ops.IsEven)`, "View(mine), Pred(ops.IsEven)"},
		{[]Nav{key, inside("Selected", inside("Selected", local)), remote},
			`Key("k")`, "Selected(Selected(View(mine))), Pred(ops.IsEven)"},
		{[]Nav{local}, "", "View(mine)"},
		{[]Nav{key, inside("Subselect", inside("Collect", remote)), local},
			`Key("k"), Subselect(Collect(Pred(ops.IsEven)))`, "View(mine)"},
		{[]Nav{key, inside("Collect", remote), local}, "", ""},
	} {
		prefix, suffix := Divide(c.path, func(f *Func) bool { return !strings.HasPrefix(f.Name, "ops.") })
		if String(prefix) != c.prefix || String(suffix) != c.suffix {
			t.Errorf("%s: prefix %s, suffix %s; want %s and %s",
				String(c.path), String(prefix), String(suffix), c.prefix, c.suffix)
		}
	}
}
