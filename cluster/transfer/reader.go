package transfer

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Format says how the records are laid out in an input file.
type Format string

const (
	// Auto selects Array if the input is a single array, and Lines otherwise.
	Auto Format = "auto"
	// In the Lines format, each record starts on a new line. A record may span several lines.
	Lines Format = "lines"
	// In the Array format, the input is one JSON array whose elements are the records.
	Array Format = "array"
)

// Unit returns the word for a position in the input: "element" for the Array format, and otherwise "line".
func (f Format) Unit() string {
	if f == Array {
		return "element"
	}
	return "line"
}

// Record is one record that a Reader has read.
type Record struct {
	Value any
	// At is the position of the record in the input: its range of lines, or its element number in an array.
	At Range
	// Size is the length of the record's JSON in bytes.
	Size int
	// Err is set if the record is invalid. An invalid record has no Value.
	Err error
	// afterSkip is set if lines or elements were skipped between the previous record and this one.
	afterSkip bool
}

// Reader reads records from JSON input, and holds one record in memory at a time. A string in the input may start with
// a type tag, which specifies the value's type. All tags begin with #__. For example, "#__L5" is the integer 5.
type Reader struct {
	// Format is Lines or Array.
	Format Format
	// NoTags disables the decoding of type tags. A string or key that starts with #__ is then read literally.
	NoTags bool
	// MaxValues limits the number of keys and values in a record, to bound memory use. 0 means no limit.
	MaxValues int
	// If TrustLines is set and the format is Lines, only the first record is checked against MaxValues. That is enough
	// to catch a huge JSON document that is mistakenly imported as one record.
	TrustLines bool
	// MaxMemory limits the estimated memory, in bytes, for decoding and sending one record. 0 means no limit.
	MaxMemory int64

	s *scanner
	// filters lists the shell commands that would convert the input to plain UTF-8, such as "gzip -dc". They are only
	// suggested in error messages, never run.
	filters []string
	skip    Ranges
	// element is the number of array elements read so far, including skipped ones.
	element       int64
	started, done bool
}

// NewReader returns a Reader for the records of an input. It detects the compression and the encoding, and also the
// format if that is Auto. The Reader omits the lines or array elements listed in skip.
func NewReader(in io.Reader, format Format, skip Ranges) (*Reader, error) {
	var filters []string
	in, err := decompress(in)
	if _, ok := in.(gzipReader); ok {
		filters = append(filters, "gzip -dc")
	}
	if err == nil {
		in, err = UTF8(in, "the input")
	}
	if err != nil {
		return nil, err
	}
	if u, ok := in.(*utf16Reader); ok {
		filters = append(filters, "iconv -f "+u.encoding()+" -t UTF-8")
	}
	if format == Auto {
		var head bytes.Buffer
		probe := newScanner(io.TeeReader(io.LimitReader(in, lookAhead), &head))
		if format, err = detectFormat(probe); err != nil {
			return nil, err
		}
		if err := probe.readErr(); err != nil {
			in = failingReader{err}
		}
		in = io.MultiReader(&head, in)
	}
	return &Reader{Format: format, MaxValues: DefaultMaxValues, s: newScanner(in), filters: filters, skip: skip}, nil
}

type failingReader struct{ err error }

func (r failingReader) Read([]byte) (int, error) { return 0, r.err }

// lookAhead is the maximum number of bytes that are read to detect the input's format.
const lookAhead = 1 << 20

// detectFormat determines whether the input is one JSON array of records or has one record per line. A leading "[" does
// not settle this, because a record can itself be a list.
func detectFormat(s *scanner) (Format, error) {
	if c, ok := s.skipSpace(); !ok || c != '[' {
		return Lines, nil
	}
	first := s.line
	complete, _ := s.scanValue() // ignore the error, which the Reader reports when it reads this value
	next, more := s.skipSpace()
	switch {
	case s.unclosed:
		return Lines, nil
	case !complete || !more:
		return Array, nil
	case s.endLine == first && (next == '[' || next == '{'):
		return Lines, nil
	}
	line, column := s.line, s.column
	// Check for a CSV header such as "[id],name", whose first column only looks like an array.
	if s.finishLine(value.Quoted); firstField.Match(s.text) {
		return Lines, nil
	}
	return "", fmt.Errorf("the input starts with an array, but continues at line %d, column %d: remove what follows "+
		"the array, or use --format lines to append the array as one record", line, column)
}

