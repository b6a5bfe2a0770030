package tui

// Glyphs that have the same meaning in every pane. The help screen lists them in a legend.
const (
	hereGlyph   = "▸"  // the selected row, or the row of the current journal entry
	wasGlyph    = "▹"  // the row of the current entry while another row is selected
	waitGlyph   = "▤"  // a queued event
	stayGlyph   = "↺"  // a hop to the same task
	comesGlyph  = "─▶" // a record appended by a client
	rowGlyph    = "▪"  // a row buffered in a join or a group
	skipGlyph   = "↷"  // a skipped record
	placeGlyph  = "┃"  // the current position in a chart
	changeGlyph = "→"  // separates an old value from a new one
	differGlyph = "≠"  // separates two values that differ
	workGlyph   = "◌"  // work in progress
	moreGlyph   = "›"  // the line continues to the right
	aboveGlyph  = "↑"  // there are more lines above
	belowGlyph  = "↓"  // there are more lines below
)
