package worker

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Telemetry returns the worker's metrics.
func (w *Worker) Telemetry() telemetry.Worker {
	t := telemetry.Worker{
		Instance: w.cfg.Instance, Worker: w.cfg.Worker, Workers: w.cfg.Workers, Incarnation: w.cfg.Incarnation,
		Up: time.Since(w.began), MemoryBudget: w.cfg.Memory.Bytes(), DroppedAppends: w.outbox.dropped.Load(),
	}.Of(w.part)
	w.addMirrorLag(t.Threads)
	if w.cfg.Term != nil {
		t.Group = w.cfg.Term.Group()
	}
	return t
}

// sendTelemetry sends the worker's metrics.
func (w *Worker) sendTelemetry(l *link.Link) {
	b, _ := json.Marshal(w.Telemetry()) // cannot fail
	if err := l.Send(b); err != nil {
		w.cfg.Report(err)
	}
}

// addMirrorLag adds the records that wait in mirrored depots to the threads' backlogs. A thread itself knows only the
// records that it has fetched. A partition that does not answer in time adds nothing.
func (w *Worker) addMirrorLag(threads []task.Stats) {
	offsets := w.mirroredOffsets(threads)
	for i := range threads {
		th := &threads[i]
		th.Topologies = slices.Clone(th.Topologies) // the scheduler keeps the original for a thread that is late
		for _, l := range th.Lags {
			if partitions := offsets[l.Depot]; l.Partition < len(partitions) && partitions[l.Partition].Err == nil {
				th.Topologies[l.Topology].Behind += max(0, partitions[l.Partition].End-l.Processed-l.Behind)
			}
		}
	}
}

// mirrorLagTimeout is how long a report waits for the offsets of mirrored depots. It is short, because the report must
// also arrive while a mirrored module is down.
const mirrorLagTimeout = 250 * time.Millisecond

// mirroredOffsets returns the offsets of the mirrored depots that the threads read, by the index of the depot. It asks
// for all at once, so that a module that is down does not use up the time of the others.
func (w *Worker) mirroredOffsets(threads []task.Stats) [][]engine.Partition {
	depots := w.part.Program.Depots
	isRead := map[int]bool{}
	for i := range threads {
		for _, l := range threads[i].Lags {
			if l.Mirror {
				isRead[l.Depot] = true
			}
		}
	}
	ctx, cancel := context.WithTimeout(w.alive, mirrorLagTimeout)
	defer cancel()
	offsets := make([][]engine.Partition, len(depots))
	var wg sync.WaitGroup
	for i := range isRead {
		wg.Go(func() {
			offsets[i], _ = w.engine.Partitions(ctx, depots[i].Mirror.Module, depots[i].Mirror.Object) // nil after an error
		})
	}
	wg.Wait()
	return offsets
}
