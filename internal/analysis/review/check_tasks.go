package review

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// taskCheck compares replays with different task counts.
type taskCheck struct{ *reviewer }

// checkTasks compares the results of reads and appends on one task with those on many.
func (r taskCheck) checkTasks() {
	if r.single.Err != nil {
		r.stopped(r.single, "Task counts were not compared, because the replay on one task stopped")
		if o := r.single.Current; o.Failure != nil && r.Base.Of(o.Call).Failure == nil {
			r.add(Finding{
				Code: report.WrongTask, Level: Advice, At: o.Failure.At, Lesson: "hops",
				Text:   fmt.Sprintf("On 1 task, but not on several, %s fails: %s.", o.Call, o.Failure.Text),
				Remedy: "Do not assume a number of tasks. Use AllPartition, HashPartition or ops.NumTasks.",
			})
		}
		return
	}
	mask := sync.OnceValue(r.maskWithoutClock) // it takes three replays, which most modules do not need
	equal := func(a, b []replay.Leaf) bool {
		var unmasked replay.Mask
		return r.Mask.Equal(a, b) && (unmasked.Equal(a, b) || mask().Equal(a, b))
	}
	misplaced := map[replay.Object]bool{}
	layouts := []replay.Scenario{{Tasks: 4}, {Tasks: 16}, {Tasks: 64}}
	if len(r.Modules) > 1 {
		layouts = append(layouts, replay.Scenario{Tasks: 16, FirstTasks: 2})
	}
	for _, layout := range layouts {
		calls, tasks := r.Trace, layout.Tasks
		if tasks == 64 {
			calls = lists.Filter(calls, func(c *replay.Call) bool { return c.Copy == 0 })
		}
		got := r.Run(layout.WholeOf(calls))
		differs := func(o *replay.Outcome) bool {
			want := r.single.Of(o.Call)
			if want.Err != nil || want.Failure != nil || r.readsPartitions(o.Call) {
				return false
			}
			return o.Failure != nil || (got.Err == nil || o != got.Current) && !equal(o.Leaves(), want.Leaves())
		}
		if !slices.ContainsFunc(got.Outcomes, differs) {
			if got.Err != nil {
				r.stopped(got, "The replay on %d tasks stopped at %s", tasks, got.Current.Call)
			}
			continue
		}
		got = r.Run(got.WithTrace())
		found := false
		for _, o := range lists.FirstOfEach(lists.Filter(got.Outcomes, differs), 1, (*replay.Outcome).Shape) {
			found = r.explainTasks(got, o, found, misplaced) || found
		}
		if found {
			return
		}
	}
	r.checkUnread()
}

// maskWithoutClock returns a mask that hides random values and generated IDs, but not times. A call is replayed at the
// same time on any number of tasks.
func (r taskCheck) maskWithoutClock() *replay.Mask {
	mask := r.Mask
	mask.Learn(r.runVariants(1, 2, 3)...)
	return &mask
}

// checkUnread reports a key that a client would not find, in a PState that nothing reads.
func (r taskCheck) checkUnread() {
	unread := func(o replay.Object) bool { return r.covered.written[o] && !r.covered.read[o] && !r.Selects(o.Name) }
	if !slices.ContainsFunc(slices.Collect(maps.Keys(r.PStates)), unread) {
		return
	}
	const tasks = 64
	calls := lists.Filter(r.Trace, func(c *replay.Call) bool { return c.Copy == 0 })
	_, accesses := r.Run(replay.Whole(calls, tasks).WithTrace()).Since(calls[0])
	for _, a := range accesses {
		def := r.PStates[replay.PStateOf(a)]
		if def == nil || def.Private || len(a.Keys) == 0 || !unread(replay.PStateOf(a)) {
			continue
		}
		if home, err := def.TaskOf(tasks, a.Keys[0]); err == nil && home != a.Task {
			leaf := replay.Leaf{Object: replay.PStateOf(a), Path: a.Keys[:1]}
			r.add(Finding{
				Code: report.WrongTask, Level: Advice, At: a.At, Place: leaf.PrintedPlace(), Lesson: "hops",
				Text: fmt.Sprintf("This statement writes %s on task %d of %d, but a client would look on task %d. Main "+
					"never reads %s.", leaf.Place(), a.Task, tasks, home, a.PState),
				Remedy: "Put HashPartition with the PState's first key before this statement, or read with PKey.",
				Replay: r.replayOf(fmt.Sprintf("on %d tasks", tasks), replay.Whole(calls, tasks), "on 1 task",
					replay.Whole(calls, 1)),
			})
		}
	}
}

