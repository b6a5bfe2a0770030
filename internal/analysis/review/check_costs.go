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
	"github.com/ramaworkshop/ramaworkshop/internal/snapshot"
)

const (
	// Growth is measured between the first two numbers of copies. The third excuses collections with a size limit.
	fewCopies, manyCopies, mostCopies = 32, 160, 320

	balanceTasks, balanceCopies = 16, 256
	// hotShare is the share of the work from which one of balanceTasks tasks is hot.
	hotShare = 0.22
)

// workload describes copies of some records. Their keys are new, except for those in fixed.
type workload struct {
	records []*call
	fixed   []any
}

// typical returns one of Main's records for each route through the module, c, and the records that these depend on.
func (r *reviewer) typical(c *call) []*call {
	records := filter(r.current(), func(c *call) bool { return c.isOriginal() && r.base.of(c).failure == nil })
	chosen := append(firstOfEach(records, 1, r.route), c)
	for i, c := range slices.Backward(records) {
		if !slices.Contains(chosen, c) {
			continue
		}
		for _, v := range r.keysOf(c) {
			chosen = append(chosen, r.introducedBy[v])
		}
		related := filter(records[:i], func(o *call) bool {
			return o.shape() != c.shape() && r.conflict(r.base.of(o), r.base.of(c))
		})
		chosen = append(chosen, firstOfEach(related, 1, (*call).shape)...)
	}
	return filter(records, func(c *call) bool { return slices.Contains(chosen, c) })
}

// workloads returns one workload in which all keys are new, and one for each collection that a statement fills.
func (r *reviewer) workloads() []workload {
	out := []workload{{records: r.typical(nil)}}
	seen := map[string]bool{}
	for _, o := range r.base.outcomes {
		for _, e := range o.entries {
			if !o.isOriginal() || o.version < r.lastVersion() || !changes(e) || e.Removed || len(e.Path) == 0 ||
				seen[e.At] {
				continue
			}
			keys := e.Path[:max(1, len(e.Path)-1)]
			if k := value.KindOf(e.New); (k == value.KindList || k == value.KindSet || k == value.KindMap) &&
				!slices.ContainsFunc(scalarsOf(e.Path[len(e.Path)-1]), func(v any) bool { return r.recordIDs[v] }) {
				keys = e.Path
			} else if len(e.Path) == 1 && k < value.KindString {
				continue
			}
			var id any
			o.scalars(func(field string, v any) {
				if r.isRecordID(o.call, field) {
					id = v
				}
			})
			fixed := filter(r.inputsIn(keys, o.call), func(v any) bool { return v != id })
			// In a single record, any UUID looks like a record ID. One that has a collection below it may be an owner.
			alone := len(filter(r.trace, func(c *call) bool { return c.isOriginal() && c.shape() == o.shape() })) == 1
			if len(fixed) == 0 && alone && len(keys) < len(e.Path) && !strings.EqualFold(r.idFields[o.shape()], "id") &&
				r.inputs[hashable(e.Path[len(keys)])] {
				fixed = r.inputsIn(keys, o.call)
			}
			if seen[e.At] = true; len(fixed) > 0 && !seen[fmt.Sprint(fixed)] {
				seen[fmt.Sprint(fixed)] = true
				out = append(out, workload{r.typical(o.call), fixed})
			}
		}
	}
	return out
}

// inputsIn returns the values of Main from which a record's processing made some keys.
func (r *reviewer) inputsIn(keys []any, c *call) (out []any) {
	for _, k := range scalarsOf(keys...) {
		if (r.inputs[k] || r.generated[k]) && (value.KindOf(k) == value.KindLong || r.isKey("", k)) {
			out = append(out, k)
			continue
		}
		out = append(out, filter(r.keysOf(c), func(v any) bool {
			return r.generated[v] || r.isKey("", k) &&
				strings.Contains(strings.ToLower(value.Text(k)), strings.ToLower(value.Text(v)))
		})...)
	}
	return out
}

