package rama_test

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func sourceOn(depot string, body ...Stmt) func(*Setup, *StreamTopology) {
	return func(_ *Setup, s *StreamTopology) { s.Source(depot, "*r", body...) }
}

func confirming(object, change string) func(*Setup, *StreamTopology) {
	return func(s *Setup, _ *StreamTopology) { s.ConfirmTypeChange(object, change) }
}

// wantOutcome expects a refusal that contains want, or success if want is empty.
func wantOutcome(t *testing.T, err error, want string) {
	t.Helper()
	if want != "" {
		wantRefusal(t, err, want)
	} else if err != nil {
		t.Fatal(err)
	}
}

// warningsOf returns the warnings of an update, which must be accepted with the calls that they print.
func warningsOf(t *testing.T, c *Cluster, m *ModuleDef, del ...string) (warnings string) {
	t.Helper()
	strict := c.Update(t.Context(), m, UpdateOptions{Delete: del, RefuseWarnings: true})
	if strict == nil {
		return ""
	}
	if err := c.Update(t.Context(), accepting(m, strict), UpdateOptions{Delete: del, RefuseWarnings: true}); err != nil {
		t.Fatalf("the calls in %q do not accept the update: %v", strict, err)
	}
	return strict.Error()
}

var confirmationCall = regexp.MustCompile(`setup\.ConfirmTypeChange\(".*?", ".*?"\)`)

// accepting returns m with the calls that a message prints.
func accepting(m *ModuleDef, message error) *ModuleDef {
	with := *m
	with.Define = func(setup *Setup, topologies *Topologies) {
		m.Define(setup, topologies)
		for _, call := range confirmationCall.FindAllString(message.Error(), -1) {
			var object, change string
			if _, err := fmt.Sscanf(call, "setup.ConfirmTypeChange(%q, %q)", &object, &change); err != nil {
				panic(err)
			}
			setup.ConfirmTypeChange(object, change)
		}
	}
	return &with
}

// wantWarning expects an accepted update with a warning that contains want, or without a warning if want is empty.
func wantWarning(t *testing.T, c *Cluster, m *ModuleDef, want string, del ...string) {
	t.Helper()
	if got := warningsOf(t, c, m, del...); !strings.Contains(got, want) || want == "" && got != "" {
		t.Fatalf("got the warnings %q, want %q", got, want)
	} else if strings.Count(got, "refused because of RefuseWarnings") < strings.Count(got, "ConfirmTypeChange") {
		t.Fatalf("got the refusal %q, want only warnings", got)
	}
}

// wantDamage expects an update to be refused by default, and to be accepted with the calls that the refusal prints. If
// want is empty, it expects neither a refusal nor a warning.
func wantDamage(t *testing.T, c *Cluster, m *ModuleDef, want string, del ...string) {
	t.Helper()
	if want == "" {
		wantWarning(t, c, m, "", del...)
		return
	}
	refusal := c.Update(t.Context(), m, UpdateOptions{Delete: del})
	wantRefusal(t, refusal, want)
	update(t, c, accepting(m, refusal), del...)
}

