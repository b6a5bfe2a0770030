package valueview

import (
	"cmp"

	"charm.land/lipgloss/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

const (
	// SideGap is the number of cells between two columns. The difference marker is in the middle.
	SideGap = 3
	// MinSideBySide is the width from which most values have room side by side.
	MinSideBySide = 52
	// maxDifferences is the number of differences that a table shows. It counts the others.
	maxDifferences = 40
	// maxTableDepth limits the nesting of a table, and with it the number of times that a part is compared.
	maxTableDepth = 6
)

// The two sides of a comparison.
const (
	wantSide = iota
	gotSide
)

// SideStyle returns the style of a differing value in the left (0) or right (1) column.
func SideStyle(side int) lipgloss.Style {
	if side == wantSide {
		return draw.Success
	}
	return draw.Warning
}

// A table shows the unequal elements of two collections side by side, and counts the equal ones:
//
//	   want                   got
//	0  Item{"bread", false} ≠ Item{"milk", false}
//	2 equal items
type table struct {
	brief.Printer
	width int
	rows  []tableRow
	// The widths of the columns grow with the rows.
	labelWidth, wantWidth, gotWidth int
	differences                     int
}

// A tableRow is a label and two cells, or a line of text that spans the columns.
type tableRow struct{ label, want, got, text string }

// elements adds the rows for two collections of the same kind.
func (t *table) elements(want, got any, depth int) {
	indent, equal := draw.Spaces(2*depth), 0
	for _, m := range align(want, got) {
		if m.Equal {
			equal++
		} else if t.differences < maxDifferences {
			t.difference(m, indent+t.label(want, m.Key()), depth)
		} else {
			t.differences++
		}
	}
	if equal > 0 {
		t.addText(indent + draw.Muted.Render(countEqual(want, equal)))
	}
}

// align is like brief.Align, but matches a few reordered elements by index, which shows both orders.
func align(want, got any) []brief.Match {
	const maxReordered = 6
	if value.KindOf(want) == value.KindList && brief.Len(want) == brief.Len(got) {
		matches := brief.AlignByIndex(want, got)
		if len(lists.Filter(matches, func(m brief.Match) bool { return !m.Equal })) <= maxReordered {
			return matches
		}
	}
	return brief.Align(want, got)
}

func countEqual(in any, n int) string {
	nouns := map[value.Kind]string{value.KindMap: "value", value.KindRecord: "field"}
	return plural.Count(n, "equal "+cmp.Or(nouns[value.KindOf(in)], "item"))
}

func (t *table) label(in, key any) string {
	switch value.KindOf(in) {
	case value.KindSet:
		return ""
	case value.KindMap:
		return t.Value(key, t.width*maxValueRows)
	}
	return brief.Text(value.Text(key), t.width)
}

// difference adds two unequal elements: side by side if they fit, or else in parts, or else below each other.
func (t *table) difference(m brief.Match, label string, depth int) {
	limit := t.width * maxValueRows
	want, got, hasParts := brief.Absent, brief.Absent, false
	switch {
	case m.A == nil:
		got = t.Value(m.B.Value, limit)
	case m.B == nil:
		want = t.Value(m.A.Value, limit)
	default:
		want, got = t.Pair(m.A.Value, m.B.Value, limit)
		hasParts = brief.SameKind(m.A.Value, m.B.Value) && depth < min(maxTableDepth, t.width/10)
	}
	hasSeveralKeys := hasParts && value.KindOf(m.A.Value) == value.KindMap && brief.Len(m.A.Value) > 1
	if !hasSeveralKeys && t.addCells(label, want, got) {
		t.differences++
		return
	}
	// A record that differs in several fields is probably another record, and is easier to recognize whole.
	if hasParts && value.KindOf(m.A.Value) == value.KindRecord && max(draw.Width(want), draw.Width(got)) < t.width {
		hasParts = len(brief.Change{Old: m.A.Value, New: m.B.Value}.Parts()) == 1
	}
	lead := draw.Spaces(2*depth + 2)
	if isShort := draw.Width(label) <= len(lead); isShort && !hasParts {
		lead = label + "  "
	} else if !draw.IsBlank(label) {
		t.addText(breakLines(label, t.width)...)
	}
	if hasParts {
		t.elements(m.A.Value, m.B.Value, depth+1)
		return
	}
	t.differences++
	t.addText(draw.Indent(stacked(want, got, t.width-draw.Width(lead)), lead)...)
}

// addCells adds a row, unless that would make the columns too wide.
func (t *table) addCells(label, want, got string) bool {
	if label != "" {
		label += "  "
	}
	labelWidth, wantWidth := max(t.labelWidth, draw.Width(label)), max(t.wantWidth, draw.Width(want), len("want"))
	gotWidth := max(t.gotWidth, draw.Width(got), len("got"))
	if labelWidth+wantWidth+SideGap+gotWidth > t.width {
		return false
	}
	t.labelWidth, t.wantWidth, t.gotWidth = labelWidth, wantWidth, gotWidth
	t.rows = append(t.rows, tableRow{label: label, want: want, got: got})
	return true
}

// pad returns the label and the first cell of a row, aligned with the columns.
func (t *table) pad(label, want string) string {
	return draw.Pad(label, t.labelWidth) + draw.Pad(want, t.wantWidth)
}

func (t *table) addText(lines ...string) {
	for _, line := range lines {
		t.rows = append(t.rows, tableRow{text: line})
	}
}

func (t *table) lines() (lines []string) {
	if t.wantWidth > 0 {
		lines = append(lines, draw.Muted.Render(t.pad("", "want")+draw.Spaces(SideGap)+"got"))
	}
	for _, r := range t.rows {
		if r.text == "" {
			r.text = t.pad(r.label, draw.Success.Render(r.want)) +
				" " + draw.Changed.Render(draw.DifferGlyph) + " " + draw.Warning.Render(r.got)
		}
		lines = append(lines, r.text)
	}
	if more := t.differences - maxDifferences; more > 0 {
		lines = append(lines, draw.Muted.Render("… "+plural.Count(more, "more difference")))
	}
	return lines
}
