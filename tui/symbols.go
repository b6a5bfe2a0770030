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
	workshop.Passed:     {"✓", "passed", look.good},
	workshop.NotYet:     {"•", "not yet", look.wanting},
	workshop.NotStarted: {"○", "not started", look.quiet},
	workshop.Skipped:    {"↷", "skipped", look.quiet},
	grade.CouldNotJudge: {"?", "could not be graded", look.unsure},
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
	{hereGlyph, "the selected row, or where the current journal entry happened", look.current},
	{wasGlyph, "where the current entry happened, if a different row is selected", look.current},
	{"└▶", "a hop to this task", look.arrow},
	{stayGlyph, "a hop to the same task", look.arrow},
	{comesGlyph, "a record appended by a client", look.arrow},
	{waitGlyph, "events queued for the task", look.arrow},
	{"━", "load: the task's event count relative to the other tasks", look.quiet},
	{rowGlyph, "rows buffered in a join or a group", look.arrow},
	{"▰", "microbatch progress: running, committing, complete", look.arrow},
	{changeGlyph, "old value → new value", look.changed},
	{"✓", "a processed record", look.good},
	{"✗", "a failed record (✗3: failed three times)", look.trouble},
	{skipGlyph, "a failed record that was skipped", look.quiet},
	{differGlyph, "the expected and actual values differ", look.changed},
	{moreGlyph, "the line continues to the right", look.quiet},
	{belowGlyph, "more below (j or page down)", look.key},
	{aboveGlyph, "more above (k or page up)", look.key},
}

// statusOrder is the statuses in the order of the help.
var statusOrder = []grade.Status{
	workshop.Passed, workshop.NotYet, workshop.NotStarted, workshop.Skipped, grade.CouldNotJudge,
}
