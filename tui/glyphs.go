package tui

// Glyphs of the panes; legend says what they mean.
const (
	hereGlyph   = "▸"
	wasGlyph    = "▹"
	waitGlyph   = "▤"
	stayGlyph   = "↺"
	comesGlyph  = "─▶"
	placeGlyph  = "┃"
	changeGlyph = "→"
	workGlyph   = "◌"
	moreGlyph   = "›"
	aboveGlyph  = "↑"
	belowGlyph  = "↓"
)
