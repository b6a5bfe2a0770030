package overview_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/examples/social"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/differs"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/overview"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

//go:generate go test -tags medium -vet=off . -rewrite

var rewrite = flag.Bool("rewrite", false, "regenerate the expected output")

func build(t testing.TB, def *ModuleDef) *engine.Module {
	t.Helper()
	m, err := ramabridge.Deployed(def, ramabridge.Deployment{})
	if err == nil {
		_, err = engine.Explain(m)
	}
	if err != nil {
		t.Fatal(err)
	}
	return m
}

type (
	Add    struct{ Key string }
	Remove struct{ Key string }
)

func write(pstate string) Stmt { return LocalTransform(pstate, Key("k"), TermVal(1)) }

// withSource returns a module with the PStates $$a and $$b, whose topology runs a body for each record *r.
func withSource(body ...Stmt) *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", HashBy(ops.Identity))
		s := topologies.Stream("s")
		s.DeclarePState("$$a", MapSchema(String, Object))
		s.DeclarePState("$$b", MapSchema(String, Object))
		s.Source("*in", "*r", body...)
	})
}

// uses lists the table in one line, such as "*in writes $$a 1".
func uses(m *overview.Module) string {
	var parts []string
	for _, o := range m.Objects {
		for _, u := range o.Writers {
			parts = append(parts, fmt.Sprint(u.Name, " writes ", o.Name, " ", u.Hops))
		}
		for _, u := range o.Readers {
			parts = append(parts, fmt.Sprint(u.Name, " reads ", o.Name, " ", u.Hops))
		}
	}
	return strings.Join(parts, "; ")
}

