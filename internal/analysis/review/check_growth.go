package review

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

const (
	// Growth is measured between the first two numbers of copies. The third excuses collections with a size limit.
	fewCopies, manyCopies, mostCopies = 32, 160, 320
)

// growthCheck measures how the cost of each call grows with the data.
type growthCheck struct{ *reviewer }

// workloads returns one workload in which all keys are new, and one for each collection that a statement fills.
func (r growthCheck) workloads() []workload {
	out := []workload{{records: r.typical(nil)}}
	seen := map[string]bool{}
	for _, o := range r.Base.Outcomes {
		for _, e := range o.Entries {
			if !o.IsOriginal() || o.Version < r.LastVersion() || !replay.Changes(e) || e.Removed || len(e.Path) == 0 ||
				seen[e.At] {
				continue
			}
			keys := e.Path[:max(1, len(e.Path)-1)]
			if k := value.KindOf(e.New); (k == value.KindList || k == value.KindSet || k == value.KindMap) &&
				!slices.ContainsFunc(fields.ScalarsOf(e.Path[len(e.Path)-1]), func(v any) bool { return r.RecordIDs[v] }) {
				keys = e.Path
			} else if len(e.Path) == 1 && k < value.KindString {
				continue
			}
			var id any
			o.Scalars(func(field string, v any) {
				if r.IsRecordID(o.Call, field) {
					id = v
				}
			})
			fixed := lists.Filter(r.inputsIn(keys, o.Call), func(v any) bool { return v != id })
			// In a single record, any UUID looks like a record ID. One that has a collection below it may be an owner.
			alone := len(lists.Filter(r.Trace, func(c *replay.Call) bool {
				return c.IsOriginal() && c.Shape() == o.Shape()
			})) == 1
			if len(fixed) == 0 && alone && len(keys) < len(e.Path) && !strings.EqualFold(r.IDFields[o.Shape()], "id") &&
				r.Inputs[fields.Hashable(e.Path[len(keys)])] {
				fixed = r.inputsIn(keys, o.Call)
			}
			seen[e.At] = true
			if len(fixed) > 0 && !seen[fmt.Sprint(fixed)] {
				seen[fmt.Sprint(fixed)] = true
				out = append(out, workload{r.typical(o.Call), fixed})
			}
		}
	}
	return out
}

// inputsIn returns the values of Main from which a record's processing made some keys.
func (r growthCheck) inputsIn(keys []any, c *replay.Call) (out []any) {
	for _, k := range fields.ScalarsOf(keys...) {
		if (r.Inputs[k] || r.Generated[k]) && (value.KindOf(k) == value.KindLong || r.IsKey("", k)) {
			out = append(out, k)
			continue
		}
		out = append(out, lists.Filter(r.KeysOf(c), func(v any) bool {
			return r.Generated[v] || r.IsKey("", k) &&
				strings.Contains(strings.ToLower(value.Text(k)), strings.ToLower(value.Text(v)))
		})...)
	}
	return out
}

// probe is the cost of one call, and the size of its result.
type probe struct {
	cost.Operation
	resultSize int
	// writes counts the executions of writes, including those that changed nothing.
	writes float64
}

var probeNouns = map[replay.CallKind]string{
	replay.AppendCall: "record in ", replay.TickCall: "idle tick of ", replay.SelectCall: "select from ",
	replay.QueryCall: "call of the query ",
}

// volume adds up the counters of the line that a note is about.
func (p probe) volume(n cost.Note) (sum float64) {
	for _, l := range p.Lines {
		if l.At == n.At {
			sum += l.Hops + l.BytesSent + l.RowsRead + l.BytesRead + l.BytesWritten
		}
	}
	return sum
}

// probes returns the calls whose cost is measured: the records, some reads, and an idle tick of each depot.
func (r growthCheck) probes(w workload) []*replay.Call {
	reads := lists.FirstOfEach(lists.Filter(r.Current(), func(c *replay.Call) bool {
		return c.IsRead() && c.Copy == 0
	}), 1, (*replay.Call).Identity)
	// Main may not read the key that grows, so also try each kind of read with that key.
	for _, c := range lists.FirstOfEach(reads, 1, (*replay.Call).Shape) {
		if keys := r.KeysOf(c); len(keys) > 0 && len(w.fixed) > 0 && !slices.Contains(keys, w.fixed[0]) {
			reads = append(reads, c.Rewritten(func(_ string, v any) any {
				if v == keys[0] {
					return w.fixed[0]
				}
				return v
			}))
		}
	}
	return slices.Concat(reads, w.records, r.TicksAt(r.Trace[0].Millis, 0))
}

