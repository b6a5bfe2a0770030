package clusterview

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"charm.land/lipgloss/v2"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// View is the pane that shows a cluster's nodes, modules, workers and history, or one of its depots or PStates.
type View struct {
	draw.Scroll
	// Snapshot is the latest snapshot, or nil before the first.
	Snapshot *Snapshot
	id       string // of the cluster that news are of: another one may come to its place
	news     []Event

	// ObjectNumber selects the depot or PState to show, counting from 1. If it is 0, the overview is shown.
	ObjectNumber int
	// Object is the latest sample of the selected object, or nil before the first. The caller sets it.
	Object *Object
	fell   map[workerKey]bool
}

// Reset discards the latest snapshot and sample. Call it when a watch starts, so that changes made while nothing was
// watching are not reported as new events.
func (v *View) Reset() { v.Snapshot, v.Object, v.fell = nil, nil, map[workerKey]bool{} }

// Update stores a snapshot, and adds its differences from the previous one to the history.
func (v *View) Update(s Snapshot) {
	if s.State != nil && s.State.Cluster != v.id {
		v.Reset()
		v.id, v.news = s.State.Cluster, nil
	}
	if s.State != nil && v.Reachable() {
		v.news = append(v.news, changes(*v.Snapshot, s, v.fell)...)
		v.news = v.news[max(0, len(v.news)-mostNews):]
	}
	v.Snapshot = &s
}

// Reachable reports whether the cluster responded in the latest snapshot.
func (v *View) Reachable() bool { return v.Snapshot != nil && v.Snapshot.State != nil }

// History returns the known events, newest first.
func (v *View) History() []Event {
	if !v.Reachable() {
		return nil
	}
	return latest(operations(v.Snapshot.State), v.news)
}

// Render draws the pane in w by h cells. The phrase where, such as "in ~/ramaworkshop", tells the user where to run
// commands.
func (v *View) Render(w, h int, where string) []string {
	switch {
	case v.Object != nil && v.Object.Module == "":
		return v.Visible(v.goneLines(v.Object.Err, where, w), w, h)
	case v.Object != nil:
		return v.Object.render(&v.Scroll, w, h)
	case v.ObjectNumber > 0:
		return draw.Wrap(draw.BusyGlyph+" Waiting for the workers to respond. Press 7 to return to the nodes.", w)
	case v.Snapshot == nil:
		return []string{draw.Muted.Render(draw.BusyGlyph + " connecting to the cluster")}
	case v.Snapshot.State == nil:
		return v.Visible(v.goneLines(v.Snapshot.Err, where, w), w, h)
	}
	rows := clusterRows(v.Snapshot, w, everyWorker)
	happened := v.History()
	most := h
	if len(happened) > 0 { // what happened last has room in any case, and the rest of it what the rows leave
		most = max(1, h-1-min(len(newsLines(happened[0], w)), max(h/3, 3)))
	}
	for _, which := range []listed{troubled, briefly} {
		if len(rows) > most {
			rows = clusterRows(v.Snapshot, w, which) // so that none of them is below the edge
		}
	}
	lines := v.some(rows, w, most)
	if len(happened) == 0 || h-len(lines) < 2 {
		return lines
	}
	lines = append(lines, "")
	for i, n := range happened {
		if room := h - len(lines); room <= 0 {
			break
		} else if text := newsLines(n, w); i == 0 || len(text) <= room {
			lines = append(lines, text[:min(room, len(text))]...)
		} else {
			break
		}
	}
	return lines
}

// some are the rows that have room in h lines, the last of which says how many are below.
func (v *View) some(rows []string, w, h int) []string {
	if len(rows) <= h {
		return v.Visible(rows, w, h)
	}
	lines := v.Visible(rows, w, h-1)
	more := "end of " + plural.Count(len(rows), "line")
	if n := len(rows) - v.Top - (h - 1); n > 0 {
		more = plural.Count(n, "more line") + " · enter to show all"
	}
	return append(lines, draw.Muted.Render(draw.Truncate("… "+more, w)))
}

// goneLines say that there is no cluster to see, and what to do.
func (v *View) goneLines(why error, where string, w int) []string {
	if !errors.Is(why, ErrNoCluster) {
		return draw.Wrap(draw.Capitalize(escaped(why.Error()))+".", w)
	}
	say := "The cluster no longer exists."
	if v.id == "" {
		say = "There is no cluster yet."
	}
	say += " To start one, run this command " + where + ":"
	return append(append(draw.Wrap(say, w), ""), typed("ramaworkshop cluster up", w)...)
}