// Next returns the next record. ok is false at the end of the input. Once Next has returned a record whose Err is set,
// ok is false for all later calls.
func (r *Reader) Next() (record Record, ok bool) {
	if r.done {
		return Record{}, false
	}
	r.s.maxValues, r.s.maxMemory = r.MaxValues, r.MaxMemory
	if r.TrustLines && r.started && r.Format == Lines {
		r.s.maxValues = 0
	}
	if r.Format == Array {
		record, ok = r.nextElement()
	} else {
		record, ok = r.nextLine()
	}
	r.started, r.done = true, !ok || record.Err != nil
	return record, ok
}

func (r *Reader) nextLine() (record Record, ok bool) {
	s := r.s
	for _, ok = s.skipSpace(); ok && r.skip.Has(s.line); _, ok = s.skipSpace() {
		s.finishLine(0)
		record.afterSkip = true
	}
	line, column := s.line, s.column
	if !ok {
		return Record{At: Range{line, line}, Err: s.readErr()}, s.readErr() != nil
	}
	complete, err := s.scanValue()
	if complete {
		// Include the rest of the line in the record, so that decoding rejects any trailing text.
		for c, ok := s.peek(); ok && (c == ' ' || c == '\t'); c, ok = s.peek() {
			s.take(c)
		}
		s.finishLine(4 * value.Quoted)
	}
	record.At, record.Size = Range{line, s.endLine}, len(s.text)
	if record.Err = cmp.Or(err, s.readErr()); record.Err == nil {
		record.Value, record.Err = r.decodeAt(s.text, line, column)
	}
	if record.Err != nil && err == nil && !r.started && !record.afterSkip {
		record.Err = cmp.Or(r.tableError(s.text), record.Err)
	}
	return record, true
}

func (r *Reader) nextElement() (record Record, ok bool) {
	s := r.s
	for {
		record.At = Range{r.element + 1, r.element + 1}
		if more, err := r.readSeparator(); !more || err != nil {
			record.Err = err
			return record, err != nil
		}
		r.element++
		line, column := s.line, s.column
		complete, err := s.scanValue()
		if complete && err == nil && r.skip.Has(r.element) {
			record.afterSkip = true
			continue
		}
		if record.Size, record.Err = len(s.text), err; err == nil {
			record.Value, record.Err = r.decodeAt(s.text, line, column)
		}
		if record.Err != nil {
			return record, true
		}
		// Require a comma or a closing bracket after the element. Otherwise, if the input "[1, 234]" were cut off to
		// "[1, 23", the number 23 would be accepted.
		if c, ok := s.skipSpace(); !ok || c != ',' && c != ']' {
			record.Value, record.Err = nil, r.syntaxError("a comma or ] after the element")
		}
		return record, true
	}
}

// readSeparator consumes the "[" or "," before the next element, or the closing "]". It reports whether an element
// follows.
func (r *Reader) readSeparator() (more bool, err error) {
	s := r.s
	c, ok := s.skipSpace()
	switch first := r.element == 0; {
	case first && (!ok || c != '['):
		return false, r.syntaxError("an array")
	case !first && (!ok || c != ',' && c != ']'):
		return false, r.syntaxError("a comma or ]")
	case c != ']':
		s.advance()
		if c, ok = s.skipSpace(); !ok || c == ']' && !first {
			return false, r.syntaxError("an element")
		}
	}
	if c != ']' {
		return true, nil
	}
	s.advance()
	if _, ok := s.skipSpace(); ok {
		return false, r.syntaxError("the end of the input after the array")
	}
	return false, s.readErr()
}

func (r *Reader) syntaxError(expected string) error {
	s := r.s
	if err := s.readErr(); err != nil {
		return err
	}
	found := "the input ends"
	if _, ok := s.peek(); ok {
		b, _ := s.r.Peek(min(s.r.Buffered(), value.Quoted))
		found = fmt.Sprintf("found %q", bytes.Runes(b)[0])
	}
	return fmt.Errorf("expected %s at line %d, column %d, but %s", expected, s.line, s.column, found)
}

// decodeAt decodes the JSON value in text. line and column are where text starts in the input, so that errors can
// report positions relative to the whole input.
func (r *Reader) decodeAt(text []byte, line, column int64) (any, error) {
	v, err := value.FromJSON(text)
	switch {
	case err == nil && (r.NoTags || !mayHaveTags(text)):
		return v, nil
	case err == nil:
		if v, err = Untag(v); err != nil {
			return nil, fmt.Errorf("%w\nIf the input is plain JSON, in which #__ has no special meaning, add --no-tags", err)
		}
		return v, nil
	}
	if e, ok := errors.AsType[*value.SyntaxError](err); ok {
		if e.Line == 1 {
			e.Column += column - 1
		}
		e.Line += line - 1
	}
	return nil, err
}
