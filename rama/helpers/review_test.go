package helpers_test

import (
	"context"
	"testing"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/helpers"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
	"github.com/ramaworkshop/ramaworkshop/rama/ramatest"
)

// A module that uses the helpers as documented has no errors, although retries advance their internal counters.
func TestReview(t *testing.T) {
	for _, kind := range []string{"stream", "microbatch"} {
		m := Module("Notes", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*notes", HashBy("user"))
			body := func(t Topology) Stmt {
				ids := helpers.DeclareIDs("$$ids", t)
				recent := helpers.DeclareBoundedSets("$$recent", t, String, String, 10)
				expiry := helpers.DeclareScheduler("$$expiry", setup, t)
				expiry.Handle(Elems("*user", "*id"), recent.Remove("*user", "*id"))
				t.DeclarePState("$$numbers", MapSchema(String, Long))
				return Do(
					ids.Next("*number"),
					recent.Add("*user", "*id"),
					expiry.Schedule("*id", ops.Plus(ops.NowMillis(), 1500), L{"*user", "*id"}),
					HashPartition("*id"),
					LocalTransform("$$numbers", Key("*id"), TermVal("*number")),
				)
			}
			if record := Keys("*user", "*id"); kind == "stream" {
				s := topologies.Stream("core")
				s.Source("*notes", record, body(s))
			} else {
				mb := topologies.Microbatch("core")
				mb.Source("*notes", "%mb", Invoke("%mb").Out(record), body(mb))
			}
		})
		ramatest.Review(t, func(ctx context.Context) error {
			clock := StartSimTime()
			defer clock.Close()
			c := NewCluster()
			defer c.Close()
			check(c.Launch(ctx, m, Launch{Tasks: 4}))
			check(ramatest.Send(ctx, c.Depot("Notes", "*notes"), M{"user": "ana", "id": "n1"}))
			check(ramatest.Wait(ctx, c.PState("Notes", "$$recent"), 1, helpers.Size("ana")...))
			clock.Advance(3 * time.Second)
			_, err := c.PState("Notes", "$$numbers").SelectOne(ctx, Key("n1"))
			return err
		})
	}
}
