package runview

import (
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// FaultChoices lists the entries of the fault menu: each kind of fault, and the keyboard key that injects it.
var FaultChoices = []struct {
	Kind             sched.FaultKind
	Key, Description string
	Unavailable      string // shown if the fault is impossible at the current journal entry
}{
	{sched.Stop, "s", "simulate a crash and restart at this entry; in-memory state is lost",
		"Cannot crash here: no durable write at this entry."},
	{sched.Lose, "l", "drop this message so that it never reaches its task", notAHop},
	{sched.Double, "t", "deliver this message twice", notAHop},
	{sched.Delay, "d", "delay this message so that later messages overtake it", notAHop},
	{sched.Rerun, "r", "process this task's last record again, as Rama can after a failover",
		"A rerun must follow a durable write on a task that has started a stream record."},
	{sched.CrashLeader, "c", "crash the leader after this write; it restarts later", notReplicated},
	{sched.PartitionLeader, "p", "partition the leader after this write; it keeps running", notReplicated},
	{sched.PartitionFollower, "o", "partition a follower after this write; it catches up later", notReplicated},
}

const notReplicated = "A replica can fail only after a durable write of a replicated module."

const notAHop = "This entry is not a hop between tasks, so there is no message to lose, duplicate or delay."

// UsableEntry returns the current position if it allows a fault, or else the next one that does. The search wraps
// around at the end of the run. If no entry allows a fault, the result is the current position.
func UsableEntry(r *stepper.Repeat, t *stepper.Travel) int {
	var candidates []int
	for _, c := range FaultChoices {
		if _, ok := r.FaultAt(t.All, t.Current(), c.Kind); ok {
			return t.Pos
		}
		if n := r.CycleFault(t.Pos, c.Kind); n > 0 {
			candidates = append(candidates, n)
		}
	}
	if len(candidates) == 0 {
		return t.Pos
	}
	slices.Sort(candidates)
	next, _ := slices.BinarySearch(candidates, t.Pos)
	return candidates[next%len(candidates)]
}

// NextFaultHint suggests a journal entry at which the user can inject a fault of the given kind.
func NextFaultHint(r *stepper.Repeat, t *stepper.Travel, kind sched.FaultKind) string {
	prefix, n := " Try entry ", r.NextFault(t.Pos, kind)
	if n == 0 {
		prefix, n = " Go back to entry ", r.NextFault(0, kind)
	}
	if n == 0 {
		return " This run has no such entry."
	}
	return prefix + strconv.Itoa(n) + " (" + t.All[n-1].Kind.String() + ")."
}

// Store replaces the run with the result of running a program.
func (r *Run) Store(ran stepper.Ran, source *stepper.SourceFile) {
	r.Load(stepper.NewTravel(ran.Journal), source, ran.FullOutput())
	r.Travel.NameIDs(ran.IDs)
	r.Again, r.Failed = ran.Again, ran.Wrong != ""
	r.SetRepeat(ran.Repeat)
}

// Ran returns the run in the form that Store takes.
func (r *Run) Ran() stepper.Ran {
	return stepper.Ran{Output: r.Output, Journal: r.Travel.All, IDs: r.Travel.IDs, Again: r.Again, Repeat: r.Repeat}
}

// Switch replaces the run with another one of the same source, at a position of its journal. It keeps Futures.
func (r *Run) Switch(ran stepper.Ran, source *stepper.SourceFile, at int) {
	futures := r.Futures
	r.Store(ran, source)
	r.Failed, r.Futures = ran.Repeat != nil && ran.Repeat.Wrong != "", futures
	r.GoTo(at)
}
