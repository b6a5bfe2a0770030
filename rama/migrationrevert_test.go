package rama_test

import (
	"runtime"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func updateToFailure(t *testing.T, c *Cluster, next *ModuleDef) {
	t.Helper()
	update(t, c, next)
	for {
		all, err := c.Migrations(t.Context(), "M")
		if err != nil || all[0].Done == all[0].Tasks {
			t.Fatalf("the migration did not fail: %v, %v", all, err)
		}
		if all[0].Err != "" {
			return
		}
		runtime.Gosched()
	}
}

func keyedByRecord(s Schema, options ...Option) *ModuleDef {
	return version(logDepot(options...), state("$$p", MapSchema(Long, s)),
		sourceOn("*in", LocalTransform("$$p", Key("*r"), TermVal("*r"))))
}

func failsAtSeven(n int) int { return 100 / (n - 7) }

func TestRevertFailedMigration(t *testing.T) {
	for _, serving := range []Schema{Long, Migrated(Long, "earlier", ops.Inc)} {
		for _, failing := range []*ModuleDef{
			keyedByRecord(Migrated(Long, "m", failsAtSeven)), keyedByRecord(Migrated(String, "m", asIs[int])),
			keyedByRecord(serving, DepotMigration("m", failsAtSeven)),
		} {
			c := launchWith(t, keyedByRecord(serving), 7)
			updateToFailure(t, c, failing)
			update(t, c, failing)
			wantRefusal(t, c.Update(t.Context(), keyedByRecord(String)), "$$p")
			wantWarning(t, c, keyedByRecord(serving), "")
			wantSelected(t, c, "7", Key(7))
			wantWarning(t, c, keyedByRecord(Migrated(Long, "m", ops.Inc)), "")
			wantSelected(t, c, "8", Key(7))
		}
	}
}

func TestRevertFailedRecordMigrationAtLaunch(t *testing.T) {
	type Tab struct{ Total int }
	type TabV1 struct{ Total int }
	dir, serving := t.TempDir(), purses(Object, func(n int) any { return Tab{n} }, declared(Tab{}))
	c := start(t, dir, serving, 1)
	append1(t, c, 7)
	{
		type Tab struct{ Sum int }
		failing := Migrated(Object, "m", func(old TabV1) Tab { return Tab{failsAtSeven(old.Total)} })
		updateToFailure(t, c, purses(failing, func(n int) any { return Tab{n} }, declared(Tab{})))
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	wantSelected(t, start(t, dir, serving, 1), "7", Key("ann", "total"))
}

func TestConvertedDataPreventsRevert(t *testing.T) {
	for _, failing := range []*ModuleDef{
		keyedByRecord(Migrated(Long, "m", failsAtSeven)), keyedByRecord(Long, DepotMigration("m", failsAtSeven)),
	} {
		converted, written := launchWith(t, keyedByRecord(Long), 6, 7), launchWith(t, keyedByRecord(Long), 7)
		updateToFailure(t, converted, failing)
		updateToFailure(t, written, failing)
		append1(t, written, 8)
		for _, c := range []*Cluster{converted, written} {
			wantRefusal(t, c.Update(t.Context(), keyedByRecord(Long)), "let it finish")
		}
	}
}

func TestRevertInMicrobatchTopology(t *testing.T) {
	t.Parallel()
	module := func(s Schema) *ModuleDef {
		return Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", HashBy(ops.Identity))
			m := topologies.Microbatch("m")
			m.DeclarePState("$$p", MapSchema(Long, MapSchema(Long, s).Subindexed()))
			m.Source("*in", "%all", Invoke("%all").Out("*r"), LocalTransform("$$p", Key("*r", 0), TermVal("*r")))
		})
	}
	c, failing := start(t, t.TempDir(), module(Long), 4), module(Migrated(Long, "m", failsAtSeven))
	process := func(record int, total int) {
		append1(t, c, record)
		if err := c.WaitForMicrobatch(t.Context(), "M", "m", total); err != nil {
			t.Fatal(err)
		}
	}
	process(7, 1)
	updateToFailure(t, c, failing)
	update(t, c, module(Long))
	wantSelected(t, c, "7", Key(7, 0))
	updateToFailure(t, c, failing)
	process(8, 2)
	wantRefusal(t, c.Update(t.Context(), module(Long)), "let it finish")
}
