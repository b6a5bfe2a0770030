package released

import (
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/released/testdata/fifth/bank"
	"github.com/ramaworkshop/ramaworkshop/internal/released/testdata/fifth/shapes"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// withRecordTypes runs a test on the data of each release that describes its record types.
func withRecordTypes(t *testing.T, test func(t *testing.T, c *Cluster)) {
	for _, release := range []string{"fifth", "sixth", "seventh"} {
		t.Run(release, func(t *testing.T) {
			c := NewCluster(OnDisk(unpackArchive(t, release+"/library") + "/library"))
			defer c.Close()
			test(t, c)
		})
	}
}

// TestAnonymousAndGenericRecords checks that such structs keep their keys and tasks: new orders must update the stored
// entries.
func TestAnonymousAndGenericRecords(t *testing.T) { withRecordTypes(t, testAnonymousAndGenericRecords) }

func testAnonymousAndGenericRecords(t *testing.T, c *Cluster) {
	launch(t, c, 4, shapes.Shapes)
	for n := 5; n <= 8; n++ {
		o := shapes.NthOrder(n)
		checkSelect(t, c, "Shapes", "$$latest", L{shapes.Versioned[shapes.Order]{Version: n, Value: o}},
			Key(shapes.LabelOf(o)))
	}
	update(t, c, shapes.Shapes)
	for n := 9; n <= 12; n++ {
		o := shapes.NthOrder(n)
		mustAppend(t, c, "Shapes", "*orders", o)
		checkSelect(t, c, "Shapes", "$$totals", L{shapes.Total{Orders: 3, Cents: 3*n - 12}}, Key(shapes.ItemKey(o)))
		checkSelect(t, c, "Shapes", "$$latest", L{n}, Key(shapes.LabelOf(o), "version"))
	}
}

// TestFieldsWithOneKey checks that the module and the data of a struct with two fields of one key still open. The key
// reads the first field.
func TestFieldsWithOneKey(t *testing.T) {
	c := NewCluster(OnDisk(unpackArchive(t, "fifth/library") + "/library"))
	defer c.Close()
	launch(t, c, 1, shapes.Fees)
	checkSelect(t, c, "Fees", "$$fees", L{500}, Key("last", "amount"))
}

// TestUnfinishedMigrations resumes the migrations of a depot and of two PStates, which had finished on one of two
// tasks.
func TestUnfinishedMigrations(t *testing.T) { withRecordTypes(t, testUnfinishedMigrations) }

func testUnfinishedMigrations(t *testing.T, c *Cluster) {
	err := c.Launch(t.Context(), bank.Unwrapped, Launch{Tasks: 2})
	for _, object := range []string{"*accounts", "$$streamed", "$$batched"} {
		if err == nil || !strings.Contains(err.Error(), object) {
			t.Fatalf("got %v, want a refusal because of the migration of %s", err, object)
		}
	}
	launch(t, c, 2, bank.Fixed)
	suite.Eventually(t, "the migrations have finished", func() bool {
		all, _ := c.Migrations(t.Context(), "Bank")
		return len(all) == 3 && !slices.ContainsFunc(all, func(m Migration) bool { return m.Done < m.Tasks })
	})
	update(t, c, bank.Unwrapped)
	var records []any
	for partition := range 2 {
		depot := c.Depot("Bank", "*accounts")
		info, err := depot.PartitionInfo(t.Context(), partition)
		if err != nil {
			t.Fatal(err)
		}
		read, err := depot.Read(t.Context(), partition, 0, info.End)
		if err != nil {
			t.Fatal(err)
		}
		records = append(records, read...)
	}
	accounts := 8
	if !strings.HasSuffix(t.Name(), "fifth") { // later releases added more during the migrations
		accounts = 16
	}
	for id := 1; id <= accounts; id++ {
		want := bank.Account{ID: id, Cents: 100 * id}
		checkSelect(t, c, "Bank", "$$streamed", L{want}, Key(id))
		checkSelect(t, c, "Bank", "$$batched", L{want}, Key(id))
		if len(records) != accounts || !slices.ContainsFunc(records, func(v any) bool { return Equal(v, want) }) {
			t.Errorf("the depot has %v, want %d records, including %v", records, accounts, want)
		}
	}
}

// A depot migration continues as its release began it: a branch for its parameter does not change which records it
// receives, and the partitioner receives the same form of a new record.
func TestMigrationContinuesAsItBegan(t *testing.T) {
	const appended, converted = 100, 101
	module := Module("Bank", func(setup *Setup, topologies *Topologies) {
		byID := PartitionBy(func(r any, n int) int { return int(r.(*Record).Get("id").(int64)) % n })
		setup.DeclareDepot("*accounts", byID, DepotMigration("cents", func(old bank.AccountV1) bank.Account {
			return bank.Account{ID: converted, Cents: 100 * old.Dollars}
		}))
		topologies.Stream("task").Source("*accounts", "*r",
			SubSource("*r", On(bank.AccountV1{}, Keys()), On(bank.Account{}, Keys(), AckReturn(ops.CurrentTaskID()))))
	})
	for release, routedBy := range map[string]int{"fifth": appended, "sixth": converted, "seventh": converted} {
		dir := unpackArchive(t, release+"/library") + "/library"
		for range 2 { // the second launch has only the current release's metadata
			c := NewCluster(OnDisk(dir))
			launch(t, c, 2, module)
			suite.Eventually(t, "the migration has finished", func() bool {
				all, _ := c.Migrations(t.Context(), "Bank")
				return len(all) == 1 && all[0].Done == all[0].Tasks
			})
			if acks := mustAppend(t, c, "Bank", "*accounts", bank.AccountV1{ID: appended}); !Equal(acks["task"], routedBy%2) {
				t.Errorf("%s: the record went to task %v", release, acks["task"])
			}
			c.Close()
		}
	}
}
