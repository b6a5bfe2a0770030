package rama_test

import (
	"fmt"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func TestMigrationWithoutAFieldForAFixedKey(t *testing.T) {
	type line = struct{ Cents int }
	type Slip struct {
		UserID int `rama:"user_id"`
		Lines  []line
	}
	lines := ListSchema(FixedKeys{"cents": Long})
	module := func(s Schema, more ...func(*Setup, *StreamTopology)) *ModuleDef {
		return purses(s, func(n int) any { return M{"user_id": n, "lines": L{M{"cents": n}}} }, more...)
	}
	launch := func() *Cluster { return launchWith(t, module(FixedKeys{"user_id": Long, "lines": lines}), 5) }
	for _, tc := range []struct {
		fn   any
		want string
	}{
		{asIs[Slip], ""}, {asIs[*Slip], ""}, {asIs[any], ""}, {asIs[map[string]any], ""}, {ops.Identity, ""},
		{asIs[struct{ UserID int }], `lose the values of the key "user_id"`},
		{asIs[*struct{ UserID int }], `lose the values of the key "lines"`},
		{asIs[struct{ Lines []struct{ Price int } }], `lose the values of the key "lines.cents"`},
	} {
		wantWarning(t, launch(), module(Migrated(Object, "m", tc.fn)), tc.want)
	}
	drop := func(struct{ Lines []line }) any { return M{} }
	wantWarning(t, launch(), module(Migrated(FixedKeys{"lines": lines}, "m", drop, KeyRemovals("user_id"))), "")
	confirm := func(setup *Setup, _ *StreamTopology) { setup.ConfirmTypeChange("$$p", "key user_id") }
	wantWarning(t, launch(), module(Migrated(Object, "m", drop), confirm), "")
}

func TestOldRecordsBecomeSetElements(t *testing.T) {
	module := func(s Schema, element any) *ModuleDef { return purses(s, func(int) any { return L{element} }) }
	type Badge struct{ N int }
	first := module(ListSchema(ClassOf(Badge{})), Badge{1})
	{
		type Badge struct{ N, Level int }
		for _, tc := range []struct {
			fn   any
			want string
		}{
			{ops.ToSet, "would not match new ones"},
			{func(all []any) any { return Set(all) }, "would not match new ones"},
			{func(all []Badge) any { return Set{all[0]} }, ""},
		} {
			c := launchWith(t, first, 1)
			wantWarning(t, c, module(ListSchema(ClassOf(Badge{})), nil), "")
			set := Migrated(SetSchema(ClassOf(Badge{})).Subindexed(), "m", tc.fn, MigrateToSubindexed)
			wantWarning(t, c, module(set, nil), tc.want)
		}
	}
}

func TestOldAndNewRecordsSortTogether(t *testing.T) {
	type Rank struct{ N int }
	one, three := Rank{1}, Rank{3}
	{
		type Rank struct{ Group, N int }
		c := launchWith(t, Module("M", func(_ *Setup, topologies *Topologies) {
			topologies.Query("q", In("*a", "*b", "*c"), "*out", OriginPartition(), Let(L{
				ops.Sort(L{"*a", "*b", "*c"}), ops.Last(ops.SortBy(L{L{"*a"}, L{"*b"}}, 0)), ops.Compare("*a", "*b"),
			}).Out("*out"))
		}))
		got, err := c.Query("M", "q").Invoke(t.Context(), three, Rank{N: 2}, one)
		if want := "[[Rank{n: 1} Rank{group: 0, n: 2} Rank{n: 3}] [Rank{n: 3}] 1]"; fmt.Sprint(got) != want {
			t.Errorf("got %v, %v, want %s", got, err, want)
		}
	}
}

func TestOldAndNewRecordsRankTogether(t *testing.T) {
	type Standing struct{ N int }
	one, three := Standing{1}, Standing{3}
	{
		type Standing struct{ Group, N int }
		const smallest, largest = "[Standing{n: 1} Standing{group: 0, n: 2}]", "[Standing{n: 3} Standing{group: 0, n: 2}]"
		for name, tc := range map[string]struct {
			options aggs.TopOptions
			want    string
		}{
			"descending": {aggs.TopOptions{}, largest},
			"ascending":  {aggs.TopOptions{Ascending: true}, smallest},
			"nested key": {aggs.TopOptions{Sort: func(v any) any { return L{v} }}, largest},
			"ties":       {aggs.TopOptions{Sort: func(any) int { return 0 }}, smallest},
		} {
			c := launchWith(t, Module("M", func(_ *Setup, topologies *Topologies) {
				topologies.Query("q", In("*all"), "*out", ops.Explode("*all").Out("*v"), OriginPartition(),
					aggs.TopMonotonic(2, "*v", tc.options).Out("*out"))
			}))
			got, err := c.Query("M", "q").Invoke(t.Context(), L{three, Standing{N: 2}, one})
			if fmt.Sprint(got) != tc.want {
				t.Errorf("%s: got %v, %v, want %s", name, got, err, tc.want)
			}
		}
	}
}

func TestLaunchWarnsOfARenamedPState(t *testing.T) {
	module := func(name string) *ModuleDef {
		return version(logDepot(), state(name, MapSchema(Long, Long)),
			sourceOn("*in", LocalTransform(name, Key("*r"), TermVal(1))))
	}
	dir := t.TempDir()
	c := start(t, dir, module("$$p"), 1)
	append1(t, c, 1)
	append1(t, c, 2)
	c.Close()
	c = NewCluster(OnDisk(dir))
	defer c.Close()
	wantRefusal(t, c.Launch(t.Context(), module("$$q"), Launch{Tasks: 1, RefuseWarnings: true}), "would miss 2 records")
}