// grown returns the scenario that loads n copies on one task, and then measures the probes. On many tasks, a scan
// would see only a part of the data.
func (r growthCheck) grown(w workload, n int, probes []*replay.Call, costs map[*replay.Call]probe) replay.Scenario {
	return replay.Scenario{Tasks: 1, Schedule: 1, MaxWork: r.Budget(maxWorkPerCheck / 2), Play: func(p *replay.Replay) {
		p.Do(lists.Filter(r.Trace, (*replay.Call).IsSetup)...)
		for i, c := range w.records {
			// A record that undoes an earlier one would keep the data from growing.
			if i == 0 || !r.Base.Of(c).Shrinks() {
				p.Together(r.copies(w, c, 0, n)...)
			}
		}
		p.Meter, p.Watched = cost.NewMeter(), true
		p.Restart()
		for _, c := range probes {
			calls := []*replay.Call{c}
			if c.IsAppend() {
				calls = r.copies(w, c, n, n+1)
			} else if c.IsTick() {
				p.Do(c) // leave nothing to do for the next one
			}
			p.Meter.Reset()
			p.Meter.Pin(c.Module, c.Name, func() { p.Do(calls...) })
			if p.Err == nil {
				op := cost.Summarize(p.Meter).Operations[0]
				writes := len(lists.Filter(p.Current.Accesses, func(a task.Access) bool { return a.Write }))
				costs[c] = probe{op, cost.Size(p.Current.Values...), max(op.RowsWritten, float64(writes))}
			}
		}
	}}
}

// checkGrowth reports the lines whose cost grows with the amount of data.
func (r growthCheck) checkGrowth() {
	workloads := r.workloads()
	reported := map[string]bool{}
	for i, w := range workloads {
		if r.exhausted(maxWorkPerCheck) {
			var keys []any
			for _, w := range workloads[i:] {
				keys = append(keys, w.fixed...)
			}
			r.ranOut("The budget for growth ran out before the keys %s.", fields.Show(value.NewSet(keys...)))
			return
		}
		r.checkWorkload(w, reported)
	}
}

func (r growthCheck) checkWorkload(w workload, reported map[string]bool) {
	probes, measured := r.probes(w), map[int]map[*replay.Call]probe{}
	measure := func(n int, c *replay.Call) (probe, bool) {
		if measured[n] == nil {
			measured[n] = map[*replay.Call]probe{}
			if p := r.Run(r.grown(w, n, probes, measured[n])); p.Err != nil && n < mostCopies {
				r.stopped(p, "Growth was not measured with copies of the records of %s", p.Current.Name)
			}
		}
		p, ok := measured[n][c]
		return p, ok
	}
	items := "copies of Main's records"
	if len(w.fixed) > 0 {
		items += " for " + fields.Show(w.fixed[0])
	}
	scale := cost.Scale{Items: items, Size: fewCopies, LargeSize: manyCopies}
	for _, c := range slices.Concat(lists.Filter(probes, (*replay.Call).IsWrite),
		lists.Filter(probes, (*replay.Call).IsRead)) {
		small, _ := measure(fewCopies, c)
		large, ok := measure(manyCopies, c)
		if !ok || c.IsRead() && large.resultSize >= 2*small.resultSize+manyCopies/2 { // the client asked for all that
			continue
		}
		large.Noun = probeNouns[c.Kind] + c.Name
		all := cost.GrowthNotes(scale, small.Operation, large.Operation)
		if len(w.fixed) == 0 && large.RowsWritten == 0 && c.IsAppend() &&
			slices.ContainsFunc(r.Base.Of(c).Entries, replay.Changes) {
			r.gap(c.At, "Copies of %s with new keys wrote nothing, so their costs are unknown.", c)
		}
		all, shape := r.causes(c, all, small, large)
		for _, n := range all {
			cause := cmp.Or(n.At, c.At, c.Name)
			if n.NeedsSubindex() {
				cause = n.PState()
			}
			if reported[cause] {
				continue
			}
			if r.mayLimitSizes() {
				if most, ok := measure(mostCopies, c); ok && most.volume(n) < 1.6*large.volume(n) {
					continue
				}
			}
			f := r.finding(c, n, shape)
			f.Replay = r.replayOf(fmt.Sprintf("with %d %s", fewCopies, items),
				r.grown(w, fewCopies, probes[:slices.Index(probes, c)+1], map[*replay.Call]probe{}), "", replay.Scenario{})
			reported[cause] = !r.add(f)
		}
	}
}

