package rama_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func wantSelected(t *testing.T, c *Cluster, want string, path ...Nav) {
	t.Helper()
	if got, err := c.PState("M", "$$p").SelectOne(t.Context(), path...); err != nil || fmt.Sprint(got) != want {
		t.Errorf("got %v, %v, want %s", got, err, want)
	}
}

func TestRefactoringsNeedNoWarning(t *testing.T) {
	type Ware struct{ Cents int }
	type Basket struct{ Wares []Ware }
	erase := DepotMigration("erase", func(b Basket) any { return b })
	calls := []Stmt{
		Call(asIs[Basket], "*r"), Call(asIs[*Record], "*r"), Call(asIs[[]Ware], ops.Get("*r", "wares")),
		Call(asIs[Ware], ops.First(ops.Get("*r", "wares"))),
	}
	for _, before := range calls {
		for _, after := range calls {
			for _, options := range [][]Option{nil, {erase}} {
				c := launchWith(t, version(logDepot(), sourceOn("*in", before)), Basket{[]Ware{{5}}})
				wantWarning(t, c, version(logDepot(options...), sourceOn("*in", after)), "")
				append1(t, c, Basket{[]Ware{{6}}})
			}
		}
	}
}

func TestPartitionerOfUnconvertedRecords(t *testing.T) {
	rename := DepotMigration("m", func(r map[string]any) any { return M{"k": r["user"], "v": 1} })
	for _, by := range []any{
		"user", func(r map[string]any) any { return r["user"] }, func(r map[string]any) string { return r["user"].(string) },
	} {
		c := start(t, t.TempDir(), version(state("$$p", MapSchema(String, Long)), func(setup *Setup, s *StreamTopology) {
			setup.DeclareDepot("*in", HashBy(by), rename)
			s.Source("*in", Keys("*k", "*v"), LocalTransform("$$p", Key("*k"), TermVal("*v")))
		}), 4)
		for _, user := range strings.Split("abcdefgh", "") {
			append1(t, c, M{"user": user})
			wantSelected(t, c, "1", Key(user))
		}
	}
}

// A client of the version that began a migration keeps appending its result, after that struct has gained a field.
func TestEarlierResultIsNotConvertedAgain(t *testing.T) {
	type FareV1 struct{ Amount float64 }
	type Fare struct{ Amount float64 }
	c := launchWith(t, version(logDepot(), declared(Fare{})), Fare{5})
	var converted any
	{
		type Fare struct{ Amount int }
		converted = Fare{700}
		update(t, c, version(logDepot(DepotMigration("m", func(f FareV1) Fare { return Fare{int(100 * f.Amount)} }))))
	}
	for range 2 {
		type Fare struct{ Amount, Zone int }
		update(t, c, version(logDepot(DepotMigration("m", func(f FareV1) Fare { return Fare{int(100 * f.Amount), 0} }))))
		append1(t, c, converted)
	}
	append1(t, c, Fare{9})
	records, err := c.Depot("M", "*in").Read(t.Context(), 0, 0, 4)
	var amounts []any
	for _, r := range records {
		amounts = append(amounts, r.(*Record).Get("amount"))
	}
	if got := fmt.Sprint(amounts, err); got != "[500 700 700 900] <nil>" {
		t.Errorf("got %s", got)
	}
}

func TestChainOfMigrations(t *testing.T) {
	t.Parallel()
	const rows = 800 // several slices
	module := func(s Schema) *ModuleDef {
		return version(logDepot(), state("$$p", MapSchema(Long, s)),
			sourceOn("*in", ops.Range(0, rows).Out("*k"), LocalTransform("$$p", Key("*k"), TermVal("*r"))))
	}
	here(t, func(t *testing.T, c *Cluster) {
		if err := c.Launch(t.Context(), module(Long), Launch{Tasks: 1}); err != nil {
			t.Fatal(err)
		}
		append1(t, c, 5)
		update(t, c, module(Migrated(Long, "cents", func(n int) int { return 100 * n })))
		update(t, c, module(Migrated(Long, "fee", ops.Inc)))
		wantSelected(t, c, "501", Key(rows-1))

		// A migration that has failed is replaced only if the module accepts that.
		update(t, c, module(Migrated(String, "fails", asIs[int])))
		wantDamage(t, c, module(Migrated(Long, "back", ops.Identity)), `because of this failure: migration "fails"`)
		wantSelected(t, c, "501", Key(rows-1))
	})
}

