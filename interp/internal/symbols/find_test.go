//go:build medium

package symbols

import "testing"

// TestFindType checks that FindType finds a type without searching all packages. The test looks up two types that
// programs cannot name: an unexported type, and a type from an engine package.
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
