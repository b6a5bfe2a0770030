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
	{HereGlyph, "the selected row, or where the current journal entry happened", Current},
	{EntryGlyph, "where the current entry happened, if a different row is selected", Current},
	{"└▶", "a hop to this task", Arrow},
	{SameTaskGlyph, "a hop to the same task", Arrow},
	{AppendGlyph, "a record appended by a client", Arrow},
	{QueuedGlyph, "events queued for the task", Arrow},
	{"━", "load: the task's event count relative to the other tasks", Muted},
	{RowGlyph, "rows buffered in a join or a group", Arrow},
	{"▰", "microbatch progress: running, committing, complete", Arrow},
	{ChangeGlyph, "old value → new value", Changed},
	{"✓", "a processed record", Success},
	{"✗", "a failed record (✗3: failed three times)", Failure},
	{SkipGlyph, "a failed record that was skipped", Muted},
	{DifferGlyph, "the expected and actual values differ", Changed},
	{MoreGlyph, "the line continues to the right", Muted},
	{BelowGlyph, "more below (j or page down)", Key},
	{AboveGlyph, "more above (k or page up)", Key},
}

// statusOrder is the statuses in the order of the help.
var statusOrder = []grade.Status{
	workshop.Passed, workshop.NotYet, workshop.NotStarted, workshop.Skipped, grade.CouldNotJudge,
}
