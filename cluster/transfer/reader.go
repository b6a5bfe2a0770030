package transfer

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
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

// Reader reads records from JSON input, and holds one record in memory at a time.
type Reader struct {
	// Format is Lines or Array.
	Format Format
	// Form converts the JSON of a record to a value. The default is valuejson.Tagged.
	Form valuejson.Form
	// MaxValues limits the number of keys and values in a record, to bound memory use. 0 means no limit.
	MaxValues int
	// If TrustLines is set and the format is Lines, only the first record is checked against MaxValues. That is enough
	// to catch a huge JSON document that is mistakenly imported as one record.
	TrustLines bool
	// MaxMemory limits the estimated memory, in bytes, for decoding and sending one record. 0 means no limit.
	MaxMemory int64

	in      *input
	decoder valuejson.Decoder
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
		probe := newInput(io.TeeReader(io.LimitReader(in, lookAhead), &head))
		if format, err = detectFormat(probe); err != nil {
			return nil, err
		}
		if err := probe.readErr(); err != nil {
			in = failingReader{err}
		}
		in = io.MultiReader(&head, in)
	}
	r := &Reader{
		Format: format, Form: valuejson.Tagged, MaxValues: DefaultMaxValues, in: newInput(in), filters: filters, skip: skip,
	}
	r.in.checkSize = r.checkSize
	return r, nil
}

type failingReader struct{ err error }

func (r failingReader) Read([]byte) (int, error) { return 0, r.err }

// lookAhead is the maximum number of bytes that are read to detect the input's format.
const lookAhead = 1 << 20

// detectFormat determines whether the input is one JSON array of records or has one record per line. A leading "[" does
// not settle this, because a record can itself be a list.
func detectFormat(in *input) (Format, error) {
	if c, ok := in.skipSpace(); !ok || c != '[' {
		return Lines, nil
	}
	// Check for a CSV header such as "[id],name", whose first column only looks like an array.
	if firstField.Match(in.throughLine(0)) {
		return Lines, nil
	}
	length, err := new(valuejson.Decoder).Skip(in)
	if errors.Is(err, valuejson.ErrSyntax) { // the Reader reports the mistake, in the unit that is chosen here
		if in.has(lookAhead); separateLine(in.text()) != nil {
			return Lines, nil
		}
	}
	if err != nil {
		return Array, nil
	}
	isOneLine := !bytes.ContainsAny(in.text()[:length], newlines)
	in.consume(length)
	switch next, more := in.skipSpace(); {
	case !more:
		return Array, nil
	case isOneLine && (next == '[' || next == '{'):
		return Lines, nil
	}
	return "", fmt.Errorf("the input starts with an array, but continues at line %d, column %d: remove what follows "+
		"the array, or use --format lines to append the array as one record", in.line, in.column)
}