// Each case stores a value of the type that add returns, and then changes the functions around it.
func TestTypeTakesAnothersPlace(t *testing.T) {
	type (
		cents   = struct{ Cents int }
		balance = struct{ Balance int }
		noted   = struct {
			Cents int
			Note  string
		}
		fee = struct{ Cents, Fee int }
		tax = struct{ Cents, Fee, Tax int }
	)
	module := func(add, other any) *ModuleDef {
		return version(logDepot(), state("$$p", MapSchema(String, Object)), declared(Paid{}, Refunded{}, Purse{}),
			sourceOn("*in", LocalTransform("$$p", Key("ann"), NilToVal(M{"cents": 5}), Term(add)), Call(other).Out("*x")))
	}
	for name, tc := range map[string]struct {
		add, other, nextAdd, nextOther any
		want                           string
	}{
		"rename beside a similar struct": {asIs[cents], zeroOf[fee], asIs[balance], zeroOf[fee], "struct.cents"},
		"rename beside an equal struct":  {asIs[cents], zeroOf[cents], asIs[balance], zeroOf[cents], "damage: read as struct{balance}"},
		"rename to an existing struct":   {asIs[cents], zeroOf[balance], asIs[balance], zeroOf[balance], "damage: struct.cents"},
		"both are edited":                {asIs[cents], zeroOf[fee], asIs[balance], zeroOf[tax], "struct.cents"},
		"added field":                    {asIs[cents], zeroOf[balance], asIs[noted], zeroOf[balance], ""},
		"added fields in both":           {asIs[cents], zeroOf[fee], asIs[noted], zeroOf[tax], ""},
		"the other struct is edited":     {asIs[cents], zeroOf[fee], asIs[cents], zeroOf[balance], ""},
		"existing named type":            {asIs[Paid], zeroOf[int], asIs[Purse], zeroOf[int], "damage: read as Purse{balance}"},
		"named type with the same field": {asIs[Paid], zeroOf[int], asIs[Refunded], zeroOf[int], ""},
		"no type":                        {asIs[Paid], zeroOf[int], asIs[any], zeroOf[Purse], ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := launchWith(t, module(tc.add, tc.other), 1)
			if damage, ok := strings.CutPrefix(tc.want, "damage: "); ok {
				wantDamage(t, c, module(tc.nextAdd, tc.nextOther), damage)
			} else {
				wantOutcome(t, c.Update(t.Context(), module(tc.nextAdd, tc.nextOther)), tc.want)
			}
		})
	}
}

func asIs[T any](v T) T { return v }

func zeroOf[T any]() (v T) { return v }

func TestKeyTypeIsReplaced(t *testing.T) {
	module := func(key any) *ModuleDef {
		return version(logDepot(), state("$$p", MapSchema(Object, Long)), declared(Paid{}, Refunded{}),
			sourceOn("*in", Call(key).Out("*k"), LocalTransform("$$p", Key("*k"), TermVal(1))))
	}
	c := launchWith(t, module(zeroOf[Paid]), 1)
	wantDamage(t, c, module(zeroOf[Refunded]), "replaced by Refunded{cents}")
}

// A type is compared with its last version, also if a version in between did not have it.
func TestTypeReturns(t *testing.T) {
	c := launchWith(t, version(logDepot(), declared(oldPurse(0))), oldPurse(5))
	update(t, c, version(logDepot()))
	update(t, c, version(logDepot()))
	wantRefusal(t, c.Update(t.Context(), version(logDepot(), declared(Purse{}))), "Purse.cents")
	update(t, c, version(logDepot(), declared(oldPurse(0))))
}

func TestEditedStructBecomesKey(t *testing.T) {
	var old any
	{
		type Item struct{ Sku string }
		old = Item{"pen"}
	}
	type Item struct{ Sku, Color string }
	type Line struct{ Item Item }
	for _, schema := range []Schema{
		MapSchema(ClassOf(Item{}), Long), MapSchema(String, SetSchema(ClassOf(Item{}))), MapSchema(ClassOf(Line{}), Long),
	} {
		c := launchWith(t, version(logDepot(), declared(old)), old)
		update(t, c, version(logDepot(), declared(Item{})))
		keyed := state("$$p", schema)
		wantWarning(t, c, version(logDepot(), keyed), "now used in keys")
		update(t, c, version(logDepot(DepotMigration("m", asIs[Item])), keyed))
		finish(t, c)
		update(t, c, version(logDepot(), keyed))
	}
}

func TestEditedStructIsReplayedIntoKeys(t *testing.T) {
	var old any
	{
		type Item struct{ Sku string }
		old = Item{"pen"}
	}
	type Item struct{ Sku, Color string }
	c := launchWith(t, version(logDepot(), declared(old)), old)
	update(t, c, version(logDepot(), declared(Item{})))
	wantDamage(t, c, version(logDepot(), state("$$p", MapSchema(ClassOf(Item{}), Long)), func(_ *Setup, s *StreamTopology) {
		s.SourceWith(SourceOptions{Depot: "*in", StartFrom: Beginning}, "*r", LocalTransform("$$p", Key("*r"), TermVal(1)))
	}), "now used in keys")
}

