package review

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/snapshot"
)

const (
	balanceTasks, balanceCopies = 16, 256
	// hotShare is the share of the work from which one of balanceTasks tasks is hot.
	hotShare = 0.22
)

// balanceCheck measures how the work is spread over the tasks.
type balanceCheck struct{ *reviewer }

// onePartition reports whether the depot's partitioner sends all copies of a record to the same task.
func (r balanceCheck) onePartition(w workload, c *replay.Call) bool {
	depot, tasks := r.Depots[c.Object], map[int]bool{}
	if depot.Partition == nil || depot.Global {
		return depot.Global
	}
	for _, c := range r.copies(w, c, 0, fewCopies) {
		to, key, err := (&task.Depot{Definition: &depot.Definition}).PartitionOf(c.Args[0], balanceTasks)
		if err != nil || slices.ContainsFunc(fields.ScalarsOf(key), func(v any) bool { return r.Generated[v] }) {
			return false
		}
		tasks[to] = true
	}
	return len(tasks) == 1
}

// commonKeys returns the first keys of PStates that a record and its copy both access.
func (r balanceCheck) commonKeys(w workload, c *replay.Call) (keys []string) {
	p := r.Run(replay.Scenario{Watched: true, OneThread: true, Play: func(p *replay.Replay) {
		p.Do(lists.Filter(r.Trace, (*replay.Call).IsSetup)...)
		for _, earlier := range w.records[:slices.Index(w.records, c)+1] {
			p.Do(r.copies(w, earlier, 1, 2)...)
		}
	}})
	for _, a := range r.Base.Of(c).Accesses {
		if len(a.Keys) > 0 && slices.ContainsFunc(p.Current.Accesses, func(o task.Access) bool {
			return replay.PStateOf(o) == replay.PStateOf(a) && len(o.Keys) > 0 && value.Equal(o.Keys[0], a.Keys[0])
		}) {
			keys = append(keys, fields.Show(a.Keys[0]))
		}
	}
	keys = lists.FirstOfEach(keys, 1, func(key string) string { return key })
	return keys[:min(len(keys), 3)]
}

// keepingCategories returns a workload whose copies keep the values of categories. It reports the role of each field.
func (r balanceCheck) keepingCategories() workload {
	w, roles := workload{records: r.typical(nil)}, map[string]string{}
	for _, c := range w.records {
		c.Scalars(func(field string, v any) {
			switch evidence := r.Category(field, v); {
			case evidence != "":
				w.fixed, roles[field] = append(w.fixed, v), "category, judging by "+evidence
			case roles[field] != "":
			case r.IsRecordID(c, field):
				roles[field] = "record ID"
			case r.IsKey(field, v):
				roles[field] = "key"
			default:
				roles[field] = "data"
			}
		})
	}
	maps.Copy(roles, r.report.Roles) // those of an earlier cluster
	r.report.Roles = roles
	return w
}

// checkBalance sends copies of each record with new keys, and reports a task that does much of their work.
func (r balanceCheck) checkBalance() {
	w := r.keepingCategories()
	var sharing *snapshot.Sharing
	work := r.Budget(maxWorkPerCheck)
	spread := func(copies int, after func(p *replay.Replay, c *replay.Call)) replay.Scenario {
		return replay.Scenario{Tasks: balanceTasks, OneThread: true, Schedule: 1, MaxWork: work,
			Play: func(p *replay.Replay) {
				p.Meter = cost.NewMeter()
				p.Restart()
				p.Do(lists.Filter(r.Trace, (*replay.Call).IsSetup)...)
				if sharing == nil {
					sharing = r.watchSharing(p)
					defer r.reportSharing(p, w, sharing)
				}
				for _, c := range w.records {
					p.Meter.Reset()
					p.Together(r.copies(w, c, 0, copies)...)
					if p.Err == nil {
						after(p, c)
					}
				}
			}}
	}
	p := r.Run(spread(balanceCopies, func(p *replay.Replay, c *replay.Call) {
		for _, m := range r.Modules {
			// A line that sends every record to one task limits the throughput, however small its share is today.
			b := p.Meter.Bottleneck(m.Name, balanceCopies)
			if b.BusiestAt == "" || b.BusiestTaskShare < 1.5/balanceTasks {
				if b = p.Meter.Balance(m.Name); b.BusiestTaskShare <= hotShare || b.TaskLoad[b.BusiestTask] < balanceCopies {
					continue
				}
			}
			f := Finding{
				Code: report.HotTask, Level: Advice, At: b.BusiestAt, Lesson: "hot-keys",
				Text: fmt.Sprintf("With %d copies of %s that have different keys, task %d of %d does %.0f%% of the work.",
					balanceCopies, c, b.BusiestTask, balanceTasks, 100*b.BusiestTaskShare),
				Replay: r.replayOf(fmt.Sprintf("on %d tasks", balanceTasks),
					spread(fewCopies, func(*replay.Replay, *replay.Call) {}), "",
					replay.Scenario{}),
			}
			keys := r.commonKeys(w, c)
			if len(keys) > 0 {
				f.Text += fmt.Sprintf(" The copies still share these keys: %s.", strings.Join(keys, ", "))
			}
			kept := ""
			c.Scalars(func(field string, v any) {
				if evidence := r.Category(field, v); evidence != "" && (len(keys) == 0 || slices.Contains(keys, fields.Show(v))) {
					kept = fmt.Sprintf(" They keep %s, which is a category, judging by %s.", cmp.Or(field, "the record"), evidence)
				}
			})
			f.Text += kept
			_, f.Remedy = (&cost.Report{Balance: b}).HotTaskNote("").Parts()
			if r.onePartition(w, c) {
				f.Text += fmt.Sprintf(" The depot puts all of them in one partition, for the code at %s.", report.LineOf(f.At))
				f.At, f.Remedy = string(r.Depots[c.Object].At), "Partition the depot by a key that has many values."
			}
			r.add(f)
		}
	}))
	if p.Err != nil {
		r.stopped(p, "The balance of tasks was not measured with copies of the records of %s", p.Current.Name)
	}
}
