package differs_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/differs"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/helpers"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// TestRules checks that exactly the lines with a "want" comment in this file get a warning.
func TestRules(t *testing.T) {
	m, err := ramabridge.Module(Module("M", examples))
	if err == nil {
		_, err = engine.Explain(m)
	}
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile("differs_test.go")
	if err != nil {
		t.Fatal(err)
	}
	warnings := differs.Check(differs.Options{IsLiteral: differs.IsCompiledLiteral}, m)
	for _, w := range warnings {
		if lessons.Find(lessons.All(), w.Lesson) == nil || strings.Contains(w.Text, "%!") {
			t.Errorf("bad lesson %q or text %q", w.Lesson, w.Text)
		}
	}
	comment := regexp.MustCompile(`// want ([\w$<].*\S)`)
	for n, line := range strings.Split(string(source), "\n") {
		want := comment.FindStringSubmatch(line)
		if want == nil {
			continue
		}
		if i := slices.IndexFunc(warnings, func(w differs.Warning) bool {
			return strings.HasSuffix(w.At, fmt.Sprint(".go:", n+1)) && strings.Contains(w.Text, want[1])
		}); i < 0 {
			t.Errorf("line %d has no warning with %q", n+1, want[1])
		} else {
			warnings = slices.Delete(warnings, i, i+1)
		}
	}
	for _, w := range warnings {
		t.Errorf("unexpected warning at %s: %s", w.At, w.Text)
	}
}

type person struct{ Name string }

func identity(v any) any { return v }

func examples(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*literal", HashBy(func(v any) any { return v })) // want function literal
	setup.DeclareDepot("*named", HashBy(identity))
	setup.DeclareDepot("*out", HashBy(ops.First))
	s, set := topologies.Stream("s"), SetSchema(Long).Subindexed()
	s.DeclarePState("$$plain", MapSchema(String, MapSchema(String, set)))      // want one row
	s.DeclarePState("$$deep", FixedKeys{"a": ListSchema(FixedKeys{"b": set})}) // want one row
	s.DeclarePState("$$nested", MapSchema(Long, MapSchema(Long, FixedKeys{"a": set}).Subindexed()))
	s.DeclarePState("$$n", MapSchema(String, Long))
	s.DeclarePState("$$any", Object)
	s.DeclarePState("$$users", MapSchema(String, FixedKeys{"name": String, "n": Long, "due": SetSchema(List).Subindexed()}))
	helpers.DeclareScheduler("$$jobs", setup, s).Handle("*job")
	count := 0
	name := func(prefix string) string { count++; return fmt.Sprint(prefix, count) }
	source := func(body ...Stmt) {
		depot := name("*d")
		setup.DeclareDepot(depot, Random)
		s.Source(depot, "*x", body...)
	}
	loops(func(body ...Stmt) { source(Loop(In("*i", 0), HashPartition("*i"), Do(body...))) })
	parameters(func(body ...Stmt) { source(RamaOp(name("op"), In("$$p", "*x"), body...).Call("$$n", "*x")) })
	appends(source)
	values(source)
	mirrors(setup, source)
	sizes(s)
	starts(setup, s)
	untyped := MapSchema(Object, Object).Subindexed()
	s.DeclarePState("$$untyped", FixedKeys{"pairs": untyped, "names": untyped, "set": SetSchema(Object).Subindexed()})
	source(
		LocalSelect("$$untyped", Key("pairs"), SortedMapRangeFromStart(2)), // want keys that are lists
		LocalSelect("$$untyped", Key("set"), First),                        // want keys that are lists
		LocalSelect("$$untyped", Key("names"), SortedMapRangeFromStart(2)),
		LocalTransform("$$untyped", Key("pairs", L{1, "*x"}), TermVal(1)),
		LocalTransform("$$untyped", Key("set"), NoneElem, TermVal(L{1, "*x"})),
		LocalTransform("$$untyped", Key("names", "a"), TermVal(L{1, "*x"})),
	)
	batches(func(body ...Stmt) {
		topologies.Query(name("q"), In("*x"), "*n", Do(body...), OriginPartition(), aggs.Count().Out("*n"))
	})

	mb := topologies.Microbatch("mb")
	mb.DeclarePState("$$sums", MapSchema(String, Object))
	batch := func(s Stmt) Stmt { return Batch(Invoke("%b").Out("*x"), HashPartition("*x"), s) }
	mb.Source("*named", "%b",
		batch(Compound("$$sums", M{"*x": M{"a": aggs.Count().NewVal("*a"), "b": aggs.Count()}})), // want NewVal
		batch(Compound("$$sums", M{"*x": M{"a": aggs.Count(), "b": aggs.Count()}})),
		batch(Compound("$$sums", M{"*x": L{aggs.Count().NewVal("*a"), aggs.Count().NewVal("*b")}})),
		LocalTransform("$$sums", Key("a"), TermVal(1)), DepotAppend("*out", 1),
	)
}

