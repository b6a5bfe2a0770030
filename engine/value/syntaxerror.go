package value

import (
	"bytes"
	"fmt"
	"unicode/utf8"
)

// A SyntaxError is a mistake in a text. Line and Column start at 1, and columns count characters.
type SyntaxError struct {
	Line, Column  int64
	before, after string // the message around the position
}

func (e *SyntaxError) Error() string {
	return fmt.Sprintf("%sline %d, column %d%s", e.before, e.Line, e.Column, e.after)
}

// ErrorAt returns a SyntaxError at b[i].
func ErrorAt(b []byte, i int, before, after string) error {
	line := b[bytes.LastIndexByte(b[:i], '\n')+1 : i]
	return &SyntaxError{int64(1 + bytes.Count(b[:i], []byte("\n"))), int64(1 + utf8.RuneCount(line)), before, after}
}
