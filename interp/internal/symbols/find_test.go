package symbols

import "testing"

// TestFindType checks that FindType does not have to search all packages. It uses types that programs can reach only
// indirectly: an unexported type, and a type from an engine package.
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