func mirrors(setup *Setup, source func(...Stmt)) {
	setup.MirrorPState("$$theirs", "Other", "$$p")
	source(HashPartitionOf("$$theirs", "*x"), LocalSelect("$$theirs", Key("*x"), All).AllowYield()) // want is a mirror
	source(Select("$$theirs", Key("*x"), All).AllowYield())                                         // want is a mirror
	source(Select("$$theirs", Key("*x"), All), LocalSelect("$$n", MapVals).AllowYield())
}

func sizes(s *StreamTopology) {
	list := ListSchema(Long).Subindexed()
	s.DeclarePState("$$uncounted", MapSchema(String, list.WithoutSize()))                 // want WithoutSize
	s.DeclarePState("$$inField", MapSchema(String, FixedKeys{"log": list.WithoutSize()})) // want WithoutSize
	s.DeclarePState("$$counted", MapSchema(String, MapSchema(Long, list).Subindexed().WithoutSize()))
	s.DeclarePState("$$set", MapSchema(String, SetSchema(Long).Subindexed().WithoutSize()))
}

func starts(setup *Setup, s *StreamTopology) {
	count := 0
	with := func(o SourceOptions) SourceOptions {
		count++
		o.Depot = fmt.Sprint("*start", count)
		setup.DeclareDepot(o.Depot, Random)
		return o
	}
	s.SourceWith(with(SourceOptions{StartFrom: Beginning, Retry: NoRetry}), "*x")               // want NoRetry
	s.SourceWith(with(SourceOptions{StartFrom: OffsetAgo(1, "records"), Retry: NoRetry}), "*x") // want NoRetry
	s.SourceWith(with(SourceOptions{StartFrom: Beginning, Retry: AllAfter}), "*x")
	s.SourceWith(with(SourceOptions{StartFrom: End, Retry: NoRetry}), "*x")
	s.SourceWith(with(SourceOptions{Retry: NoRetry}), "*x")
}

func loops(loop func(...Stmt)) {
	small := func() *Expr { return ops.Lt("*i", 4) }
	loop(If(small(), Continue(1)), // want Continue
		If(small(), Continue(2)))
	loop(If("*x", If(small(), Continue(1))), Emit())                      // want Continue
	loop(Switch("*i", Case(0, Continue(1)), Default()), ops.Println("a")) // want Continue
	loop(If(small(), Continue(1)), If(ops.Le("*i", 4), Emit()))           // want Continue
	loop(If(small(), Continue(1)), Anchor("<a>"), Branch("<a>", Emit()))  // want Continue
	loop(If(small(), Continue(1)).Else(Emit()))
	loop(Emit(), ops.Explode("*x").Out("*next"), Continue("*next"))
	loop(If(small(), Continue(1)), If(ops.Ge("*i", 4), Emit()))
	loop(If(small(), Continue(1)), If(ops.Not(small()), Emit()))
	loop(If(ops.Eq("*i", 1), Continue(2)), If(ops.Eq("*i", 2), Emit()))
	loop(Atomic(If(small(), Continue(1))), Emit())
	loop(Anchor("<a>"), If(small(), Continue(1)), Hook("<a>"), Emit())
	loop(Loop(In("*j", 0), Emit(), If("*x", Continue(1))), Emit())
}

func parameters(op func(...Stmt)) {
	hop := RamaOp("hop", In(), ShufflePartition(), Emit())
	read := RamaFn("read", In("$$q"), LocalSelect("$$q", Key("a")).Out("*v"), Emit("*v"))
	op(HashPartition("*x"), LocalTransform("$$p", Key("*x"), TermVal(1)))              // want $$p
	op(If("*x", hop.Call()), LocalSelect("$$p", Key("*x")))                            // want $$p
	op(hop.Call(), read.Call("$$p"))                                                   // want $$p
	op(Select("$$p", Key("*x")))                                                       // want $$p
	op(Loop(In("*i", 0), read.Call("$$p"), hop.Call(), Continue(1)))                   // want $$p
	op(If("*x", Self("$$p", nil), read.Call("$$p")).Else(HashPartition("*x"), Emit())) // want $$p
	op(read.Call("$$p"), hop.Call(), Emit())
	op(If("*x", hop.Call()).Else(read.Call("$$p")))
	op(Atomic(hop.Call()), read.Call("$$p"))
	op(DirectPartition(ops.CurrentTaskID()), YieldIfOvertime(), read.Call("$$p"))
}

