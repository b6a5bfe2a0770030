package review

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// checkTasks compares the results of reads and appends on one task with those on many.
func (r *reviewer) checkTasks() {
	if r.single.err != nil {
		r.stopped(r.single, "Task counts were not compared, because the replay on one task stopped")
		if o := r.single.current; o.failure != nil && r.base.of(o.call).failure == nil {
			r.add(Finding{
				Code: WrongTask, Level: Advice, At: o.failure.At, Lesson: "routing",
				Text:   fmt.Sprintf("On 1 task, but not on several, %s fails: %s.", o.call, o.failure.Text),
				Remedy: "Do not assume a number of tasks. Use AllPartition, HashPartition or ops.NumTasks.",
			})
		}
		return
	}
	misplaced := map[object]bool{}
	layouts := []scenario{{tasks: 4}, {tasks: 16}, {tasks: 64}}
	if len(r.modules) > 1 {
		layouts = append(layouts, scenario{tasks: 16, firstTasks: 2})
	}
	for _, layout := range layouts {
		calls, tasks := r.trace, layout.tasks
		if tasks == 64 {
			calls = filter(calls, func(c *call) bool { return c.copy == 0 })
		}
		got := r.run(layout.wholeOf(calls))
		differs := func(o *outcome) bool {
			want := r.single.of(o.call)
			if want.err != nil || want.failure != nil || r.readsPartitions(o.call) {
				return false
			}
			return o.failure != nil || (got.err == nil || o != got.current) && !r.mask.equal(o.leaves(), want.leaves())
		}
		if !slices.ContainsFunc(got.outcomes, differs) {
			if got.err != nil {
				r.stopped(got, "The replay on %d tasks stopped at %s", tasks, got.current.call)
			}
			continue
		}
		got = r.run(got.withTrace())
		found := false
		for _, o := range firstOfEach(filter(got.outcomes, differs), 1, (*outcome).shape) {
			found = r.explainTasks(got, o, found, misplaced) || found
		}
		if found {
			return
		}
	}
	r.checkUnread()
}

// wholeOf is whole with the task counts of s.
func (s scenario) wholeOf(calls []*call) scenario {
	out := whole(calls, s.tasks)
	out.firstTasks = s.firstTasks
	return out
}

// checkUnread reports a key that a client would not find, in a PState that nothing reads.
func (r *reviewer) checkUnread() {
	unread := func(o object) bool { return r.covered.written[o] && !r.covered.read[o] && !r.selects(o.name) }
	if !slices.ContainsFunc(slices.Collect(maps.Keys(r.pstates)), unread) {
		return
	}
	const tasks = 64
	calls := filter(r.trace, func(c *call) bool { return c.copy == 0 })
	_, accesses := r.run(whole(calls, tasks).withTrace()).since(calls[0])
	for _, a := range accesses {
		def := r.pstates[pstateOf(a)]
		if def == nil || def.Private || len(a.Keys) == 0 || !unread(pstateOf(a)) {
			continue
		}
		if home, err := def.TaskOf(tasks, a.Keys[0]); err == nil && home != a.Task {
			r.add(Finding{
				Code: WrongTask, Level: Advice, At: a.At, Lesson: "routing",
				Text: fmt.Sprintf("This statement writes %s on task %d of %d, but a client would look on task %d. Main "+
					"never reads %s.", leaf{object: pstateOf(a), path: a.Keys[:1]}.place(), a.Task, tasks, home, a.PState),
				Remedy: "Put HashPartition with the PState's first key before this statement, or read with PKey.",
				Replay: r.replayOf(fmt.Sprintf("on %d tasks", tasks), whole(calls, tasks), "on 1 task", whole(calls, 1)),
			})
		}
	}
}

// readsPartitions reports whether Main follows the same path on several partitions, and so expects partial results.
func (r *reviewer) readsPartitions(c *call) bool {
	return c.kind == selectCall && len(c.args) > 0 && slices.ContainsFunc(r.trace, func(o *call) bool {
		return o.object == c.object && len(o.args) > 0 && !value.Equal(o.args[0], c.args[0]) &&
			path.String(o.path.Nav()) == path.String(c.path.Nav())
	})
}

// miss is an access that does not see an earlier write of the same key, because that ran on another task.
type miss struct {
	write, access task.Access
	during        *outcome
}