func TestStoredRecordEqualsEditedStruct(t *testing.T) {
	var stored, other any
	{
		type Article struct {
			Sku  string
			Size int
		}
		stored, other = Article{"pen", 2}, Article{"pen", 3}
	}
	for _, edited := range []func() any{
		func() any {
			type Article struct {
				Size int
				Sku  string
			}
			return Article{2, "pen"}
		},
		func() any {
			type Article struct {
				Sku  string
				Size int
				Tags []string
			}
			return Article{Sku: "pen", Size: 2}
		},
		func() any {
			type Article struct {
				Sku  string
				Size float64
			}
			return Article{"pen", 2}
		},
	} {
		module := func(example any) *ModuleDef {
			return version(logDepot(), state("$$p", MapSchema(String, ListSchema(ClassOf(example)))),
				sourceOn("*in", LocalTransform("$$p", Key("ann"), AfterElem, TermVal("*r"))),
				func(setup *Setup, s *StreamTopology) {
					setup.DeclareDepot("*remove", Random)
					s.Source("*remove", "*r", LocalSelect("$$p", Key("ann")).Out("*l"),
						LocalTransform("$$p", Key("ann"), All, PredEq("*r"), None),
						AckReturn(L{ops.Contains("*l", "*r"), ops.IndexOf("*l", "*r"), ops.Eq(ops.Last("*l"), "*r"),
							ops.Count(ops.Distinct(ops.Concat("*l", L{"*r"})))}))
				})
		}
		c := launchWith(t, module(stored), other, stored)
		update(t, c, module(edited()))
		acks, err := c.Depot("M", "*remove").Append(t.Context(), edited())
		left, _ := c.PState("M", "$$p").SelectOne(t.Context(), Key("ann"))
		if got, want := fmt.Sprint(acks, err, left), `map[t:[true 1 true 2]] <nil> [Article{sku: "pen", size: 3}]`; got != want {
			t.Errorf("%#v: got %s, want %s", edited(), got, want)
		}
	}
	if Equal(struct{ A, B int }{}, struct{ A int }{}) || Equal(struct{ A any }{1}, struct{ A any }{1.0}) {
		t.Error("different anonymous structs are equal")
	}

	// An anonymous struct cannot be converted to its new version.
	module := func(build any, nav Nav) *ModuleDef {
		return version(logDepot(), state("$$p", MapSchema(String, Object)), sourceOn("*in", Call(build).Out("*v"),
			LocalTransform("$$p", Key("ann"), TermVal("*v")), LocalTransform("$$p", Key("bob"), nav, None)))
	}
	before, after := zeroOf[struct{ A int }], zeroOf[struct{ A, B int }]
	wantDamage(t, launchWith(t, module(before, PredEq("*v")), 1), module(after, PredEq("*v")), "may compare")
	update(t, launchWith(t, module(before, PredEq(1)), 1), module(after, PredEq(1)))
}

func TestMigrationKeepsRecordsOfItsResultType(t *testing.T) {
	oldPaid := Paid{500}
	type Paid struct {
		Cents int
		Note  string
	}
	fold := DepotMigration("fold", func(r Refunded) Paid { return Paid{Cents: -r.Cents} })
	for _, records := range []L{{oldPaid, Refunded{20}}, {oldPaid}} {
		c := launchWith(t, version(logDepot(), declared(oldPaid, Refunded{})), records...)
		update(t, c, version(logDepot(fold)))
		finish(t, c)
		update(t, c, version(logDepot(fold))) // no Refunded is left
		append1(t, c, oldPaid)
		got, err := c.Depot("M", "*in").Read(t.Context(), 0, 0, int64(len(records)+1))
		if text := fmt.Sprint(got, err); strings.Count(text, "Paid{cents: 500}") != 2 || strings.Contains(text, "Refunded") {
			t.Errorf("got %s", text)
		}
	}

	// A copy of the old struct receives them.
	c := launchWith(t, version(logDepot(), declared(oldPaid)), oldPaid)
	update(t, c, version(logDepot(DepotMigration("m", func(p PurseV1) Paid { return Paid{p.Cents, "old"} }))))
	if got := fmt.Sprint(c.Depot("M", "*in").Read(t.Context(), 0, 0, 1)); !strings.Contains(got, `note: "old"`) {
		t.Errorf("got %s", got)
	}
}