func appends(source func(...Stmt)) {
	put := RamaOp("put", In("$$p"), LocalTransform("$$p", Key("a"), TermVal(1)), Emit())
	write := func() Stmt { return LocalTransform("$$n", Key("a"), TermVal(1)) }
	source(If("*x", write()), DepotAppend("*out", 1)) // want write to $$n
	source(put.Call("$$n"), DepotAppend("*out", 1))   // want DepotAppend
	source(Atomic(write()), DepotAppend("*out", 1))   // want DepotAppend
	source(DepotAppend("*out", 1, NoAck), write())    // want DepotAppend
	source(DepotAppend("*out", 1), write())
	source(write(), DirectPartition(ops.CurrentTaskID()), DepotAppend("*out", 1))
	source(HashPartition("*x"), put.Call("$$n"), HashPartitionOf("*out", "*x"), DepotAppend("*out", 1))
	source(If("*x", write()).Else(DepotAppend("*out", 1)))
}

func values(source func(...Stmt)) {
	source(LocalSelect("$$users", Key("*x", "due"), SortedSetRangeFrom("*x")))                   // want order
	source(LocalSelect("$$users", Key("*x", "due"), First))                                      // want order
	source(Let(L{"*x", 1}).Out("*to"), LocalSelect("$$any", Subselect(SortedMapRangeTo("*to")))) // want order
	source(LocalSelect("$$users", Key("*x", "due"), SetElem(L{1, 2})))
	source(LocalSelect("$$nested", Key("*x"), SortedMapRange(1, 5)))

	source(LocalTransform("$$n", Key("a"), TermVal(ops.Count("*x")))) // want Integer
	source(LocalSelect("$$users", Key("*x", "due"), View(ops.Count)).Out("*c"),
		LocalTransform("$$users", Key("*x"), TermVal(M{"n": "*c"}))) // want Integer
	source(LocalTransform("$$n", Key("a"), TermVal(ops.ToLong(ops.Count("*x")))))
	source(LocalTransform("$$n", Key("a"), Term(ops.Plus, ops.Count("*x"))))
	source(LocalTransform("$$any", TermVal(ops.Count("*x"))))

	source(Compound("$$users", M{"*x": M{"name": aggs.Min("*x")}}))                       // want aggs.Min
	source(SubSource("*x", On(person{}, Keys("*name"), aggs.Max("*name").Into("$$any")))) // want aggs.Max
	source(Compound("$$users", M{"*x": M{"n": aggs.Min("*x")}}))

	source(LocalClear("$$n")) // want LocalClear
	source(LocalClear("$$any"), LocalTransform("$$n", MapVals, None))
}

func batches(query func(...Stmt)) {
	split := RamaOp("split", In("*x"), EmitTo("odd", "*x"), Emit("*x"))
	query(split.Call("*x").OutStream("odd", "<odd>", "*o").Out("*e"))        // want <odd>
	query(Let(1).Out("*a"), Anchor("<a>"), ops.Println("*a"), Hook("<a>"))   // want not merged
	query(Let(1).Out("*a"), Anchor("<a>"), Branch("<a>", ops.Println("*a"))) // want not merged
	query(split.Call("*x").OutStream("odd", "<odd>", "*e").Out("*e"), Anchor("<even>"), Unify("<odd>", "<even>"))
	query(split.Call("*x").OutStream("odd", "<odd>", "*o"), Hook("<odd>"))
	query(split.Call("*x").Out("*e"), Anchor("<unused>"))
	query(Let(1).Out("*a"), Anchor("<a>"), Gen(), Let(2).Out("*a"), Anchor("<b>"), Unify("<a>", "<b>"))
	query(ops.Explode("*x").Out("*k"), Anchor("<k>"), ops.Inc("*k").Out("*a"),
		Hook("<k>"), ops.Dec("*k").Out("*b"), ops.Println("*a", "*b"))
	query(If("*x", Anchor("<a>")).Else(Anchor("<b>")), Unify("<a>", "<b>"))

	grouped := func(s Stmt) {
		query(SubBatch(Vars("*c"), ops.Expand("*x").Out("*a", "*b", "*d", "*e", "*f", "*g", "*h"), s).Out("*c"))
	}
	grouped(GroupBy(Vars("*a", "*b", "*d", "*e", "*f", "*g", "*h"), aggs.Count().Out("*c"))) // want 7 keys
	grouped(GroupBy(Vars("*a", "*b", "*d", "*e", "*f", "*g"), aggs.Count().Out("*c")))
	grouped(GroupBy("*a", aggs.Min(ops.Str("*b")).Out("*c"))) // want aggs.Min
}
