package tui

import (
	"charm.land/lipgloss/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// sign is how a meaning looks without colours: a glyph and a word.
type sign struct {
	glyph, word string
	style       lipgloss.Style
}

func (s sign) String() string { return s.style.Render(s.glyph + " " + s.word) }

var statusSigns = map[grade.Status]sign{
	workshop.Passed:     {"✓", "passed", Success},
	workshop.NotYet:     {"•", "not yet", Warning},
	workshop.NotStarted: {"○", "not started", Muted},
	workshop.Skipped:    {"↷", "skipped", Muted},
	grade.CouldNotJudge: {"?", "could not be graded", Unknown},
}

func statusSign(s grade.Status) sign {
	if g, ok := statusSigns[s]; ok {
		return g
	}
	return statusSigns[workshop.NotStarted]
}

// StatusGlyph is the sign of a status; the word stands beside it.
func StatusGlyph(s grade.Status) string { return statusSign(s).glyph }

// legend is the glyphs that stand without their word, for the help.
var legend = []sign{
	{hereGlyph, "the selected row, or where the current journal entry happened", Current},
	{wasGlyph, "where the current entry happened, if a different row is selected", Current},
	{"└▶", "a hop to this task", Arrow},
	{stayGlyph, "a hop to the same task", Arrow},
	{comesGlyph, "a record appended by a client", Arrow},
	{waitGlyph, "events queued for the task", Arrow},
	{"━", "load: the task's event count relative to the other tasks", Muted},
	{rowGlyph, "rows buffered in a join or a group", Arrow},
	{"▰", "microbatch progress: running, committing, complete", Arrow},
	{changeGlyph, "old value → new value", Changed},
	{"✓", "a processed record", Success},
	{"✗", "a failed record (✗3: failed three times)", Failure},
	{skipGlyph, "a failed record that was skipped", Muted},
	{differGlyph, "the expected and actual values differ", Changed},
	{moreGlyph, "the line continues to the right", Muted},
	{belowGlyph, "more below (j or page down)", Key},
	{aboveGlyph, "more above (k or page up)", Key},
}

// statusOrder is the statuses in the order of the help.
var statusOrder = []grade.Status{
	workshop.Passed, workshop.NotYet, workshop.NotStarted, workshop.Skipped, grade.CouldNotJudge,
}
