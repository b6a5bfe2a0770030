package transfer

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"unicode/utf8"
)

// scanner splits its input into JSON values, without fully validating them. It stops early at a missing quote or
// bracket, to avoid buffering the rest of the input.
type scanner struct {
	r *bufio.Reader
	// line and column are the position of the next byte. Columns count characters.
	line, column int64
	last         byte
	// err is the error that ended the input, which may be io.EOF.
	err error
	// text is the JSON of the most recently scanned value, and endLine is the line on which that value ends.
	text    []byte
	endLine int64
	// unclosed is set if a one-line JSON value lacks its closing bracket. The scanner detects this when the next line
	// starts a new value.
	unclosed bool
	// maxValues and maxMemory limit the size of one record. They are copied from the Reader.
	maxValues int
	maxMemory int64
	// A record's JSON text and its decoded values share the maxMemory budget. maxTextLen is the length that remains for
	// the text, and shrinks as more values are scanned.
	maxTextLen int
}

func newScanner(r io.Reader) *scanner {
	return &scanner{r: bufio.NewReaderSize(r, bufferSize), line: 1, column: 1}
}

// peek returns the next byte. ok is false at the end of the input.
func (s *scanner) peek() (c byte, ok bool) {
	if s.err != nil {
		return 0, false
	}
	b, err := s.r.Peek(1)
	if s.err = err; err != nil {
		return 0, false
	}
	return b[0], true
}

// advance consumes the byte that peek has returned.
func (s *scanner) advance() {
	c, _ := s.r.ReadByte() // cannot fail: the byte is buffered
	switch {
	case c == '\n' && s.last == '\r':
	case isNewline(c):
		s.line, s.column = s.line+1, 1
	case utf8.RuneStart(c):
		s.column++
	}
	s.last = c
}

func isNewline(c byte) bool { return c == '\n' || c == '\r' }
func isSpace(c byte) bool   { return c == ' ' || c == '\t' || isNewline(c) }

// skipSpace returns the next byte that is not white space. It also skips a byte order mark at the start of any line,
// because the input may be several concatenated files, each with its own mark.
func (s *scanner) skipSpace() (c byte, ok bool) {
	for {
		if c, ok = s.peek(); !ok {
			return 0, false
		}
		if isSpace(c) {
			s.advance()
			continue
		}
		if c != byteOrderMark[0] || s.column != 1 {
			return c, true
		}
		if b, _ := s.r.Peek(len(byteOrderMark)); string(b) != byteOrderMark {
			return c, true
		}
		_, _ = s.r.Discard(len(byteOrderMark)) // cannot fail: the bytes are buffered
	}
}

// finishLine consumes the rest of the line, and appends at most maxKeep of its bytes to s.text.
func (s *scanner) finishLine(maxKeep int) {
	for c, ok := s.peek(); ok && !isNewline(c); c, ok = s.peek() {
		if maxKeep > 0 {
			s.text, maxKeep = append(s.text, c), maxKeep-1
		}
		s.advance()
	}
}

// readErr returns the read error that ended the input, or nil for io.EOF.
func (s *scanner) readErr() error {
	if s.err == io.EOF {
		return nil
	}
	return s.err
}

// scanValue reads the next JSON value into s.text. If it notices that the JSON is malformed, it stops and returns
// false. In that case, s.text holds enough of the input to diagnose the error.
func (s *scanner) scanValue() (complete bool, err error) {
	s.text, s.endLine, s.unclosed = s.text[:0], s.line, false
	first, depth, values := s.line, 0, 0
	afterValue := false // if set, a comma, a colon or a closing bracket must follow
	for s.updateLimit(values); len(s.text) <= s.maxTextLen; s.updateLimit(values) {
		c, ok := s.peek()
		if !ok {
			return false, s.readErr()
		}
		switch {
		case isSpace(c):
			s.take(c)
			continue
		case c == ',', c == ':':
			s.take(c)
			afterValue = false
		case c == ']', c == '}':
			s.take(c)
			depth, afterValue = depth-1, true
		case afterValue && s.endLine == first && s.line > first:
			s.unclosed = true
			return false, nil
		case afterValue:
			s.scanWord(c)
			return false, s.readErr()
		case c == '[', c == '{':
			s.take(c)
			depth, values = depth+1, values+1
		case c == '"':
			values++
			if afterValue = true; !s.scanString() && len(s.text) <= s.maxTextLen {
				return false, s.readErr()
			}
		default:
			s.scanWord(c)
			afterValue, values = true, values+1
		}
		if s.maxValues > 0 && values > s.maxValues {
			return false, fmt.Errorf("%w (more than %d), and could take too much memory. %s\n"+
				"To import it as one record, use --max-values 0", ErrTooManyValues, s.maxValues, splitAdvice(s.text))
		}
		if s.endLine = s.line; depth <= 0 && len(s.text) <= s.maxTextLen {
			return true, s.readErr()
		}
	}
	if len(s.text) <= maxRecordBytes {
		return false, fmt.Errorf("%w for the memory that this process may still allocate (about %d MB). %s\n"+
			`To import it as one record, raise the limit that "ulimit -v" or "ulimit -d" shows`, ErrTooLarge, s.maxMemory>>20,
			splitAdvice(s.text))
	}
	return false, fmt.Errorf("%w: its JSON exceeds %d MB. %s", ErrTooLarge, maxRecordBytes>>20, splitAdvice(s.text))
}

// updateLimit recomputes s.maxTextLen, the limit on a record's text. The text and the values decoded from it must fit
// in s.maxMemory together, so the limit shrinks as more values are scanned.
func (s *scanner) updateLimit(values int) {
	if s.maxTextLen = maxRecordBytes; s.maxMemory > 0 {
		s.maxTextLen = int(min(maxRecordBytes, (s.maxMemory-int64(values)*memoryPerValue)/memoryPerByte))
	}
}

func (s *scanner) take(c byte) {
	s.text = append(s.text, c)
	s.advance()
}

// scanWord reads a number or a literal that starts with c.
func (s *scanner) scanWord(c byte) {
	for ok := true; ok && len(s.text) <= s.maxTextLen; {
		s.take(c)
		c, ok = s.peek()
		ok = ok && !isSpace(c) && bytes.IndexByte([]byte(`,:[]{}"`), c) < 0
	}
}

// scanString reads a JSON string, and reports whether it found the closing quote on the same line.
func (s *scanner) scanString() bool {
	s.take('"')
	for escaped := false; len(s.text) <= s.maxTextLen; {
		c, ok := s.peek()
		if !ok {
			return false
		}
		s.take(c)
		if isNewline(c) || c == '"' && !escaped {
			return c == '"'
		}
		escaped = c == '\\' && !escaped
	}
	return false
}
