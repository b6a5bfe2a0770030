package transfer_test

import (
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/transfer"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// numberedRows fill four pages of an export.
const numberedRows = 7000

// numbersModule stores a 1 under each of the first n keys for a record n, and clears its PState for a record 0.
func numbersModule(values Schema) *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		s := topologies.Stream("s")
		s.DeclarePState("$$deep", MapSchema(Long, values))
		s.Source("*in", "*n",
			If(ops.Eq("*n", 0), LocalClear("$$deep")),
			ops.Range(0, "*n").Out("*k"),
			LocalTransform("$$deep", Key("*k"), TermVal(1)))
	})
}

func simulateNumbers(t *testing.T) (*Cluster, transfer.Client) {
	c := NewCluster(Seed(1))
	t.Cleanup(func() { c.Close() })
	if err := c.Launch(t.Context(), numbersModule(Long), Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Depot("M", "*in").Append(t.Context(), numberedRows); err != nil {
		t.Fatal(err)
	}
	return c, ramabridge.Client(c).(transfer.Client)
}

func TestExportSnapshotExpires(t *testing.T) {
	c, client := simulateNumbers(t)
	pausing := func(d time.Duration) func() {
		return func() { ramabridge.Simulation(c.PState("M", "$$deep")).Advance(d.Milliseconds()) }
	}
	got, err := exportWhile(t, client, pausing(9*time.Minute))
	if err != nil || strings.Count(got, "\n") != numberedRows {
		t.Errorf("a slow export: got %d lines and the error %v", strings.Count(got, "\n"), err)
	}
	_, err = exportWhile(t, client, pausing(11*time.Minute))
	if err == nil || !strings.Contains(err.Error(), "export the PState again") {
		t.Errorf("an abandoned export: %v", err)
	}
}

func TestExportSnapshotDuringAMigration(t *testing.T) {
	c, client := simulateNumbers(t)
	doubled := numbersModule(Migrated(Long, "doubled", func(n int64) int64 { return 2 * n }))
	if err := c.Update(t.Context(), doubled); err != nil {
		t.Fatal(err)
	}
	got, err := exportWhile(t, client, func() {
		ramabridge.Simulation(c.PState("M", "$$deep")).Advance(time.Minute.Milliseconds())
		if _, err := c.Depot("M", "*in").Append(t.Context(), 0); err != nil {
			t.Fatal(err)
		}
	})
	if n := strings.Count(got, `"value":2}`); err != nil || n != numberedRows {
		t.Errorf("got %d migrated values and the error %v, want %d", n, err, numberedRows)
	}
}
