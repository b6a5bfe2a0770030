package rama_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// orderDependent lists the functions of package aggs whose result may depend on the order of the rows.
var orderDependent = []string{"First", "Last", "VecAgg", "MapAgg", "Merge", "Combiner", "Accumulator"}

// orderFreeCase is a test case for one aggregator. The result must not depend on the order of the rows, or on the tasks
// that hold them.
type orderFreeCase struct {
	values L // the possible values of *v
	// forms holds the ways to use the aggregator, such as "Out" or "GroupBy". Each function takes the name of a
	// temporary PState, and returns a query body that binds *result.
	forms map[string]func(string) Stmt
}

// scatter distributes the query's input across the tasks. For each input row [task k v], it binds *k and *v and hops to
// that task.
func scatter() Stmt {
	return Do(ops.Explode("*rows").Out(Elems("*task", "*k", "*v")),
		// Read the task ID, so that the planner cannot optimize the hop away.
		DirectPartition("*task"), ops.CurrentTaskID().Out("*here"))
}

// boundForms returns two query bodies that bind the aggregator's result to a variable: one with GroupBy, and one
// without.
func boundForms(a func() *Expr) map[string]func(string) Stmt {
	return map[string]func(string) Stmt{
		"Out": func(string) Stmt { return Do(scatter(), OriginPartition(), a().Out("*result")) },
		"GroupBy": func(string) Stmt {
			return Do(SubBatch(Vars("*k", "*x"), scatter(), GroupBy("*k", a().Out("*x"))).Out("*k", "*x"),
				OriginPartition(), aggs.MapAgg("*k", "*x").Out("*result"))
		},
	}
}

// allForms returns a query body for every way to use the aggregator.
func allForms(a func() *Expr) map[string]func(string) Stmt {
	stored := func(write func(temp string) Stmt) func(string) Stmt {
		return func(temp string) Stmt {
			return Do(scatter(), OriginPartition(), write(temp), LocalSelect(temp, Stay).Out("*result"))
		}
	}
	rows := aggs.Accumulator(0, ops.Inc)
	forms := boundForms(a)
	forms["Into"] = stored(func(temp string) Stmt { return a().Into(temp) })
	forms["Compound"] = stored(func(temp string) Stmt { return Compound(temp, M{"*k": a()}) })
	forms["Accumulator"] = stored(func(temp string) Stmt { return Compound(temp, M{"*k": L{a(), rows()}}) })
	forms["CompoundOf"] = func(string) Stmt {
		return Do(scatter(), OriginPartition(),
			CompoundOf(M{ops.Inc("*k"): L{aggs.Count(), a()}, "all": a()}).Out("*result"))
	}
	return forms
}

func orderFreeCases() map[string][]orderFreeCase {
	// Use Doubles that are exact in binary, so that rounding cannot make a sum depend on the order.
	numbers := L{-3, 0, 1, 1.0, 2.5, 7, 7.0, -3.0}
	bools, mixed := L{true, true, true, false}, L{nil, 1, 1.0, "a", L{1}}
	// Generate entries with both duplicate IDs and tied scores.
	var entries L
	for i := range 36 {
		entries = append(entries, L{i % 6, i, i / 12})
	}
	newCase := func(a func(any) *Expr, values L) orderFreeCase {
		return orderFreeCase{values, allForms(func() *Expr { return a("*v") })}
	}
	top := func(o aggs.TopOptions) orderFreeCase {
		return newCase(func(v any) *Expr { return aggs.TopMonotonic(3, v, o) }, entries)
	}
	limit := func(reverse bool) orderFreeCase {
		return orderFreeCase{entries, map[string]func(string) Stmt{"sorted": func(string) Stmt {
			o := aggs.LimitOptions{Sort: ops.Last("*v"), Reverse: reverse, Index: "*i"}
			return Do(SubBatch(Vars("*i", "*v"), scatter(), GlobalPartition(), aggs.Limit(3, Vars("*v"), o)).Out("*i", "*v"),
				OriginPartition(), aggs.MapAgg("*i", "*v").Out("*result"))
		}}}
	}
	removal := func(template any) orderFreeCase {
		return orderFreeCase{L{0, 1, 2, 3, 4, 5}, map[string]func(string) Stmt{"Compound": func(temp string) Stmt {
			return Do(LocalTransform(temp, TermVal(M{0: Set{0, 1, 9}, 1: Set{2, 3, 9}, 2: Set{4, 5, 9}, 9: Set{9}})),
				scatter(), OriginPartition(), Compound(temp, template), LocalSelect(temp, Stay).Out("*result"))
		}}}
	}
	return map[string][]orderFreeCase{
		"Count":    {{mixed, allForms(aggs.Count)}},
		"Sum":      {newCase(aggs.Sum, numbers)},
		"Avg":      {{numbers, boundForms(func() *Expr { return aggs.Avg("*v") })}},
		"Min":      {newCase(aggs.Min, numbers), newCase(aggs.Min, L{"b", "a", "c"})},
		"Max":      {newCase(aggs.Max, numbers), newCase(aggs.Max, L{1, 2.5, math.NaN()})},
		"And":      {newCase(aggs.And, bools)}, // order-independent only for Bools
		"Or":       {newCase(aggs.Or, L{false, false, false, true})},
		"SetAgg":   {newCase(aggs.SetAgg, mixed)},
		"MultiSet": {newCase(aggs.MultiSet, mixed)},
		"TopMonotonic": {
			top(aggs.TopOptions{}),
			top(aggs.TopOptions{Sort: ops.Last}),
			top(aggs.TopOptions{ID: ops.First, Sort: ops.Last}),
			top(aggs.TopOptions{ID: ops.First, Sort: ops.Last, Ascending: true}),
		},
		"Limit":     {limit(false), limit(true)}, // order-independent only with Sort
		"SetRemove": {removal(M{"*k": aggs.SetRemove("*v")})},
		"Remove":    {removal(M{"*v": aggs.Remove()})},
	}
}

