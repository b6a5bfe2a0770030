// Package replay runs the recorded calls of a program in the simulator, and compares the results of such runs.
//
// A replay owns the clock, the ticks and the random values (driver.go). Values that depend on them are masked before a
// comparison (compare.go). Budgets count simulated work, never time, so a replay is repeatable.
package replay

import (
	"context"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/golines"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/snapshot"
)

// A unit of work is a turn of a thread, a statement that accesses a PState, or some bytes of a record.
const (
	BytesPerWork  = 64
	workPerRun    = 150
	MaxWorkPerRun = 200_000
)

// maxRepeated is the number of records up to which a trace is played twice.
const maxRepeated = 20

// Runner replays the trace of one cluster.
type Runner struct {
	Ctx context.Context
	*Definitions
	fields.Roles
	// Variables are restored before each replay. IDOffset is added to the counters of ID generators.
	Variables []*snapshot.Snapshot
	IDOffset  int64
	// HeldClock is set if Main controls the clock with a SimTime.
	HeldClock bool
	Macros    Macros
	// Lines, if not nil, records the statements of Go functions in a replay with PathSteps.
	Lines *golines.Recorder
	// Unrestored names a package variable that may keep state between replays, or is "".
	Unrestored string

	Trace []*Call
	// Generates has the IDs of the calls that returned generated values.
	Generates map[int]bool
	// IntroducedBy has the first call that sent or received each value.
	IntroducedBy map[any]*Call
	// Base replays the trace without faults.
	Base *Replay
	Mask Mask
	// MaxTasks limits the task count of most replays, because every task takes part in every microbatch.
	MaxTasks int

	// Effort multiplies the budgets; 0 means 1. Work counts the units of work, and Runs the replays.
	Effort, Work int
	Runs         *int

	// checkpoints is nil unless the modules keep all of their state in PStates.
	checkpoints     map[string]*checkpoint
	checkpointBytes int
	// cache is nil unless a module's definition can serve several replays.
	cache *moduleCache
	// trails caches the results of Trail.
	trails map[*Call]string
}

// Budget scales a budget by the effort.
func (r *Runner) Budget(n int) int { return n * max(1, r.Effort) }

// SetBase replaces the trace and its replay without faults.
func (r *Runner) SetBase(trace []*Call, base *Replay) {
	r.Trace, r.Base, r.trails, r.checkpoints = trace, base, nil, nil
}

// UseCheckpoints lets replays start from stored data. The modules must keep all of their state in PStates.
func (r *Runner) UseCheckpoints() { r.checkpoints = map[string]*checkpoint{} }

// Samples describes the distinct records among some calls of the trace.
func (r *Runner) Samples(calls []*Call) (out []fields.Sample) {
	for _, c := range lists.FirstOfEach(lists.Filter(calls, (*Call).IsAppend), 1, (*Call).Identity) {
		s := fields.Sample{Shape: c.Shape(), Record: c.Args[0]}
		for _, a := range r.Base.Of(c).Accesses {
			s.Keys = append(s.Keys, fields.ScalarsOf(a.Keys...)...)
		}
		for _, l := range r.Base.Of(c).State {
			if n, ok := l.V.(int64); ok && l.Element {
				s.Keys = append(s.Keys, n)
			}
		}
		c.Scalars(func(_ string, v any) {
			if by := r.IntroducedBy[v]; by != nil && by.ID != c.ID {
				s.Reused = append(s.Reused, v)
			}
		})
		out = append(out, s)
	}
	return out
}

// Trail is equal for calls that ran the same statements in the baseline.
func (r *Runner) Trail(c *Call) string {
	if r.trails == nil {
		r.trails = map[*Call]string{}
	}
	if r.trails[c] == "" {
		r.trails[c] = r.Base.Of(c).Trail()
	}
	return r.trails[c]
}

// IsStreamEvent reports whether an entry begins an event of a stream topology.
func IsStreamEvent(e *journal.Entry) bool { return e.Kind == journal.Event && e.Offset >= 0 }

// Streams reports whether a stream topology processes the call.
func (r *Runner) Streams(c *Call) bool {
	return slices.ContainsFunc(r.Base.Of(c).Entries, IsStreamEvent)
}

// Conflict reports whether one call writes a key of a PState that the other accesses.
func (r *Runner) Conflict(a, b *Outcome) bool {
	for _, x := range a.Accesses[:min(len(a.Accesses), MaxCompared)] {
		for _, y := range b.Accesses[:min(len(b.Accesses), MaxCompared)] {
			if (x.Write || y.Write) && SameData(x, y) && !slices.Contains(r.Counters, PStateOf(x)) {
				return true
			}
		}
	}
	return false
}

// MaxCompared limits the accesses of a call that are compared with each other.
const MaxCompared = 300

// Before returns the calls that lead to the state in which c runs.
func (r *Runner) Before(c *Call) []*Call { return r.WithoutReads(r.Trace[:slices.Index(r.Trace, c)]) }

// WithoutReads returns the calls that can change the state or bind a generated value.
func (r *Runner) WithoutReads(calls []*Call) []*Call {
	return lists.Filter(calls, func(c *Call) bool { return !c.IsRead() || r.Generates[c.ID] })
}

// DayMillis is the length of a day.
const DayMillis = 24 * 60 * 60 * 1000

// End returns the time of the last call.
func (r *Runner) End() int64 { return r.Trace[len(r.Trace)-1].Millis }

// LastVersion returns the number of updates in the trace.
func (r *Runner) LastVersion() int { return r.Trace[len(r.Trace)-1].Version }

// Current returns the calls after the last update. Earlier ones may not fit the modules at the end of the trace.
func (r *Runner) Current() []*Call {
	return lists.Filter(r.Trace, func(c *Call) bool { return c.Version == r.LastVersion() })
}

// KeysOf returns the arguments of a call that identify something.
func (r *Runner) KeysOf(c *Call) (keys []any) {
	c.Scalars(func(field string, v any) {
		if r.IsKey(field, v) {
			keys = append(keys, v)
		}
	})
	return keys
}