func TestFieldOfPartitionerFunction(t *testing.T) {
	module := func(p DepotPartitioner, example any, opts ...Option) *ModuleDef {
		return version(state("$$p", MapSchema(Long, Long)), declared(example), func(setup *Setup, s *StreamTopology) {
			setup.DeclareDepot("*in", p, opts...)
			s.Source("*in", "*r", LocalTransform("$$p", Key(1), TermVal(1)))
		})
	}
	type Order struct{ ID, Cents int }
	begin := func(t *testing.T) *Cluster {
		c := start(t, t.TempDir(), module(HashBy(func(o Order) any { return o.ID }), Order{}), 2)
		for id := range 16 {
			append1(t, c, Order{id, 2})
		}
		return c
	}
	byRecord := HashBy(func(r *Record) any { return r.Get("id") })
	{
		type Order struct {
			ID    float64
			Cents int
		}
		for _, p := range []DepotPartitioner{
			byRecord, HashBy(func(o Order) any { return o.ID }), HashBy(func(o Order) string { return fmt.Sprint(o.ID / 86400) }),
			PartitionBy(func(r any, n int) int { return len(fmt.Sprint(r.(*Record).Get("id"))) % n }),
		} {
			wantDamage(t, begin(t), module(p, Order{}), "separate new records")
		}
		wantWarning(t, begin(t), module(HashBy(func(o Order) any { return int(o.ID) }), Order{}), "")
	}
	{
		type Order struct {
			Ref   string
			Cents int
		}
		for _, p := range []DepotPartitioner{byRecord, HashBy("ref"), HashBy(func(o Order) any { return o.Ref })} {
			convert := DepotMigration("m", func(r *Record) any { return Order{Ref: fmt.Sprint(r.Get("id"))} })
			wantDamage(t, begin(t), module(p, Order{}, convert), "separate new records")
		}
	}
	{
		type Order struct {
			Ref   int
			Cents float64
		}
		convert := DepotMigration("m", func(r *Record) any { return Order{Ref: int(r.Get("id").(int64))} })
		wantWarning(t, begin(t), module(HashBy(func(o Order) any { return o.Ref }), Order{}, convert), "")
	}
}

type (
	figure   interface{ area() int }
	oblong   struct{ W, H int }
	hasSides struct{}
)

func (o oblong) area() int { return o.W * o.H }
func (hasSides) area() int { return 0 }

func TestInterfaces(t *testing.T) {
	for _, tc := range []struct {
		stored any
		want   string
	}{{oblong{1, 2}, ""}, {nil, ""}, {Paid{1}, "Paid does not implement"}, {5, "was a Long but is now rama_test.figure"}} {
		type Box struct{ Content any }
		c := launchWith(t, version(logDepot(), declared(Box{}, oblong{}, Paid{})), Box{tc.stored})
		{
			type Box struct{ Content figure }
			wantOutcome(t, c.Update(t.Context(), version(logDepot(), declared(Box{}, oblong{}, Paid{}))), tc.want)
		}
	}

	var before any
	{
		type Tile struct {
			hasSides `rama:"-"`
			Side     int
		}
		before = Tile{Side: 1}
	}
	type Tile struct{ Side int }
	type Crate struct{ Content figure }
	takes := sourceOn("*in", Call(func(f figure) int { return f.area() }, "*r").Out("*n"))
	c := launchWith(t, version(logDepot(), takes, declared(before)), before)
	wantDamage(t, c, version(logDepot(), takes, declared(Tile{})), "without the methods of figure")
	update(t, c, version(logDepot(), declared(Tile{})))
	c = launchWith(t, version(logDepot(), declared(Crate{}, before)), Crate{before.(figure)})
	wantRefusal(t, c.Update(t.Context(), version(logDepot(), declared(Crate{}, Tile{}))), "Tile does not implement")
}

