package replay

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
)

// Scenario describes a replay.
type Scenario struct {
	// Tasks is the task count of every module. If it is 0, the count is that of the baseline.
	Tasks int
	// FirstTasks, if not 0, replaces tasks for the module that is launched first.
	FirstTasks int
	// Variant, if not 0, changes the clock, the random values and the generated IDs. All such variants have the same
	// clock.
	Variant int64
	// Schedule, if not 0, is the seed that orders the events of concurrent records.
	Schedule uint64
	Faults   []sched.Fault
	// Trial is set while a fault search chooses the faults.
	Trial *sched.Trial
	// Traced records the journal and the accesses. PathSteps adds the details that only the stepper needs.
	Traced, PathSteps bool
	// Watched records only the accesses.
	Watched bool
	// Reached, if set, is called at the end of Reach, with the time of its last call.
	Reached func(p *Replay, millis int64)
	// Ended, if set, is called at the end of a replay that has finished, and in which its faults have occurred.
	Ended func(p *Replay)
	// StopsOnPoison ends the replay when a topology keeps failing.
	StopsOnPoison bool
	// OneThread puts all tasks of a module on one thread, which is faster. Otherwise each task can crash on its own.
	OneThread bool
	// Reruns is set if the tasks must remember the records before the fault, which a checkpoint does not.
	Reruns bool
	// saveTo, if set, receives everything that is stored.
	saveTo *checkpoint
	// MaxWork, if not 0, replaces maxWorkPerRun.
	MaxWork int
	Play    func(p *Replay)
}

// Serial returns the scenario that replays calls one after another, and saves the final state.
func Serial(before []*Call, calls ...[]*Call) Scenario {
	return Scenario{Play: func(p *Replay) {
		p.Reach(before)
		p.Do(slices.Concat(calls...)...)
		p.SaveState()
	}}
}

// WithTrace returns a scenario for the same run that also records what happens.
func (s Scenario) WithTrace() Scenario {
	s.Traced, s.Trial = true, nil
	return s
}

// Whole returns the scenario that replays calls and saves every state.
func Whole(calls []*Call, tasks int) Scenario {
	return Scenario{Tasks: tasks, OneThread: tasks > 0, Play: func(p *Replay) { p.PlayAll(calls, nil) }}
}

// WholeOf is whole with the task counts of s.
func (s Scenario) WholeOf(calls []*Call) Scenario {
	out := Whole(calls, s.Tasks)
	out.FirstTasks = s.FirstTasks
	return out
}