// newsLines draw a line of what happened, on as many rows as it needs.
func newsLines(n Event, w int) []string {
	lead, style := "  ", draw.Muted
	if n.bad {
		lead, style = "✗ ", draw.Failure
	}
	at := n.at.Local().Format(time.TimeOnly) + " "
	return draw.Indent(draw.Wrap(n.Text, w-draw.Width(lead+at)), draw.Muted.Render(at)+style.Render(lead))
}

const workerRuns = status.Condition(meta.Serving)

// workerSign is the glyph and style of a worker's condition.
type workerSign struct {
	glyph string
	style lipgloss.Style
}

var workerSigns = map[status.Condition]workerSign{
	status.Unknown:                  {"?", draw.Warning},
	status.NotResponding:            {"✗", draw.Failure},
	workerRuns:                      {"●", draw.Success},
	status.Condition(meta.Starting): {draw.BusyGlyph, draw.Warning},
	status.Condition(meta.Prepared): {draw.BusyGlyph, draw.Warning},
	status.Condition(meta.Copied):   {draw.BusyGlyph, draw.Warning},
	status.Condition(meta.Down):     {"✗", draw.Failure},
	status.Condition(meta.Lost):     {"✗", draw.Failure},
	status.Condition(meta.Ended):    {"○", draw.Muted},
}

// Which workers are listed; the others are counted.
type listed int

const (
	everyWorker listed = iota
	troubled
	briefly    // as troubled, and of what is wrong only how it begins
	nothingCut // every worker, and all that is wrong in full
)

// clusterRows draw the nodes, and the modules with their workers.
func clusterRows(s *Snapshot, w int, which listed) []string {
	names := 0
	for _, n := range s.Nodes {
		names = max(names, min(draw.Width(value.Escape(n.Name)), w/3))
	}
	var rows []string
	nodes := status.Nodes(s.Nodes)
	if nodes.NoLeader() {
		rows = draw.Indent(draw.Wrap(status.NoLeader, w-2), draw.Failure.Render("✗ "))
	}
	for _, n := range nodes {
		rows = append(rows, draw.Truncate(nodeRow(n, nodes.Notes(n), names), w))
	}
	if s.WebUI != "" {
		rows = append(rows, draw.Wrap("Web UI: "+draw.Code.Render(s.WebUI), w)...)
	}
	modules := ailingFirst(s)
	if len(modules) == 0 {
		return append(append(rows, "", "No modules are running. To launch one, run:", ""),
			typed("ramaworkshop deploy --action launch --source FILE.go", w)...)
	}
	most := map[listed]int{everyWorker: 4, troubled: 4, briefly: 2, nothingCut: math.MaxInt}[which]
	for _, m := range modules {
		rows = append(rows, "")
		var health *status.Health
		if h, ok := s.Health[m.Name]; ok {
			health = &h
		}
		known := health.Evidence(m, nodes.NoLeader())
		row := known.Row(m)
		row.Detail = "" // the workers have rows of their own
		head := draw.Title.Render(value.Escape(m.Name)) + " " + row.Summary()
		if i := m.Now(); i != nil {
			head += draw.Muted.Render(" · " + plural.Count(i.Tasks, "task") + ", " + plural.Count(i.Threads, "thread"))
		}
		rows = append(rows, draw.Wrap(head, w)...)
		if m.Reason != "" {
			rows = append(rows, draw.Indent(draw.Wrap(escaped(m.Reason), w-2), draw.Failure.Render("✗ "))...)
		}
		rows = append(rows, healthRows(m, s.Health[m.Name], w, most)...)
		for _, i := range m.Instances {
			if len(m.Instances) > 1 {
				rows = append(rows, draw.Muted.Render(draw.Truncate(whichOf(m, i), w)))
			}
			run := 0
			for n := range i.Workers {
				c := known.WorkerOf(m, i, n)
				if (which == troubled || which == briefly) && c == workerRuns {
					run++
					continue
				}
				rows = append(rows, workerRows(i, n, c, names, w)...)
			}
			if run > 0 {
				rows = append(rows, workerSigns[workerRuns].style.Render("●")+" "+plural.Count(run, "worker")+" running")
			}
		}
	}
	return rows
}

