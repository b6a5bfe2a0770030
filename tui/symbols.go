package tui

import (
	"charm.land/lipgloss/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// A symbol explains a glyph that the panes draw without a label. It appears on the help screen.
type symbol struct {
	glyph, word string
	style       lipgloss.Style
}

var runSymbols = []symbol{
	{draw.HereGlyph, "the selected row, or where the current journal entry happened", draw.Current},
	{draw.EntryGlyph, "where the current entry happened, if a different row is selected", draw.Current},
	{"▲ ▼ └▶", "a message to this task", draw.Arrow},
	{"+ ~ -", "an entry that a write adds, changes or removes", draw.Added},
	{draw.MatchGlyph, "a value that the path at the prompt selects", draw.Current},
	{"+3", "three more records or entries than fit in the box", draw.Muted},
	{draw.SameTaskGlyph, "a hop to the same task", draw.Arrow},
	{draw.AppendGlyph, "a record appended by a client", draw.Arrow},
	{draw.QueuedGlyph, "events queued for the task", draw.Arrow},
	{"━", "load: the task's event count relative to the other tasks", draw.Muted},
	{draw.RowGlyph, "rows buffered in a join or a group", draw.Arrow},
	{"▰", "microbatch progress: running, committing, complete", draw.Arrow},
	{draw.ChangeGlyph, "old value → new value", draw.Changed},
	{"✓", "a processed record", draw.Success},
	{"✗", "a failed record (✗3: failed three times)", draw.Failure},
	{draw.SkipGlyph, "a failed record that was skipped", draw.Muted},
	{draw.DifferGlyph, "the expected and actual values differ", draw.Changed},
}

var clusterSymbols = []symbol{
	{draw.HereGlyph, "the selected row", draw.Current},
	{"+ ~ -", "a new record, or an added, changed or removed entry", draw.Added},
	{draw.ChangeGlyph, "old value → new value", draw.Changed},
	{"50+ more", "at least 50 more records or entries are stored", draw.Muted},
	{"✗", "a failing record, or a task or node that is unavailable", draw.Failure},
}

var scrollSymbols = []symbol{
	{draw.MoreGlyph, "the line continues to the right", draw.Muted},
	{draw.BelowGlyph, "more below (j or page down)", draw.Key},
	{draw.AboveGlyph, "more above (k or page up)", draw.Key},
}
