package rama_test

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func updateToFailure(t *testing.T, c *Cluster, next *ModuleDef) {
	t.Helper()
	if refusal := c.Update(t.Context(), next); refusal != nil {
		wantRefusal(t, refusal, "again after converting")
		update(t, c, accepting(next, refusal))
	}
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
			wantRefusal(t, c.Update(t.Context(), keyedByRecord(Long)), `"undo m"`)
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
	wantRefusal(t, c.Update(t.Context(), module(Long)), `"undo m"`)
	update(t, c, module(Migrated(Long, "undo m", ops.Inc)))
	wantSelected(t, c, "7", Key(7, 0))
	wantSelected(t, c, "9", Key(8, 0))
}

// hereAndOnWorkers launches a module with the records 1 to 12. The updates of workers follow the steps of deploy.
func hereAndOnWorkers(t *testing.T, first *ModuleDef, test func(t *testing.T, c *Cluster)) {
	for name, c := range map[string]*Cluster{"here": NewCluster(), "workers": Joined(t.TempDir(), 2)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			defer c.Close()
			if err := c.Launch(t.Context(), first, Launch{Tasks: 2, Threads: 2}); err != nil {
				t.Fatal(err)
			}
			for n := range 12 {
				append1(t, c, n+1)
			}
			test(t, c)
		})
	}
}

// storing writes build(record) under each record.
func storing(s Schema, build any, options ...Option) *ModuleDef {
	return version(state("$$p", MapSchema(Long, s)), func(setup *Setup, s *StreamTopology) {
		setup.DeclareDepot("*in", Random, append(options, Global)...)
		s.Source("*in", "*r", HashPartition("*r"), LocalTransform("$$p", Key("*r"), TermVal(Call(build, "*r"))))
	})
}

func TestRevertMigrationsThatChangedNothing(t *testing.T) {
	keeps := func(n int) int { return n + 0*failsAtSeven(n) }
	list, earlier := func(n int) any { return L{n} }, DepotMigration("earlier", asIs[int])
	deep := FixedKeys{"n": Long, "l": ListSchema(Long).Subindexed()}
	fields := func(n int) any { return M{"n": n, "l": L{n}} }
	for _, tc := range []struct {
		serving, failing *ModuleDef
		path             Nav
	}{
		{storing(Long, asIs[int], earlier), storing(Migrated(Long, "m", keeps), asIs[int], DepotMigration("m", keeps)), Key(7)},
		{storing(ListSchema(Long), list),
			storing(Migrated(ListSchema(Long).Subindexed(), "m", ops.Inc, MigrateToSubindexed), list), Key(7, 0)},
		{storing(deep, fields), storing(Migrated(deep, "m", ops.Inc), fields), Key(7, "l", 0)},
	} {
		hereAndOnWorkers(t, tc.serving, func(t *testing.T, c *Cluster) {
			updateToFailure(t, c, tc.failing)
			wantWarning(t, c, tc.serving, "")
			wantSelected(t, c, "7", tc.path)
			append1(t, c, 7)
		})
	}
}

// Nothing but the recorded progress distinguishes the converted numbers from the others.
func TestUndoFailedMigration(t *testing.T) {
	cents, dollars := func(n int) int { return 100*n + 0*failsAtSeven(n) }, func(n int) int { return n / 100 }
	stuck := func(n int) int { return n/100 + 0/(n-300) }
	serving := storing(Long, asIs[int])
	for _, module := range []func(id string, fn, build any) *ModuleDef{
		func(id string, fn, build any) *ModuleDef { return storing(Migrated(Long, id, fn), build) },
		func(id string, fn, _ any) *ModuleDef { return storing(Long, asIs[int], DepotMigration(id, fn)) },
	} {
		hereAndOnWorkers(t, serving, func(t *testing.T, c *Cluster) {
			updateToFailure(t, c, module("m", cents, cents))
			for _, n := range []int{2, 9, 10, 11} {
				append1(t, c, n)
			}
			wantRefusal(t, c.Update(t.Context(), serving), `"undo m"`)
			updateToFailure(t, c, module("undo m", stuck, asIs[int]))
			for _, next := range []*ModuleDef{module("undo m", dollars, asIs[int]), serving} {
				wantWarning(t, c, next, "")
				append1(t, c, 5)
				for n := 1; n <= 12; n++ {
					wantSelected(t, c, fmt.Sprint(n), Key(n))
				}
				got := fmt.Sprint(c.Depot("M", "*in").Read(t.Context(), 0, 0, 16))
				if got != "[1 2 3 4 5 6 7 8 9 10 11 12 2 9 10 11] <nil>" {
					t.Errorf("the depot has %s", got)
				}
				finish(t, c)
			}
			if got := warningsOf(t, c, module("m", cents, cents)); strings.Contains(got, "repeated migration") {
				t.Errorf("an undone migration counts as repeated: %s", got)
			}
		})
	}
}

