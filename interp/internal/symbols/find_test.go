package symbols

import "testing"

// TestFindType checks that a type is found without searching all packages, even if it is reachable only through another
// package's API.
func TestFindType(t *testing.T) {
	for name, path := range map[string]string{
		"littleEndian": "encoding/binary",
		"Pos":          "github.com/ramaworkshop/ramaworkshop/engine/dataflow",
	} {
		if r := FindType(path, name); r == nil || r.Name() != name || r.PkgPath() != path {
			t.Errorf("%s.%s is %v", path, name, r)
		}
	}
	if len(found.from) > len(packages)/2 {
		t.Errorf("%d of %d packages were searched", len(found.from), len(packages))
	}
	if r := FindType("encoding/binary", "nothing"); r != nil {
		t.Errorf("found %v", r)
	}
}