func TestFieldsWithOneKey(t *testing.T) {
	type Twice struct{ ID, Id int }
	c := NewCluster()
	defer c.Close()
	err := c.Launch(t.Context(), version(logDepot(), declared(Twice{})), Launch{Tasks: 1})
	if err == nil || !strings.Contains(err.Error(), `ID and Id of type Twice have the same key, "id"`) {
		t.Fatalf("got %v", err)
	}

	// Records that were stored with such a type keep both values, and a migration can separate them.
	c = launchWith(t, version(logDepot()), Twice{1, 2})
	type TwiceV1 struct{ ID, Id int }
	{
		type Twice struct{ ID, Other int }
		update(t, c, version(logDepot(DepotMigration("m", func(v TwiceV1) Twice { return Twice{v.ID, v.Id} }))))
	}
	if got := fmt.Sprint(c.Depot("M", "*in").Read(t.Context(), 0, 0, 1)); !strings.Contains(got, "Twice{id: 1, other: 2}") {
		t.Errorf("got %s", got)
	}
}

// The refusal of a changed key leads to a rebuilt PState in which every lookup finds its row.
func TestRebuildAfterKeyChange(t *testing.T) {
	module := func(topology, pstate string, key, order any, opts []Option, hop ...Stmt) *ModuleDef {
		return Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", HashBy("place"), opts...)
			if setup.DeclareTypes(order); topology != "" {
				s := topologies.Stream(topology)
				s.DeclarePState(pstate, MapSchema(ClassOf(key), Long))
				s.SourceWith(SourceOptions{Depot: "*in", StartFrom: Beginning}, Keys("*place"),
					append(hop, LocalTransform(pstate, Key("*place"), TermVal(1)))...)
			}
		})
	}
	for _, steps := range []int{1, 2} {
		type Place struct{ City int }
		type Order struct{ Place Place }
		c := start(t, t.TempDir(), module("a", "$$a", Place{}, Order{}, nil), 4)
		for city := range 8 {
			append1(t, c, Order{Place{city}})
		}
		{
			type Place struct{ City, Zip int }
			type Order struct{ Place Place }
			migration, options := []Option{DepotMigration("zip", asIs[Order])}, UpdateOptions{Delete: []string{"$$a"}}
			wantRefusal(t, c.Update(t.Context(), module("a", "$$a", Place{}, Order{}, migration)), "HashPartition on the key")
			if steps == 2 {
				update(t, c, module("", "", nil, Order{}, migration), "$$a")
				finish(t, c)
				migration, options = nil, UpdateOptions{}
			}
			for _, hop := range [][]Stmt{nil, {If(false, HashPartition("*place"))}} {
				strict := UpdateOptions{RefuseWarnings: true}
				wantRefusal(t, c.Update(t.Context(), module("b", "$$b", Place{}, Order{}, migration, hop...), options, strict),
					"Call HashPartition on the key before the source accesses $$b")
			}
			next := module("b", "$$b", Place{}, Order{}, migration, HashPartition("*place"))
			if err := errors.Join(c.Update(t.Context(), next, options), c.Update(t.Context(), next)); err != nil {
				t.Fatal(err)
			}
			for city := range 8 {
				suite.Eventually(t, "the row is found", func() bool {
					v, _ := c.PState("M", "$$b").SelectOne(t.Context(), Key(Place{City: city}))
					return v != nil
				})
			}
		}
	}
}

