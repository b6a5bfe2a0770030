package rama_test

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// launchWithRefs launches a module that contains the given dataflow bodies. It returns a function that writes fresh
// test data to the PStates and then runs bodies[i]. A body can use three variables: *set is a subindexed set, *map is a
// subindexed map, and *user is the value that contains both.
func launchWithRefs(t *testing.T, c *Cluster, bodies []Stmt) (run func(i int) (any, error)) {
	t.Helper()
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*out", Random)
		s := topologies.Stream("t")
		set := SetSchema(Long).Subindexed()
		s.DeclarePState("$$users", MapSchema(String, FixedKeys{
			"name": String, "tags": set, "posts": MapSchema(Long, set).Subindexed(),
		}))
		s.DeclarePState("$$sets", MapSchema(Long, set))
		s.DeclarePState("$$lists", MapSchema(Long, ListSchema(set)))
		s.DeclarePState("$$any", MapSchema(Long, Object))
		for i, body := range bodies {
			depot := fmt.Sprint("*in", i)
			setup.DeclareDepot(depot, Random)
			s.SourceWith(SourceOptions{Depot: depot, Retry: NoRetry}, "*r",
				LocalTransform("$$users", Key("a"),
					TermVal(M{"name": "Ann", "tags": Set{1, 2, 3}, "posts": M{1: Set{10}, 2: Set{20, 21}}})),
				LocalTransform("$$sets", TermVal(M{1: Set{5}, 2: Set{6, 7}, 3: Set{}})),
				LocalSelect("$$users", Key("a")).Out("*user"),
				LocalSelect("$$users", Key("a", "tags")).Out("*set"),
				LocalSelect("$$users", Key("a", "posts")).Out("*map"),
				body)
		}
		topologies.Query("echo", In("*v"), "*v", OriginPartition())
		topologies.Query("whole", In(), "*all", OriginPartition(), LocalSelect("$$sets", Subselect(Stay)).Out("*all"))
	})
	if err := c.Launch(t.Context(), m, Launch{Tasks: 2, Threads: 2}); err != nil {
		t.Fatal(err)
	}
	return func(i int) (any, error) {
		acks, err := c.Depot("M", fmt.Sprint("*in", i)).Append(t.Context(), 0)
		return acks["t"], err
	}
}