func TestMigrationAfterSubindexing(t *testing.T) {
	module := func(s Schema) *ModuleDef { return purses(s, func(n int) any { return L{n} }) }
	c := launchWith(t, module(ListSchema(Long)), 1)
	update(t, c, module(Migrated(ListSchema(Long).Subindexed(), "split", ops.Identity, MigrateToSubindexed)))
	finish(t, c)
	whole := Migrated(ListSchema(Long).Subindexed(), "reverse", ops.Reverse, MigrateToSubindexed)
	wantRefusal(t, c.Update(t.Context(), module(whole)), "wrap the schema of its elements")
	update(t, c, module(ListSchema(Migrated(Long, "inc", ops.Inc)).Subindexed()))
	wantSelected(t, c, "2", Key("ann", 0))
}

func TestAddedField(t *testing.T) {
	var old any
	{
		type Spot struct{ City string }
		old = Spot{"Oslo"}
	}
	type Spot struct {
		Visits int
		City   string
		Note   string
	}
	both := L{old, Spot{City: "Oslo"}, Spot{City: "Oslo", Visits: 1}}
	count := func(collect ...Stmt) []Stmt {
		return append(append([]Stmt{ops.Explode("*l").Out("*s"), OriginPartition()}, collect...), ops.Count("*c").Out("*n"))
	}
	queries := map[string][]Stmt{
		"CompoundOf": count(CompoundOf(M{"*s": aggs.Count()}).Out("*c")),
		"SetAgg":     count(aggs.SetAgg("*s").Out("*c")),
		"MapAgg":     count(aggs.MapAgg(L{1, "*s"}, 1).Out("*c")),
		"MultiSet":   count(aggs.MultiSet("*s").Out("*c")),
		"ToSet":      {ops.Count(ops.ToSet("*l")).Out("*n"), OriginPartition()},
		"Union":      {ops.Count(ops.Union(Set{old}, ops.ToSet(ops.Rest("*l")))).Out("*n"), OriginPartition()},
		"GroupBy": {
			SubBatch(Vars("*c"), ops.Explode(both).Out("*s"), GroupBy("*s", aggs.Count().Out("*c"))).Out("*c"),
			OriginPartition(), aggs.Count().Out("*n"),
		},
	}
	c := start(t, t.TempDir(), Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random, Global)
		s := topologies.Stream("t")
		s.DeclarePState("$$p", MapSchema(Long, ClassOf(Spot{})), Global)
		s.Source("*in", "*r", LocalTransform("$$p", MultiPath(Path(Key(0)), Path(Key(1)), Path(Key(2))), TermVal("*r")),
			LocalTransform("$$p", Key(0, "visits"), Term(ops.Inc)),
			LocalTransform("$$p", Key(1, "visits"), NilToVal(10), Term(ops.Inc)),
			LocalTransform("$$p", Key(2), Term(ops.Assoc, "note", "x")))
		for name, body := range queries {
			topologies.Query(name, In("*l"), "*n", body...)
		}
	}), 8)
	append1(t, c, old)
	wantSelected(t, c, `Spot{visits: 1, city: "Oslo"}`, Key(0))
	wantSelected(t, c, `Spot{visits: 11, city: "Oslo"}`, Key(1))
	wantSelected(t, c, `Spot{city: "Oslo", note: "x"}`, Key(2))
	for name := range queries {
		if n, err := c.Query("M", name).Invoke(t.Context(), both); n != int64(2) {
			t.Errorf("%s finds %v groups, want 2: %v", name, n, err)
		}
	}
}

func TestMapsThatAreReadAsStructs(t *testing.T) {
	type line = struct{ Cents int }
	type Bill struct {
		Total, Unsent int
		Lines         []line
	}
	reading := func(fn any) *ModuleDef { return version(logDepot(), sourceOn("*in", Call(fn, "*r"))) }
	stored := M{"total": 5, "lines": L{M{"cents": 5}}}
	for _, tc := range []struct {
		fn   any
		want string
	}{
		{asIs[struct{ Sum int }], `rama:"total"`},
		{asIs[struct{ Total string }], "would fail for the stored Maps"},
		{asIs[struct {
			Total int
			Lines []struct{ Price int }
		}], `rama:"cents"`},
		{asIs[struct {
			Sum     float64 `rama:"total"`
			Renamed int
			Lines   []line
		}], ""},
		{asIs[any], ""},
	} {
		wantDamage(t, launchWith(t, reading(asIs[Bill]), stored), reading(tc.fn), tc.want)

		// The Map was stored before any function took the struct.
		c := launchWith(t, version(logDepot()), stored)
		update(t, c, reading(asIs[Bill]))
		wantDamage(t, c, reading(tc.fn), tc.want)
	}
}

