package rama_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var relations = flag.Int("relations", 300, "how many random Batches are held against plain joins")

// relation is a table with named columns, used as a naive reference model for joins.
type relation struct {
	cols  []string
	rows  []M
	outer bool
}

func (r relation) commonCols(o relation) []string {
	return slices.DeleteFunc(slices.Clone(r.cols), func(c string) bool { return !slices.Contains(o.cols, c) })
}

// join returns the natural join of r and o. If o.outer is set, the result is a left outer join.
func (r relation) join(o relation) relation {
	out := relation{cols: slices.Clone(r.cols)}
	for _, c := range o.cols {
		if !slices.Contains(out.cols, c) {
			out.cols = append(out.cols, c)
		}
	}
	keys := r.commonCols(o)
	for _, a := range r.rows {
		found := false
		for _, b := range o.rows {
			if slices.ContainsFunc(keys, func(k string) bool { return !Equal(a[k], b[k]) }) {
				continue
			}
			found = true
			row := M{}
			for _, m := range []M{a, b} {
				for k, v := range m {
					row[k] = v
				}
			}
			out.rows = append(out.rows, row)
		}
		if !found && o.outer {
			row := M{}
			for _, c := range out.cols {
				row[c] = a[c]
			}
			out.rows = append(out.rows, row)
		}
	}
	return out
}

// batchCase is a random Batch together with its expected rows.
type batchCase struct {
	rng   *rand.Rand
	text  []string
	body  []Stmt
	model relation
	// modelSteps compute the expected rows in plain Go. Each step may add a column to a row, or return false to drop
	// the row.
	modelSteps []func(row M) bool
	cols       []string
}

func (q *batchCase) addStmt(text string, s Stmt) {
	q.text, q.body = append(q.text, text), append(q.body, s)
}

// newBatchCase generates a random Batch with up to three sources, followed by steps that process their rows. The last
// source may be outer-joined.
func newBatchCase(rng *rand.Rand) *batchCase {
	q := &batchCase{rng: rng}
	n := 1 + rng.IntN(3)
	for i := range n {
		r := relation{cols: []string{"*a"}}
		if rng.IntN(3) == 0 {
			r.cols = append(r.cols, "*b")
		}
		own := fmt.Sprint("*v", i)
		if i > 0 && i == n-1 && rng.IntN(2) == 0 && !slices.Contains(r.cols, "*b") {
			own, r.outer = "*"+own, true
		}
		r.cols = append(r.cols, own)
		rows := L{}
		for range rng.IntN(7) {
			row, vals := M{}, L{}
			for _, c := range r.cols {
				row[c] = rng.IntN(4)
				vals = append(vals, row[c])
			}
			r.rows, rows = append(r.rows, row), append(rows, vals)
		}
		if i > 0 {
			q.addStmt("Gen", Gen())
		}
		var outs []any
		for _, c := range r.cols {
			outs = append(outs, c)
		}
		q.addStmt(fmt.Sprint(r.cols, " = ", Value(rows)), ops.Explode(rows).Out(Elems(outs...)))
		if i == 0 {
			q.model = r
		} else {
			q.model = q.model.join(r)
		}
		if rng.IntN(3) == 0 {
			q.addStep()
		}
	}
	for range rng.IntN(3) {
		q.addStep()
	}
	for _, f := range q.modelSteps {
		q.model.rows = slices.DeleteFunc(q.model.rows, func(row M) bool { return !f(row) })
	}
	return q
}

// addStep adds a random statement to the Batch and to the model. The statement either filters rows by one column, or
// stores the sum of two columns in a new column.
func (q *batchCase) addStep() {
	cols := append(slices.Clone(q.model.cols), q.cols...)
	x, y := cols[q.rng.IntN(len(cols))], cols[q.rng.IntN(len(cols))]
	num := func(v any) int { n, _ := v.(int); return n }
	or := func(c string) any { return Or(c, 0) }
	if q.rng.IntN(2) == 0 {
		limit := q.rng.IntN(5)
		q.addStmt(fmt.Sprintf("Filter %s <= %d", x, limit), Filter(ops.Le(or(x), limit)))
		q.modelSteps = append(q.modelSteps, func(row M) bool { return num(row[x]) <= limit })
		return
	}
	name := fmt.Sprint("*s", len(q.cols))
	q.cols = append(q.cols, name)
	q.addStmt(fmt.Sprintf("%s = %s + %s", name, x, y), ops.Plus(or(x), or(y)).Out(name))
	q.modelSteps = append(q.modelSteps, func(row M) bool {
		row[name] = num(row[x]) + num(row[y])
		return true
	})
}