func TestReferencesInVariables(t *testing.T) {
	page := LocalSelect("$$sets", SortedMapRangeFromStart(2)).Out("*page")
	rename := Path(Subselect(MultiPath(Path(Key("name")), Path(Key("tags")))), First, TermVal("Bo"))
	cases := []struct {
		body Stmt
		want any
	}{
		{AckReturn(L{ops.Count("*set"), ops.Contains("*set", 2), ops.Last("*set"), ops.IsSet("*set")}), L{3, true, 3, true}},
		{AckReturn(L{ops.Take("*set", 2), ops.ToList("*set"), ops.MapKeys("*map")}), L{L{1, 2}, L{1, 2, 3}, L{1, 2}}},
		{AckReturn(L{ops.Eq("*set", Set{1, 2, 3}), ops.Eq("*set", nil), ops.Eq("*set", "*map")}), L{true, false, false}},
		{AckReturn(ops.Str("*set")), `<subindexed set at ["a" "tags"] in $$users>`},
		{AckReturn(L{ops.Count(ops.Get("*map", 2)), ops.Get("*map", 9)}), L{2, nil}},
		{AckReturn(LocalSelect("*set", SortedSetRangeFrom(2))), Set{2, 3}},
		{AckReturn(LocalSelect("*user", Subselect(Key("posts"), MapVals, All))), L{10, 20, 21}},
		{AckReturn(LocalSelect("$$users", Key("nobody", "tags"))), nil},
		{AckReturn(ops.Count(LocalSelect("$$sets", Stay))), 3},
		{Do(Let("*user").Out(Keys("*name", "*tags")), AckReturn(L{"*name", ops.Count("*tags")})), L{"Ann", 3}},
		{Do(page, AckReturn(L{ops.Count("*page"), ops.First(ops.Last("*page"))})), L{2, 2}},
		{Do(page, ops.ExplodeMap("*page").Out("*k", "*v"), ops.Explode("*v").Out("*x"), AckReturn(L{"*k", "*x"})), L{2, 7}},
		{Do(ops.ExplodeMap("*map").Out("*k", "*v"), AckReturn(L{"*k", ops.Count("*v")})), L{2, 2}},
		{Do(LocalSelect("$$sets", All).Out(Elems("*k", "*v")), AckReturn(L{"*k", ops.IsEmpty("*v")})), L{3, true}},
		{Do(LocalSelect("$$users", Stay).Out(Keys("*a")), AckReturn(ops.Get("*a", "name"))), "Ann"},
		{AckReturn(ops.Count(Set{"*set", "*map", ops.Get("*user", "tags")})), 2},
		// A Go function can receive and return references to structures that are stored in a PState.
		{Do(page, AckReturn(ops.Count(Call(func(m map[int64]any) any { return m[2] }, "*page")))), 2},
		{Do(LocalTransform("$$users", Key("a"), Term(func(user map[string]any) any {
			user["name"] = "Bo"
			return user
		})), AckReturn(L{LocalSelect("$$users", Key("a", "name")), ops.ToList("*set")})), L{"Bo", L{1, 2, 3}}},
		// The variables *set and *map are references into the PState, so they reflect a later write. In contrast, the
		// "name" field of *user is a plain value, so it does not change.
		{Do(LocalTransform("$$users", Key("a"), TermVal(M{"name": "Bo", "tags": Set{4}})),
			AckReturn(L{ops.Get("*user", "name"), ops.ToList("*set"), ops.Count("*map")})), L{"Ann", L{4}, 0}},
		// A value can be written back to the location that it came from.
		{Do(LocalTransform("$$users", Key("a"), TermVal(ops.Assoc(ops.Dissoc("*user", "posts"), "name", "Bo"))),
			AckReturn(L{LocalSelect("$$users", Key("a", "name")), ops.Count("*set"), ops.Count("*map")})), L{"Bo", 3, 0}},
		{Do(LocalTransform("$$users", Key("a"), MultiPath(Path(TermVal("*user")), rename)),
			AckReturn(L{LocalSelect("$$users", Key("a", "name")), ops.Count("*set")})), L{"Bo", 3}},
		// Changes inside a collection do not prevent that.
		{Do(LocalTransform("$$users", Key("a", "tags"), NoneElem, TermVal(4)),
			LocalTransform("$$users", Key("a", "posts", 1), TermVal(Set{})),
			LocalTransform("$$users", Key("a"), TermVal("*user")),
			LocalTransform("$$users", Key("a", "posts", 1), TermVal(ops.Get("*map", 1))),
			AckReturn(L{ops.Count("*set"), ops.Count(ops.Get("*map", 1))})), L{4, 0}},
		// A reference to a replaced collection does no harm if it is not stored.
		{Do(LocalTransform("$$users", Key("a", "tags"), TermVal(Set{4})),
			LocalTransform("$$users", Key("a"), View(func(_, old any) any { return old }, "*user"),
				Key("tags"), TermVal(Set{9})),
			AckReturn(L{ops.ToList("*set"), ops.Count("*map")})), L{L{9}, 2}},
		// A collection that stays in a replaced one is not replaced.
		{Do(ops.Get("*map", 2).Out("*post"), LocalTransform("$$users", Key("a", "posts"), TermVal(M{2: "*post"})),
			LocalTransform("$$users", Key("a", "posts", 2), TermVal("*post")),
			AckReturn(L{ops.Count("*map"), ops.Count("*post")})), L{1, 2}},
		// A select writes nothing, so it accepts any reference.
		{AckReturn(LocalSelect("*user", Transformed(rename...), Key("name"))), "Bo"},
		{Do(LocalTransform("$$users", Key("a"), None),
			AckReturn(LocalSelect("*user", Transformed(Term(ops.Assoc, "name", "Bo")), Key("name")))), "Bo"},
		// A value can be sent to another task once it no longer contains references to subindexed structures.
		{Do(ops.Dissoc(ops.Dissoc("*user", "tags"), "posts").Out("*rest"), GlobalPartition(), AckReturn("*rest")),
			M{"name": "Ann"}},
		// A reference into a PState, such as *set, stays valid if the code pauses and then resumes on the same task.
		{Do(DepotAppend("*out", 1), YieldIfOvertime(), AckReturn(ops.Count("*set"))), 3},
		{Do(LocalSelect("$$sets", Key(2)).AllowYield().Out("*v"), AckReturn(L{ops.Count("*v"), ops.Count("*set")})), L{2, 3}},
	}
	var bodies []Stmt
	for _, c := range cases {
		bodies = append(bodies, c.body)
	}
	clusters(t, func(t *testing.T, c *Cluster) {
		run := launchWithRefs(t, c, bodies)
		for i, c := range cases {
			if got, err := run(i); err != nil || !Equal(got, c.want) {
				t.Errorf("case %d: got %v, %v, want %v", i, got, err, c.want)
			}
		}
	})
}

