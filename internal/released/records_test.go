package released

import (
	"slices"
	"strings"
	"testing"

	edited "github.com/ramaworkshop/ramaworkshop/internal/released/testdata/edited/stock"
	"github.com/ramaworkshop/ramaworkshop/internal/released/testdata/fourth/stock"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// forEachLibrary runs a test on the data of v0.4.0, which does not describe its record types, and on later data.
func forEachLibrary(t *testing.T, test func(t *testing.T, dir string)) {
	releases := []string{"seventh", "sixth", "fifth", "fourth"}
	for _, release := range releases[:suite.Few(t, 1, len(releases))] {
		t.Run(release, func(t *testing.T) { test(t, unpackArchive(t, release+"/library")+"/library") })
	}
}

// TestStructRecords checks structs as depot records, values, keys and set elements, a depot migration, and the cursors
// of a mirror that is four records behind.
func TestStructRecords(t *testing.T) { forEachLibrary(t, testStructRecords) }

func testStructRecords(t *testing.T, dir string) {
	for records := 12; records <= 13; records++ {
		c := NewCluster(OnDisk(dir))
		defer c.Close()
		launch(t, c, 4, stock.Stock)
		launch(t, c, 2, stock.Audit)
		checkStock(t, c, records)
		update(t, c, stock.Stock)
		mustAppend(t, c, "Stock", "*in", stock.NthDelivery(records+1))
		checkStock(t, c, records+1)
		if err := c.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// Edited structs are refused, even for the data of v0.4.0: the classes of its schemas describe the old types, and a
// sample of its rows shows where they are stored.
func TestEditedStructRecords(t *testing.T) { forEachLibrary(t, testEditedStructRecords) }

func testEditedStructRecords(t *testing.T, dir string) {
	next := Module("Stock", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", HashBy("slot"))
		topologies.Stream("index").DeclarePState("$$latest", MapSchema(Object, ClassOf(edited.Delivery{})))
	})
	c := NewCluster(OnDisk(dir))
	defer c.Close()
	err := c.Launch(t.Context(), next, Launch{Tasks: 4})
	for _, want := range []string{"$$latest (Delivery.units)", "*in (Delivery.units)", "is now Slot{sku, shop}"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want a refusal with %q", err, want)
		}
	}
	launch(t, c, 4, stock.Stock)
	launch(t, c, 2, stock.Audit)
	checkStock(t, c, 12)
}

func checkStock(t *testing.T, c *Cluster, records int) {
	t.Helper()
	var stored []any
	for partition := range 4 {
		depot := c.Depot("Stock", "*in")
		info, err := depot.PartitionInfo(t.Context(), partition)
		if err != nil {
			t.Fatal(err)
		}
		read, err := depot.Read(t.Context(), partition, 0, info.End)
		if err != nil {
			t.Fatal(err)
		}
		stored = append(stored, read...)
	}
	sum, units, latest := 0, map[stock.Slot]int{}, map[stock.Slot]stock.Delivery{}
	for n := 1; n <= records; n++ {
		d := stock.NthDelivery(n)
		sum, units[d.Slot], latest[d.Slot] = sum+d.Count, units[d.Slot]+d.Count, d
		if len(stored) != records || !slices.ContainsFunc(stored, func(v any) bool { return Equal(v, d) }) {
			t.Fatalf("the depot has %v, want %d records, including %v", stored, records, d)
		}
	}
	for slot := range units {
		checkSelect(t, c, "Stock", "$$units", L{units[slot]}, Key(slot))
		checkSelect(t, c, "Stock", "$$latest", L{latest[slot]}, Key(slot))
		for _, set := range []string{"plain", "subindexed"} {
			checkSelect(t, c, "Stock", "$$slots", L{slot}, Key("north", set), SetElem(slot))
			checkSelect(t, c, "Stock", "$$slots", L{4}, Key("north", set), View(ops.Count))
		}
	}
	for _, pstate := range []string{"$$streamed", "$$batched"} {
		suite.Eventually(t, pstate+" has caught up", func() bool {
			v, _ := c.PState("Audit", pstate).SelectOne(t.Context(), Key("sum"))
			n, _ := v.(int64)
			return n >= int64(sum)
		})
		checkSelect(t, c, "Audit", pstate, L{sum}, Key("sum"))
	}
}

// unpackArchive returns a temporary directory with the contents of an archive in testdata.
func unpackArchive(t *testing.T, name string) string {
	t.Helper()
	dir := t.TempDir()
	if err := Unpack("testdata/"+name+".tar.gz", dir); err != nil {
		t.Fatal(err)
	}
	return dir
}