// misses returns the misses up to the end of a call.
func (r *reviewer) misses(p *replay, last *outcome) (out []miss) {
	type location struct {
		object
		key string
	}
	locate := func(a task.Access) location {
		if len(a.Keys) == 0 {
			return location{object: pstateOf(a)}
		}
		return location{pstateOf(a), value.String(a.Keys[0])}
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
	for _, o := range p.outcomes[:slices.Index(p.outcomes, last)+1] {
		visits := map[visit]bool{}
		for _, a := range o.accesses {
			visits[visit{locate(a), a.At, a.Task}] = true
		}
		for _, a := range o.accesses {
			at := locate(a)
			if slices.Contains(r.counters, at.object) || r.pstates[at.object] == nil {
				continue
			}
			// A statement that runs on both tasks, as after AllPartition, misses nothing. Neither do partial counts.
			if i := slices.IndexFunc(writes[at], func(w write) bool {
				return !visits[visit{at, a.At, w.Task}] && !w.others[visit{locate(w.Access), w.At, a.Task}] &&
					w.At != a.At && overlap(w.Keys, a.Keys)
			}); i >= 0 {
				out = append(out, miss{writes[at][i].Access, a, o})
			}
			if a.Write {
				for _, l := range slices.Compact([]location{at, {object: at.object}}) {
					writes[l] = append(writes[l], write{a, visits})
				}
			}
		}
	}
	return out
}

// explainTasks reports a result that depends on the task count, and returns whether that is an error. If an error is
// already known, it reports only an independent cause. misplaced has the PStates with an accepted finding.
func (r *reviewer) explainTasks(got *replay, o *outcome, known bool, misplaced map[object]bool) bool {
	want, upTo := r.single.of(o.call), append(r.before(o.call), o.call)
	label := fmt.Sprintf("on %d tasks", got.tasks)
	if o.kind == queryCall { // earlier queries decide on which task this one starts
		upTo = r.trace[:slices.Index(r.trace, o.call)+1]
	}
	f := Finding{
		Code: WrongTask, Level: Error, Lesson: "routing",
		Text: fmt.Sprintf("On %d tasks, %s (the result on 1 task).", got.tasks, o.contrast(want)),
		Remedy: "Read and write each key on the same task. Put HashPartition with the PState's first key before this " +
			"statement, or partition the depot by that key.",
		Replay: r.replayOf(label, got.wholeOf(upTo), "on 1 task", whole(upTo, 1)),
	}
	failure := o.failure
	if failure != nil || errors.As(o.err, &failure) {
		f.Text = fmt.Sprintf("On %d tasks, but not on 1, %s fails at %s: %s.", got.tasks, o.call, lineOf(failure.At),
			failure.Text)
	}
	misses := r.misses(got, o)
	all := filter(misses, func(m miss) bool {
		if explained := f; !misplaced[pstateOf(m.write)] && len(r.report.comments) > 0 {
			r.explainMiss(&explained, got, m)
			misplaced[pstateOf(m.write)] = r.report.accepts(explained) && r.add(explained)
		}
		return !misplaced[pstateOf(m.write)]
	})
	own := filter(all, func(m miss) bool { return m.during == o })
	earlier := filter(all, func(m miss) bool { return m.during.isWrite() })
	switch {
	case len(own) > 0 || len(earlier) > 0 && !known:
		m := slices.Concat(own, earlier)[0]
		if r.unreliable[pstateOf(m.write)] {
			return true
		}
		culprit := r.explainMiss(&f, got, m)
		r.unreliable[pstateOf(m.write)] = f.Level == Error && culprit.Write
		// One finding is enough for each choice of a task.
		choice := "task of " + got.entry(culprit.Event).At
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
	if got.firstTasks != 0 { // the modules may be meant to have equal task counts
		f.Level = Advice
		f.Text += fmt.Sprintf(" In this run, module %s has %d tasks.", r.modules[0].Name, got.firstTasks)
	}
	f.Text += origin(o.call)
	return !r.add(f) && f.Level == Error
}

// explainMiss completes a finding, and returns the access that is on the wrong task.
func (r *reviewer) explainMiss(f *Finding, got *replay, m miss) task.Access {
	def, byClient := r.pstates[pstateOf(m.write)], m.access.Event == 0
	atHome := func(a task.Access) bool {
		if len(a.Keys) == 0 {
			return a.Task == 0
		}
		home, _ := def.TaskOf(got.tasksOf(a.Module), a.Keys[0])
		return a.Task == home
	}
	culprit, who, verb := m.access, "the statement at "+lineOf(m.access.At), "looks for"
	if byClient || len(m.access.Keys) > 0 && !atHome(m.write) && atHome(m.access) {
		culprit = m.write
	}
	if byClient {
		who = "the client"
	} else if m.access.Write {
		verb = "changes"
	}
	f.At = culprit.At
	f.Text += fmt.Sprintf(" The statement at %s writes %s on task %d, but %s %s it on task %d.", lineOf(m.write.At),
		leaf{object: pstateOf(m.write), path: m.write.Keys}.place(), m.write.Task, who, verb, m.access.Task)
	event := got.entry(culprit.Event)
	if cause := got.entry(event.Cause); cause.Kind == journal.Append && cause.Why != "Tick" && cause.Cause == 0 {
		depot := r.depots[object{cause.Module, cause.Object}]
		f.Text += fmt.Sprintf(" The task was chosen by the depot's partitioner, %s (%s).", cmp.Or(depot.By, "Random"),
			lineOf(string(depot.At)))
	} else if cause.Kind == journal.Hop && !strings.Contains(cause.Why, " ") { // a partitioner
		f.Text += fmt.Sprintf(" The task was chosen by the %s at %s.", cause.Why, lineOf(cause.At))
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
func (r *reviewer) explainWithoutMiss(f *Finding, got *replay, o *outcome) {
	f.At = o.at
	f.Remedy = "Check that nothing depends on the number of tasks. The statements after AllPartition run once on each " +
		"task, and results from several tasks arrive in any order."
	for _, e := range got.entries {
		if e.Kind == journal.Write && (object{e.Module, e.Object}) == o.object {
			f.At = e.At
		}
	}
	for _, e := range o.entries {
		f.At = cmp.Or(e.At, f.At)
	}
	if i := slices.IndexFunc(o.accesses, func(a task.Access) bool { return a.Event != 0 }); i >= 0 {
		f.At = o.accesses[i].At
	}
	// The results may merely break a tie differently, or show the task's number.
	numbers := func(o *outcome) []any {
		return slices.SortedFunc(slices.Values(filter(scalarsOf(o.values...), func(v any) bool {
			return value.KindOf(v) == value.KindLong
		})), value.Compare)
	}
	want := r.single.of(o.call)
	tie := len(o.leaves()) == len(want.leaves()) && slices.Equal(numbers(o), numbers(want))
	if o.err == nil && (tie || r.callsBuiltin("CurrentTaskID") || r.callsBuiltin("NumTasks")) {
		f.Level = Advice
	}
}
