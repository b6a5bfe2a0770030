// Package valueview draws Rama values, and the differences between them, as terminal lines. It offers four forms:
//
//   - [Format] puts a value on one line. [KeyColors] does the same with a colour for each partitioning key.
//   - [Tree] draws one element per row, and can highlight a write from the journal.
//   - [Compare] draws an expected value next to an actual one, with their elements aligned.
//   - [Outline] lets the user expand, collapse and search values.
//
// Values can be very large, so Format, Tree and Outline abbreviate them or format only the visible part. Package
// brief does the shortening. All output is sanitized, and no function modifies a value.
package valueview
