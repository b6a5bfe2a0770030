package clusterview

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"charm.land/lipgloss/v2"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// process is a replica or an unreplicated worker, prepared for drawing inside its node's box.
type process struct {
	module string // the module's name, escaped for display
	worker int
	sign   sign
	// role is a word such as "leader", and is drawn only if there is space. note is the throughput, lag or condition of
	// the process.
	role, note string
}

// box represents one node in the cluster diagram, with the processes that run on the node.
type box struct {
	api.Node
	notes     string
	processes []process
}

// partitioned is the box.State of a node that is running but cannot reach the other nodes.
const partitioned = "partitioned"

// boxes returns a box for each node, with the node's processes. The order does not change when a node fails.
func (v *View) boxes() []box {
	nodes := status.Nodes(v.Snapshot.Nodes)
	byNode := map[string][]process{}
	for _, name := range slices.Sorted(maps.Keys(v.Snapshot.State.Modules)) {
		m := v.Snapshot.State.Modules[name]
		e := v.evidence(m)
		for _, i := range m.Instances {
			for n, w := range i.Workers {
				if !i.Replicated() {
					byNode[w.Node] = append(byNode[w.Node], v.process(m, i, n, e.WorkerOf(m, i, n)))
					continue
				}
				g := e.Group(m, i, n)
				for _, r := range g.Replicas {
					byNode[r.Node] = append(byNode[r.Node], v.replica(m, i, g, r))
				}
			}
		}
	}
	var out []box
	for _, n := range nodes {
		// Replace "leader" with "lead conductor". In this diagram, "leader" is reserved for the leading replica of a
		// worker.
		notes := strings.Replace(nodes.Notes(n), ", leader", ", lead conductor", 1)
		if slices.Contains(v.Snapshot.Partitioned, n.Name) {
			n.State, notes = partitioned, "still running"
			for at := range byNode[n.Name] {
				p := &byNode[n.Name][at]
				p.sign, p.role, p.note = isolatedSign, "", "isolated"
			}
		}
		out = append(out, box{n, strings.TrimPrefix(notes, ", "), byNode[n.Name]})
		delete(byNode, n.Name)
	}
	// Add boxes for nodes that were removed from the cluster but still have workers.
	for _, name := range slices.Sorted(maps.Keys(byNode)) {
		out = append(out, box{api.Node{Name: name, State: api.NodeMissing}, "", byNode[name]})
	}
	return out
}

func (v *View) process(m *meta.Module, i *meta.Instance, n int, c status.Condition) process {
	p := process{module: value.Escape(m.Name), worker: n, sign: signs[c], note: string(c)}
	if sample, _ := v.meters.lookup(i, n); sample.hasRate && (c == workerServing || c == status.Leader) {
		p.role, p.note = p.note, perSecond(sample.rate)
	}
	return p
}

func (v *View) replica(m *meta.Module, i *meta.Instance, g status.Group, r status.Replica) process {
	p := v.process(m, i, g.Worker, r.Condition)
	switch c := r.Condition; {
	case c == status.Leader && v.justElected(i, g.Worker):
		p.sign.style, p.role, p.note = draw.Changed, "", "elected"
	case c == status.Follower && (g.Condition == status.Electing || g.Condition == status.NoQuorum):
		p.sign, p.note = signs[status.Electing], string(g.Condition)
	case c == status.Follower && r.Leaving:
		p.note = "leaving"
	case c == status.Condition(meta.Lost):
		p.note = "offline"
	case r.Snapshot:
		p.role, p.note = p.note, "snapshot"
	case r.Lag != nil && (c == status.Follower || c == status.CatchingUp):
		p.role, p.note = p.note, "lag "+abbreviate(float64(*r.Lag))
	}
	return p
}