// addAggregators adds random aggregators to the Batch, and returns the expected result. The partitioner is inserted
// before the aggregators if there is no GroupBy.
func (q *batchCase) addAggregators(result func(v any) Stmt, partitioner Stmt) any {
	var cols []any
	for _, c := range append(slices.Clone(q.model.cols), q.cols...) {
		cols = append(cols, c)
	}
	vals := func(row M) L {
		out := L{}
		for _, c := range cols {
			out = append(out, row[c])
		}
		return out
	}
	switch q.rng.IntN(3) {
	case 0:
		want := value.EmptyMap
		for _, row := range q.model.rows {
			k, _ := value.From(vals(row))
			n, _ := want.Get(k)
			times, _ := n.(int64)
			want = want.Set(k, times+1)
		}
		q.addStmt("all", partitioner)
		q.addStmt("MultiSet", aggs.MultiSet(L(cols)).Out("*all"))
		q.addStmt("", result(IfExpr(ops.IsNil("*all"), M{}, "*all")))
		return want
	case 1:
		sums, counts := map[int]int{}, map[int]int{}
		last := cols[len(cols)-1].(string)
		for _, row := range q.model.rows {
			n, _ := row[last].(int)
			sums[row["*a"].(int)] += n
			counts[row["*a"].(int)]++
		}
		want := M{}
		for k := range sums {
			want[k] = L{sums[k], counts[k]}
		}
		q.addStmt("GroupBy *a of "+last, SubBatch(Vars("*a", "*sum", "*n"), append(q.body,
			GroupBy("*a", aggs.Sum(Or(last, 0)).Out("*sum"), aggs.Count().Out("*n")))...).Out("*k", "*x", "*y"))
		q.body = q.body[len(q.body)-1:]
		q.addStmt("all", partitioner)
		q.addStmt("MapAgg", aggs.MapAgg("*k", L{"*x", "*y"}).Out("*all"))
		q.addStmt("", result(IfExpr(ops.IsNil("*all"), M{}, "*all")))
		return Value(want)
	}
	n := 1 + q.rng.IntN(3)
	var all []int
	for _, row := range q.model.rows {
		all = append(all, row["*a"].(int))
	}
	slices.Sort(all)
	q.addStmt("Limit", SubBatch(Vars("*a", "*at"), append(q.body, partitioner,
		aggs.Limit(n, Vars("*a"), aggs.LimitOptions{Sort: "*a", Index: "*at"}))...).Out("*k", "*i"))
	q.body = q.body[len(q.body)-1:]
	q.addStmt("all", partitioner)
	q.addStmt("MapAgg", aggs.MapAgg("*i", "*k").Out("*all"))
	q.addStmt("", result(IfExpr(ops.IsNil("*all"), M{}, "*all")))
	want := M{}
	for i, a := range all[:min(n, len(all))] {
		want[i] = a
	}
	return Value(want)
}

// TestRelations runs random Batches of joins, filters and sums, and compares their results with those of a naive model.
// Each Batch runs without a cluster. Every tenth one also runs in a module with four tasks.
func TestRelations(t *testing.T) {
	for seed := range uint64(*relations) {
		q := newBatchCase(rand.New(rand.NewPCG(seed, 1)))
		var got any
		want := q.addAggregators(func(v any) Stmt { return Call(func(v any) any { got = v; return nil }, v) }, Do())
		if err := Run(Batch(q.body...)); err != nil || !Equal(got, want) {
			t.Fatalf("seed %d, alone: got %v, want %v, %v\n%s", seed, Value(got), want, err, strings.Join(q.text, "\n"))
		}
		if seed%10 != 0 {
			continue
		}
		q = newBatchCase(rand.New(rand.NewPCG(seed, 1)))
		want = q.addAggregators(func(v any) Stmt { return LocalTransform("$$all", TermVal(v)) }, GlobalPartition())
		var hooks runenv.Hooks
		if seed%20 == 0 { // make most rows spill to disk
			hooks.Room = 200
		}
		c := NewCluster(Seed(int64(seed)), hooks)
		m := microbatchModule(func(mb *MicrobatchTopology) { mb.DeclarePState("$$all", Object, Global) },
			Batch(q.body...))
		if err := c.Launch(t.Context(), m, Launch{Tasks: 4, Threads: 2}); err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, strings.Join(q.text, "\n"))
		}
		feed(t, c, "go")
		if got, err := c.PState("M", "$$all").SelectOne(t.Context(), Stay); err != nil || !Equal(got, want) {
			t.Fatalf("seed %d, on tasks: got %v, want %v, %v\n%s", seed, Value(got), want, err, strings.Join(q.text, "\n"))
		}
		c.Close()
	}
}