func TestConversionThatCannotHoldAValue(t *testing.T) {
	for _, tc := range [][2]any{
		{func(*Record) int { return 0 }, "text"}, {func(*Record) int { return 0 }, M{"a": 1}},
		{func(time.Time) int { return 0 }, 5}, {asIs[float32], 1e300},
	} {
		c := launchWith(t, version(logDepot(), sourceOn("*in", Call(tc[0], "*r"))))
		if _, err := c.Depot("M", "*in").Append(t.Context(), tc[1]); err == nil {
			t.Errorf("%T received %v", tc[0], tc[1])
		}
	}
}

func TestLeftoverConfirmation(t *testing.T) {
	c, leftover := launchWith(t, version(logDepot(), declared(oldPurse(0))), oldPurse(5)), confirming("*in", "Purse.cents")
	for _, example := range []any{Purse{}, Purse{}, oldPurse(0)} {
		update(t, c, version(logDepot(), declared(example), leftover))
	}
	wantRefusal(t, c.Update(t.Context(), version(logDepot(), declared(Purse{}), leftover)), `"Purse.cents #2"`)
	update(t, c, version(logDepot(), declared(Purse{}), leftover, confirming("*in", "Purse.cents #2")))
}

func TestRepeatedMigration(t *testing.T) {
	keyed := func(id string, fn any) *ModuleDef { return keyedByRecord(Migrated(Long, id, fn)) }
	log := func(id string, fn any) *ModuleDef {
		return version(logDepot(DepotMigration(id, fn)), state("$$p", MapSchema(Long, Long)),
			sourceOn("*in", LocalTransform("$$p", Key("*r"), TermVal("*r"))))
	}
	atMost := func(limit int) any { return func(n int) int { return min(n, limit) } }
	for name, tc := range map[string]struct {
		module func(id string, fn any) *ModuleDef
		fn     any
		// later holds the records that are appended while the migration is absent.
		later  []int
		expect func(*testing.T, *Cluster, *ModuleDef, string, ...string)
		want   string
	}{
		"converts twice":   {keyed, ops.Inc, nil, wantDamage, "change or fail for 1 of 1 stored value"},
		"idempotent":       {keyed, atMost(5), nil, wantWarning, "change or fail for 0 of 1 stored value"},
		"idempotent depot": {log, atMost(5), nil, wantWarning, "change or fail for 0 of 1 stored value"},
		"later record":     {log, atMost(5), []int{9, 0}, wantDamage, "change or fail for 1 of 3 stored values"},
		"too many to try":  {log, atMost(5), make([]int, 1100), wantDamage, "change or fail for 0 of 1024 sampled values"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, between := range []*ModuleDef{keyedByRecord(Long), tc.module("b", ops.Identity)} {
				c := launchWith(t, keyedByRecord(Long), 7)
				for _, next := range []*ModuleDef{tc.module("a", tc.fn), tc.module("a", tc.fn), between, between} {
					wantOutcome(t, c.Update(t.Context(), next), "")
					finish(t, c)
				}
				for _, n := range tc.later {
					append1(t, c, n)
				}
				tc.expect(t, c, tc.module("a", tc.fn), `migration "a" again, on data that it has already converted, and `+tc.want)
				wantWarning(t, c, tc.module("a", tc.fn), "")
			}
		})
	}
}

func TestMigrationMustConvertMisreadMaps(t *testing.T) {
	renamed, retyped := asIs[struct{ Count int }], asIs[struct{ Qty string }]
	for _, tc := range []struct {
		reader any
		result M
		want   string
	}{
		{renamed, M{"qty": 5}, `rama:"qty"`},
		{renamed, M{"qty": 5, "other": 1}, `rama:"qty"`},
		{renamed, M{"count": 5}, ""},
		{renamed, M{"qty": 5, "count": 5}, ""},
		{retyped, M{"qty": 6}, "would fail for the stored Maps"},
		{retyped, M{"qty": "5"}, ""},
	} {
		c := launchWith(t, version(logDepot(), sourceOn("*in", Call(asIs[struct{ Qty int }], "*r"))), M{"qty": 5})
		migration := DepotMigration("m", func(map[any]any) any { return tc.result })
		wantDamage(t, c, version(logDepot(migration), sourceOn("*in", Call(tc.reader, "*r"))), tc.want)
	}
}

