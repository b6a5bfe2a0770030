// Package brief shortens a value, or a pair of values, for people. It works on the structure of a value, so that
// whatever it shows occurs in the value at that place. Each omission is marked with "…":
//
//	Item{"milk", 2}           a whole record, as it is typed at the prompt
//	Post{"It was a da"…, 5}   the mark of a cut string is outside its quotes
//	Account{…, points: 777}   a field or list element has a label if earlier ones are omitted
//	…{"city": "Oslo"}…        the collections around a difference are omitted
//
// [Printer.Value] costs time in proportion to the width. [Printer.Pair] is linear in the size of the values, and never
// prints unequal values alike. [Align] and [Changes] compare collections element by element.
//
// Widths are in terminal cells. Every result is one line of valid UTF-8 without control characters. Output for programs
// uses value.String instead.
package brief
