package helpers_test

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/helpers"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func TestSimIDs(t *testing.T) {
	runWithFaults(t, func(t *testing.T, kind string, l Launch, _ int64, sim *sched.Sim) {
		h := launch(t, module(kind, func(_ *Setup, t Topology) Stmt {
			up, down := helpers.DeclareIDs("$$up", t), helpers.DeclareDescendingIDs("$$down", t)
			declareLog(t)
			t.DeclarePState("$$owners", MapSchema(Long, SetSchema(Long)))
			return Do(ShufflePartition(), up.Next("*up"), down.Next("*down"), log(L{"*up", "*down"}),
				// Once an ID has been sent to another task, it must never be generated again, even after a crash. To
				// check that, store a random number under the ID on task 0. An ID with two numbers was generated twice.
				ops.RandomLong(int64(1)<<60).Out("*use"),
				GlobalPartition(), LocalTransform("$$owners", Key("*up"), NoneElem, TermVal("*use")))
		}), l)
		const records = 30
		for i := range records {
			h.append(i)
		}
		settle(sim)

		seen := map[int64]bool{}
		keys := HashingKeys("k", tasks)
		for task, key := range keys {
			var entries [][]int64
			h.read(&entries, "$$log", key, logEntries...)
			last := []int64{0, 1 << 53}
			for _, e := range entries {
				if e[0] <= last[0] || e[1] >= last[1] || seen[e[0]] || seen[e[1]] ||
					e[0]%tasks != int64(task) || e[1]%tasks != int64(task) {
					t.Fatalf("task %d generated %v after %v", task, e, last)
				}
				seen[e[0]], seen[e[1]], last = true, true, e
			}
		}
		var uses []int
		h.read(&uses, "$$owners", keys[0], Subselect(MapVals, View(ops.Count)))
		if len(uses) < records {
			t.Fatalf("%d IDs for %d records", len(uses), records)
		}
		h.expect(L{}, "$$owners", keys[0], Subselect(MapVals, View(ops.Count), PredGt(1)))
	})
}
