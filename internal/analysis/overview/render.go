package overview

import (
	"fmt"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

const (
	// These are the distances between the columns of the diagram.
	junctionWidth, arrowWidth = 6, 4

	gutter = "  "
	legend = "(N): at most N hops; in the table, before the access. (N+): more in a loop."
)

// Lines draws the overview. A line exceeds the width only if the names in it cannot fit.
func (m *Module) Lines(width int) []string {
	lines := []string{strings.TrimSpace("Overview of module " + value.Escape(m.Name) + gutter + m.At)}
	if len(m.Groups) == 0 {
		return append(lines, "The module has no depots, topologies or queries.")
	}
	lines = append(append(lines, ""), m.diagram(width)...)
	if len(m.Objects) > 0 {
		lines = append(append(lines, ""), m.table(width)...)
	}
	if len(m.Totals) > 0 {
		lines = append(lines, "")
		lines = append(lines, wrap(append([]string{"Total hops:"}, cell(m.Totals)...), width)...)
		lines = append(lines, wrap(strings.Fields(legend), width)...)
	}
	for i := range lines {
		lines[i] = strings.TrimRight(lines[i], " ")
	}
	return lines
}

// diagram draws a row for each group: depots ─▶ topology ─▶ PStates ─▶ queries.
func (m *Module) diagram(width int) (lines []string) {
	depotWidth, nameWidth := len("DEPOTS"), len("TOPOLOGIES")
	var rows [][2][]string
	for _, g := range m.Groups {
		depotWidth = max(depotWidth, widest(escaped(g.Depots)))
		nameWidth = max(nameWidth, widest(g.label()))
		rows = append(rows, [2][]string{escaped(g.Outputs), escaped(g.Queries)})
	}
	room := width - depotWidth - junctionWidth - nameWidth - arrowWidth
	rows = append(rows, [2][]string{{"PSTATES"}, {"QUERIES"}})
	left, right, fits := split(rows, room-arrowWidth)
	heading := pad("DEPOTS", depotWidth+junctionWidth) + pad("TOPOLOGIES", nameWidth+arrowWidth)
	switch {
	case !slices.ContainsFunc(m.Groups, func(g Group) bool { return g.Queries != nil }):
		heading, left = heading+"PSTATES", room
	case fits:
		heading += pad("PSTATES", left+arrowWidth) + "QUERIES"
	default: // the queries go below the PStates
		heading, left = heading+"PSTATES ─▶ QUERIES", room
	}
	lines = append(lines, heading)
	for i, g := range m.Groups {
		depots, label, outputs := escaped(g.Depots), g.label(), wrap(rows[i][0], left)
		var queries []string
		if fits {
			queries = wrap(rows[i][1], right)
		} else if g.Queries != nil {
			outputs = append(outputs, wrap(append([]string{"└▶"}, rows[i][1]...), room)...)
		}
		for y := range max(len(depots), len(label), len(outputs), len(queries)) {
			line := pad(nth(depots, y), depotWidth+junctionWidth)
			if y < len(depots) && g.Name != "" {
				line = wire(depots[y], depotWidth) + junctionOf(y, len(depots))
			}
			if y == 0 && g.Name != "" && g.Outputs != nil {
				line += wire(label[0], nameWidth) + "─▶ "
			} else {
				line += pad(nth(label, y), nameWidth+arrowWidth)
			}
			if y == 0 && g.Outputs != nil && queries != nil {
				line += wire(outputs[0], left) + "─▶ "
			} else {
				line += pad(nth(outputs, y), left+arrowWidth)
			}
			lines = append(lines, line+nth(queries, y))
		}
	}
	return lines
}

// label returns the lines that name a group in the diagram.
func (g Group) label() []string {
	if g.Name == "" {
		return nil
	}
	return []string{value.Escape(g.Name), "(" + g.Kind + ")"}
}

// junctionOf connects the wire of depot y, of n, to the topology in the first line.
func junctionOf(y, n int) string {
	switch {
	case n == 1:
		return "───▶ "
	case y == 0:
		return "─┬─▶ "
	case y == n-1:
		return "─┘   "
	}
	return "─┤   "
}

// table draws a row for each object, with its writers and readers side by side.
func (m *Module) table(width int) (lines []string) {
	names := []string{"PSTATE"}
	rows := [][2][]string{{{"WRITTEN BY"}, {"READ BY"}}}
	for _, o := range m.Objects {
		names = append(names, value.Escape(o.Name))
		rows = append(rows, [2][]string{cell(o.Writers), cell(o.Readers)})
	}
	nameWidth := widest(names)
	left, right, _ := split(rows, width-nameWidth-2*len(gutter))
	for i, row := range rows {
		writers, readers := wrap(row[0], left), wrap(row[1], right)
		for y := range max(len(writers), len(readers)) {
			name := pad(nth(names[i:i+1], y), nameWidth)
			lines = append(lines, name+gutter+pad(nth(writers, y), left)+gutter+nth(readers, y))
		}
	}
	return lines
}

// cell returns the items of a list of users, with their commas.
func cell(users []User) (items []string) {
	for i, u := range users {
		item := value.Escape(u.Name)
		if u.Hops != (Hops{}) {
			item += " (" + u.Hops.String() + ")"
		}
		if i < len(users)-1 {
			item += ","
		}
		items = append(items, item)
	}
	if items == nil {
		return []string{"-"}
	}
	return items
}

// split divides room between two columns of wrapped items, so that the rows take the fewest lines. If the longest items
// do not fit side by side, it returns their widths and false.
func split(rows [][2][]string, room int) (left, right int, fits bool) {
	for _, row := range rows {
		left, right = max(left, widest(row[0])), max(right, widest(row[1]))
	}
	if left+right > room {
		return left, right, false
	}
	fewest, best := -1, left
	for w := left; w <= room-right; w++ {
		height := 0
		for _, row := range rows {
			height += max(len(wrap(row[0], w)), len(wrap(row[1], room-w)))
		}
		if fewest < 0 || height < fewest {
			fewest, best = height, w
		}
	}
	return best, room - best, true
}

// wrap fills lines with items, and never splits an item.
func wrap(items []string, width int) (lines []string) {
	used := 0
	for _, item := range items {
		w := ansi.StringWidth(item)
		if lines == nil || used+1+w > width {
			lines, used = append(lines, item), w
		} else {
			lines[len(lines)-1] += " " + item
			used += 1 + w
		}
	}
	return lines
}

func widest(items []string) (width int) {
	for _, item := range items {
		width = max(width, ansi.StringWidth(item))
	}
	return width
}

func pad(s string, width int) string {
	return s + strings.Repeat(" ", max(0, width-ansi.StringWidth(s)))
}

// wire extends s with a line, to one more than the width.
func wire(s string, width int) string {
	return s + " " + strings.Repeat("─", max(0, width-ansi.StringWidth(s)))
}

func nth(lines []string, i int) string {
	if i < len(lines) {
		return lines[i]
	}
	return ""
}

func escaped(names []string) (out []string) {
	for _, name := range names {
		out = append(out, value.Escape(name))
	}
	return out
}

// Sentences returns the overview without drawings, for a screen reader.
func (m *Module) Sentences() []string {
	out := []string{"Overview of module " + m.Name + "."}
	add := func(subject, verb string, items []string) {
		if len(items) > 0 {
			out = append(out, fmt.Sprintf("%s %s %s.", subject, verb, strings.Join(items, ", ")))
		}
	}
	for _, g := range m.Groups {
		switch g.Kind {
		case "":
			add("No topology", "reads", g.Depots)
			add("No PState", "is read by", g.Queries)
		case "mirror":
			add("Module "+g.Name, "has the mirrored PStates", g.Outputs)
		default:
			add("The "+g.Kind+" topology "+g.Name, "reads", g.Depots)
			add("The topology "+g.Name, "writes", g.Outputs)
		}
	}
	for _, o := range m.Objects {
		add(o.Name, "is written by", spoken(o.Writers))
		add(o.Name, "is read by", spoken(o.Readers))
	}
	add("Processing", "ends for", spoken(m.Totals))
	return escaped(out)
}

func spoken(users []User) (items []string) {
	for _, u := range users {
		switch n := u.Hops.N; {
		case u.Hops.Repeats:
			u.Name += fmt.Sprintf(" after %d or more hops", n)
		case n > 0:
			u.Name += " after " + plural.Count(n, "hop")
		}
		items = append(items, u.Name)
	}
	return items
}
