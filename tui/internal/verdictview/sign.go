package verdictview

import (
	"charm.land/lipgloss/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Sign is a symbol with a text label, so that its meaning is clear even without colour.
type Sign struct {
	Glyph, Word string
	Style       lipgloss.Style
}

func (s Sign) String() string { return s.Style.Render(s.Glyph + " " + s.Word) }

var statusSigns = map[grade.Status]Sign{
	workshop.Passed:     {"✓", "passed", draw.Success},
	workshop.NotYet:     {"•", "not yet", draw.Warning},
	workshop.NotStarted: {"○", "not started", draw.Muted},
	workshop.Skipped:    {"↷", "skipped", draw.Muted},
	grade.CouldNotJudge: {"?", "could not be graded", draw.Unknown},
}

// StatusSign returns the sign of a status.
func StatusSign(s grade.Status) Sign {
	if g, ok := statusSigns[s]; ok {
		return g
	}
	return statusSigns[workshop.NotStarted]
}

// StatusOrder is the order of the statuses on the help screen.
var StatusOrder = []grade.Status{
	workshop.Passed, workshop.NotYet, workshop.NotStarted, workshop.Skipped, grade.CouldNotJudge,
}
