package tpcc

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

func loadedCluster(t *testing.T) *rama.Cluster {
	c := rama.NewCluster()
	t.Cleanup(func() { c.Close() })
	if err := c.Launch(t.Context(), Wholesale, rama.Launch{Tasks: 2, Threads: 2}); err != nil {
		t.Fatal(err)
	}
	if err := Load(t.Context(), c, small); err != nil {
		t.Fatal(err)
	}
	return c
}

// runTransactions runs the standard mix of transactions, and resends each transaction whose outcome is unknown.
func runTransactions(t *testing.T, c *rama.Cluster, seed int64) (results []int64) {
	terminals := []*Terminal{small.Terminal(seed), small.Terminal(seed + 1)}
	for i := range 150 {
		tx := terminals[i%2].Next()
		n, err := Execute(t.Context(), c, tx)
		for retries := 0; err != nil && retries < 100; retries++ {
			n, err = Execute(t.Context(), c, tx)
		}
		if err != nil {
			t.Fatalf("%+v: %v", tx, err)
		}
		results = append(results, n)
	}
	return results
}

// contents returns all rows of the database. It first checks their consistency with Audit.
func contents(t *testing.T, c *rama.Cluster) (all []any) {
	if err := Audit(t.Context(), c, small); err != nil {
		t.Fatal(err)
	}
	for _, table := range append([]Table{{Name: "stockText"}, {Name: "customersText"}, {Name: "lastOrders"}}, Tables...) {
		for task := range 2 {
			key := 0
			for value.TaskOf(int64(key), 2) != task {
				key++
			}
			rows, err := c.PState(module, "$$"+table.Name).PKey(key).Select(t.Context(), rama.MapVals, rama.All)
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, rows...)
		}
	}
	return all
}

// TestSimTransactionsRunOnce runs transactions while injecting crashes, lost messages and resends. The results and the
// stored data must match those of a run without faults.
func TestSimTransactionsRunOnce(t *testing.T) {
	first, last := simtest.Seeds(3)
	for seed := first; seed <= min(last, first+30) && !t.Failed(); seed++ {
		c := loadedCluster(t)
		results, rows := runTransactions(t, c, seed), contents(t, c)
		simtest.One(t, seed, func(t *testing.T, seed int64, sim *sched.Sim) {
			faults := sim.Faults
			sim.Faults = sched.Faults{}
			c := loadedCluster(t)
			sim.Faults = faults
			if got := runTransactions(t, c, seed); !rama.Equal(got, results) {
				t.Errorf("the results are %v, want %v", got, results)
			}
			sim.Calm()
			sim.Advance(180_000) // longer than every retry delay
			if !rama.Equal(contents(t, c), rows) {
				t.Error("the data differs from that of the run without faults")
			}
		})
	}
}

func TestAuditFindsEachViolation(t *testing.T) {
	for i, damage := range []Rows{
		{"warehouses", 1, 1, map[any]any{0: Row{"ytd": 1}}},
		{"newOrders", 1, 101, map[any]any{5: true}},
		{"newOrders", 1, 101, map[any]any{1: true}},
		{"orderLines", 1, 101, map[any]any{0: []any{Row{}}}},
	} {
		c := loadedCluster(t)
		if _, err := c.Depot(module, "*rows").Append(t.Context(), damage); err != nil {
			t.Fatal(err)
		}
		if err := Audit(t.Context(), c, small); !strings.HasSuffix(fmt.Sprint(err), fmt.Sprint("condition ", i+1)) {
			t.Errorf("after %v, the audit returned %v", damage, err)
		}
	}
}
