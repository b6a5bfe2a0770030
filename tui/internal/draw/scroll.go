package draw

import (
	"strconv"
)

// Scroll is the scroll position of a list of lines. The zero value shows the beginning.
type Scroll struct {
	// Top and Left are the first visible line and the first visible cell.
	Top, Left int
	// Followed identifies the target and the height that the view last scrolled to automatically. While they stay the
	// same, the user can scroll freely. Reset it to zero to scroll to the target again.
	Followed [2]int
	// Above and Below report whether there are hidden lines above and below the visible ones.
	Above, Below bool
	// Overflow is the number of cells by which the longest visible line extends past the right edge.
	Overflow int
}

// By scrolls down by d lines, or up if d is negative. The next call of Clamp limits the position.
func (s *Scroll) By(d int) { s.Top += d }

// Clamp limits the position for a list of total lines of which h are visible, and updates Above and Below.
func (s *Scroll) Clamp(total, h int) {
	s.Top = max(0, min(s.Top, total-h))
	s.Left = max(0, s.Left)
	s.Above, s.Below = s.Top > 0, s.Top+h < total
}

// AddIndicators replaces the last cell of the first or last line with an arrow if there are hidden lines in that
// direction.
func (s *Scroll) AddIndicators(lines []string) []string {
	mark := func(i int, sign string) {
		w := Width(lines[i])
		lines[i] = Left(lines[i], w-1) + Key.Render(sign)
	}
	if s.Above && len(lines) > 0 {
		mark(0, AboveGlyph)
	}
	if s.Below && len(lines) > 0 {
		mark(len(lines)-1, BelowGlyph)
	}
	return lines
}

// Reveal scrolls by the minimum that makes line i visible in a view of h lines.
func (s *Scroll) Reveal(i, h int) {
	if i < s.Top {
		s.Top = i
	}
	if i >= s.Top+h {
		s.Top = i - h + 1
	}
}

// Follow centres line i unless it is already visible. It acts only when number, which identifies the target, or the
// height h has changed since the last call.
func (s *Scroll) Follow(number, i, total, h int) { s.FollowRange(number, i, i, total, h) }

// FollowRange is like Follow for the lines from i through to. If they do not all fit, line i is visible.
func (s *Scroll) FollowRange(number, i, to, total, h int) {
	if now := [2]int{number + 1, h}; now != s.Followed {
		s.Followed = now
		if i >= 0 && (i < s.Top || to >= s.Top+h) {
			s.Top = min(i, max(i-h/2, to-h+1))
		}
	}
	s.Clamp(total, h)
}

// Visible returns the part of lines that is visible in a view of w by h cells.
func (s *Scroll) Visible(lines []string, w, h int) []string {
	s.Clamp(len(lines), h)
	out := make([]string, 0, min(h, len(lines)))
	s.Overflow = 0
	for _, l := range lines[s.Top:min(s.Top+max(0, h), len(lines))] {
		out = append(out, s.Clip(l, w))
	}
	return out
}

// VisibleText is like Visible, but scrolls sideways only the paragraphs and diagrams that are wider than w.
func (s *Scroll) VisibleText(lines []string, w, h int) []string {
	s.Clamp(len(lines), h)
	out := make([]string, 0, min(h, len(lines)))
	s.Overflow = 0
	end := min(s.Top+max(0, h), len(lines))
	for from := 0; from < end; {
		to, wide := from, false
		for ; to < len(lines) && (to == from || !IsBlank(lines[to])); to++ {
			wide = wide || Width(lines[to]) > w
		}
		for _, l := range lines[min(max(from, s.Top), to):max(min(to, end), min(max(from, s.Top), to))] {
			if wide {
				l = s.Clip(l, w)
			}
			out = append(out, l)
		}
		from = to
	}
	return out
}

// Clip returns the w visible cells of a line, and updates Overflow.
func (s *Scroll) Clip(l string, w int) string {
	s.Overflow = max(s.Overflow, Width(l)-s.Left-w)
	return Window(l, s.Left, w)
}

// Progress describes the position: "all" if every line is visible, "end" if the last line is, and otherwise a
// percentage.
func (s *Scroll) Progress(total, h int) string {
	if total <= h {
		return "all"
	}
	if s.Top+h >= total {
		return "end"
	}
	return strconv.Itoa((s.Top+h)*100/total) + "%"
}