func TestAccesses(t *testing.T) {
	hop, stay := HashPartition("k"), DirectPartition(ops.CurrentTaskID())
	store := RamaOp("store", In("$$p"), write("$$p"), Emit())
	away := RamaOp("away", In(), EmitTo("near"), hop, hop, Emit())
	byType := RamaOp("byType", In("*r", "$$p"), SubSource("*r", On(Add{}, Keys("*key"), write("$$p"))))
	down := RamaOp("down", In("*n"), If(ops.Gt("*n", 0), hop, Self(ops.Dec("*n")), Emit()).Else(Emit()))
	for want, body := range map[string][]Stmt{
		"*in writes $$a 0; *in reads $$b 1":  {write("$$a"), Select("$$b", Key("k"))},
		"*in writes $$a 2":                   {If("*r", hop, hop).Else(hop), write("$$a")},
		"*in writes $$a 0":                   {If("*r", hop, Throw("no")), stay, write("$$a")},
		"*in writes $$a 1; *in writes $$b 0": {Atomic(hop, write("$$a")), write("$$b")},
		"*in writes $$b 1":                   {hop, store.Call("$$b")},
		"*in writes $$a 2; *in writes $$b 0": {
			away.Call().OutStream("near", "<near>"), write("$$a"), Hook("<near>"), write("$$b"),
		},
		"*in writes $$a 0; *in reads $$b 0": {LocalTransform("$$a", Key(LocalSelect("$$b", Key("k"))), TermVal(1))},
		"*in reads $$a 1": {
			LocalFn("%f", In(), Emit(LocalSelect("$$a", Key("k")))), hop, Invoke("%f"),
		},
		"*in writes $$a 1+; *in writes $$b 0+": {
			Loop(In("*i", 0), If("*i", hop, write("$$a"), Continue(nil)).Else(Emit())), write("$$b"),
		},
		"*in writes $$b 0":  {Loop(In("*i", 0), If("*i", Continue(nil)).Else(Emit())), write("$$b")},
		"*in writes $$a 1+": {down.Call(3), write("$$a")},
		"Add writes $$a 0":  {byType.Call("*r", "$$a")},
		"Add writes $$a 0; other records writes $$a 0; Remove writes $$b 1; *in reads $$b 1": {
			SubSource("*r",
				On(Add{}, Keys("*key"), write("$$a")),
				On(Remove{}, Keys("*key"), hop, write("$$b")),
				Default(write("$$a"))),
			LocalSelect("$$b", Key("k")),
		},
		"*in reads $$a 0; *in writes $$b 0": {
			LocalSelect("$$a", Key("k")).Out("*old"), SubSource("*old", On(Add{}, Keys("*key"), write("$$b"))),
		},
		"*in writes *in 1": {hop, DepotAppend("*in", 1)},
	} {
		if got := uses(overview.Of(build(t, withSource(body...)))); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

// TestHopsOfRandomDataflow compares the hops before a write with those of a run. Every branch is taken by one of the
// records, and every partitioner moves to the next task, so the tasks that store the key reveal the longest path.
func TestHopsOfRandomDataflow(t *testing.T) {
	const bits, tasks = 3, 16
	next := DirectPartition(ops.Inc(ops.CurrentTaskID()))
	for seed := range uint64(25) {
		r := rand.New(rand.NewPCG(seed, 0))
		conditions, hops := 0, 0
		var block func(depth int) []Stmt
		block = func(depth int) (body []Stmt) {
			for range 1 + r.IntN(3) {
				switch kind := r.IntN(4); {
				case kind == 0 && depth > 0 && conditions < bits:
					bit := ops.IsZero(ops.Mod(ops.Quot("*r", 1<<conditions), 2))
					conditions++
					body = append(body, If(bit, block(depth-1)...).Else(block(depth-1)...))
				case kind == 1 && depth > 0:
					body = append(body, RamaOp("op", In("*r"), Do(block(depth-1)...), Emit()).Call("*r"))
				case kind == 2 && depth > 0:
					body = append(body, Atomic(block(depth-1)...))
				case hops < tasks-1:
					hops++
					body = append(body, next)
				}
			}
			return append(body, Let(0))
		}
		def := withSource(GlobalPartition(), Do(block(3)...), write("$$a"))
		c := NewCluster(Seed(1))
		if err := c.Launch(t.Context(), def, Launch{Tasks: tasks}); err != nil {
			t.Fatal(err)
		}
		for record := range 1 << bits {
			if _, err := c.Depot("M", "*in").Append(t.Context(), record); err != nil {
				t.Fatal(err)
			}
		}
		want := 0
		for task, key := range HashingKeys("p", tasks) {
			if v, _ := c.PState("M", "$$a").PKey(key).SelectOne(t.Context(), Key("k")); v != nil {
				want = 1 + task // GlobalPartition is a hop too
			}
		}
		c.Close()
		if got := overview.Of(build(t, def)).Objects[0].Writers[0].Hops; got != (overview.Hops{N: want}) {
			t.Errorf("seed %d: got %v hops, want %d", seed, got, want)
		}
	}
}

// unusual has the parts that the examples lack.
var unusual = Module("Unusual", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*a", Random)
	setup.DeclareDepot("*b", Random)
	setup.DeclareDepot("*unread", Random)
	setup.DeclareTickDepot("*tick", time.Second)
	s := topologies.Stream("日本語")
	s.DeclarePState("$$aVeryLongNameThatLeavesNoRoomForQueries", MapSchema(String, Object))
	s.DeclarePState("$$unused", Long)
	for _, depot := range []string{"*a", "*b"} {
		s.Source(depot, "*r", SubSource("*r",
			On(Add{}, Keys("*key"), write("$$aVeryLongNameThatLeavesNoRoomForQueries"))))
	}
	s.Source("*tick", "*r", DepotAppend("*b", 1))
	mb := topologies.Microbatch("counts")
	mb.DeclarePState("$$counts", MapSchema(String, Long))
	mb.Source("*a", "%mb", Batch(
		Invoke("%mb").Out("*k"), HashPartition("*k"), Compound("$$counts", M{"*k": aggs.Count()})))
	topologies.Query("count", In("*k"), "*n", HashPartition("*k"), LocalSelect("$$counts", Key("*k")).Out("*n"),
		OriginPartition())
	topologies.Query("nested", In("*k"), "*n", InvokeQuery("count", "*k").Out("*n"), OriginPartition())
	topologies.Query("echo", In("*v"), "*v", OriginPartition())
})

func TestDrawings(t *testing.T) {
	var got strings.Builder
	for _, def := range []*ModuleDef{social.Social, unusual} {
		m := overview.Of(build(t, def))
		m.At = ""
		for _, width := range []int{76, 116} {
			lines := m.Lines(width)
			got.WriteString(strings.Join(lines, "\n") + "\n\n")
			for _, line := range lines {
				if ansi.StringWidth(line) > width {
					t.Errorf("this line is wider than %d:\n%s", width, line)
				}
			}
		}
		got.WriteString(strings.Join(m.Sentences(), "\n") + "\n\n")
		m.Lines(0) // a tiny window must not cause a panic
	}
	const file = "testdata/drawings.txt"
	if *rewrite {
		if err := os.WriteFile(file, []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(file); err != nil || string(want) != got.String() {
		t.Errorf("the drawings differ from %s (%v); review them with -rewrite:\n%s", file, err, &got)
	}
}

// sized returns a module with n depots, PStates and queries. Its sources call the last of n operations, each of which
// calls the previous one twice, so an analysis that follows every call would never end.
func sized(n int) *ModuleDef {
	op := RamaOp("op", In("*r"), Emit())
	for range n {
		op = RamaOp("op", In("*r"), If("*r", op.Call("*r")).Else(op.Call("*r")), Emit())
	}
	return Module("Sized", func(setup *Setup, topologies *Topologies) {
		s := topologies.Stream("s")
		for i := range n {
			depot, pstate := fmt.Sprint("*d", i), fmt.Sprint("$$p", i)
			setup.DeclareDepot(depot, Random)
			s.DeclarePState(pstate, MapSchema(String, Long))
			s.Source(depot, "*r", op.Call("*r"), SubSource("*r",
				On(Add{}, Keys("*key"), HashPartition("*key"), write(pstate), write("$$p0")),
				On(Remove{}, Keys("*key"), Select(pstate, Key("*key")))))
			topologies.Query(fmt.Sprint("q", i), In("*k"), "*v", Select(pstate, Key("*k")).Out("*v"), OriginPartition())
		}
	})
}

// stages are the parts of "ramaworkshop explain" that follow the loading of the program.
var stages = map[string]func(m *engine.Module){
	"overview":    func(m *engine.Module) { overview.Of(m).Lines(120) },
	"differences": func(m *engine.Module) { differs.Check(differs.Options{}, m) },
	"tree": func(m *engine.Module) {
		plan, _ := engine.Explain(m) // build has checked the error
		_ = plan.String()
	},
}

// TestExplainIsLinear counts allocations, which do not depend on the load of the machine.
func TestExplainIsLinear(t *testing.T) {
	const factor, slack = 4, 1.25 // a quadratic stage would grow by a factor of 16
	small, large := build(t, sized(25)), build(t, sized(25*factor))
	for name, stage := range stages {
		growth := testing.AllocsPerRun(1, func() { stage(large) }) / testing.AllocsPerRun(1, func() { stage(small) })
		if growth > factor*slack {
			t.Errorf("%s: a module of %d times the size takes %.1f times the allocations", name, factor, growth)
		}
	}
}

func BenchmarkExplain(b *testing.B) {
	for _, n := range []int{25, 100, 400} {
		m := build(b, sized(n))
		for _, name := range []string{"overview", "differences", "tree"} {
			b.Run(fmt.Sprintf("%s/%d", name, n), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					stages[name](m)
				}
			})
		}
	}
}
