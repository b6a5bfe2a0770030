package rama_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

const queryTasks = 4

// leadingHop draws functions, and a partitioner that selects one task and may call them.
func (g *gen) leadingHop() stm {
	for range g.below(3) {
		g.defs = append(g.defs, g.def(fmt.Sprint("f", len(g.defs))))
	}
	s := newScope()
	g.bind(s, "*a", "*l")
	key := g.num(inside{depth: 3, once: true, one: true, spots: map[string]*scope{}}, s)
	kind := g.among([]string{"Hash", "Path", "Custom", "Direct"})
	if kind == "Direct" {
		key = on(builtin("Mod"), key, on(builtin("NumTasks")))
	}
	return hop{kind, []arg{key}}
}

// A query with a random first partitioner reaches a task that the reference evaluator reaches from some starting task.
func TestRandomQueries(t *testing.T) {
	hundreds(t, 2, func(t *rapid.T) {
		g := &gen{t: t, module: true, query: true}
		body, args := []stm{g.leadingHop()}, records[g.below(2)]
		var want []any
		m := &machine{tasks: queryTasks, data: stored}
		for start := range queryTasks {
			m.later(start, func() error {
				return m.row(body, env{"*a": args.At(0), "*l": args.At(1)}, around{}, func(env) error {
					want = append(want, int64(m.task))
					return nil
				})
			})
		}
		if m.settle() != nil {
			t.Skip("it fails, or takes too long")
		}
		if g.coin() {
			defer runenv.Set(runenv.Set(runenv.Settings{Journal: journal.NewRecorder(0, nil)}))
		}
		got, err := tasksReached(int64(1+g.below(100)), newBuilder(true).row(body)[0], args.At(0), args.At(1))
		if err != nil || slices.ContainsFunc(got, func(task any) bool { return !slices.Contains(want, task) }) {
			t.Fatalf("%sreached the tasks %v, %v; want tasks among %v", source(body), got, err, want)
		}
	})
}

// The generator does not draw these uses of a task.
func TestLeadingPartitionerUsesTask(t *testing.T) {
	for name, key := range map[string]any{
		"task global": Call(func(one int64) int64 { return one }, "*one"),
		"PState":      ops.Inc(ops.Count(LocalSelect("$$data", Key("none")))),
		"path":        LocalSelect("*a", View(ops.RandomLong), View(ops.Inc)),
		"output":      IfExpr(ops.Print(), 0, 1),
		"UUID":        IfExpr(ops.NewUUID(), 1, 0),
	} {
		got, err := tasksReached(1, DirectPartition(key), 1, nil)
		if err != nil || !Equal(got, L{1, 1, 1}) {
			t.Errorf("%s: reached the tasks %v, %v; want 1", name, got, err)
		}
	}
}

// tasksReached returns the task to which a query's first statement leads, when a client, a topology of the same module
// and another module invoke the query.
func tasksReached(seed int64, first Stmt, args ...any) ([]any, error) {
	ctx, c := context.Background(), NewCluster(Seed(seed))
	defer c.Close()
	invoker := func(setup *Setup, s *StreamTopology, query string) {
		setup.DeclareDepot("*in", Random)
		s.Source("*in", Elems("*a", "*l"), InvokeQuery(query, "*a", "*l").Out("*task"), AckReturn("*task"))
	}
	modules := []*ModuleDef{Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareTaskGlobal("*one", func(int) any { return int64(1) })
		s := topologies.Stream("s")
		s.DeclarePState("$$data", MapSchema(Object, Object))
		invoker(setup, s, "q")
		topologies.Query("q", In("*a", "*l"), "*task", first, ops.CurrentTaskID().Out("*task"), OriginPartition())
	}), Module("Other", func(setup *Setup, topologies *Topologies) {
		setup.MirrorQuery("*q", "M", "q")
		invoker(setup, topologies.Stream("s"), "*q")
	})}
	var tasks []any
	for _, m := range modules {
		if err := c.Launch(ctx, m, Launch{Tasks: queryTasks, Threads: 2}); err != nil {
			return nil, err
		}
		acks, err := c.Depot(m.Name, "*in").Append(ctx, args)
		if err != nil {
			return nil, err
		}
		tasks = append(tasks, acks["s"])
	}
	task, err := c.Query("M", "q").Invoke(ctx, args...)
	return append(tasks, task), err
}