// copies returns the copies of a record with the numbers from ≤ n < to.
func (r *reviewer) copies(w workload, c *call, from, to int) (out []*call) {
	if slices.ContainsFunc(w.fixed, func(v any) bool { return r.generated[v] && r.introducedBy[v] == c }) {
		to = min(to, 1) // all copies of the other records use the ID that the original generates
	}
	// More copies of a large record would only fill the memory before the replay exceeds its budget.
	to = min(to, from+2+2*maxWorkPerRun*bytesPerWork/max(1, cost.Size(c.args...)))
	for n := from; n < to; n++ {
		out = append(out, r.copyOf(c, n, func(field string, v any) bool {
			if _, isLong := v.(int64); isLong && (timeField.MatchString(field) || r.isRecordID(c, field)) {
				return true
			}
			return r.isKey(field, v) && !slices.Contains(w.fixed, v)
		}))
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

var probeNouns = map[callKind]string{
	appendCall: "record in ", tickCall: "idle tick of ", selectCall: "select from ", queryCall: "call of the query ",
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
func (r *reviewer) probes(w workload) []*call {
	reads := firstOfEach(filter(r.current(), func(c *call) bool { return c.isRead() && c.copy == 0 }), 1, (*call).identity)
	// Main may not read the key that grows, so also try each kind of read with that key.
	for _, c := range firstOfEach(reads, 1, (*call).shape) {
		if keys := r.keysOf(c); len(keys) > 0 && len(w.fixed) > 0 && !slices.Contains(keys, w.fixed[0]) {
			reads = append(reads, c.rewritten(func(_ string, v any) any {
				if v == keys[0] {
					return w.fixed[0]
				}
				return v
			}))
		}
	}
	return slices.Concat(reads, w.records, r.ticksAt(r.trace[0].millis, 0))
}

// grown returns the scenario that loads n copies on one task, and then measures the probes. On many tasks, a scan
// would see only a part of the data.
func (r *reviewer) grown(w workload, n int, probes []*call, costs map[*call]probe) scenario {
	return scenario{tasks: 1, schedule: 1, maxWork: r.budget(maxWorkPerCheck / 2), play: func(p *replay) {
		p.do(filter(r.trace, (*call).isSetup)...)
		for i, c := range w.records {
			// A record that undoes an earlier one would keep the data from growing.
			if i == 0 || !r.base.of(c).shrinks() {
				p.together(r.copies(w, c, 0, n)...)
			}
		}
		p.meter, p.watched = cost.NewMeter(), true
		p.restart()
		for _, c := range probes {
			calls := []*call{c}
			if c.isAppend() {
				calls = r.copies(w, c, n, n+1)
			} else if c.isTick() {
				p.do(c) // leave nothing to do for the next one
			}
			p.meter.Reset()
			p.meter.Pin(c.module, c.name, func() { p.do(calls...) })
			if p.err == nil {
				op := cost.Summarize(p.meter).Operations[0]
				writes := len(filter(p.current.accesses, func(a task.Access) bool { return a.Write }))
				costs[c] = probe{op, cost.Size(p.current.values...), max(op.RowsWritten, float64(writes))}
			}
		}
	}}
}

// shrinks reports whether a call removed more stored data than it added.
func (o *outcome) shrinks() bool {
	n := 0
	for _, e := range filter(o.entries, changes) {
		if e.Removed {
			n--
		} else {
			n += cmp.Compare(max(1, len(scalarsOf(e.New))), len(scalarsOf(e.Old)))
		}
	}
	return n < 0
}

// checkGrowth reports the lines whose cost grows with the amount of data.
func (r *reviewer) checkGrowth() {
	workloads := r.workloads()
	reported := map[string]bool{}
	for i, w := range workloads {
		if r.exhausted(maxWorkPerCheck) {
			var keys []any
			for _, w := range workloads[i:] {
				keys = append(keys, w.fixed...)
			}
			r.ranOut("The budget for growth ran out before the keys %s.", show(value.NewSet(keys...)))
			return
		}
		r.checkWorkload(w, reported)
	}
}

func (r *reviewer) checkWorkload(w workload, reported map[string]bool) {
	probes, measured := r.probes(w), map[int]map[*call]probe{}
	measure := func(n int, c *call) (probe, bool) {
		if measured[n] == nil {
			measured[n] = map[*call]probe{}
			if p := r.run(r.grown(w, n, probes, measured[n])); p.err != nil && n < mostCopies {
				r.stopped(p, "Growth was not measured with copies of the records of %s", p.current.name)
			}
		}
		p, ok := measured[n][c]
		return p, ok
	}
	items := "copies of Main's records"
	if len(w.fixed) > 0 {
		items += " for " + show(w.fixed[0])
	}
	scale := cost.Scale{Items: items, Size: fewCopies, LargeSize: manyCopies}
	for _, c := range slices.Concat(filter(probes, (*call).isWrite), filter(probes, (*call).isRead)) {
		small, _ := measure(fewCopies, c)
		large, ok := measure(manyCopies, c)
		if !ok || c.isRead() && large.resultSize >= 2*small.resultSize+manyCopies/2 { // the client asked for all that
			continue
		}
		large.Noun = probeNouns[c.kind] + c.name
		all := cost.GrowthNotes(scale, small.Operation, large.Operation)
		if len(w.fixed) == 0 && large.RowsWritten == 0 && c.isAppend() &&
			slices.ContainsFunc(r.base.of(c).entries, changes) {
			r.gap(c.at, "Copies of %s with new keys wrote nothing, so their costs are unknown.", c)
		}
		// A scan explains the other costs of the call, such as a hop and a write for each row.
		others := filter(all, func(n cost.Note) bool { return !n.NeedsSubindex() })
		all = filter(all, cost.Note.NeedsSubindex)
		// A record that does something for each row that it reads is an intended fan-out. It only has to yield.
		rows := float64(manyCopies - fewCopies)
		fansOut := c.isAppend() && large.writes-small.writes >= rows/2 && large.RowsRead-small.RowsRead >= rows/2
		blocks := large.LongestEvent-small.LongestEvent >= rows*3/4
		if len(others) > 0 {
			scan := slices.MinFunc(others, func(a, b cost.Note) int { return cmp.Compare(r.rank(a.At), r.rank(b.At)) })
			fansOut = fansOut && r.scansUnderKey(scan.At)
			if !fansOut || blocks && !r.yields(scan.At) {
				all = append(all, scan)
			}
		}
		for _, n := range all {
			cause := cmp.Or(n.At, c.at, c.name)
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
			f := Finding{Code: GrowsWithData, Level: Advice, At: cmp.Or(n.At, c.at), Lesson: "no-scans"}
			f.Text, f.Remedy = n.Parts()
			switch {
			case n.NeedsSubindex() || !blocks || r.selectAt(n.At) == nil || r.yields(n.At):
			case fansOut:
				f.Remedy = "The task can serve nobody else during this fan-out. Let the select yield with AllowYield."
			default:
				f.Remedy += " If it must read them all, let it yield with AllowYield."
			}
			if def := r.pstates[object{c.module, n.PState()}]; def != nil && (n.NeedsSubindex() || f.At == "") {
				f.At, f.Lesson = cmp.Or(f.At, string(def.At)), "subindexing"
				f.Text += fmt.Sprintf(" Its schema is at %s.", lineOf(string(def.At)))
			}
			f.Replay = r.replayOf(fmt.Sprintf("with %d %s", fewCopies, items),
				r.grown(w, fewCopies, probes[:slices.Index(probes, c)+1], map[*call]probe{}), "", scenario{})
			reported[cause] = !r.add(f)
		}
	}
}

// selectAt returns the select at a position, or nil.
func (r *reviewer) selectAt(at string) *dataflow.SelectOp {
	if i := r.rank(at); i < len(r.calls) {
		op := r.calls[i].Op.(dataflow.SelectOp)
		return &op
	}
	return nil
}

// rank returns the index of the select at a position, so that a scan comes before the lookups for its rows. Other
// statements come last.
func (r *reviewer) rank(at string) int {
	at, _ = splitCaller(at)
	for i, call := range r.calls {
		if _, ok := call.Op.(dataflow.SelectOp); ok && string(call.At) == at {
			return i
		}
	}
	return len(r.calls)
}

func (r *reviewer) yields(at string) bool { return r.selectAt(at) != nil && r.selectAt(at).Yield }

// scansUnderKey reports whether a select reads the rows under one key, such as the followers of a user.
func (r *reviewer) scansUnderKey(at string) bool {
	op := r.selectAt(at)
	return op != nil && len(op.Path) > 0 && len(task.LeadingKeys(op.Path[:1], nil)) > 0
}

// mayLimitSizes reports whether the modules could keep a collection at a size that manyCopies do not reach.
func (r *reviewer) mayLimitSizes() bool {
	return usesOp[*dataflow.GoFunc](r.code) || slices.ContainsFunc(r.literals, func(v any) bool {
		n, _ := v.(int64)
		return max(n, -n) > fewCopies && max(n, -n) <= mostCopies
	})
}

// onePartition reports whether the depot's partitioner sends all copies of a record to the same task.
func (r *reviewer) onePartition(w workload, c *call) bool {
	depot, tasks := r.depots[c.object], map[int]bool{}
	if depot.Partition == nil || depot.Global {
		return depot.Global
	}
	for _, c := range r.copies(w, c, 0, fewCopies) {
		to, key, err := (&task.Depot{Definition: &depot.Definition}).PartitionOf(c.args[0], balanceTasks)
		if err != nil || slices.ContainsFunc(scalarsOf(key), func(v any) bool { return r.generated[v] }) {
			return false
		}
		tasks[to] = true
	}
	return len(tasks) == 1
}

// commonKeys returns the first keys of PStates that a record and its copy both access.
func (r *reviewer) commonKeys(w workload, c *call) (keys []string) {
	p := r.run(scenario{watched: true, oneThread: true, play: func(p *replay) {
		p.do(filter(r.trace, (*call).isSetup)...)
		for _, earlier := range w.records[:slices.Index(w.records, c)+1] {
			p.do(r.copies(w, earlier, 1, 2)...)
		}
	}})
	for _, a := range r.base.of(c).accesses {
		if len(a.Keys) > 0 && slices.ContainsFunc(p.current.accesses, func(o task.Access) bool {
			return pstateOf(o) == pstateOf(a) && len(o.Keys) > 0 && value.Equal(o.Keys[0], a.Keys[0])
		}) {
			keys = append(keys, show(a.Keys[0]))
		}
	}
	keys = firstOfEach(keys, 1, func(key string) string { return key })
	return keys[:min(len(keys), 3)]
}

// checkBalance sends copies of each record with new keys, and reports a task that does much of their work.
func (r *reviewer) checkBalance() {
	w := workload{records: r.typical(nil)}
	for _, c := range w.records {
		c.scalars(func(field string, v any) {
			if categoryField.MatchString(field) {
				w.fixed = append(w.fixed, v)
			}
		})
	}
	var sharing *snapshot.Sharing
	work := r.budget(maxWorkPerCheck)
	spread := func(copies int, after func(p *replay, c *call)) scenario {
		return scenario{tasks: balanceTasks, oneThread: true, schedule: 1, maxWork: work, play: func(p *replay) {
			p.meter = cost.NewMeter()
			p.restart()
			p.do(filter(r.trace, (*call).isSetup)...)
			if sharing == nil {
				sharing = r.watchSharing(p)
				defer r.reportSharing(p, w, sharing)
			}
			for _, c := range w.records {
				p.meter.Reset()
				if p.together(r.copies(w, c, 0, copies)...); p.err == nil {
					after(p, c)
				}
			}
		}}
	}
	p := r.run(spread(balanceCopies, func(p *replay, c *call) {
		for _, m := range r.modules {
			// A line that sends every record to one task limits the throughput, however small its share is today.
			b := p.meter.Bottleneck(m.Name, balanceCopies)
			if b.BusiestAt == "" || b.BusiestTaskShare < 1.5/balanceTasks {
				if b = p.meter.Balance(m.Name); b.BusiestTaskShare <= hotShare || b.TaskLoad[b.BusiestTask] < balanceCopies {
					continue
				}
			}
			f := Finding{
				Code: HotTask, Level: Advice, At: b.BusiestAt, Lesson: "hot-keys",
				Text: fmt.Sprintf("With %d copies of %s that have different keys, task %d of %d does %.0f%% of the work.",
					balanceCopies, c, b.BusiestTask, balanceTasks, 100*b.BusiestTaskShare),
				Replay: r.replayOf(fmt.Sprintf("on %d tasks", balanceTasks), spread(fewCopies, func(*replay, *call) {}), "",
					scenario{}),
			}
			if keys := r.commonKeys(w, c); len(keys) > 0 {
				f.Text += fmt.Sprintf(" The copies still share these keys: %s.", strings.Join(keys, ", "))
			} else if len(w.fixed) > 0 {
				f.Text += fmt.Sprintf(" The copies keep values such as %s, of which there are usually few.", show(w.fixed[0]))
			}
			_, f.Remedy = (&cost.Report{Balance: b}).HotTaskNote("").Parts()
			if r.onePartition(w, c) {
				f.Text += fmt.Sprintf(" The depot puts all of them in one partition, for the code at %s.", lineOf(f.At))
				f.At, f.Remedy = string(r.depots[c.object].At), "Partition the depot by a key that has many values."
			}
			r.add(f)
		}
	}))
	if p.err != nil {
		r.stopped(p, "The balance of tasks was not measured with copies of the records of %s", p.current.name)
	}
}