// scanShape says whether a call writes for each row that it reads, and whether it reads them all in one event.
type scanShape struct{ fansOut, blocks bool }

// causes returns the notes about a call that are not consequences of others.
func (r growthCheck) causes(c *replay.Call, all []cost.Note, small, large probe) ([]cost.Note, scanShape) {
	// A scan explains the other costs of the call, such as a hop and a write for each row.
	others := lists.Filter(all, func(n cost.Note) bool { return !n.NeedsSubindex() })
	all = lists.Filter(all, cost.Note.NeedsSubindex)
	// A record that does something for each row that it reads is an intended fan-out. It only has to yield.
	rows := float64(manyCopies - fewCopies)
	fansOut := c.IsAppend() && large.writes-small.writes >= rows/2 && large.RowsRead-small.RowsRead >= rows/2
	blocks := large.LongestEvent-small.LongestEvent >= rows*3/4
	if len(others) > 0 {
		scan := slices.MinFunc(others, func(a, b cost.Note) int { return cmp.Compare(r.rank(a.At), r.rank(b.At)) })
		fansOut = fansOut && r.scansUnderKey(scan.At)
		if !fansOut || blocks && !r.yields(scan.At) {
			all = append(all, scan)
		}
	}
	return all, scanShape{fansOut, blocks}
}

func (r growthCheck) finding(c *replay.Call, n cost.Note, shape scanShape) Finding {
	f := Finding{Code: report.GrowsWithData, Level: Advice, At: cmp.Or(n.At, c.At), Lesson: "no-scans"}
	f.Text, f.Remedy = n.Parts()
	switch {
	case n.NeedsSubindex() || !shape.blocks || r.selectAt(n.At) == nil || r.yields(n.At):
	case shape.fansOut:
		f.Remedy = "The task can serve nobody else during this fan-out. Let the select yield with AllowYield."
	default:
		f.Remedy += " If it must read them all, let it yield with AllowYield."
	}
	if def := r.PStates[replay.Object{Module: c.Module, Name: n.PState()}]; def != nil &&
		(n.NeedsSubindex() || f.At == "") {
		f.At, f.Lesson = cmp.Or(f.At, string(def.At)), "subindexing"
		f.Suspects = []history.Suspect{{At: string(def.At)}}
		f.Text += fmt.Sprintf(" Its schema is at %s.", report.LineOf(string(def.At)))
	}
	return f
}

// selectAt returns the select at a position, or nil.
func (r growthCheck) selectAt(at string) *dataflow.SelectOp {
	if i := r.rank(at); i < len(r.Calls) {
		op := r.Calls[i].Op.(dataflow.SelectOp)
		return &op
	}
	return nil
}

// rank returns the index of the select at a position, so that a scan comes before the lookups for its rows. Other
// statements come last.
func (r growthCheck) rank(at string) int {
	at, _ = report.SplitCaller(at)
	for i, call := range r.Calls {
		if _, ok := call.Op.(dataflow.SelectOp); ok && string(call.At) == at {
			return i
		}
	}
	return len(r.Calls)
}

func (r growthCheck) yields(at string) bool { return r.selectAt(at) != nil && r.selectAt(at).Yield }

// scansUnderKey reports whether a select reads the rows under one key, such as the followers of a user.
func (r growthCheck) scansUnderKey(at string) bool {
	op := r.selectAt(at)
	return op != nil && len(op.Path) > 0 && len(task.LeadingKeys(op.Path[:1], nil)) > 0
}

// mayLimitSizes reports whether the modules could keep a collection at a size that manyCopies do not reach.
func (r growthCheck) mayLimitSizes() bool {
	return replay.UsesOp[*dataflow.GoFunc](r.Code) || slices.ContainsFunc(r.Literals, func(v any) bool {
		n, _ := v.(int64)
		return max(n, -n) > fewCopies && max(n, -n) <= mostCopies
	})
}
