package clusterview

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// detail is the level of detail of the module list. Each level omits more than the previous level.
type detail int

const (
	fullDetail    detail = iota // everything, including advice and the full text of each problem
	everyWorker                 // every worker, with its threads
	noThreads                   // every worker; a serving worker's threads are listed only if they fit on its line
	problemsOnly                // like noThreads, but serving workers are counted instead of listed
	minimalDetail               // omits serving workers and shortens problems; a healthy module has one line
	oneLineEach                 // if more than two modules need attention, each has one line too
)

// moduleRows draws the modules with their workers, below the picture of the nodes.
func (v *View) moduleRows(w int, level detail) (rows []string) {
	if status.Nodes(v.Snapshot.Nodes).NoLeader() {
		maxLines := map[bool]int{true: 1, false: math.MaxInt}[level >= minimalDetail]
		text, mark := status.NoLeader, signs[status.NoQuorum]
		if v.Snapshot.conductorsElecting() {
			text, mark = "The conductors are electing a lead conductor. Workers elect their own leaders, and the roles "+
				"shown may lag.", signs[status.Electing]
		}
		rows = draw.Indent(draw.TruncateLines(draw.Wrap(text, w-2), maxLines, w-2), mark.draw()+" ")
	}
	unhealthy, healthy := partition(modulesOf(v.Snapshot.State), v.needsAttention)
	if len(unhealthy)+len(healthy) == 0 {
		return append(append(rows, "", "No modules are running. To launch one, run:", ""),
			commandLines("ramaworkshop deploy --action launch --source FILE.go", w)...)
	}
	// Put the unhealthy modules at the top, so that they stay visible if the pane is too small for every module.
	serving, failing := partition(unhealthy, allWorkersOK)
	if len(unhealthy) <= 2 {
		level = min(level, minimalDetail)
	}
	for at, m := range slices.Concat(failing, serving, healthy) {
		if level == oneLineEach {
			rows = append(rows, v.moduleLine(m, w))
			continue
		}
		if level == everyWorker || level == fullDetail || at > 0 && (level != minimalDetail || at <= len(unhealthy)) {
			rows = append(rows, "")
		}
		if level == minimalDetail && at >= len(unhealthy) && m.State == meta.Running {
			rows = append(rows, v.headRows(m, w, level)[0])
		} else {
			rows = append(rows, v.oneModule(m, w, level)...)
		}
	}
	return rows
}

// moduleLine draws a module and its first problem in one line.
func (v *View) moduleLine(m *meta.Module, w int) string {
	problems := v.problems[m.Name]
	if len(problems) == 0 {
		return v.headRows(m, w, minimalDetail)[0]
	}
	line := problemMark() + draw.Title.Render(value.Escape(m.Name))
	if row := v.evidence(m).Row(m); row.Condition != status.Condition(meta.Running) {
		line += " is " + string(row.Condition)
	}
	if len(problems) > 1 {
		line += ", " + plural.Count(len(problems), "problem")
	}
	return draw.Truncate(line+": "+value.Escape(problems[0].Text), w)
}

// needsAttention reports whether a module has a problem, or a migration in progress.
func (v *View) needsAttention(m *meta.Module) bool {
	return m.Reason != "" || !allWorkersOK(m) || len(v.problems[m.Name])+len(describeMigrations(v.health(m))) > 0 ||
		v.evidence(m).Row(m).Condition == status.UnderReplicated
}

// headRows draws a module's condition, its numbers of tasks and threads, and its activity.
func (v *View) headRows(m *meta.Module, w int, level detail) []string {
	row := v.evidence(m).Row(m)
	row.Detail = "" // omit worker details, which are drawn in separate rows
	row.Problems = v.problems[m.Name]
	head, size := draw.Title.Render(value.Escape(m.Name))+" "+row.Headline(), ""
	if v.Snapshot.Checking && row.Problems == nil {
		head += draw.Muted.Render(" · checking")
	}
	if i := m.Now(); i != nil {
		size = draw.Muted.Render(" · " + plural.Count(i.Tasks, "task") + ", " + plural.Count(i.Threads, "thread"))
	}
	activity := v.meters.summary(m)
	fits := func(parts ...string) bool { return draw.Width(strings.Join(parts, "  ")) <= w }
	if level > everyWorker && (!fits(head+size) || fits(head, activity) && !fits(head+size, activity)) {
		size = ""
	}
	switch {
	case activity == "":
		return draw.Wrap(head+size, w)
	case fits(head+size, activity):
		return []string{draw.Justify(head+size, activity, w)}
	}
	return append(draw.Wrap(head+size, w), draw.Truncate(activity, w))
}