func TestEveryAggregatorIsClassified(t *testing.T) {
	files, err := filepath.Glob("aggs/*.go")
	if err != nil {
		t.Fatal(err)
	}
	var declared []string
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range file.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && f.Recv == nil && f.Name.IsExported() {
				declared = append(declared, f.Name.Name)
			}
		}
	}
	classified := slices.AppendSeq(slices.Clone(orderDependent), maps.Keys(orderFreeCases()))
	slices.Sort(declared)
	slices.Sort(classified)
	if !slices.Equal(declared, classified) {
		t.Errorf("list each aggregator in either orderDependent or orderFreeCases\ndeclared:   %v\nclassified: %v",
			declared, classified)
	}
}

// TestAggregatorsIgnorePartitioning checks that order-independent aggregators give the same result for any number of
// tasks, and for any distribution and order of the rows.
func TestAggregatorsIgnorePartitioning(t *testing.T) {
	values := map[string]L{} // maps a query's name to its possible input values
	m := Module("M", func(_ *Setup, topologies *Topologies) {
		cases := orderFreeCases()
		for _, name := range slices.Sorted(maps.Keys(cases)) {
			for i, c := range cases[name] {
				for _, form := range slices.Sorted(maps.Keys(c.forms)) {
					query := fmt.Sprintf("%s-%d-%s", name, i, form)
					values[query] = c.values
					topologies.Query(query, In("*rows"), "*result", c.forms[form]("$$"+query+"$$"))
				}
			}
		}
	})
	taskCounts := suite.Size([]int{1, 2, 8}, []int{1, 2, 4, 8, 16})
	byTasks := map[int]*Cluster{}
	for _, tasks := range taskCounts {
		c, _ := simulatedOn(t, uint64(tasks))
		byTasks[tasks] = launched(t, c, m, tasks)
	}
	rng := rand.New(rand.NewPCG(1, 2))
	for _, query := range slices.Sorted(maps.Keys(values)) {
		for range suite.Size(2, 30) {
			rows := make(L, 1+rng.IntN(30))
			for i := range rows {
				rows[i] = L{0, rng.IntN(3), values[query][rng.IntN(len(values[query]))]}
			}
			var want any
			for _, tasks := range taskCounts {
				rng.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
				for _, row := range rows {
					row.(L)[0] = rng.IntN(tasks)
				}
				got, err := byTasks[tasks].Query("M", query).Invoke(t.Context(), rows)
				if tasks == 1 {
					want = got
				}
				if err != nil || !Equal(got, want) {
					t.Errorf("%s of %v: got %v (error: %v) on %d tasks, and %v on one", query, Value(rows), Value(got), err,
						tasks, Value(want))
					break
				}
			}
		}
	}
}

// feedOneMicrobatch appends the records as a single microbatch, and waits until they are processed. total is the number
// of records appended so far, including these.
func feedOneMicrobatch(t *testing.T, c *Cluster, total int, records ...any) {
	t.Helper()
	ctx := t.Context()
	err := c.PauseMicrobatch(ctx, "M", "mb")
	for i := 0; err == nil && i < len(records); i++ {
		_, err = c.Depot("M", "*in").Append(ctx, records[i], AppendAck)
	}
	if err == nil {
		err = c.ResumeMicrobatch(ctx, "M", "mb")
	}
	if err == nil {
		err = c.WaitForMicrobatch(ctx, "M", "mb", total)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// TestTopMonotonicIsExactAfterBatch checks that a stored ranking is sorted and pruned after each Batch, and holds the
// best entry of each ID.
func TestTopMonotonicIsExactAfterBatch(t *testing.T) {
	t.Parallel()
	clusters(t, func(t *testing.T, c *Cluster) {
		top := func() *Expr { return aggs.TopMonotonic(3, "*e", aggs.TopOptions{ID: ops.First, Sort: ops.Last}) }
		launched(t, c, microbatchModule(func(mb *MicrobatchTopology) {
			mb.DeclarePState("$$top", List, Global)
			mb.DeclarePState("$$nested", MapSchema(String, List), Global)
		}, Batch(Invoke("%mb").Out("*e"), GlobalPartition(), top().Into("$$top"), Compound("$$nested", M{"k": top()}))), 4)
		total := 0
		for _, step := range []struct{ records, want L }{
			{L{L{"a", 1}, L{"b", 4}}, L{L{"b", 4}, L{"a", 1}}},
			{L{L{"a", 9}, L{"d", 4}, L{"a", 3}, L{"c", 4}}, L{L{"a", 9}, L{"b", 4}, L{"c", 4}}},
			{L{L{"d", 5}}, L{L{"a", 9}, L{"d", 5}, L{"b", 4}}},
		} {
			total += len(step.records)
			feedOneMicrobatch(t, c, total, step.records...)
			for name, nav := range map[string]Nav{"$$top": Stay, "$$nested": Key("k")} {
				if got, err := c.PState("M", name).SelectOne(t.Context(), nav); err != nil || !Equal(got, step.want) {
					t.Errorf("%s after %v: got %v (error: %v), want %v", name, step.records, got, err, step.want)
				}
			}
		}
	})
}