// nodeRow draws a node, whose name has as many cells as the longest.
func nodeRow(n api.Node, notes string, names int) string {
	mark := draw.Success.Render("●")
	if n.State != "alive" {
		mark = draw.Failure.Render("✗")
	}
	row := mark + " " + draw.Fit(value.Escape(n.Name), names) + "  " + n.State + notes
	if n.Workers > 0 {
		row = draw.Pad(row+" ", names+20) + draw.Muted.Render(plural.Count(n.Workers, "worker"))
	}
	return row
}

// whichOf says which one of two instances this is.
func whichOf(m *meta.Module, i *meta.Instance) string {
	does := "serving"
	switch {
	case i.Leaving:
		does = "shutting down"
	case i != m.Now():
		does = "preparing to take over"
	}
	return fmt.Sprintf("instance %d (%s)", i.Number, does)
}

// workerRows draw a worker with the threads that it leads: behind it where there is room, else below.
func workerRows(i *meta.Instance, n int, c status.Condition, names, w int) []string {
	worker := i.Workers[n]
	s := workerSigns[c]
	row := s.style.Render(s.glyph) + " worker " + strconv.Itoa(n) + "  " + draw.Fit(value.Escape(worker.Node), names) +
		"  " + s.style.Render(draw.Pad(string(c), len("starting")))
	var has []string
	for t, g := range i.Assignments {
		if g.Worker == n {
			has = append(has, "thread "+strconv.Itoa(t)+": "+tasksOf(i, t))
		}
	}
	rows := []string{draw.Truncate(row, w)}
	if len(has) > 0 {
		leads := "leads "
		if worker.State != meta.Serving {
			leads = "no leader for "
		} else if c != workerRuns {
			leads = "hosts "
		}
		has[0] = leads + has[0]
		if text := strings.Join(has, " · "); draw.Width(row)+2+draw.Width(text) <= w {
			rows = []string{row + "  " + text}
		} else {
			rows = append(rows, draw.Indent(wrapParts(has, w-4), "    ")...)
		}
	}
	if worker.Reason != "" {
		rows = append(rows, draw.Indent(draw.Wrap(escaped(worker.Reason), w-4), "    ")...)
	}
	return rows
}

// wrapParts puts parts on lines, each whole where it fits on one.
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

// tasksOf names the tasks of a thread, the first and the last of many.
func tasksOf(i *meta.Instance, thread int) string {
	const most = 6
	var tasks []string
	for t := range i.Layout().TasksOf(thread) {
		tasks = append(tasks, strconv.Itoa(t))
	}
	if n := len(tasks); n > most {
		tasks = append(tasks[:most-2:most-2], "…", tasks[n-1])
	}
	if len(tasks) == 1 {
		return "task " + tasks[0]
	}
	return "tasks " + strings.Join(tasks, " ")
}

// modulesOf are the modules of a cluster by name. Those that need a look come first: a pane may have no room for all.
func modulesOf(s *meta.State) []*meta.Module {
	var out, well []*meta.Module
	for _, name := range slices.Sorted(maps.Keys(s.Modules)) {
		if m := s.Modules[name]; m.Reason == "" && allRun(m) {
			well = append(well, m)
		} else {
			out = append(out, m)
		}
	}
	return append(out, well...)
}

// ailingFirst are the modules with those before the others whose workers tell that something is wrong.
func ailingFirst(s *Snapshot) []*meta.Module {
	modules := modulesOf(s.State)
	slices.SortStableFunc(modules, func(a, b *meta.Module) int {
		return min(1, len(ails(b, s.Health[b.Name]))) - min(1, len(ails(a, s.Health[a.Name])))
	})
	return modules
}

// allRun reports whether all workers of a module run that should.
func allRun(m *meta.Module) bool {
	return every(m.Instances, func(i *meta.Instance) bool {
		return every(i.Workers, func(w meta.Worker) bool {
			return status.Available(w) || w.State == meta.Ended
		})
	})
}

func every[E any](all []E, holds func(E) bool) bool {
	return !slices.ContainsFunc(all, func(e E) bool { return !holds(e) })
}

// Unabridged draws the overview and the full history for a width of w cells. The cluster must be reachable.
func (v *View) Unabridged(w int) []string {
	lines := append(clusterRows(v.Snapshot, w, nothingCut), "", draw.Title.Render("History, newest first"))
	for _, n := range v.History() {
		lines = append(lines, newsLines(n, w)...)
	}
	return lines
}
