package worker

import (
	"context"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// mirrorLagTimeout is how long a report waits for the end offsets of mirrored depots. It is short, because the report
// must also arrive while a mirrored module is down.
const mirrorLagTimeout = 250 * time.Millisecond

// addMirrorLag adds the records that wait in mirrored depots to the threads' backlogs. A thread itself knows only the
// records that it has fetched. A partition that does not answer in time adds nothing.
func (w *Worker) addMirrorLag(threads []task.Stats) {
	ctx, cancel := context.WithTimeout(w.alive, mirrorLagTimeout)
	defer cancel()
	offsets := map[int][]engine.Partition{} // by the index of the depot
	for i := range threads {
		th := &threads[i]
		th.Topologies = slices.Clone(th.Topologies) // the scheduler keeps the original for a thread that is late
		for _, l := range th.Lags {
			if !l.Mirror {
				continue
			}
			partitions, asked := offsets[l.Depot]
			if !asked {
				mirror := w.part.Program.Depots[l.Depot].Mirror
				partitions, _ = w.engine.Partitions(ctx, mirror.Module, mirror.Object) // empty after an error
				offsets[l.Depot] = partitions
			}
			if l.Partition < len(partitions) && partitions[l.Partition].Err == nil {
				th.Topologies[l.Topology].Behind += max(0, partitions[l.Partition].End-l.Processed-l.Behind)
			}
		}
	}
}