func (v *View) oneModule(m *meta.Module, w int, level detail) []string {
	rows, e := v.headRows(m, w, level), v.evidence(m)
	if m.Reason != "" && m.State != meta.Failed { // a failed launch is listed as a problem
		rows = append(rows, draw.Indent(draw.Wrap(escapeText(m.Reason), w-2), draw.Failure.Render("✗ "))...)
	}
	groups, problems := e.Row(m).Groups, v.problems[m.Name]
	switch {
	case len(problems) == 0:
	case level == fullDetail:
		rows = append(rows, problemRows(problems, w)...)
	case level == minimalDetail && problems[0].Kind == status.WorkerUnavailable && !allWorkersOK(m):
		rows = append(rows, briefProblemRows(problems[1:], w, 2)...) // the workers' rows show the first one
	case level == minimalDetail:
		rows = append(rows, briefProblemRows(problems, w, 2)...)
	default:
		rows = slices.Concat(rows, briefProblemRows(problems, w, 4), statusCommandLines(m.Name, w))
	}
	for _, s := range describeMigrations(v.health(m)) {
		rows = append(rows, draw.Indent(draw.Wrap(s, w-2), draw.Warning.Render(draw.BusyGlyph)+" ")...)
	}
	for _, i := range m.Instances {
		if len(m.Instances) > 1 {
			rows = append(rows, draw.Muted.Render(draw.Truncate(instanceLabel(m, i), w)))
		}
		rows = append(rows, v.instanceRows(m, i, e, w, level)...)
	}
	// Replicas that are starting, joining or catching up are not problems.
	failed := status.PlainReplicaFaults(groups, true)
	for _, s := range status.PlainReplicaFaults(groups, m.State != meta.Running) {
		if !slices.Contains(failed, s) {
			rows = append(rows, draw.Indent(draw.Wrap(escapeText(s), w-2), draw.Warning.Render(draw.BusyGlyph)+" ")...)
		}
	}
	if level == fullDetail {
		for _, s := range status.Advice(groups, problems) {
			rows = append(rows, draw.Indent(draw.Wrap(escapeText(s), w-2), "  ")...)
		}
	}
	return rows
}

// instanceRows draws the workers of an instance.
func (v *View) instanceRows(m *meta.Module, i *meta.Instance, e status.Evidence, w int, level detail) (rows []string) {
	nameWidth, serving := 0, 0
	for _, name := range i.Nodes() {
		nameWidth = max(nameWidth, min(draw.Width(value.Escape(name)), w/3))
	}
	for n, worker := range i.Workers {
		c := e.WorkerOf(m, i, n)
		if level >= problemsOnly && c == workerServing {
			serving++
			continue
		}
		s, node := signs[c], cmp.Or(value.Escape(status.NodeOf(i, n)), "-")
		row := s.draw() + " worker " + strconv.Itoa(n) + "  " + draw.Fit(node, nameWidth) + "  " +
			s.style.Render(draw.Pad(string(c), len("starting")))
		var stats []string
		if i.Replicated() {
			g := e.Group(m, i, n)
			stats = []string{fmt.Sprint("term ", g.Term), fmt.Sprintf("%d/%d replicas", g.Working, g.Factor)}
		}
		if sample, _ := v.meters.lookup(i, n); sample.hasRate && (i.Replicated() || sample.queued > 0) {
			stats = append(stats, formatQueued(sample.queued))
		}
		threads, reason := threadsOf(i, n, c), worker.Reason
		// In the compact views, omit a replicated worker's threads and failure reason. The node diagram already shows
		// which replicas have failed.
		if level > everyWorker && i.Replicated() {
			threads, reason = nil, ""
		}
		brief := level > everyWorker && (c == workerServing || i.Replicated())
		rows = append(rows, workerRows(row, stats, threads, brief, w)...)
		if reason != "" {
			rows = append(rows, draw.Indent(draw.Wrap(escapeText(reason), w-4), "    ")...)
		}
	}
	if serving > 0 && level != minimalDetail {
		rows = append(rows, signs[workerServing].draw()+" "+plural.Count(serving, "worker")+" running")
	}
	return rows
}

