package draw

// Glyphs that have the same meaning in every pane. The help screen lists them in a legend.
const (
	HereGlyph     = "▸"  // the selected row, or the row of the current journal entry
	EntryGlyph    = "▹"  // the row of the current journal entry, if it is not selected
	MatchGlyph    = "»"  // a value that a path selects
	QueuedGlyph   = "▤"  // a queued event
	SameTaskGlyph = "↺"  // a hop to the same task
	AppendGlyph   = "─▶" // a record appended by a client
	RowGlyph      = "▪"  // a row buffered in a join or a group
	SkipGlyph     = "↷"  // a skipped record
	PositionGlyph = "┃"  // the current position in a chart
	ChangeGlyph   = "→"  // separates an old value from a new one
	DifferGlyph   = "≠"  // separates two values that differ
	BusyGlyph     = "◌"  // work in progress
	MoreGlyph     = "›"  // the line continues to the right
	AboveGlyph    = "↑"  // there are more lines above
	BelowGlyph    = "↓"  // there are more lines below
)