// readsPartitions reports whether Main follows the same path on several partitions, and so expects partial results.
func (r taskCheck) readsPartitions(c *replay.Call) bool {
	return c.Kind == replay.SelectCall && len(c.Args) > 0 && slices.ContainsFunc(r.Trace, func(o *replay.Call) bool {
		return o.Object == c.Object && len(o.Args) > 0 && !value.Equal(o.Args[0], c.Args[0]) &&
			path.String(o.Path.Nav()) == path.String(c.Path.Nav())
	})
}

// miss is an access that does not see an earlier write of the same key, because that ran on another task.
type miss struct {
	write, access task.Access
	during        *replay.Outcome
}

// misses returns the misses up to the end of a call.
func (r taskCheck) misses(p *replay.Replay, last *replay.Outcome) (out []miss) {
	type location struct {
		replay.Object
		key string
	}
	locate := func(a task.Access) location {
		if len(a.Keys) == 0 {
			return location{Object: replay.PStateOf(a)}
		}
		return location{replay.PStateOf(a), value.String(a.Keys[0])}
	}
	type visit struct {
		location
		at   string
		task int
	}
	type write struct {
		task.Access
		others map[visit]bool
	}
	writes := map[location][]write{}
	for _, o := range p.Outcomes[:slices.Index(p.Outcomes, last)+1] {
		visits := map[visit]bool{}
		for _, a := range o.Accesses {
			visits[visit{locate(a), a.At, a.Task}] = true
		}
		for _, a := range o.Accesses {
			at := locate(a)
			if slices.Contains(r.Counters, at.Object) || r.PStates[at.Object] == nil {
				continue
			}
			// A statement that runs on both tasks, as after AllPartition, misses nothing. Neither do partial counts.
			if i := slices.IndexFunc(writes[at], func(w write) bool {
				return !visits[visit{at, a.At, w.Task}] && !w.others[visit{locate(w.Access), w.At, a.Task}] &&
					w.At != a.At && replay.Overlap(w.Keys, a.Keys)
			}); i >= 0 {
				out = append(out, miss{writes[at][i].Access, a, o})
			}
			if a.Write {
				for _, l := range slices.Compact([]location{at, {Object: at.Object}}) {
					writes[l] = append(writes[l], write{a, visits})
				}
			}
		}
	}
	return out
}

// explainTasks reports a result that depends on the task count, and returns whether that is an error. If an error is
// already known, it reports only an independent cause. misplaced has the PStates with an accepted finding.
func (r taskCheck) explainTasks(
	got *replay.Replay, o *replay.Outcome, known bool, misplaced map[replay.Object]bool,
) bool {
	want, upTo := r.single.Of(o.Call), append(r.Before(o.Call), o.Call)
	label := fmt.Sprintf("on %d tasks", got.Tasks)
	if o.Kind == replay.QueryCall { // earlier queries decide on which task this one starts
		upTo = r.Trace[:slices.Index(r.Trace, o.Call)+1]
	}
	f := Finding{
		Code: report.WrongTask, Level: Error, Lesson: "hops",
		Text: fmt.Sprintf("On %d tasks, %s (the result on 1 task).", got.Tasks, o.Contrast(want)),
		Remedy: "Read and write each key on the same task. Put HashPartition with the PState's first key before this " +
			"statement, or partition the depot by that key.",
		Replay: r.replayOf(label, got.WholeOf(upTo), "on 1 task", replay.Whole(upTo, 1)),
	}
	failure := o.Failure
	if failure != nil || errors.As(o.Err, &failure) {
		f.Text = fmt.Sprintf("On %d tasks, but not on 1, %s fails at %s: %s.", got.Tasks, o.Call, report.LineOf(failure.At),
			failure.Text)
	}
	misses := r.misses(got, o)
	all := lists.Filter(misses, func(m miss) bool {
		if explained := f; !misplaced[replay.PStateOf(m.write)] && r.report.HasComments() {
			r.explainMiss(&explained, got, m)
			misplaced[replay.PStateOf(m.write)] = r.report.Accepts(explained) && r.add(explained)
		}
		return !misplaced[replay.PStateOf(m.write)]
	})
	own := lists.Filter(all, func(m miss) bool { return m.during == o })
	earlier := lists.Filter(all, func(m miss) bool { return m.during.IsWrite() })
	switch {
	case len(own) > 0 || len(earlier) > 0 && !known:
		m := slices.Concat(own, earlier)[0]
		if r.unreliable[replay.PStateOf(m.write)] {
			return true
		}
		culprit := r.explainMiss(&f, got, m)
		r.unreliable[replay.PStateOf(m.write)] = f.Level == Error && culprit.Write
		// One finding is enough for each choice of a task.
		choice := "task of " + got.Entry(culprit.Event).At
		if r.explained[choice] {
			return true
		}
		r.explained[choice] = f.Level == Error
	case known:
		return true
	case len(all) < len(misses):
		return false
	case failure != nil:
		f.At = failure.At
	default:
		r.explainWithoutMiss(&f, got, o)
	}
	if got.FirstTasks != 0 { // the modules may be meant to have equal task counts
		f.Level = Advice
		f.Text += fmt.Sprintf(" In this run, module %s has %d tasks.", r.Modules[0].Name, got.FirstTasks)
	}
	f.Text += origin(o.Call)
	return !r.add(f) && f.Level == Error
}