// workerRows lays out one worker's description in w columns. The first line starts with the text in row, followed by
// the statistics and the threads if they fit. The rest goes on further lines, or is omitted if brief is true.
func workerRows(row string, stats, threads []string, brief bool, w int) []string {
	var below []string
	gap := "  "
	for _, parts := range [][]string{stats, threads} {
		switch text := gap + strings.Join(parts, " · "); {
		case len(parts) == 0:
		case below == nil && draw.Width(row+text) <= w:
			row, gap = row+text, " · "
		case !brief:
			below = append(below, draw.Indent(wrapParts(parts, w-4), "    ")...)
		}
	}
	return append([]string{draw.Truncate(row, w)}, below...)
}

// threadsOf returns a phrase for each thread of worker n, such as "thread 0: tasks 0 2". The first phrase has a prefix
// that shows the worker's status: "leads", "hosts" or "no leader for".
func threadsOf(i *meta.Instance, n int, c status.Condition) (parts []string) {
	for t, g := range i.Assignments {
		if g.Worker == n {
			parts = append(parts, "thread "+strconv.Itoa(t)+": "+tasksOf(i, t))
		}
	}
	switch {
	case len(parts) == 0:
	case i.Workers[n].State != meta.Serving:
		parts[0] = "no leader for " + parts[0]
	case c != workerServing:
		parts[0] = "hosts " + parts[0]
	default:
		parts[0] = "leads " + parts[0]
	}
	return parts
}

// instanceLabel returns a label such as "instance 2 (serving)". It is needed when a module has two instances, as during
// an update.
func instanceLabel(m *meta.Module, i *meta.Instance) string {
	state := "serving"
	switch {
	case i.Leaving:
		state = "shutting down"
	case i != m.Now():
		state = "preparing to take over"
	}
	return fmt.Sprintf("instance %d (%s)", i.Number, state)
}

// wrapParts joins parts into lines, breaking only between parts.
func wrapParts(parts []string, w int) []string {
	lines := []string{parts[0]}
	for _, p := range parts[1:] {
		if last := &lines[len(lines)-1]; draw.Width(*last)+3+draw.Width(p) <= w {
			*last += " · " + p
		} else {
			lines = append(lines, p)
		}
	}
	for i := range lines {
		lines[i] = draw.Truncate(lines[i], w)
	}
	return lines
}

// tasksOf lists the tasks of a thread, and abbreviates a long list.
func tasksOf(i *meta.Instance, thread int) string {
	const maxListed = 6
	var tasks []string
	for t := range i.Layout().TasksOf(thread) {
		tasks = append(tasks, strconv.Itoa(t))
	}
	if n := len(tasks); n > maxListed {
		tasks = append(tasks[:maxListed-2:maxListed-2], "…", tasks[n-1])
	}
	if len(tasks) == 1 {
		return "task " + tasks[0]
	}
	return "tasks " + strings.Join(tasks, " ")
}

// modulesOf returns the modules of a cluster, sorted by name.
func modulesOf(s *meta.State) (out []*meta.Module) {
	for _, name := range slices.Sorted(maps.Keys(s.Modules)) {
		out = append(out, s.Modules[name])
	}
	return out
}

// allWorkersOK reports whether every worker of a module is available or has stopped as planned.
func allWorkersOK(m *meta.Module) bool {
	return every(m.Instances, func(i *meta.Instance) bool {
		return every(i.Workers, func(w meta.Worker) bool {
			return status.Available(w) || w.State == meta.Ended
		})
	})
}

func every[E any](all []E, pred func(E) bool) bool {
	return !slices.ContainsFunc(all, func(e E) bool { return !pred(e) })
}