// Next returns the next record. ok is false at the end of the input. Once Next has returned a record whose Err is set,
// ok is false for all later calls.
func (r *Reader) Next() (record Record, ok bool) {
	if r.done {
		return Record{}, false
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
	in := r.in
	for _, ok = in.skipSpace(); ok && r.skip.Has(in.line); _, ok = in.skipSpace() {
		in.skipLine()
		record.afterSkip = true
	}
	record.At = Range{in.line, in.line}
	if !ok {
		return Record{At: record.At, Err: in.readErr()}, in.readErr() != nil
	}
	v, length, err := r.decode()
	if err == nil {
		line := in.throughLine(length)
		err, record.Size = r.explain(valuejson.CheckEnd(line, length)), len(line)
		if len(line) == len(in.text()) { // the line has no end, so it may have been cut off
			err = cmp.Or(in.readErr(), err)
		}
	}
	isTooLarge := errors.Is(err, ErrTooLarge) || errors.Is(err, ErrTooManyValues)
	if err != nil && !isTooLarge && !r.started && !record.afterSkip {
		err = cmp.Or(r.tableError(in.throughLine(0)), err)
	}
	if record.Err = err; err == nil {
		in.consume(record.Size)
		record.Value, record.At.To = v, in.line
	}
	return record, true
}

func (r *Reader) nextElement() (record Record, ok bool) {
	for {
		record.At = Range{r.element + 1, r.element + 1}
		if more, err := r.readSeparator(); !more || err != nil {
			record.Err = err
			return record, err != nil
		}
		if r.element++; !r.skip.Has(r.element) {
			break
		}
		length, err := r.decoder.Skip(r.in)
		if errors.Is(err, valuejson.ErrSyntax) {
			err = fmt.Errorf("%w\nTo skip an element that is not JSON, replace it with null", r.explain(err))
		}
		if record.afterSkip, record.Err = true, err; err != nil {
			return record, true
		}
		r.in.consume(length)
	}
	if record.Value, record.Size, record.Err = r.decode(); record.Err != nil {
		return record, true
	}
	// Require a comma or a closing bracket after the element. Otherwise, if the input "[1, 234]" were cut off to
	// "[1, 23", the number 23 would be accepted.
	r.in.consume(record.Size)
	if c, ok := r.in.skipSpace(); !ok || c != ',' && c != ']' {
		record.Value, record.Err = nil, r.syntaxError("a comma or ] after the element")
	}
	return record, true
}

// readSeparator consumes the "[" or "," before the next element, or the closing "]". It reports whether an element
// follows.
func (r *Reader) readSeparator() (more bool, err error) {
	in := r.in
	c, ok := in.skipSpace()
	switch first := r.element == 0; {
	case first && (!ok || c != '['):
		return false, r.syntaxError("an array")
	case !first && (!ok || c != ',' && c != ']'):
		return false, r.syntaxError("a comma or ]")
	case c != ']':
		in.consume(1)
		if c, ok = in.skipSpace(); !ok || c == ']' && !first {
			return false, r.syntaxError("an element")
		}
	}
	if c != ']' {
		return true, nil
	}
	in.consume(1)
	if _, ok := in.skipSpace(); ok {
		return false, r.syntaxError("the end of the input after the array")
	}
	return false, in.readErr()
}

func (r *Reader) syntaxError(expected string) error {
	in, found := r.in, "the input ends"
	if in.has(1) {
		c, _ := utf8.DecodeRune(in.text())
		found = fmt.Sprintf("found %q", c)
	} else if err := in.readErr(); err != nil {
		return err
	}
	return fmt.Errorf("expected %s at line %d, column %d, but %s", expected, in.line, in.column, found)
}

// decode reads the value at the start of the input without consuming it, and returns the length of its JSON.
func (r *Reader) decode() (v any, length int, err error) {
	v, length, err = r.decoder.Decode(r.in, r.Form)
	if tooLarge := r.checkSize(length); tooLarge != nil {
		return nil, 0, tooLarge
	}
	if err == nil {
		return v, length, nil
	}
	// A mistake in the syntax can be the cause of any other error, so look for one in the rest of the value.
	r.in.given = 0
	if _, skipErr := r.decoder.Skip(r.in); errors.Is(skipErr, valuejson.ErrSyntax) {
		err = skipErr
	}
	return nil, 0, r.explain(err)
}

// explain completes an error about the value at the start of the input, with advice or with its position in the whole
// input. It returns nil for nil.
func (r *Reader) explain(err error) error {
	in := r.in
	switch _, isTag := errors.AsType[valuejson.TagError](err); {
	case isTag:
		return fmt.Errorf("%w\nIf the input is plain JSON, in which #__ has no special meaning, add --no-tags", err)
	case errors.Is(err, valuejson.ErrSyntax):
		in.throughLine(max(in.given-1, 0)) // advice can depend on the characters after the mistake
		text := in.text()
		// If a line lacks its closing bracket, the mistake is there, and not at the start of the next record.
		if line := separateLine(text); line != nil {
			text = line
		}
		err = cmp.Or(valuejson.Check(text), err)
	case r.Format == Array && errors.As(err, new(*value.ConvertError)):
		return fmt.Errorf("%w\nThe element starts at line %d, column %d", err, in.line, in.column)
	}
	if e, ok := errors.AsType[*value.SyntaxError](err); ok {
		if e.Line == 1 {
			e.Column += in.column - 1
		}
		e.Line += in.line - 1
	}
	return err
}