// explainMiss completes a finding, and returns the access that is on the wrong task.
func (r taskCheck) explainMiss(f *Finding, got *replay.Replay, m miss) task.Access {
	def, byClient := r.PStates[replay.PStateOf(m.write)], m.access.Event == 0
	atHome := func(a task.Access) bool {
		if len(a.Keys) == 0 {
			return a.Task == 0
		}
		home, _ := def.TaskOf(got.TasksOf(a.Module), a.Keys[0])
		return a.Task == home
	}
	culprit, who, verb := m.access, "the statement at "+report.LineOf(m.access.At), "looks for"
	if byClient || len(m.access.Keys) > 0 && !atHome(m.write) && atHome(m.access) {
		culprit = m.write
	}
	if byClient {
		who = "the client"
	} else if m.access.Write {
		verb = "changes"
	}
	leaf := replay.Leaf{Object: replay.PStateOf(m.write), Path: m.write.Keys}
	f.At, f.Place, f.About = culprit.At, leaf.PrintedPlace(), placeOf(leaf)
	f.Text += fmt.Sprintf(" The statement at %s writes %s on task %d, but %s %s it on task %d.", report.LineOf(m.write.At),
		leaf.Place(), m.write.Task, who, verb, m.access.Task)
	event := got.Entry(culprit.Event)
	if cause := got.Entry(event.Cause); cause.Kind == journal.Append && cause.Why != journal.WhyTick && cause.Cause == 0 {
		depot := r.Depots[replay.Object{Module: cause.Module, Name: cause.Object}]
		f.Text += fmt.Sprintf(" The task was chosen by the depot's partitioner, %s (%s).", cmp.Or(depot.By, "Random"),
			report.LineOf(string(depot.At)))
	} else if cause.Kind == journal.Hop && !strings.Contains(cause.Why, " ") { // a partitioner
		f.Text += fmt.Sprintf(" The task was chosen by the %s at %s.", cause.Why, report.LineOf(cause.At))
	}
	if len(m.access.Keys) == 0 {
		f.Remedy = "Each task has only its own partition. Visit all of them with AllPartition; or declare the PState " +
			"Global, and use GlobalPartition before every access."
		if byClient && len(m.write.Keys) > 0 { // Main may be looking at one partition on purpose
			f.Level = Advice
		}
	}
	return culprit
}

// explainWithoutMiss handles results that differ although every access found its data.
func (r taskCheck) explainWithoutMiss(f *Finding, got *replay.Replay, o *replay.Outcome) {
	f.At = o.At
	f.Remedy = "Check that nothing depends on the number of tasks. The statements after AllPartition run once on each " +
		"task, and results from several tasks arrive in any order."
	for _, e := range got.Entries {
		if e.Kind == journal.Write && (replay.Object{Module: e.Module, Name: e.Object}) == o.Object {
			f.At = e.At
		}
	}
	for _, e := range o.Entries {
		f.At = cmp.Or(e.At, f.At)
	}
	if i := slices.IndexFunc(o.Accesses, func(a task.Access) bool { return a.Event != 0 }); i >= 0 {
		f.At = o.Accesses[i].At
	}
	// The results may merely break a tie differently, or show the task's number.
	numbers := func(o *replay.Outcome) []any {
		return slices.SortedFunc(slices.Values(lists.Filter(fields.ScalarsOf(o.Values...), func(v any) bool {
			return value.KindOf(v) == value.KindLong
		})), value.Compare)
	}
	want := r.single.Of(o.Call)
	tie := len(o.Leaves()) == len(want.Leaves()) && slices.Equal(numbers(o), numbers(want))
	if o.Err == nil && (tie || r.CallsBuiltin("CurrentTaskID") || r.CallsBuiltin("NumTasks")) {
		f.Level = Advice
	}
}
