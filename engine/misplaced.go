package engine

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// maxPlacementChecks limits the selects that checkPlacement examines, because each check visits every task.
const maxPlacementChecks = 200

// checkPlacement warns if a select was routed by a key that only other tasks store. A cluster warns at most once.
func (c *Router) checkPlacement(name string, at spot) {
	sim, ok := c.sched.(*sched.Sim)
	if !ok || at.key == nil || at.byModule || c.placementChecks.Add(1) > maxPlacementChecks {
		return
	}
	var holders []int
	sim.EachThread(func(th *task.Thread) {
		if th.Program() == at.r.prog {
			holders = append(holders, th.TasksWithKey(at.pstate, at.key)...)
		}
	})
	if len(holders) == 0 || slices.Contains(holders, at.task) {
		return
	}
	c.placementChecks.Store(maxPlacementChecks)
	c.misplaced(fmt.Sprintf("this select looks for the key %s of %s on task %d, but the key is stored on task %d: "+
		"partition by that key before the write, or choose the partition with PKey", value.Brief(at.key), name, at.task,
		slices.Min(holders)))
}
