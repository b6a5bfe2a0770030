package program

import (
	"context"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
)

// manualFaults injects the faults that a user requests at the prompt into one simulation.
type manualFaults struct {
	sim *sched.Sim

	mu sync.Mutex
	// counts has the number of writes of each task so far. The key sched.AnyTask counts hops.
	counts map[int]int
	// lastWriter is the task that last wrote to a PState, or sched.AnyTask.
	lastWriter int
	// crashOnWrite is set if lastWriter crashes after its next write to a PState.
	crashOnWrite bool
}

func newManualFaults(seed uint64) *manualFaults {
	f := &manualFaults{sim: sched.NewSim(seed), counts: map[int]int{}, lastWriter: sched.AnyTask}
	f.sim.Ordered, f.sim.Plan = true, sched.NewPlan(seed, nil)
	f.sim.Plan.Told = func(c sched.Chance) {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.counts[c.Task] = c.N
	}
	return f
}

// observe is called for each journal entry, before the entry's turn is stored. A crash that waits for a PState is
// placed only now, because the task's next write could otherwise be an append to its depot.
func (f *manualFaults) observe(e *journal.Entry) {
	if e.Kind != journal.Write || e.Event == 0 { // a TestPState is written outside events
		return
	}
	f.mu.Lock()
	due := f.crashOnWrite && (f.lastWriter == sched.AnyTask || f.lastWriter == e.Task)
	if due || !f.crashOnWrite {
		f.lastWriter, f.crashOnWrite = e.Task, false
	}
	f.mu.Unlock()
	if due {
		f.injectNext(sched.Stop, e.Task)
	}
}

// injectNext places a fault at the next write of a task, or at the next hop if task is sched.AnyTask.
func (f *manualFaults) injectNext(kind sched.FaultKind, task int) {
	f.mu.Lock()
	next := f.counts[task] + 1
	f.mu.Unlock()
	f.sim.Plan.Add([]sched.Fault{{Kind: kind, Task: task, N: next}})
}

// crashLastWriter crashes the task that last wrote to a PState, or else the first one that does.
func (f *manualFaults) crashLastWriter() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.crashOnWrite = true
}

// pending returns the requested faults that have not occurred yet.
func (f *manualFaults) pending() (faults []sched.Fault) {
	requested := f.sim.Plan.Requested()
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, fault := range requested {
		if fault.N > f.counts[fault.Task] {
			faults = append(faults, fault)
		}
	}
	if f.crashOnWrite {
		faults = append(faults, sched.Fault{Kind: sched.Stop, Task: f.lastWriter})
	}
	return faults
}

// wait advances the clock by least, and then until the retries have finished, but by no more than most in total. It
// takes small steps so that it can be interrupted, and returns the time that has passed.
func (f *manualFaults) wait(ctx context.Context, least, most time.Duration) (waited time.Duration) {
	const maxSteps = 100_000
	for ctx.Err() == nil && (waited < least || waited < most && f.sim.HasPendingWork()) {
		step := time.Second
		if waited < least {
			step = min(least-waited, max(step, (least/maxSteps).Truncate(time.Second)))
		}
		f.sim.Advance(step.Milliseconds())
		waited += step
	}
	return waited
}
