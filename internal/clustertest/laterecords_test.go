package clustertest_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// A renamed topology starts at the end of its depot. That is safe only if no record arrives after the check.
func TestRecordsArriveAfterTheCheck(t *testing.T) {
	for _, owner := range []string{"M", "Log"} {
		for _, late := range []int64{0, 8} {
			t.Run(fmt.Sprint(owner, " ", late), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { renameWithLateRecords(t, owner, late) })
			})
		}
	}
}

// renameWithLateRecords renames a topology of module M that reads the depot of the module owner.
func renameWithLateRecords(t *testing.T, owner string, late int64) {
	version := func(topology string) *engine.Module {
		m, err := ramabridge.Module(Module("M", func(setup *Setup, topologies *Topologies) {
			if owner == "M" {
				setup.DeclareDepot("*in", HashBy(ops.Identity))
			} else {
				setup.MirrorDepot("*in", owner, "*in")
			}
			mb := topologies.Microbatch(topology)
			mb.DeclarePState("$$n", MapSchema(String, Long))
			mb.Source("*in", "%mb", Invoke("%mb").Out("*r"), HashPartition("all"),
				LocalTransform("$$n", Key("all"), NilToVal(0), Term(ops.Inc)))
		}))
		must(t, err)
		return m
	}
	c, ctx := emptyCluster(t, 2), t.Context()
	launchModule(t, c, Module("Log", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*in", Random) }), 4)
	must(t, c.Launch(ctx, version("a"), engine.Launch{Tasks: 4, Threads: 2}))
	send := func(records int64) {
		for n := range records {
			p, err := c.Append(owner, "*in", n, task.FullAck)
			must(t, err)
			must(t, awaitAck(p))
		}
	}
	const early = 16
	send(early)
	must(t, c.WaitForMicrobatch(ctx, "M", "a", early))
	must(t, c.PauseMicrobatch(ctx, "M", "a", true))
	c.CrashesInUpdate = func(worker int) bool {
		if worker == 0 {
			send(late)
		}
		return false
	}
	err := c.Update(ctx, version("b"), nil)
	if refused := strings.Contains(fmt.Sprint(err), "$$n may miss"); refused != (late > 0) || !refused && err != nil {
		t.Fatalf("the update returns %v", err)
	}
	topology, processed := "b", int64(1)
	if late > 0 {
		topology, processed = "a", early+late+1
	}
	must(t, c.Restart(ctx, "M", 1))
	must(t, c.PauseMicrobatch(ctx, "M", topology, false))
	send(1)
	must(t, c.WaitForMicrobatch(ctx, "M", topology, processed))
	if n, err := lookUp(ctx, c, "M", "$$n", "all"); n != early+late+1 {
		t.Errorf("counted %d records, want %d (%v)", n, early+late+1, err)
	}
}