func TestUndoRecordMigration(t *testing.T) {
	type Tip struct{ Total int }
	type TipV1 struct{ Total int }
	type TipV2 struct{ Sum int }
	class, build, back := ClassOf(Tip{}), func(n int) Tip { return Tip{n} }, func(v TipV2) Tip { return Tip{-v.Sum} }
	hereAndOnWorkers(t, storing(class, build), func(t *testing.T, c *Cluster) {
		type Tip struct{ Sum int }
		next, forth := func(n int) Tip { return Tip{-n} }, func(v TipV1) Tip { return Tip{0*failsAtSeven(v.Total) - v.Total} }
		updateToFailure(t, c, storing(Migrated(ClassOf(Tip{}), "m", forth), next))
		append1(t, c, 12)
		wantRefusal(t, c.Update(t.Context(), storing(Migrated(String, "undo m", asIs[any]), build)), "requires their schema")
		wantRefusal(t, c.Update(t.Context(), storing(Migrated(ClassOf(Tip{}), "undo m", asIs[any]), next)), "Tip.total")
		wantWarning(t, c, storing(Migrated(class, "undo m", back), build), "")
		finish(t, c)
		wantWarning(t, c, storing(class, build), "")
		for n := 1; n <= 12; n++ {
			wantSelected(t, c, fmt.Sprint(n), Key(n, "total"))
		}
	})
}

func TestReturnFromFailedSubindexing(t *testing.T) {
	list := func(n int) any { return L{n} }
	split := func(fn any) *ModuleDef {
		return storing(Migrated(ListSchema(Long).Subindexed(), "m", fn, MigrateToSubindexed), list)
	}
	c := launchWith(t, storing(ListSchema(Long), list), 6, 7)
	updateToFailure(t, c, split(func(l []int) []int { return l[0*failsAtSeven(l[0]):] }))
	wantRefusal(t, c.Update(t.Context(), storing(ListSchema(Long), list)), "such as ops.Identity")
	update(t, c, split(ops.Identity))
	finish(t, c)
	wantSelected(t, c, "6", Key(6, 0))
	wantSelected(t, c, "7", Key(7, 0))
}

// A new worker checks its own store, because the old one may have written to it since the plan.
func TestWorkerRefusesRevertAfterLateWrite(t *testing.T) {
	dir, serving, failing := t.TempDir(), keyedByRecord(Long), keyedByRecord(Migrated(Long, "m", failsAtSeven))
	worker := func(dir string, def *ModuleDef, after []byte) ([]byte, error) {
		m, errModule := ramabridge.Deployed(def, ramabridge.Deployment{})
		w, err := engine.New(engine.Config{Dir: dir})
		if err != nil || errModule != nil {
			t.Fatal(err, errModule)
		}
		defer w.Close()
		if err := w.Launch(t.Context(), m, engine.Launch{Tasks: 1, Threads: 1, After: after}); err != nil {
			return nil, err
		}
		return w.ModuleMetadata(t.Context(), "M")
	}
	c := start(t, dir, serving, 1)
	append1(t, c, 7)
	updateToFailure(t, c, failing)
	c.Close()
	plan, err := worker(dir, failing, nil)
	wantOutcome(t, err, "")
	// A write of the reverted version must not prevent its restart.
	for writer, want := range map[*ModuleDef]string{serving: "", failing: "data was written during the update"} {
		own := copied(t, dir)
		c = start(t, own, writer, 1)
		append1(t, c, 8)
		c.Close()
		_, err = worker(own, serving, plan)
		wantOutcome(t, err, want)
	}
}

func TestUndoRequiresRecordedProgress(t *testing.T) {
	c := launchWith(t, keyedByRecord(Long), 6, 7)
	updateToFailure(t, c, keyedByRecord(Migrated(Long, "a", failsAtSeven)))
	abandons := errors.New(`setup.ConfirmTypeChange("$$p", "unfinished migration a")`)
	updateToFailure(t, c, accepting(keyedByRecord(Migrated(Long, "b", failsAtSeven)), abandons))
	wantRefusal(t, c.Update(t.Context(), keyedByRecord(Long)), "let it finish")
	wantRefusal(t, c.Update(t.Context(), keyedByRecord(Migrated(Long, "undo b", ops.Inc))), "converted and unconverted")
}
