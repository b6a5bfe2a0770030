package rama_test

import (
	"fmt"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// backwardsModule has a PState with a custom key partitioner. The partitioner assigns integer keys to the tasks in
// reverse order.
var backwardsModule = Module("Backwards", func(setup *Setup, topologies *Topologies) {
	last := func(n int, k any) int { return n - 1 - int(k.(int64))%n }
	setup.DeclareDepot("*in", PartitionBy(func(v any, n int) int { return last(n, v) }))
	s := topologies.Stream("s")
	s.DeclarePState("$$names", MapSchema(Long, String), KeyPartitioner(last))
	s.Source("*in", "*k", LocalTransform("$$names", Key("*k"), TermVal(ops.Str("n", "*k"))))
	topologies.Query("name", In("*k"), "*name",
		PathPartition("$$names", Key("*k")), LocalSelect("$$names", Key("*k")).Out("*name"), OriginPartition())
})

// TestMirrorOfAKeyPartitioner checks that a mirror uses the mirrored module's key partitioner to locate a key, even if
// that module runs in another process.
func TestMirrorOfAKeyPartitioner(t *testing.T) {
	t.Parallel()
	clusters(t, func(t *testing.T, c *Cluster) {
		ctx := t.Context()
		m := Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random)
			setup.MirrorPState("$$names", "Backwards", "$$names")
			setup.MirrorQuery("name", "Backwards", "name")
			s := topologies.Stream("t")
			s.Source("*in", "*k",
				Select("$$names", Key("*k")).Out("*a"),
				PathPartition("$$names", Key("*k")),
				ops.CurrentTaskID().Out("*here"),
				LocalSelect("$$names", Key("*k")).Out("*b"),
				InvokeQuery("name", "*k").Out("*c"),
				AckReturn(L{"*a", "*b", "*c", "*here"}))
			mb := topologies.Microbatch("mb")
			mirrorTask := func(n int, k any) int { return (7 - int(k.(int64))%8) % n }
			mb.DeclarePState("$$counts", MapSchema(Long, Long), KeyPartitioner(mirrorTask))
			mb.Source("*in", "%mb", Batch(
				Invoke("%mb").Out("*k"), PathPartition("$$names", Key("*k")), Compound("$$counts", M{"*k": aggs.Count()})))
			topologies.Query("names", In("*ks"), "*names",
				ops.Explode("*ks").Out("*k"),
				PathPartition("$$names", Key("*k")),
				ops.Identity("*k").Out("*there"),
				LocalSelect("$$names", Key("*there")).Out("*name"),
				Select("$$names", Key("*k")).Out("*again"),
				Filter(ops.Eq("*name", "*again")),
				OriginPartition(),
				aggs.SetAgg("*name").Out("*names"))
		})
		if err := c.Launch(ctx, backwardsModule, Launch{Tasks: 8, Threads: 2}); err != nil {
			t.Fatal(err)
		}
		if err := c.Launch(ctx, m, Launch{Tasks: 4, Threads: 2}); err != nil {
			t.Fatal(err)
		}
		for k := range 16 {
			if _, err := c.Depot("Backwards", "*in").Append(ctx, k); err != nil {
				t.Fatal(err)
			}
			name := fmt.Sprint("n", k)
			acks, err := c.Depot("M", "*in").Append(ctx, k)
			if want := (L{name, name, name, (7 - k%8) % 4}); err != nil || !Equal(acks["t"], want) {
				t.Errorf("%d: got %v, %v; want %v", k, acks, err, want)
			}
		}
		if err := c.WaitForMicrobatch(ctx, "M", "mb", 16); err != nil {
			t.Fatal(err)
		}
		for k := range 16 {
			if n, err := c.PState("M", "$$counts").SelectOne(ctx, Key(k)); err != nil || !Equal(n, 1) {
				t.Errorf("%d was counted %v times where it belongs, %v", k, n, err)
			}
		}
		got, err := c.Query("M", "names").Invoke(ctx, L{3, 4, 11})
		if want := (Set{"n3", "n4", "n11"}); err != nil || !Equal(got, want) {
			t.Errorf("got %v, %v; want %v", got, err, want)
		}
	})
}
