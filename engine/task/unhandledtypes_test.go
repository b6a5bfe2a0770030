package task

import (
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// TestUnhandled checks the detection of record types that no topology handles. The detection must also work on a
// client, which has only the catalog (the encoded description of the Program).
func TestUnhandled(t *testing.T) {
	p := &Program{Tasks: 1, Threads: 1}
	for _, name := range []string{"*typed", "*mixed", "*unread"} {
		p.Depots = append(p.Depots, Depot{Definition: &depot.Definition{Name: name}})
	}
	p.Streams = []Stream{{Sources: []Source{
		{Depot: 0, Types: []string{"shop.Buy", "shop.Sell"}}, {Depot: 1, Types: []string{"shop.Buy"}},
	}}}
	p.Microbatches = []Microbatch{{Sources: []Source{{Depot: 0, Types: []string{"shop.Sell", "shop.Lend"}}, {Depot: 1}}}}
	catalog, err := DecodeCatalog(EncodeCatalog(nil, p))
	if err != nil {
		t.Fatal(err)
	}
	record := func(name string) any { return value.NewRecord(value.RecordTypeOf(name)) }
	all := []string{"Buy", "Sell", "Lend"}
	for _, c := range []struct {
		depot  string
		record any
		want   []string
	}{
		{"*typed", record("shop.Buy"), nil},
		{"*typed", record("shop.Lend"), nil},
		{"*typed", record("shop.Rent"), all},
		{"*typed", record("store.Buy"), []string{"shop.Buy", "Sell", "Lend"}},
		{"*typed", value.MapOf("a", "b"), all},
		{"*typed", "Buy", all},
		{"*typed", nil, all},
		{"*mixed", "Buy", nil},
		{"*unread", "Buy", nil},
	} {
		if got := catalog.Unhandled(c.depot, c.record); !slices.Equal(got, c.want) {
			t.Errorf("%s in %s: got %q, want %q", value.String(c.record), c.depot, got, c.want)
		}
		if n := testing.AllocsPerRun(10, func() { catalog.Drops(c.depot, c.record) }); n > 0 {
			t.Errorf("%s in %s: Drops allocates %v times", value.String(c.record), c.depot, n)
		}
	}
}