func TestPStateMigrationMustConvertMisreadMaps(t *testing.T) {
	log := ListSchema(Long).Subindexed()
	for _, s := range []Schema{Object, FixedKeys{"qty": Long, "count": Long, "log": log}} {
		module := func(s Schema, reader any) *ModuleDef {
			return version(logDepot(), state("$$p", MapSchema(Long, s)), sourceOn("*in",
				LocalTransform("$$p", Key("*r"), TermVal(M{"qty": "*r"})),
				LocalSelect("$$p", Key("*r"), Submap("qty", "count")).Out("*v"), Call(reader, "*v")))
		}
		hereAndOnWorkers(t, module(s, asIs[struct{ Qty int }]), func(t *testing.T, c *Cluster) {
			movedTo := func(key string) *ModuleDef {
				fn := func(m map[string]any) any { return M{key: 1000 * m["qty"].(int64)} }
				return module(Migrated(s, "m", fn), asIs[struct{ Count int }])
			}
			wantRefusal(t, c.Update(t.Context(), movedTo("qty")), `rama:"qty"`)
			wantWarning(t, c, movedTo("count"), "")
		})
	}
}

func TestStoredRecordThatLooksConverted(t *testing.T) {
	type Toll struct{ Amount int }
	type TollV1 struct{ Amount float64 }
	type TollV2 struct{ Amount int }
	module := func(s Schema, example any, options ...Option) *ModuleDef {
		return version(logDepot(options...), state("$$p", MapSchema(Long, ListSchema(s).Subindexed())), declared(example),
			sourceOn("*in", LocalTransform("$$p", Key(0), AfterElem, TermVal("*r"))))
	}
	c := launchWith(t, module(Object, Toll{}), Toll{5})
	{
		type Toll struct{ Amount float64 }
		update(t, c, module(Object, Toll{}))
		append1(t, c, Toll{6})
	}
	cents := func(v TollV1) Toll { return Toll{int(100 * v.Amount)} }
	for _, id := range []string{"m", "m", "again"} { // TollV1 is no copy of the struct that "again" finds
		update(t, c, module(Migrated(Object, id, cents), Toll{}, DepotMigration(id, cents)))
		append1(t, c, Toll{700})
	}
	const want = "[Toll{amount: 500} Toll{amount: 600} Toll{amount: 700}] <nil>"
	if got := fmt.Sprint(c.Depot("M", "*in").Read(t.Context(), 0, 0, 3)); got != want {
		t.Errorf("the depot has %s", got)
	}
	finish(t, c)
	wantWarning(t, c, module(Migrated(Object, "fee", func(v TollV2) Toll { return Toll{v.Amount + 1} }), Toll{}), "")
	append1(t, c, Toll{9})
	for i, want := range []string{"501", "601", "701", "701", "701", "9"} {
		wantSelected(t, c, want, Key(0, i, "amount"))
	}
}

func TestAddedFieldOfAnonymousStructAndKey(t *testing.T) {
	type before = struct{ Street string }
	type after = struct {
		Street string
		Floor  int
	}
	c := launchWith(t, purses(Object, func(int) any { return before{"Elm"} }, declared(before{})), 1)
	module := func(body ...Stmt) *ModuleDef {
		return version(logDepot(), state("$$p", MapSchema(String, Object)), declared(after{}), sourceOn("*in", body...))
	}
	groups := module(LocalSelect("$$p", Subselect(MapVals)).Out("*l"), AckReturn(ops.ToSet("*l")))
	wantRefusal(t, c.Update(t.Context(), groups), "would not equal new ones")
	wantWarning(t, c, module(LocalTransform("$$p", Key("ann", "*r"), Term(ops.Inc))), "")
	append1(t, c, "floor")
	wantSelected(t, c, `struct{street: "Elm", floor: 1}`, Key("ann"))

	keyed := func(key any) *ModuleDef {
		return version(logDepot(), state("$$p", MapSchema(Object, Long)), declared(key),
			sourceOn("*in", LocalTransform("$$p", Key("*r"), TermVal(1))))
	}
	c = launchWith(t, keyed(before{}), before{"Elm"})
	wantRefusal(t, c.Update(t.Context(), keyed(after{})), "keys cannot be migrated")
	wantSelected(t, c, "1", Key(before{"Elm"}))
}

// Workers record the offsets of the plan, and the old version may process more records after it.
func TestCountAfterHandover(t *testing.T) {
	p := state("$$p", Long)
	reading := version(logDepot(), p, func(_ *Setup, s *StreamTopology) {
		s.SourceWith(SourceOptions{Depot: "*in", StartFrom: Beginning}, "*r", LocalTransform("$$p", TermVal("*r")))
	})
	hereAndOnWorkers(t, reading, func(t *testing.T, c *Cluster) {
		update(t, c, version(logDepot(), p))
		want := "would receive 12 records"
		if strings.HasSuffix(t.Name(), "workers") {
			want = "would receive at least 12 records"
		}
		wantDamage(t, c, reading, want)
	})
}
