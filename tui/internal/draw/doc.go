// Package draw provides the building blocks of the terminal UI: functions on styled text, styles and themes, syntax
// highlighting, and the state for scrolling and row selection.
//
// A line is a string that may contain ANSI style sequences but no newline, and a view is a slice of lines. Widths are
// measured in terminal cells, not in bytes or runes. Text from a program, a file or a cluster must pass through
// [Sanitize] or [OneLine] before it is drawn, so that it cannot move the cursor.
//
// Styles such as [Muted] and [Failure] are named after their meaning. Their colours are placeholders, called inks,
// which [Theme.Apply] replaces just before output. Styled text can therefore be cached before the terminal's colours
// are known. Colour is never the only sign of a meaning: a glyph or a word accompanies it.
package draw
