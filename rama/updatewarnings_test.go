package rama_test

import (
	"fmt"
	"strings"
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
		wantDamage(t, launch(), module(Migrated(Object, "m", tc.fn)), tc.want)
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

func TestLaunchRefusesARenamedPState(t *testing.T) {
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
	wantRefusal(t, c.Launch(t.Context(), module("$$q"), Launch{Tasks: 1}), "would miss 2 records")
}

// reporting writes the records of *in to some PStates.
func reporting(source SourceOptions, pstates ...string) *ModuleDef {
	return version(logDepot(), func(_ *Setup, s *StreamTopology) {
		var writes []Stmt
		for _, name := range pstates {
			s.DeclarePState(name, Long)
			writes = append(writes, LocalTransform(name, TermVal("*r")))
		}
		source.Depot = "*in"
		s.SourceWith(source, "*r", writes...)
	})
}

func TestNewPStateOnAStartedSource(t *testing.T) {
	fromBeginning := SourceOptions{StartFrom: Beginning}
	const want = "$$q would miss 2 records of *in, because StartFrom: Beginning has no effect"
	for _, first := range []SourceOptions{{}, fromBeginning} {
		next := reporting(fromBeginning, "$$p", "$$q")
		c := launchWith(t, reporting(first, "$$p"), 1, 2)
		wantWarning(t, c, next, want)
		wantWarning(t, c, next, "")
		wantWarning(t, launchWith(t, reporting(first, "$$p")), next, "")
		wantWarning(t, launchWith(t, reporting(first, "$$p"), 1, 2), reporting(SourceOptions{}, "$$p", "$$q"), "")
	}
	// Another source supplies the earlier records.
	wantWarning(t, launchWith(t, reporting(fromBeginning), 1, 2), version(logDepot(), state("$$q", Long),
		func(_ *Setup, s *StreamTopology) {
			for _, id := range []string{"", "backfill"} {
				s.SourceWith(SourceOptions{Depot: "*in", ID: id, StartFrom: Beginning}, "*r", LocalTransform("$$q", TermVal(1)))
			}
		}), "")
}

func TestDepotMigrationThatChangesARecordTwice(t *testing.T) {
	const want = "again after converting them"
	for name, tc := range map[string]struct {
		fn   any
		want string
	}{
		"multiplies":       {func(p Paid) Paid { return Paid{100 * p.Cents} }, want},
		"one record":       {func(p Paid) Paid { return Paid{p.Cents + p.Cents/7} }, want},
		"drops its result": {func(p Paid) any { return map[int]any{5: Paid{0}, 7: p, 0: Tombstone}[p.Cents] }, want},
		"wraps":            {func(v any) any { return L{v} }, want},
		"idempotent":       {func(p Paid) Paid { return Paid{min(6, p.Cents)} }, ""},
		"another type":     {func(p Paid) Refunded { return Refunded{100 * p.Cents} }, ""},
		"drops":            {func(any) any { return Tombstone }, ""},
		"panics":           {func(any) any { panic("no") }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := launchWith(t, version(logDepot(), declared(Paid{})), Paid{5}, Paid{7})
			next := version(logDepot(DepotMigration("m", tc.fn)), declared(Paid{}))
			wantDamage(t, c, next, tc.want)
			wantWarning(t, c, next, "") // the migration is no longer new
		})
	}
}

func TestEachRefusalIsAcceptedAlone(t *testing.T) {
	replaying := func(id string) *ModuleDef {
		return reporting(SourceOptions{ID: id, StartFrom: Beginning}, "$$p", "$$q")
	}
	c := launchWith(t, replaying("a"), 1)
	both := c.Update(t.Context(), replaying("b"))
	wantRefusal(t, both, "$$p would receive")
	first, _, _ := strings.Cut(both.Error(), "\n")
	rest := c.Update(t.Context(), accepting(replaying("b"), fmt.Errorf("%s", first)))
	if wantRefusal(t, rest, "$$q would receive"); strings.Contains(rest.Error(), "$$p") {
		t.Fatalf("the accepted refusal remains: %v", rest)
	}
	wantWarning(t, c, accepting(replaying("b"), both), "")
	wantWarning(t, c, accepting(replaying("b"), both), "")
	// The leftover calls do not accept another replay.
	wantDamage(t, c, accepting(replaying("c"), both), `"repeated records of *in #2"`)
}

func TestLaunchReplacesAnUnfinishedMigration(t *testing.T) {
	const rows = 800 // several slices
	keys := ops.Range(0, rows).Out("*k")
	for name, module := range map[string]func(id string, fn any) *ModuleDef{
		"PState": func(id string, fn any) *ModuleDef {
			return version(logDepot(), state("$$p", MapSchema(Long, Migrated(Long, id, fn))),
				sourceOn("*in", keys, LocalTransform("$$p", Key("*k"), TermVal("*r"))))
		},
		"depot": func(id string, fn any) *ModuleDef {
			return version(logDepot(), sourceOn("*in", keys, DepotAppend("*out", "*r", AppendAck)),
				func(setup *Setup, _ *StreamTopology) { setup.DeclareDepot("*out", Random, DepotMigration(id, fn)) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			atLeast := func(limit int) *ModuleDef {
				return module(fmt.Sprint("m", limit), func(n int) int { return max(n, limit) })
			}
			c := start(t, dir, atLeast(1), 1)
			append1(t, c, 1)
			// A migration can finish before the cluster closes, so repeat until one does not.
			limit, refusal := 1, error(nil)
			for refusal == nil && limit < 100 {
				c.Close()
				limit, c = limit+1, NewCluster(OnDisk(dir))
				refusal = c.Launch(t.Context(), atLeast(limit), Launch{Tasks: 1})
			}
			defer c.Close()
			wantRefusal(t, refusal, fmt.Sprintf(`replaces the unfinished migration "m%d". The rows that`, limit-1))
			wantOutcome(t, c.Launch(t.Context(), accepting(atLeast(limit), refusal), Launch{Tasks: 1}), "")
			finish(t, c)
			all, err := c.Depot("M", "*out").Read(t.Context(), 0, 0, rows)
			if name == "PState" {
				all, err = c.PState("M", "$$p").Select(t.Context(), MapVals)
			}
			if got := fmt.Sprint(all); strings.Count(got, fmt.Sprint(limit)) != rows {
				t.Errorf("got %s, %v", got, err)
			}
		})
	}
}
