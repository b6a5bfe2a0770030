package verdictview

import (
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// ExcerptWidth leaves space for indentation on a terminal of 80 columns.
const ExcerptWidth = 74

// pointedExcerpt returns an excerpt unless the position is the start of its line, where a caret would only cost a row.
func pointedExcerpt(s *stepper.SourceFile, at string, w int) []string {
	s = s.FileAt(at)
	if s.LineAt(at) > 0 {
		if rows := stepper.Excerpt(s.Text, at, w); rows != nil && rows[1] != "^" {
			return rows
		}
	}
	return nil
}

// PositionLines draws a position and its source for a pane.
func PositionLines(s *stepper.SourceFile, at string, w int) []string {
	head := draw.Code.Render(draw.OneLine(at))
	if rows := pointedExcerpt(s, at, w); rows != nil {
		return []string{draw.Truncate(head, w), rows[0], draw.Failure.Render(rows[1])}
	}
	if text := s.TextAt(at); text != "" {
		head += "  " + text
	}
	return []string{draw.Truncate(head, w)}
}

// SpokenPosition is PositionLines for plain mode.
func SpokenPosition(s *stepper.SourceFile, at string, w int) []string {
	switch rows := pointedExcerpt(s, at, w); {
	case rows != nil:
		return []string{"At " + at + ":", "  " + rows[0], "  " + rows[1]}
	case s.TextAt(at) != "":
		return []string{"At " + at + ": " + s.TextAt(at)}
	case at != "":
		return []string{"At " + at + "."}
	}
	return nil
}