// A worker opens a copy of the store from before a migration, as it does after a rebuild from a lagging replica.
func TestStoreMissedMigration(t *testing.T) {
	t.Parallel()
	class, build := ClassOf(Purse{}), func(n int) any { return Purse{n} }
	migrated := func(id string, more ...func(*Setup, *StreamTopology)) *ModuleDef {
		return purses(Migrated(class, id, func(p PurseV1) Purse { return Purse{p.Cents} }), build, more...)
	}
	// open starts a worker on a copy of a store, reads the row, and returns the worker's metadata.
	open := func(dir string, def *ModuleDef, after []byte) ([]byte, error) {
		m, err := ramabridge.Deployed(def, ramabridge.Deployment{})
		own := t.TempDir()
		if err = errors.Join(err, os.CopyFS(own, os.DirFS(dir))); err != nil {
			t.Fatal(err)
		}
		worker, err := engine.New(engine.Config{Dir: own})
		if err != nil {
			t.Fatal(err)
		}
		defer worker.Close()
		if err := worker.Launch(t.Context(), m, engine.Launch{Tasks: 1, Threads: 1, After: after}); err != nil {
			return nil, err
		}
		metadata, err := worker.ModuleMetadata(t.Context(), "M")
		_, unreadable := worker.Preview(t.Context(), "M", "$$p", 0, 1, 1000)
		return metadata, errors.Join(err, unreadable)
	}
	run := func(dir string, m *ModuleDef, do func(c *Cluster)) string {
		own := t.TempDir()
		if err := os.CopyFS(own, os.DirFS(dir)); err != nil {
			t.Fatal(err)
		}
		c := start(t, own, m, 1)
		do(c)
		c.Close()
		return own
	}
	first := purses(ClassOf(oldPurse(0)), oldPurse)
	empty := run(t.TempDir(), first, func(*Cluster) {})
	before := run(empty, first, func(c *Cluster) { append1(t, c, 500) })
	during := run(before, purses(Migrated(class, "m", asIs[any]), build), func(*Cluster) {}) // it fails for the row
	done := run(during, migrated("m"), func(c *Cluster) { finish(t, c) })
	after, err := open(done, migrated("m"), nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := open(done, purses(class, build), after); err != nil {
		t.Fatal(err)
	}
	if _, err := open(empty, purses(class, build), after); err != nil {
		t.Fatal(err)
	}
	for _, stale := range []string{before, during} {
		for _, m := range []*ModuleDef{purses(class, build), migrated("m")} {
			blocked, err := open(stale, m, after)
			wantRefusal(t, err, "missed a migration")
			// The next update must convert the rows that the store really has.
			_, err = open(stale, purses(class, build, confirming("$$p", "missed migration")), blocked)
			wantRefusal(t, err, "Purse.cents")
			if _, err := open(stale, migrated("again"), blocked); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func TestDistinctAfterNestedEdits(t *testing.T) {
	var stored, edited L
	{
		type Part struct{ X int }
		type Kit struct {
			Any   any
			List  []int
			Map   map[string]int
			Keys  map[int]int
			Parts map[string]Part
		}
		stored = L{Kit{Any: Part{1}}, Kit{List: []int{1}}, Kit{Map: map[string]int{"a": 1}}, Kit{Keys: map[int]int{1: 1}},
			Kit{Parts: map[string]Part{"a": {1}}}}
	}
	{
		type Part struct{ X, Y int }
		type Kit struct {
			Any   any
			List  []float64
			Map   map[string]float64
			Keys  map[float64]int
			Parts map[string]Part
		}
		edited = L{Kit{Any: Part{X: 1}}, Kit{List: []float64{1}}, Kit{Map: map[string]float64{"a": 1}},
			Kit{Keys: map[float64]int{1: 1}}, Kit{Parts: map[string]Part{"a": {X: 1}}}}
	}
	c := launchWith(t, version(logDepot(), sourceOn("*in",
		AckReturn(L{ops.Count(ops.Distinct("*r")), ops.Eq(ops.First("*r"), ops.Last("*r"))}))))
	for i := range stored {
		for j := range edited {
			want := map[bool]string{true: "map[t:[1 true]] <nil>", false: "map[t:[2 false]] <nil>"}[i == j]
			if got := fmt.Sprint(c.Depot("M", "*in").Append(t.Context(), L{stored[i], edited[j]})); got != want {
				t.Errorf("%v and %v: got %s, want %s", stored[i], edited[j], got, want)
			}
		}
	}
}

func TestFieldThatIsAKeyBecomesFloat(t *testing.T) {
	module := func(example any, key string) *ModuleDef {
		return version(logDepot(), declared(example), state("$$p", MapSchema(Object, Long)),
			func(_ *Setup, s *StreamTopology) {
				s.Source("*in", Keys("*shelf", "*box"), LocalTransform("$$p", Key(key), TermVal(1)))
			})
	}
	var stored any
	{
		type Slot struct{ Shelf, Box int }
		stored = Slot{1, 2}
	}
	type Slot struct {
		Shelf float64
		Box   int
	}
	wantDamage(t, launchWith(t, module(stored, "*shelf"), stored), module(Slot{}, "*shelf"),
		"a source uses *shelf as a key of $$p")
	update(t, launchWith(t, module(stored, "*box"), stored), module(Slot{}, "*box"))
}
