package grade

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/rama"
)

// shop has a migration for its prices, but none for its names.
var shop = rama.Module("Shop", func(_ *rama.Setup, topologies *rama.Topologies) {
	s := topologies.Stream("core")
	s.DeclarePState("$$prices", rama.MapSchema(rama.String, rama.Migrated(rama.Long, "cents", func(v any) any {
		if euros, ok := v.(float64); ok {
			return int64(euros * 100)
		}
		return v.(int64)
	})))
	s.DeclarePState("$$names", rama.MapSchema(rama.String, rama.String))
})

// TestMigrate checks that Migrate returns the result or the error of a migration function.
func TestMigrate(t *testing.T) {
	for _, c := range []struct {
		pstate        string
		old, want     any
		migrates, err bool
	}{
		{"$$prices", 2.5, 250, true, false},
		{"$$prices", 250, 250, true, false},
		{"$$prices", "a text", nil, true, true},
		{"$$names", "tea", nil, false, false},
		{"$$others", "tea", nil, false, false},
	} {
		got, migrates, err := (&T{}).Migrate(shop, c.pstate, c.old)
		if !rama.Equal(got, c.want) || migrates != c.migrates || (err != nil) != c.err {
			t.Errorf("%s, %v: got %v, %v, %v", c.pstate, c.old, got, migrates, err)
		}
	}
}