// picture draws a diagram of the nodes. It uses the most detailed layout that fits in w by h cells, or the most compact
// layout if none fits.
func (v *View) picture(w, h int) (lines []string) {
	const fewNodes = 6
	all := v.boxes()
	boxed, idle := all, []box(nil)
	if len(all) > fewNodes {
		boxed, idle = partition(all, func(b box) bool { return len(b.processes) > 0 })
	}
	var legend []string
	if slices.ContainsFunc(all, func(b box) bool { return slices.ContainsFunc(b.processes, process.hasReplicaGlyph) }) {
		legend = []string{signs[status.Leader].draw() + draw.Muted.Render(" leader  ") + signs[status.Follower].draw() +
			draw.Muted.Render(" follower")}
	}
	for _, form := range []func() []string{
		func() []string { return append(grid(boxed, 24, w, drawProcesses), drawNodeLabels(idle, w)...) },
		func() []string { return append(grid(boxed, 24, w, drawProcesses), summarizeNodes(idle, w)...) },
		func() []string { return append(grid(boxed, 18, w, drawModules), summarizeNodes(idle, w)...) },
		func() []string { return append(grid(boxed, 15, w, drawRoleCounts), summarizeNodes(idle, w)...) },
		func() []string { return drawNodeLabels(all, w) },
		func() []string { return summarizeNodes(all, w) },
	} {
		if lines = form(); len(lines)+len(legend) <= h {
			break
		}
	}
	for _, l := range legend {
		lines = append(lines, draw.Truncate(l, w))
	}
	if v.Snapshot.WebUI == "" {
		return lines
	}
	link := "Web UI: " + draw.Code.Render(v.Snapshot.WebUI)
	if last := len(lines) - 1; legend != nil && draw.Width(lines[last]+link)+2 <= w {
		return append(lines[:last], draw.Justify(lines[last], link, w))
	}
	return append(lines, draw.Wrap(link, w)...)
}

// hasReplicaGlyph reports whether the process is drawn with a replication status: leader, follower, electing or no
// quorum.
func (p process) hasReplicaGlyph() bool {
	return p.sign.glyph == leaderGlyph || p.sign.glyph == followerGlyph || p.note == string(status.Electing) ||
		p.note == string(status.NoQuorum)
}

func partition[E any](all []E, pred func(E) bool) (yes, no []E) {
	for _, e := range all {
		if pred(e) {
			yes = append(yes, e)
		} else {
			no = append(no, e)
		}
	}
	return yes, no
}

// grid draws boxes side by side in a pane of width w, using as many rows as needed. Each box is at least minWidth cells
// wide, if the pane allows. The content callback draws the inside of a box.
func grid(boxes []box, minWidth, w int, content func(b box, w int) []string) (lines []string) {
	const maxWidth = 48
	if len(boxes) == 0 {
		return nil
	}
	columns := max(1, w/minWidth)
	rows := (len(boxes) + columns - 1) / columns
	columns = (len(boxes) + rows - 1) / rows // balance the rows: four boxes are split 2+2, not 3+1
	width := min(w/columns, maxWidth)
	for row := range slices.Chunk(boxes, columns) {
		insides, height := make([][]string, len(row)), 0
		for i, b := range row {
			insides[i] = content(b, width-draw.CardMargin)
			height = max(height, len(insides[i]))
		}
		for i, b := range row {
			insides[i] = b.card(width).Render(insides[i], width, height+2)
		}
		lines = append(lines, draw.Beside(insides...)...)
	}
	return lines
}

// card returns the border of a node's box, for a width of w cells. The border is a double line if the node is
// partitioned, and a dashed line if the node has failed.
func (b box) card(w int) draw.Card {
	c, state := draw.NewCard(b.mark()+" "+draw.Title.Render(value.Escape(b.Name))), ""
	if b.State == partitioned {
		c.Style, c.Glyphs, state = isolatedSign.style, lipgloss.DoubleBorder(), b.State
	} else if b.State != api.NodeAlive {
		c.Style, c.Glyphs.Top, c.Glyphs.Left, state = draw.Failure, "╌", "┆", b.State
	}
	notes := b.notes
	switch {
	case state == "":
	case draw.Width(c.Label+" "+state) <= w-draw.CardMargin:
		c.Label += " " + c.Style.Render(state)
	default:
		notes = state
	}
	if draw.Width(notes) > w-draw.CardMargin {
		notes = strings.Replace(notes, "lead conductor", "lead", 1)
	}
	if notes != "" {
		c.Note = draw.Muted.Render(notes)
	}
	return c
}

func (b box) mark() string {
	switch b.State {
	case api.NodeAlive:
		return signs[workerServing].draw()
	case partitioned:
		return isolatedSign.draw()
	}
	return draw.Failure.Render("✗")
}

