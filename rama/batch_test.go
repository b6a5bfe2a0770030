package rama_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// readAllTasks returns the entries of a PState of the module M, merged from all tasks.
func readAllTasks(t testing.TB, c *Cluster, pstate string, tasks int) M {
	t.Helper()
	out := M{}
	for _, k := range HashingKeys("", tasks) {
		vs, err := c.PState("M", pstate).PKey(k).Select(t.Context(), Stay)
		if err != nil {
			t.Fatal(err)
		}
		for k, v := range vs[0].(map[any]any) {
			out[k] = v
		}
	}
	return out
}

// feed appends records to the depot of the module M, and waits until its microbatch topology has
// processed them.
func feed(t testing.TB, c *Cluster, records ...any) {
	t.Helper()
	for _, r := range records {
		if _, err := c.Depot("M", "*in").Append(t.Context(), r, AppendAck); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.WaitForMicrobatch(t.Context(), "M", "mb", len(records)); err != nil {
		t.Fatal(err)
	}
}

// TestBatchCounts checks two-phase aggregation. Each task first counts the words in its own records. A word's partial
// counts are then combined on the task that the word hashes to. NewVal must emit each changed count.
func TestBatchCounts(t *testing.T) {
	t.Parallel()
	clusters(t, func(t *testing.T, c *Cluster) {
		m := microbatchModule(func(mb *MicrobatchTopology) {
			wordCounts(mb)
			mb.DeclarePState("$$seen", MapSchema(String, Long))
			mb.DeclarePState("$$stats", MapSchema(String, ListSchema(Long)))
			mb.DeclarePState("$$total", Long, Global)
		},
			Batch(
				Invoke("%mb").Out("*line"),
				ops.Explode(Call(func(s string) []string { return []string{s[:1], s[1:2], s[2:]} }, "*line")).Out("*word"),
				HashPartition("*word"),
				Compound("$$counts", M{"*word": aggs.Count().NewVal("*n")}),
				LocalTransform("$$seen", Key("*word"), TermVal("*n")),
			),
			Batch(
				Invoke("%mb").Out("*line"),
				Let(ops.Hash("*line")).Out("*h"),
				HashPartition("*line"),
				Compound("$$stats", M{"*line": L{aggs.Count(), aggs.Max(ops.Minus("*h", "*h"))}}),
			),
			Batch(Invoke("%mb").Out("*line"), GlobalPartition(), aggs.Count().Into("$$total")),
		)
		if err := c.Launch(t.Context(), m, Launch{Tasks: 8, Threads: 2}); err != nil {
			t.Fatal(err)
		}
		feed(t, c, "aba", "abc", "aba", "ccc")
		want := M{"a": 5, "b": 3, "c": 4}
		got, seen := readAllTasks(t, c, "$$counts", 8), readAllTasks(t, c, "$$seen", 8)
		if !Equal(got, want) || !Equal(seen, want) {
			t.Errorf("%v, %v", Value(got), Value(seen))
		}
		if got := readAllTasks(t, c, "$$stats", 8); !Equal(got, M{"aba": L{2, 0}, "abc": L{1, 0}, "ccc": L{1, 0}}) {
			t.Errorf("%v", Value(got))
		}
		if v, err := c.PState("M", "$$total").SelectOne(t.Context(), Stay); !Equal(v, 4) {
			t.Errorf("%v, %v", v, err)
		}
	})
}

// TestBatchJoins checks that a join finds matching rows even if they start on different tasks. The rows must meet on
// the task that owns their join key.
func TestBatchJoins(t *testing.T) {
	clusters(t, func(t *testing.T, c *Cluster) {
		m := microbatchModule(func(mb *MicrobatchTopology) {
			mb.DeclarePState("$$sums", MapSchema(String, Long))
			mb.DeclarePState("$$none", MapSchema(String, Long))
		},
			Let("NO").Out("*home"),
			Batch(
				Invoke("%mb").Out(Keys("*user", "*cents")),
				Gen(), ops.ExplodeMap(M{"alice": "NO", "bob": "DE", "carl": "NO"}).Out("*user", "**country"),
				Or("**country", "*home").Out("*at"),
				GroupBy("*at", aggs.Sum("*cents").Out("*sum")),
				LocalTransform("$$sums", Key("*at"), TermVal("*sum")),
			),
			Batch(
				SubBatch(Vars("*user", "*n"),
					Invoke("%mb").Out(Keys("*user")), GroupBy("*user", aggs.Count().Out("*n"))).Out("*user", "*times"),
				Filter(ops.Gt("*times", 1)),
				HashPartition("*user"),
				LocalTransform("$$none", Key("*user"), TermVal("*times")),
			),
		)
		if err := c.Launch(t.Context(), m, Launch{Tasks: 4, Threads: 2}); err != nil {
			t.Fatal(err)
		}
		var records []any
		for i := range 20 {
			records = append(records, M{"user": []string{"alice", "bob", "carl", "eve"}[i%4], "cents": i})
		}
		// Pause the topology, so that a single microbatch processes all records.
		if err := c.PauseMicrobatch(t.Context(), "M", "mb"); err != nil {
			t.Fatal(err)
		}
		for _, r := range records {
			if _, err := c.Depot("M", "*in").Append(t.Context(), r, AppendAck); err != nil {
				t.Fatal(err)
			}
		}
		if err := c.ResumeMicrobatch(t.Context(), "M", "mb"); err != nil {
			t.Fatal(err)
		}
		if err := c.WaitForMicrobatch(t.Context(), "M", "mb", 20); err != nil {
			t.Fatal(err)
		}
		if got := readAllTasks(t, c, "$$sums", 4); !Equal(got, M{"NO": 40 + 50 + 55, "DE": 45}) {
			t.Errorf("%v", Value(got))
		}
		if got := readAllTasks(t, c, "$$none", 4); !Equal(got, M{"alice": 5, "bob": 5, "carl": 5, "eve": 5}) {
			t.Errorf("%v", Value(got))
		}
	})
}

// TestSimBatch checks that a Batch counts each record exactly once under injected faults.
func TestSimBatch(t *testing.T) {
	simulated(t, func(t *testing.T, seed int64, c *Cluster, sim *sched.Sim) {
		ctx := context.Background()
		m := microbatchModule(wordCounts, Batch(
			Invoke("%mb").Out("*n"),
			ops.Range(0, "*n").Out("*i"),
			Gen(), ops.Range(0, 4).Out("*i"), ops.Str("w", "*i").Out("*word"),
			HashPartition("*word"),
			Compound("$$counts", M{"*word": aggs.Count()}),
		))
		if err := c.Launch(ctx, m, Launch{Tasks: 4, Threads: 3}); err != nil {
			t.Fatal(err)
		}
		for i := range 30 {
			if _, err := c.Depot("M", "*in").Append(ctx, i%6, AppendAck); err != nil && !simtest.Unsure(err) {
				t.Fatal(err)
			}
			if i%7 == 0 {
				sim.Advance(300)
			}
		}
		sim.Calm()
		want, n := M{}, 0
		for p := range 4 {
			info, err := c.Depot("M", "*in").PartitionInfo(ctx, p)
			if err != nil {
				t.Fatal(err)
			}
			records, err := c.Depot("M", "*in").Read(ctx, p, info.Start, info.End)
			if err != nil {
				t.Fatal(err)
			}
			n += len(records)
			for _, r := range records {
				for i := range min(r.(int64), 4) {
					k := fmt.Sprint("w", i)
					was, _ := want[k].(int)
					want[k] = was + 1
				}
			}
		}
		if err := c.WaitForMicrobatch(ctx, "M", "mb", n); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if got := readAllTasks(t, c, "$$counts", 4); !Equal(got, want) {
			t.Errorf("seed %d: got %v, want %v", seed, Value(got), Value(want))
		}
	})
}
