package clusterview

import (
	"errors"
	"math"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// View is the pane that shows a cluster's nodes, modules, workers and history.
type View struct {
	draw.Scroll
	// Snapshot is the latest snapshot, or nil before the first.
	Snapshot *Snapshot
	// id identifies the cluster that the events belong to. A recreated cluster has a new ID.
	id     string
	events []Event
	// previous is the snapshot that the next one is compared with. Unlike Snapshot, it survives a Reset.
	previous Snapshot

	failedWorkers map[workerKey]bool
	meters        meters
	problems      map[string][]status.Problem // of the latest snapshot, by module
}

// Reset discards the snapshot that is shown and the throughput measurements. Call it whenever a new watch starts.
func (v *View) Reset() { v.Snapshot, v.meters = nil, meters{} }

// Update stores a snapshot, and adds its differences from the previous one to the history.
func (v *View) Update(s Snapshot) {
	if s.State != nil && (s.State.Cluster != v.id || v.failedWorkers == nil) {
		*v = View{Scroll: v.Scroll, id: s.State.Cluster, failedWorkers: map[workerKey]bool{}}
	}
	if s.State != nil && v.previous.State != nil {
		v.events = append(v.events, diffSnapshots(v.previous, s, v.failedWorkers)...)
		v.events = v.events[max(0, len(v.events)-maxEvents):]
	}
	v.previous = s
	v.meters.add(s.Activity)
	v.Snapshot, v.problems = &s, map[string][]status.Problem{}
	if s.State == nil {
		return
	}
	for name, m := range s.State.Modules {
		v.problems[name] = v.evidence(m).Problems(m, v.health(m))
	}
}

// health returns the latest health report of a module's workers. It returns nil if there is no report, or if the
// workers have changed since the report.
func (v *View) health(m *meta.Module) *status.Health {
	if h, ok := v.Snapshot.Health[m.Name]; ok && !h.Outdated(m) {
		return &h
	}
	return nil
}

// evidence returns direct observations of m's workers, from the latest health report and activity sample. They are
// needed because the worker states in the cluster's metadata can be stale.
func (v *View) evidence(m *meta.Module) status.Evidence {
	// The recorded worker states are stale if the cluster has no leader to update them. An election is too brief to
	// make them stale.
	stale := status.Nodes(v.Snapshot.Nodes).NoLeader() && !v.Snapshot.conductorsElecting()
	return v.meters.refine(v.health(m).Evidence(m, stale), m)
}

// Reachable reports whether the cluster responded in the latest snapshot.
func (v *View) Reachable() bool { return v.Snapshot != nil && v.Snapshot.State != nil }

// History returns the known entries of the cluster's history, newest first.
func (v *View) History() []Event {
	if !v.Reachable() {
		return nil
	}
	return mergeEvents(operations(v.Snapshot.State), v.events)
}

// Render draws the pane in w by h cells. dirHint tells the user where to run commands, for example "in ~/ramaworkshop".
func (v *View) Render(w, h int, dirHint string) []string {
	switch {
	case v.Snapshot == nil:
		return []string{draw.Muted.Render(draw.BusyGlyph + " connecting to the cluster")}
	case v.Snapshot.State == nil:
		return v.Visible(v.noClusterLines(v.Snapshot.Err, dirHint, w), w, h)
	}
	// Give the node diagram a fixed share of the pane, so that its layout does not change when the text below it grows.
	picture := v.picture(w, h*3/5)
	history := v.History()
	// heightLeft returns the height that remains in the pane after showing the given number of history events.
	heightLeft := func(events int) int {
		lines := 0
		for _, e := range history[:min(len(history), events)] {
			lines += len(eventLines(e, w))
		}
		if lines == 0 {
			return h
		}
		return max(1, h-1-min(lines, max(h/4, 3)))
	}
	maxRows := heightLeft(max(1, h/5))
	var rows []string
	for level := everyWorker; level <= minimalDetail && (rows == nil || len(rows) > maxRows); level++ {
		rows = slices.Concat(picture, v.moduleRows(w, level))
	}
	// If the rows still do not fit, make room by showing only one event of the history.
	if len(rows) > maxRows {
		maxRows = heightLeft(1)
	}
	if len(rows) > maxRows {
		rows = slices.Concat(picture, v.moduleRows(w, oneLineEach))
	}
	lines := v.clipRows(rows, w, maxRows)
	if len(history) == 0 || h-len(lines) < 2 {
		return lines
	}
	lines = append(lines, "")
	for _, n := range history {
		if len(lines) >= h {
			break
		}
		lines = append(lines, draw.TruncateLines(eventLines(n, w), h-len(lines), w)...)
	}
	return lines
}

// clipRows returns as many rows as fit in h lines. If rows are omitted, the last line says how many.
func (v *View) clipRows(rows []string, w, h int) []string {
	if len(rows) <= h {
		return v.Visible(rows, w, h)
	}
	lines := v.Visible(rows, w, h-1)
	more := "end of " + plural.Count(len(rows), "line")
	if n := len(rows) - v.Top - (h - 1); n > 0 {
		more = plural.Count(n, "more line")
	}
	return append(lines, draw.Muted.Render(draw.Truncate("… "+more, w)))
}

// noClusterLines explains why no cluster is shown, and what to do.
func (v *View) noClusterLines(err error, dirHint string, w int) []string {
	if !errors.Is(err, clustercmd.ErrNoCluster) {
		return draw.Wrap(draw.Capitalize(escapeText(err.Error()))+".", w)
	}
	text := "The cluster no longer exists."
	if v.id == "" {
		text = "There is no cluster yet."
	}
	text += " To start one, run this command at the prompt (8), or " + dirHint + ":"
	return append(append(draw.Wrap(text, w), ""), commandLines("ramaworkshop cluster up", w)...)
}

// eventLines draws an event, wrapped to w cells.
func eventLines(n Event, w int) []string {
	lead, style := "  ", draw.Muted
	if n.bad {
		lead, style = "✗ ", draw.Failure
	}
	at := n.at.Local().Format(time.TimeOnly) + " "
	return draw.Indent(draw.Wrap(n.Text, w-draw.Width(lead+at)), draw.Muted.Render(at)+style.Render(lead))
}

// Unabridged draws the overview and the full history for a width of w cells. The cluster must be reachable.
func (v *View) Unabridged(w int) []string {
	lines := slices.Concat(v.picture(w, math.MaxInt), v.moduleRows(w, fullDetail))
	lines = append(lines, "", draw.Title.Render("History, newest first"))
	for _, n := range v.History() {
		lines = append(lines, eventLines(n, w)...)
	}
	return lines
}
