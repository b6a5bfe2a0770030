package history_test

import (
	"fmt"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// BenchmarkTrace explains journals of two sizes. The time per entry must not grow with the size.
func BenchmarkTrace(b *testing.B) {
	shapes := []struct {
		name   string
		repeat func(n int) Stmt // nil sends n equal records
	}{
		{"records", nil},
		{"rows", func(n int) Stmt { return ops.Range(0, n).Out("*i") }},
		{"hops", func(n int) Stmt {
			return Loop(In("*i", n), at(5, If(ops.IsPos("*i"), at(6, GlobalPartition()), Emit(), Continue(ops.Dec("*i")))))
		}},
		{"recursion", func(n int) Stmt {
			return RamaOp("down", In("*n"), at(5, If(ops.IsPos("*n"), Emit(), at(6, Self(ops.Dec("*n")))))).Call(n)
		}},
	}
	for _, shape := range shapes {
		for _, n := range []int{1000, 8000} {
			b.Run(fmt.Sprint(shape.name, "/", n), func(b *testing.B) {
				if shape.repeat == nil {
					benchmarkTrace(b, Do(), n)
				} else {
					benchmarkTrace(b, shape.repeat(n), 1)
				}
			})
		}
	}
}

func benchmarkTrace(b *testing.B, repeat Stmt, records int) {
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*d", Random)
		s := topologies.Stream("s")
		s.DeclarePState("$$n", MapSchema(String, Long))
		s.Source("*d", "*k", GlobalPartition(), at(1, repeat),
			at(2, LocalSelect("$$n", Key("*k"), NilToVal(0)).Out("*old")),
			at(3, LocalTransform("$$n", Key("*k"), TermVal(ops.Inc("*old")))))
	})
	code := &history.Code{Recorded: func() int { return runenv.Get().Journal.Len() }}
	defer dataflow.Observe(code)()
	entries := record(b, m, "", func(c *Cluster) {
		for range records {
			if _, err := c.Depot("M", "*d").Append(b.Context(), "k"); err != nil {
				b.Fatal(err)
			}
		}
	})
	q := history.Question{Places: []history.Place{{Module: "M", PState: "$$n", Keys: []any{"k"}}}, Until: int64(len(entries))}
	for b.Loop() {
		if trace := history.New(entries).Explain(code, q).Trace(history.TraceOptions{}); len(trace) < 3 {
			b.Fatal(len(entries), trace)
		}
	}
	b.ReportMetric(float64(b.Elapsed())/float64(b.N*len(entries)), "ns/entry")
}
