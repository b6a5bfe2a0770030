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
