package rama_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type (
	Paid     struct{ Cents int }
	Refunded struct{ Cents int }
	Payment  struct{ Millis int }
	Purse    struct{ Balance int }
	PurseV1  struct{ Cents int }
)

// oldPurse returns a Purse as it was before its field was renamed.
func oldPurse(cents int) any {
	type Purse struct{ Cents int }
	return Purse{cents}
}

func logDepot(opts ...Option) func(*Setup, *StreamTopology) {
	return func(setup *Setup, _ *StreamTopology) { setup.DeclareDepot("*in", Random, opts...) }
}

func declared(examples ...any) func(*Setup, *StreamTopology) {
	return func(setup *Setup, _ *StreamTopology) { setup.DeclareTypes(examples...) }
}

func launchWith(t *testing.T, m *ModuleDef, records ...any) *Cluster {
	t.Helper()
	c := NewCluster()
	t.Cleanup(func() { c.Close() })
	if err := c.Launch(t.Context(), m, Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	for _, r := range records {
		append1(t, c, r)
	}
	return c
}

func wantRefusal(t *testing.T, err error, want string) {
	t.Helper()
	if !errors.As(err, new(*UpdateError)) || !strings.Contains(err.Error(), want) {
		t.Fatalf("got %v, want a refusal with %q", err, want)
	}
}

func TestMigrationSelectsRecords(t *testing.T) {
	mixed := L{Paid{5}, Refunded{2}, "note"}
	for _, tc := range []struct {
		records L
		fn      any
		want    string
	}{
		{mixed, func(p Paid) any { return Paid{9} }, "[Paid{cents: 9} Refunded{cents: 2} note]"},
		{mixed, func(p *Paid) any { return Tombstone }, "[Refunded{cents: 2} note]"},
		{mixed, func(p Paid) Payment { return Payment{10 * p.Cents} }, "[Payment{millis: 50} Refunded{cents: 2} note]"},
		{mixed, func(p Paid) Refunded { return Refunded{-p.Cents} }, "[Refunded{cents: -5} Refunded{cents: 2} note]"},
		{mixed[:2], func(m map[string]any) any { return m }, "[Paid{cents: 5} Refunded{cents: 2}]"},
		{L{L{Paid{5}}, L{Refunded{2}}}, func(ps []Paid) any { return len(ps) }, "[1 [Refunded{cents: 2}]]"},
		{L{mixed[:2]}, func(ps []Paid) any { return ps }, "also contains a record Refunded"},
		{L{M{"cents": 5}}, func(p Paid) Paid { return p }, "[Paid{cents: 5}]"},
		{L{M{"cents": 5, "reason": "late"}}, func(p Paid) Paid { return p }, `would lose its key "reason"`},
		{L{oldPurse(5), Purse{7}, Paid{1}}, func(p PurseV1) Purse { return Purse{p.Cents} },
			"[Purse{balance: 5} Purse{balance: 7} Paid{cents: 1}]"},
		{L{Paid{5}}, func(p PurseV1) Paid { return Paid{100 * p.Cents} }, "cannot be told apart"},
		{L{oldPurse(5)}, func(p PurseV1) any { return Purse{p.Cents} }, "nothing would be converted"},
	} {
		c := launchWith(t, version(logDepot()), tc.records...)
		var got []any
		err := c.Update(t.Context(), version(logDepot(DepotMigration("m", tc.fn))))
		if err == nil {
			got, err = c.Depot("M", "*in").Read(t.Context(), 0, 0, int64(len(tc.records)))
		}
		if !strings.Contains(fmt.Sprint(got, err), tc.want) {
			t.Errorf("%T: got %v, %v, want %s", tc.fn, got, err, tc.want)
		}
	}
}

func TestMigrationWarnsOfSkippedNamesake(t *testing.T) {
	for name, want := range map[string]string{"other.Paid": "name another package", "other.Unpaid": ""} {
		imported := value.NewRecord(value.RecordTypeOf(name, "cents"), int64(5))
		for _, records := range []L{{imported}, {imported, Paid{5}}} {
			c := launchWith(t, version(logDepot(), declared(Paid{})), records...)
			erase := DepotMigration("erase", func(Paid) any { return Tombstone })
			wantWarning(t, c, version(logDepot(erase), declared(Paid{})), want)
		}
	}
}

// purses stores a record under the key "ann". The depot holds only numbers.
func purses(s Schema, build func(int) any, more ...func(*Setup, *StreamTopology)) *ModuleDef {
	return version(append(more, logDepot(), state("$$p", MapSchema(String, s)), func(_ *Setup, t *StreamTopology) {
		t.Source("*in", "*n", LocalTransform("$$p", Key("ann"), TermVal(Call(build, "*n"))))
	})...)
}

func TestRenamedField(t *testing.T) {
	class, build := ClassOf(Purse{}), func(n int) any { return Purse{n} }
	begin := func() *Cluster { return launchWith(t, purses(ClassOf(oldPurse(0)), oldPurse), 501) }
	read := func(c *Cluster, want string) {
		t.Helper()
		if got := fmt.Sprint(c.PState("M", "$$p").SelectOne(t.Context(), Key("ann"))); !strings.Contains(got, want) {
			t.Fatalf("got %s, want %s", got, want)
		}
	}
	c := begin()
	for _, s := range []Schema{
		class, Migrated(class, "m", ops.Identity), Migrated(class, "m", func(p Purse) Purse { return p }),
	} {
		wantRefusal(t, c.Update(t.Context(), purses(s, build)), "$$p (Purse.cents) was Purse{cents} but is now "+
			"Purse{balance}: the stored values of the field cents would be lost. If you renamed it to Balance, give that "+
			"field the tag `rama:\"cents\"`")
	}
	read(c, "Purse{cents: 501}")

	// A migration that can see the field is trusted, but fails if it leaves the record as it was.
	update(t, c, purses(Migrated(class, "m", func(v any) any { return v }), build))
	read(c, "did not convert a stored Purse{cents}")
	wantRefusal(t, c.Update(t.Context(), purses(Migrated(class, "m", func(p Purse) any { return p }), build)), "Purse.cents")
	update(t, c, purses(Migrated(class, "m", func(p PurseV1) any { return Purse{p.Cents} }), build))
	finish(t, c)
	update(t, c, purses(class, build))
	read(c, "Purse{balance: 501}")
	wantRefusal(t, c.Update(t.Context(), purses(ClassOf(oldPurse(0)), oldPurse)), "Purse.balance")

	// A confirmation is needed only once.
	c = begin()
	update(t, c, purses(class, build, func(s *Setup, _ *StreamTopology) { s.ConfirmTypeChange("$$p", "Purse.cents") }))
	update(t, c, purses(class, build))
	{
		type Purse struct{ Cents string }
		wantRefusal(t, c.Update(t.Context(), purses(ClassOf(Purse{}), build)), "(Purse.cents) was a Long")
	}

	// The function of a collection must convert the whole collection.
	c = launchWith(t, purses(ListSchema(ClassOf(oldPurse(0))), func(n int) any { return L{oldPurse(n)} }), 1)
	each := Migrated(ListSchema(class), "m", func(p PurseV1) Purse { return Purse{p.Cents} })
	wantRefusal(t, c.Update(t.Context(), purses(each, build)), "a slice or map of them")

	c = launchWith(t, version(state("$$one", Object, InitialValue(oldPurse(5))), declared(oldPurse(0))))
	wantRefusal(t, c.Update(t.Context(), version(state("$$one", Object, InitialValue(Purse{5})))), "$$one (Purse.cents)")

	// The old version does not describe the key's type, but none of its keys matches the new one.
	keyed := state("$$p", MapSchema(Object, Long))
	c = launchWith(t, version(in, keyed, written), M{"k": oldPurse(1), "v": 1})
	wantRefusal(t, c.Update(t.Context(), version(in, keyed, written, declared(Purse{}))), "keys cannot be migrated")

	// A type that was never stored can change freely.
	update(t, launchWith(t, purses(ClassOf(oldPurse(0)), oldPurse)), purses(class, build))
}

// A finished migration forgets the old types, and remembers the records that it left unchanged.
func TestMigrationReplacesTypes(t *testing.T) {
	on := func(example any) func(*Setup, *StreamTopology) {
		return func(_ *Setup, s *StreamTopology) {
			s.Source("*in", "*r", SubSource("*r", On(example, Keys()), Default()))
		}
	}
	c := launchWith(t, version(logDepot(), on(Paid{}), declared(oldPurse(0))), Paid{5}, oldPurse(1))
	wantRefusal(t, c.Update(t.Context(), version(logDepot(), on(Refunded{}), declared(Paid{}, oldPurse(0)))),
		"*in (Paid) was the type rama_test.Paid but is now without a branch")
	migration := DepotMigration("m", func(p Paid) Payment { return Payment{p.Cents} })
	update(t, c, version(logDepot(migration), on(Payment{}), declared(oldPurse(0))))
	finish(t, c)
	type Paid struct{ Other string }
	update(t, c, version(logDepot(), on(Payment{}), declared(Paid{}, oldPurse(0))))
	wantRefusal(t, c.Update(t.Context(), version(logDepot(), on(Payment{}), declared(Purse{}))), "*in (Purse.cents)")
}

func TestRenamedPartitioningField(t *testing.T) {
	by := func(field string, example any, opts ...Option) *ModuleDef {
		return version(state("$$p", Long), declared(example), func(setup *Setup, _ *StreamTopology) {
			setup.DeclareDepot("*in", HashBy(field), opts...)
		})
	}
	c := start(t, t.TempDir(), by("cents", oldPurse(0)), 2)
	append1(t, c, oldPurse(1))
	{
		type Purse struct{ Cents float64 }
		wantRefusal(t, c.Update(t.Context(), by("cents", Purse{})), "other tasks")
	}
	migration := DepotMigration("m", func(p PurseV1) Purse { return Purse{p.Cents} })
	wantRefusal(t, c.Update(t.Context(), by("cents", Purse{}, migration)), "rename it in HashBy too")
	update(t, c, by("balance", Purse{}, migration))
}

func TestTypesOnDisk(t *testing.T) {
	dir := t.TempDir()
	launch := func(m *ModuleDef, records ...any) error {
		c := NewCluster(OnDisk(dir))
		defer c.Close()
		err := c.Launch(t.Context(), m, Launch{Tasks: 2})
		for _, r := range records {
			append1(t, c, r)
		}
		return err
	}
	old := version(logDepot(), declared(oldPurse(0)))
	// Unchanged code starts even after a client has appended another version of its type. A launch that omits the depot
	// does not forget its types.
	if err := errors.Join(launch(old, oldPurse(1), Purse{2}), launch(old), launch(version())); err != nil {
		t.Fatal(err)
	}
	wantRefusal(t, launch(version(logDepot(), declared(Purse{}))), "*in (Purse.cents)")
	if err := launch(old); err != nil {
		t.Fatal(err)
	}
}

// BenchmarkUpdatePause shows that checking record types does not make an update slower as the data grows.
func BenchmarkUpdatePause(b *testing.B) {
	for _, rows := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprint(rows), func(b *testing.B) {
			m := version(logDepot(), state("$$p", MapSchema(ClassOf(Paid{}), ClassOf(Purse{}))), func(_ *Setup, s *StreamTopology) {
				s.Source("*in", "*from", ops.Range("*from", ops.Plus("*from", 1000)).Out("*n"),
					LocalTransform("$$p", Key(Make(Paid{}, M{"cents": "*n"})), TermVal(Make(Purse{}, M{"balance": "*n"}))))
			})
			c := start(b, b.TempDir(), m, 4)
			for from := 0; from < rows; from += 1000 {
				append1(b, c, from)
			}
			b.ReportAllocs()
			for b.Loop() {
				update(b, c, m)
			}
		})
	}
}
