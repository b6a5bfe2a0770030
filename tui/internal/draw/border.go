package draw

import "charm.land/lipgloss/v2"

// BoxBorder draws the border of a pane.
type BoxBorder struct {
	glyphs lipgloss.Border
	style  lipgloss.Style
}

// PaneBorder returns the border of a pane. The focused pane has heavier lines, so that it stands out even without
// colour.
func PaneBorder(focused bool) BoxBorder {
	if focused {
		return BoxBorder{lipgloss.ThickBorder(), Key}
	}
	return BoxBorder{lipgloss.NormalBorder(), Border}
}

// Rule returns a horizontal line of w cells, in the style of the border's top edge.
func (b BoxBorder) Rule(w int) string { return b.style.Render(Repeat(b.glyphs.Top, w)) }

// Around draws the border around the given lines, with a title in the top edge. The result is w cells wide, so each
// line must be w-2 cells wide.
func (b BoxBorder) Around(title string, lines []string, w int) []string {
	g, side := b.glyphs, b.style.Render(b.glyphs.Left)
	title = Truncate(title, w-2)
	out := []string{b.style.Render(g.TopLeft) + title + b.style.Render(Repeat(g.Top, w-2-Width(title))+g.TopRight)}
	for _, l := range lines {
		out = append(out, side+l+side)
	}
	return append(out, b.style.Render(g.BottomLeft+Repeat(g.Bottom, w-2)+g.BottomRight))
}

// A Card is a small box inside a pane, such as a task or a node. It has a label in its top edge and a note in its
// bottom edge. Either may be "".
type Card struct {
	Label, Note string
	Glyphs      lipgloss.Border
	Style       lipgloss.Style
}

// CardMargin is the number of cells that the border and the padding of a Card take from its width.
const CardMargin = 4

// NewCard returns a Card with a thin, muted border.
func NewCard(label string) Card {
	return Card{Label: label, Glyphs: lipgloss.NormalBorder(), Style: Muted}
}

// Render draws the card around the given lines, in w by h cells.
func (c Card) Render(inside []string, w, h int) []string {
	g := c.Glyphs
	edge := func(left, label, right string) string {
		if label != "" {
			label = " " + Truncate(label, w-CardMargin) + " "
		}
		return Truncate(c.Style.Render(left)+label+c.Style.Render(Repeat(g.Top, w-2-Width(label))+right), w)
	}
	lines, side := []string{edge(g.TopLeft, c.Label, g.TopRight)}, c.Style.Render(g.Left)
	for _, l := range Box(inside, w-CardMargin, h-2) {
		lines = append(lines, Truncate(side+" "+l+" "+side, w))
	}
	return append(lines, edge(g.BottomLeft, c.Note, g.BottomRight))
}

// Beside joins blocks of the same height from left to right.
func Beside(blocks ...[]string) (lines []string) {
	for _, block := range blocks {
		for y, l := range block {
			if y == len(lines) {
				lines = append(lines, "")
			}
			lines[y] += l
		}
	}
	return lines
}
