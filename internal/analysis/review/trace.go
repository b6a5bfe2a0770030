package review

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// This file derives the calls to replay from those that Main made.

// minGeneratedID is the smallest Long that is taken for a generated ID. Counters of IDs start above it.
const minGeneratedID = 1_000_000

// prepare sets r.trace to a sample of the recorded calls, and classifies their values.
func (r *reviewer) prepare(rec *recorder) {
	r.Inputs, r.Generated, r.Generates, r.IntroducedBy = map[any]bool{}, map[any]bool{}, map[int]bool{},
		map[any]*replay.Call{}
	r.Constants = r.Literals
	returnedBy := map[any]*replay.Call{}
	for i, c := range rec.calls {
		// No time passes in a simulated append, unlike in a real one.
		c.ID = i + 1
		if !rec.heldClock {
			c.Millis += 2 * int64(i)
		}
		c.Scalars(func(_ string, v any) {
			if by := returnedBy[v]; by != nil {
				r.Generated[v], r.Generates[by.ID], r.IntroducedBy[v] = true, true, by
			} else if r.Inputs[v] = true; r.IntroducedBy[v] == nil && c.IsAppend() {
				r.IntroducedBy[v] = c
			}
		})
		for _, v := range fields.ScalarsOf(c.Result...) {
			n, isLong := v.(int64)
			if !r.Inputs[v] && returnedBy[v] == nil && (!isLong || n >= minGeneratedID) && !slices.Contains(r.Literals, v) {
				returnedBy[v] = c
			}
		}
	}
	r.Trace, r.recorded = r.sample(rec.calls), rec.calls
	records := len(lists.Filter(r.Trace, (*replay.Call).IsAppend))
	r.report.Records += records
	skipped := lists.Filter(rec.calls, func(c *replay.Call) bool { return !slices.Contains(r.Trace, c) })
	if records < rec.appends {
		r.sampled, r.covered.sampled = true, true
		r.ranOut("The review replayed a sample of %d of Main's %d records: the first ones that run each set of "+
			"statements, and those whose data they read. The sample omits %s.", records, rec.appends,
			someOf(lists.Filter(skipped, (*replay.Call).IsAppend), rec.appends-records))
	}
	if others := lists.Filter(skipped, func(c *replay.Call) bool { return c.IsRead() || c.Busy }); len(others) > 0 {
		r.ranOut("The review replayed a sample of Main's reads and ticks. It skipped %s.", listOf(others))
	}
	// Main may end before a tick has had anything to do, or read before its last record.
	reads := lists.FirstOfEach(lists.Filter(r.Current(), (*replay.Call).IsRead), 1, (*replay.Call).Identity)
	r.extend(reads...)
	if ticks := r.TicksAt(r.End(), 1); len(ticks) > 0 {
		r.extend(ticks...)
		if !slices.ContainsFunc(r.Trace, func(c *replay.Call) bool { return c.Busy }) {
			r.extend(r.TicksAt(r.End()+replay.DayMillis, 1)...)
		}
		r.extend(reads...)
	}
}

// someOf names a few skipped records and counts the others. The total includes repeated and unrecorded ones.
func someOf(records []*replay.Call, total int) string {
	const maxNamed = 3
	records = lists.InTurns(lists.FirstOfEach(records, 1, (*replay.Call).Identity), (*replay.Call).Shape)
	records = records[:min(len(records), maxNamed)]
	if len(records) == 0 || len(records) == total {
		return cmp.Or(listOf(records), "the last ones")
	}
	return fmt.Sprintf("%s, and %d more", listOf(records), total-len(records))
}

// extend adds copies of calls to the end of the trace.
func (r *reviewer) extend(calls ...*replay.Call) {
	for _, c := range calls {
		c = c.AtTime(max(c.Millis, r.End()))
		c.ID, c.Version = r.Trace[len(r.Trace)-1].ID+1, r.LastVersion()
		r.Trace = append(r.Trace, c)
	}
}

// sample returns the first calls of each trail, and the calls that introduced their keys or wrote what they read.
func (r *reviewer) sample(calls []*replay.Call) []*replay.Call {
	kept, survey := map[*replay.Call]bool{}, r.survey(calls)
	records := 0
	var keep func(c *replay.Call)
	keep = func(c *replay.Call) {
		if c == nil || kept[c] || c.IsAppend() && records >= r.Budget(maxRecords)*5/4 {
			return
		}
		kept[c] = true
		if c.IsAppend() {
			records++
		}
		for _, v := range r.KeysOf(c) {
			keep(r.IntroducedBy[v])
		}
		for _, writer := range slices.Concat(survey.Writers(c, 2), survey.Earlier(c, 2, true)) {
			keep(writer)
		}
	}
	reads, ticks := 0, 0
	byShape := lists.InTurns(calls, func(c *replay.Call) string {
		return fmt.Sprint(c.Shape(), c.Busy, survey.Trails[c.ID])
	})
	for _, c := range lists.InTurns(byShape, func(c *replay.Call) string { return c.Name }) {
		switch {
		case c.IsRead() && reads < r.Budget(maxReads):
			reads++
		case c.IsTick() && ticks < r.Budget(maxTicks):
			ticks++
		case !c.IsSetup() && (!c.IsAppend() || records >= r.Budget(maxRecords)):
			continue
		}
		keep(c)
	}
	return lists.Filter(calls, func(c *replay.Call) bool { return kept[c] })
}

// survey replays all of a long recording once, so that the sample can follow the trails and the data.
func (r *reviewer) survey(calls []*replay.Call) *replay.Flow {
	if len(lists.Filter(calls, (*replay.Call).IsAppend)) <= r.Budget(maxRecords) {
		return &replay.Flow{}
	}
	r.Trace, r.MaxTasks = calls, 4
	return r.FlowOf(r.Run(replay.Scenario{
		Watched: true, OneThread: true, MaxWork: r.Budget(maxWorkPerSurvey),
		Play: func(p *replay.Replay) { p.Do(r.WithoutReads(calls)...) },
	}))
}
