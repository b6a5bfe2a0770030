package tui

import (
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// excerptWidth leaves space for indentation on a terminal of 80 columns.
const excerptWidth = 74

// Excerpt returns the source around a position such as "main.go:12:3" with a caret below it, or nil if text does not
// have that position.
func Excerpt(text, at string) []string { return stepper.Excerpt(text, at, excerptWidth) }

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

// positionLines draws a position and its source for a pane.
func positionLines(s *stepper.SourceFile, at string, w int) []string {
	head := draw.Code.Render(draw.OneLine(at))
	if rows := pointedExcerpt(s, at, w); rows != nil {
		return []string{draw.Truncate(head, w), rows[0], draw.Failure.Render(rows[1])}
	}
	if text := s.TextAt(at); text != "" {
		head += "  " + text
	}
	return []string{draw.Truncate(head, w)}
}

// sayPosition is positionLines for plain mode.
func (p *plain) sayPosition(s *stepper.SourceFile, at string) {
	for _, line := range spokenPosition(s, at, excerptWidth) {
		p.say("  %s", line)
	}
}

func spokenPosition(s *stepper.SourceFile, at string, w int) []string {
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