// drawProcesses draws a line for each process, such as "★ Words/0  leader  1.2k/s".
func drawProcesses(b box, w int) (lines []string) {
	const roleWidth, noteWidth = len(status.CatchingUp), len("lag 1.2k")
	names := 0
	for _, p := range b.processes {
		names = max(names, draw.Width(p.module+"/"+strconv.Itoa(p.worker)))
	}
	for _, p := range b.processes {
		right, number := p.note, "/"+strconv.Itoa(p.worker)
		if 2+names+2+roleWidth+noteWidth <= w {
			if p.role == "" {
				right = draw.Pad(p.note, roleWidth+noteWidth)
			} else {
				right = draw.Pad(p.role, roleWidth) + draw.AlignRight(p.note, noteWidth)
			}
		}
		// Truncate the module's name, so that the worker's number and condition stay visible.
		name := draw.Truncate(p.module, max(3, w-3-len(number)-draw.Width(right))) + number
		if p.sign.glyph == leaderGlyph {
			name = draw.Title.Render(name)
		}
		left := p.sign.draw() + " " + name + " "
		lines = append(lines, draw.Justify(left, p.sign.style.Render(draw.Truncate(right, w-draw.Width(left))), w))
	}
	return lines
}

// drawModules draws a line for each module. The line shows each worker as a glyph for its role, followed by its index,
// as in "Words ★0 ○1 ○2". If that does not fit, the line counts the workers in each role instead, as in "Words 1★ 2○".
func drawModules(b box, w int) (lines []string) {
	for rest := b.processes; len(rest) > 0; {
		module := rest[0].module
		var own []process
		own, rest = partition(rest, func(p process) bool { return p.module == module })
		right := ""
		for _, p := range own {
			right += " " + p.sign.style.Render(p.sign.glyph+strconv.Itoa(p.worker))
		}
		if draw.Width(right)+min(draw.Width(module), 5) > w {
			right = " " + tally(box{processes: own})
		}
		lines = append(lines, draw.Justify(module, right, w))
	}
	return lines
}

// drawRoleCounts draws one line with the number of a node's processes in each role, such as "1★ 2○".
func drawRoleCounts(b box, _ int) []string { return []string{tally(b)} }

// tally counts the processes in the given boxes by glyph, and returns a summary such as "1★ 2○". Failures come first.
func tally(boxes ...box) string {
	counts, styles := map[string]int{}, map[string]lipgloss.Style{}
	for _, b := range boxes {
		for _, p := range b.processes {
			counts[p.sign.glyph]++
			styles[p.sign.glyph] = p.sign.style
		}
	}
	var parts []string
	for _, glyph := range glyphs {
		if n := counts[glyph]; n > 0 {
			parts = append(parts, styles[glyph].Render(fmt.Sprint(n, glyph)))
		}
	}
	return strings.Join(parts, " ")
}

// summarizeNodes draws a compact list of nodes. Live nodes are only counted, and all other nodes are listed by name.
func summarizeNodes(boxes []box, w int) []string {
	alive, others := partition(boxes, func(b box) bool { return b.State == api.NodeAlive })
	if len(alive) == 0 {
		return drawNodeLabels(others, w)
	}
	count := plural.Count(len(alive), "node") + " alive"
	if processes := tally(alive...); processes != "" {
		count += "  " + processes
	} else {
		count += " without workers"
	}
	return append(drawNodeLabels(others, w), draw.Truncate(alive[0].mark()+" "+count, w))
}

// drawNodeLabels draws each node as a one-line label, in as many columns as fit.
func drawNodeLabels(boxes []box, w int) (lines []string) {
	var cells []string
	width := 0
	for _, b := range boxes {
		cell := b.mark() + " " + draw.Truncate(value.Escape(b.Name), max(8, w/3))
		if counts := tally(b); counts != "" {
			cell += " " + counts
		}
		if b.State != api.NodeAlive && len(b.processes) == 0 {
			cell += " " + draw.Failure.Render(b.State)
		}
		cells, width = append(cells, cell), max(width, draw.Width(cell)+2)
	}
	for row := range slices.Chunk(cells, max(1, (w+2)/max(1, width))) {
		line := ""
		for _, cell := range row {
			line += draw.Pad(cell, width)
		}
		lines = append(lines, draw.Truncate(strings.TrimRight(line, " "), w))
	}
	return lines
}
