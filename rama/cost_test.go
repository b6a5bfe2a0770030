package rama_test

import (
	"slices"
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
)

type costedItem struct{ N int }

// TestCostOfCollections checks the exact costs of plain and subindexed collections. The expected sizes follow from the
// row encoding: 3 bytes for a one-letter string key, 10 bytes for an integer key, and 1 byte for a small integer value.
func TestCostOfCollections(t *testing.T) {
	ctx, c := t.Context(), NewCluster(CountCost)
	defer c.Close()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(c.Launch(ctx, Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*plain", Random, Global)
		setup.DeclareDepot("*subindexed", Random, Global)
		s := topologies.Stream("s")
		s.DeclarePState("$$plain", MapSchema(String, ListSchema(Long)), Global)
		s.DeclarePState("$$rows", MapSchema(String, MapSchema(Long, Long).Subindexed()), Global)
		s.Source("*plain", Keys("*n"), LocalTransform("$$plain", Key("k"), AfterElem, TermVal(1)))
		s.Source("*subindexed", "*n", LocalTransform("$$rows", Key("k", "*n"), TermVal(1)))
		topologies.Query("yields", In(), "*n", GlobalPartition(),
			LocalSelect("$$rows", Key("k"), MapVals).AllowYield().Out("*v"), OriginPartition(), aggs.Sum("*v").Out("*n"))
	}), Launch{Tasks: 2}))
	add := func(n int) {
		_, err := c.Depot("M", "*plain").Append(ctx, costedItem{n})
		must(err)
		_, err = c.Depot("M", "*subindexed").Append(ctx, n)
		must(err)
	}
	for n := range 300 {
		add(n)
	}
	must(c.ResetCost())
	add(300)
	_, err := c.PState("M", "$$rows").Select(ctx, Key("k"), SortedMapRange(10, 20), MapVals)
	must(err)
	_, err = c.Query("M", "yields").Invoke(ctx)
	must(err)

	cost := func(name string) OperationCost {
		t.Helper()
		got, err := c.Cost("M", name)
		must(err)
		return got
	}
	// A list that is not subindexed is stored in one row. The row's size is the key (3 bytes) + the list header (3
	// bytes) + the elements.
	want := OperationCost{
		Count: 1, Tasks: 1, RowsRead: 1, BytesRead: 3 + 3 + 300, RowsWritten: 1, BytesWritten: 3 + 3 + 301, LongestEvent: 2,
	}
	if got := cost("*plain costedItem"); got != want {
		t.Errorf("a plain list: got %+v, want %+v", got, want)
	}
	// Adding to the subindexed map touches two rows: the new element and the map's size. Each is read and then written.
	// The element does not exist yet, so reading it costs 0 bytes. The size row has a 3-byte key and a 3-byte value.
	want = OperationCost{
		Count: 1, Tasks: 1, RowsRead: 2, BytesRead: 3 + 3, RowsWritten: 2, BytesWritten: 3 + 10 + 1 + 3 + 3, LongestEvent: 4,
	}
	if got := cost("*subindexed"); got != want {
		t.Errorf("a subindexed map: got %+v, want %+v", got, want)
	}
	if got := cost("select $$rows"); got.RowsRead != 10 || got.BytesRead != 10*(3+10+1) {
		t.Errorf("a range of 10 rows: got %+v", got)
	}
	// A select yields after 250 units of work. Reading a row costs one unit, and emitting it costs another. One event
	// therefore handles at most 125 rows.
	if got := cost("query yields"); got.RowsRead != 301 || got.LongestEvent != 125 || got.Hops != 0 {
		t.Errorf("a select that yields: got %+v", got)
	}
	for name, want := range map[string][2]float64{
		"*plain costedItem": {1, 0}, "*subindexed": {2, 0}, "select $$rows": {1, 10}, "query yields": {1, 301},
	} {
		if seeks, inSequence, err := c.Seeks("M", name); err != nil || [2]float64{seeks, inSequence} != want {
			t.Errorf("%s: got %v seeks and %v rows in sequence, %v; want %v", name, seeks, inSequence, err, want)
		}
	}
	if load, err := c.TaskLoad("M"); err != nil || !slices.Equal(load[1:], []int64{0}) || load[0] < 311 {
		t.Errorf("got the load %v, %v", load, err)
	}
	if _, err := c.Cost("M", "*plain"); err == nil || !strings.Contains(err.Error(), `only "*plain costedItem", `) {
		t.Errorf("an unknown operation: %v", err)
	}
}

func TestCostRequiresTheOption(t *testing.T) {
	c := NewCluster()
	defer c.Close()
	if _, err := c.Cost("M", "*d"); err == nil || !strings.Contains(err.Error(), "NewCluster(CountCost)") {
		t.Error(err)
	}
}

// A Batch that reads saved rows starts on every task. That is coordination, which a design cannot avoid.
func TestCostOfSavedRows(t *testing.T) {
	for _, tasks := range []int{4, 32} {
		c := NewCluster(CountCost)
		defer c.Close()
		if err := c.Launch(t.Context(), Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*d", Random, Global)
			mb := topologies.Microbatch("mb")
			mb.DeclarePState("$$p", MapSchema(Long, Long))
			mb.Source("*d", "%d",
				Batch(Invoke("%d").Out("*n"), Materialize("*n").Out("$$saved")),
				Batch(
					Invoke("$$saved").Out("*n"),
					DirectPartition(1),
					LocalTransform("$$p", Key("*n"), TermVal(1)),
				),
			)
		}), Launch{Tasks: tasks}); err != nil {
			t.Fatal(err)
		}
		if _, err := c.Depot("M", "*d").Append(t.Context(), 7); err != nil {
			t.Fatal(err)
		}
		if got, err := c.Cost("M", "*d microbatch"); err != nil || got.Hops != 1 || got.Tasks != 2 {
			t.Errorf("%d tasks: got %+v, %v; want 1 hop and 2 tasks", tasks, got, err)
		}
	}
}
