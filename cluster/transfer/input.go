package transfer

import (
	"bytes"
	"io"
	"slices"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
)

// input buffers the text that a Reader has not consumed yet, and tracks its position. A record stays in the buffer
// until it has been decoded, so that a failure can be explained.
type input struct {
	r io.Reader
	// err is the error that ended the input, which may be io.EOF.
	err    error
	buffer bytes.Buffer
	// line and column are the position of the buffer's first byte. Columns count characters.
	line, column int64
	afterCR      bool

	// given is the number of buffered bytes that Read has returned since the last call of consume.
	given int
	// checkSize, if set, stops Read with an error when the record is too large.
	checkSize func(length int) error
}

func newInput(r io.Reader) *input { return &input{r: r, line: 1, column: 1} }

func (in *input) text() []byte { return in.buffer.Bytes() }

// has reads until the buffer holds n bytes. It returns false if the input ends first.
func (in *input) has(n int) bool {
	for in.buffer.Len() < n && in.err == nil {
		in.buffer.Grow(bufferSize)
		free := in.buffer.AvailableBuffer()[:bufferSize]
		var read int
		read, in.err = in.r.Read(free)
		in.buffer.Write(free[:read])
	}
	return in.buffer.Len() >= n
}

// readErr returns the read error that ended the input, or nil for io.EOF.
func (in *input) readErr() error {
	if in.err == io.EOF {
		return nil
	}
	return in.err
}

// firstRead limits what Read returns at the start of a record, because the decoder discards what it does not need.
const firstRead = 512

// Read passes the text to a decoder without consuming it.
func (in *input) Read(b []byte) (int, error) {
	if in.checkSize != nil {
		if err := in.checkSize(in.given); err != nil {
			return 0, err
		}
	}
	if !in.has(in.given + 1) {
		return 0, in.err
	}
	n := copy(b[:min(len(b), firstRead+in.given)], in.text()[in.given:])
	in.given += n
	return n, nil
}

// consume removes n bytes from the buffer. A line ends with LF, CR or CRLF.
func (in *input) consume(n int) {
	text := in.buffer.Next(n)
	if in.given = 0; n == 0 {
		return
	}
	last := text[n-1]
	if in.afterCR && text[0] == '\n' {
		text = text[1:]
	}
	breaks := bytes.Count(text, []byte("\n"))
	if returns := bytes.Count(text, []byte("\r")); returns > 0 {
		breaks += returns - bytes.Count(text, []byte("\r\n"))
	}
	if breaks > 0 {
		text = text[bytes.LastIndexAny(text, newlines)+1:]
		in.line, in.column = in.line+int64(breaks), 1
	}
	in.column += int64(utf8.RuneCount(text))
	in.afterCR = last == '\r'
}

const newlines = "\r\n"

// skipSpace returns the next byte that is not white space. It also skips a byte order mark at the start of any line,
// because the input may be several concatenated files, each with its own mark.
func (in *input) skipSpace() (c byte, ok bool) {
	for in.has(1) {
		text := in.text()
		if n := slices.IndexFunc(text, isNotSpace); n < 0 {
			in.consume(len(text))
		} else if n > 0 {
			in.consume(n)
		} else if in.atByteOrderMark() {
			in.buffer.Next(len(byteOrderMark))
		} else {
			return in.text()[0], true
		}
	}
	return 0, false
}

func isNotSpace(c byte) bool { return c != ' ' && c != '\t' && c != '\r' && c != '\n' }

func (in *input) atByteOrderMark() bool {
	return in.column == 1 && in.text()[0] == byteOrderMark[0] && in.has(len(byteOrderMark)) &&
		bytes.HasPrefix(in.text(), []byte(byteOrderMark))
}

// throughLine returns the text up to the end of the line that contains the byte at an index. It reads at most
// bufferSize bytes beyond that index.
func (in *input) throughLine(index int) []byte {
	for from := index; from < index+bufferSize && in.has(from+1); from = in.buffer.Len() {
		if n := bytes.IndexAny(in.text()[from:], newlines); n >= 0 {
			return in.text()[:from+n]
		}
	}
	return in.text()
}

// skipLine consumes the rest of a line, without its line break.
func (in *input) skipLine() {
	for line := in.throughLine(0); len(line) > 0; line = in.throughLine(0) {
		in.consume(len(line))
	}
}

// separateLine returns the first line of a text if a JSON value seems to end with it, and another one to begin on the
// next line. Otherwise it returns nil.
func separateLine(text []byte) []byte {
	end := bytes.IndexAny(text, newlines)
	if end < 0 {
		return nil
	}
	line, rest := bytes.TrimRight(text[:end], valuejson.Space), bytes.TrimLeft(text[end:], valuejson.Space)
	if len(rest) == 0 || bytes.ContainsAny(line[len(line)-1:], "[{,:") || bytes.ContainsAny(rest[:1], "]},:") {
		return nil
	}
	return text[:end+1]
}