func TestReferencesCannotLeaveTheirTask(t *testing.T) {
	t.Parallel()
	deleteUser := LocalTransform("$$users", Key("a"), None)
	shiftList := Do(LocalTransform("$$lists", Key(1), TermVal(L{Set{1}, Set{2}})),
		LocalSelect("$$lists", Key(1)).Out("*list"), LocalTransform("$$lists", Key(1), BeforeElem, TermVal(Set{0})))
	useArgument := CustomNav{Name: "useArgument", Transform: func(_ any, args []any, next func(any) (any, bool)) any {
		v, _ := next(args[0])
		return v
	}}
	const replaced = "has been replaced or moved"
	const local = `a reference to the subindexed set at ["a" "tags"] in $$users cannot be sent or stored`
	cases := []struct {
		body Stmt
		want string
	}{
		{Do(GlobalPartition(), AckReturn(ops.Count("*set"))), "the value *set is used after this statement"},
		{Do(Let(L{M{"s": "*set"}}).Out("*v"), HashPartition(1), AckReturn(ops.Count("*v"))), local},
		{AckReturn("*set"), local},
		{Call(func(tags []int64) int { return len(tags) }, "*set"), "a reference to the subindexed set"},
		{AckReturn(L{"*set"}), local},
		{DepotAppend("*out", L{"*set"}), local},
		{InvokeQuery("echo", L{"*set"}), local},
		{InvokeQuery("whole"), "a reference to the top-level map of $$sets cannot be sent"},
		{LocalTransform("$$any", Key(1), TermVal(L{"*set"})), local},
		{LocalTransform("$$sets", Key(1), TermVal("*set")), "is a reference to a top-level or subindexed structure"},
		{LocalTransform("$$users", Key("b"), TermVal("*user")), "is a reference to a top-level or subindexed structure"},
		{LocalTransform("$$lists", Key(1), TermVal(L{"*set"})), local},
		{Do(LocalTransform("$$lists", Key(1), TermVal(L{Set{1}})), LocalSelect("$$lists", Key(1)).Out("*list"),
			LocalTransform("$$lists", Key(2), TermVal("*list"))), "cannot be sent or stored"},
		{Do(deleteUser, LocalTransform("$$users", Key("a"), TermVal("*user"))), "has been deleted"},
		{Do(deleteUser, LocalTransform("$$users", Key("a", "tags"), TermVal("*set"))), "has been deleted"},
		{Do(LocalTransform("$$users", Key("a", "tags"), TermVal(Set{4})),
			LocalTransform("$$users", Key("a"), TermVal("*user"))), replaced},
		{Do(LocalTransform("$$users", Key("a", "posts"), TermVal(M{1: ops.Get("*map", 1)})),
			LocalTransform("$$users", Key("a"), TermVal("*user"))), replaced},
		{Do(shiftList, LocalTransform("$$lists", Key(1), TermVal("*list"))), replaced},
		{Do(LocalSelect("$$sets", SortedMapRangeFromStart(2)).Out("*page"), LocalTransform("$$sets", Key(1), TermVal(Set{9})),
			aggs.Merge("*page").Into("$$sets")), replaced},
		{Do(shiftList, LocalTransform("$$lists", Key(1), TermVal(L{})), LocalTransform("$$lists", Key(1),
			useArgument.Nav("*list"), AfterElem, TermVal(Set{5}))), "has been deleted"},
		{Do(shiftList, LocalTransform("$$lists", Key(1), View(func(_, old any) any { return old }, "*list"),
			AfterElem, TermVal(Set{5}))), replaced},
		{Do(shiftList, LocalTransform("$$lists", Key(1), View(func(any) any { return nil }), NilToVal("*list"),
			AfterElem, TermVal(Set{5}))), replaced},
		{Do(LocalTransform("$$users", TermVal(M{"a": M{"tags": Set{4}}})),
			LocalTransform("$$users", Key("a", "tags"), TermVal("*set"))), replaced},
		{Do(LocalSelect("$$sets", Stay).Out("*all"), LocalTransform("$$sets", TermVal(M{})),
			LocalTransform("$$sets", TermVal("*all"))), replaced},
		{LocalSelect("*user", Transformed(Key("tags"), NoneElem, TermVal(9))).Out("*v"), "through a reference"},
	}
	var bodies []Stmt
	for _, c := range cases {
		bodies = append(bodies, c.body)
	}
	clusters(t, func(t *testing.T, c *Cluster) {
		run := launchWithRefs(t, c, bodies)
		for i, c := range cases {
			if got, err := run(i); !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("case %d: got %v, %v, want %q", i, got, err, c.want)
			}
		}
	})
}

// TestReferencesInMicrobatch checks that a reference to a subindexed set sees later writes to that set. This must hold
// even though the reference comes from a select with AllowYield, which reads from a snapshot.
func TestReferencesInMicrobatch(t *testing.T) {
	t.Parallel()
	const keys = 300
	sets := M{}
	for i := range keys {
		sets[i] = Set{1}
	}
	clusters(t, func(t *testing.T, c *Cluster) {
		m := microbatchModule(func(mb *MicrobatchTopology) {
			mb.DeclarePState("$$sets", MapSchema(Long, SetSchema(Long).Subindexed()))
			mb.DeclarePState("$$total", MapSchema(String, Long), Global)
		},
			Invoke("%mb").Out("*r"),
			LocalTransform("$$sets", TermVal(sets)),
			LocalSelect("$$sets", All).AllowYield().Out(Elems("*k", "*set")),
			LocalTransform("$$sets", Key("*k"), NoneElem, TermVal(2)),
			ops.Explode("*set").Out("*x"),
			GlobalPartition(),
			Compound("$$total", M{"sum": aggs.Sum("*x")}))
		if err := c.Launch(t.Context(), m, Launch{Tasks: 2}); err != nil {
			t.Fatal(err)
		}
		append1(t, c, 0)
		if err := c.WaitForMicrobatch(t.Context(), "M", "mb", 1); err != nil {
			t.Fatal(err)
		}
		if got, err := c.PState("M", "$$total").SelectOne(t.Context(), Key("sum")); err != nil || !Equal(got, 3*keys) {
			t.Errorf("got %v, %v", got, err)
		}
	})
}
