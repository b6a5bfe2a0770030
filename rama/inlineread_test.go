package rama_test

import (
	"sync"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// TestLookupsBetweenTurns tests an optimization: while a task thread is asleep, a lookup runs on the caller's
// goroutine. Such a lookup must still see every acknowledged write. To provoke races, the test runs several clients and
// updates the module.
func TestLookupsBetweenTurns(t *testing.T) {
	counts := Module("Counts", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*keys", Random)
		s := topologies.Stream("count")
		s.DeclarePState("$$counts", MapSchema(Long, Long))
		s.Source("*keys", "*key", HashPartition("*key"), LocalTransform("$$counts", Key("*key"), NilToVal(0), Term(ops.Inc)))
	})
	ctx, c := t.Context(), NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, counts, Launch{Tasks: 4, Threads: 2}); err != nil {
		t.Fatal(err)
	}
	var clients sync.WaitGroup
	defer clients.Wait()
	for key := range 3 {
		clients.Go(func() {
			for want := int64(1); want <= 200; want++ {
				if _, err := c.Depot("Counts", "*keys").Append(ctx, key); err != nil {
					t.Error(err)
					return
				}
				for range 5 {
					got, err := c.PState("Counts", "$$counts").SelectOne(ctx, Key(key))
					if n, _ := got.(int64); n < want || err != nil {
						t.Errorf("key %d: got %v, %v after %d appends", key, got, err, want)
						return
					}
				}
			}
		})
	}
	for range 3 {
		if err := c.Update(ctx, counts); err != nil {
			t.Error(err)
		}
	}
}
