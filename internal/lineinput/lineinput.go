// Package lineinput reads the lines of a program's input, which may be a terminal, a pipe or a file.
//
// A program calls [Read] once, and shares the channel among its parts. A second reader would miss the lines that the
// first one has buffered. The package changes no settings of a terminal, so its echo and line editing keep working.
package lineinput

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"

	"github.com/charmbracelet/x/term"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Line is a line without its line end, or an error.
type Line struct {
	Text string
	// If Err wraps ErrTooLong, the line must not run, but its text can show where its input ends. Any other error is
	// the last element of the channel.
	Err error
}

// ErrTooLong means that a line is refused because of its length.
var ErrTooLong = errors.New("too long")

// maxExcess is the multiple of the limit at which the search for the end of a line is abandoned.
const maxExcess = 4

// linuxTerminalLine is the length to which Linux silently cuts a line that a terminal edits. See termios(3).
const linuxTerminalLine = 4095

// Read returns the lines of in, and closes the channel after the last one. It refuses lines of more than limit bytes.
//
// A line ends with LF or CRLF. If the first line ends with CR alone, any line may. A byte order mark is removed, and
// can select UTF-16.
//
// Reading stops when ctx is done, but only after a blocked read has returned. No portable method cancels such a read.
// The channel then stays open, so that an interruption is not mistaken for the end of the input.
func Read(ctx context.Context, in io.Reader, limit int) <-chan Line {
	s := &scanner{limit: limit}
	if f, ok := in.(*os.File); ok && term.IsTerminal(f.Fd()) {
		in, s.terminalCuts = terminalReader(f), runtime.GOOS == "linux"
	}
	lines := make(chan Line)
	go func() {
		s.in = bufio.NewReader(in)
		s.err = s.decode()
		for s.err == nil {
			line := s.next()
			atEnd := s.err != nil && line == Line{}
			if atEnd || !send(ctx, lines, line) {
				break
			}
		}
		if s.err != nil && s.err != io.EOF {
			send(ctx, lines, Line{Err: fmt.Errorf("cannot read the input: %w", s.err)})
		}
		if ctx.Err() == nil {
			close(lines)
		}
	}()
	return lines
}

func send(ctx context.Context, lines chan<- Line, line Line) bool {
	select {
	case lines <- line:
		return true
	case <-ctx.Done():
		return false
	}
}

// scanner divides input into lines. It returns a line without waiting for the byte after it.
type scanner struct {
	in           *bufio.Reader
	limit        int
	terminalCuts bool  // see linuxTerminalLine
	err          error // ends the input

	ended   int  // the number of lines so far
	afterCR bool // the previous byte was a CR that ended a line
	keepsCR bool // the first line ended with LF, so a CR within a line is text
}

// decode applies a byte order mark. It waits for more than one byte only if that byte can start a mark.
func (s *scanner) decode() error {
	first, err := s.in.Peek(1)
	if err == nil && first[0] >= "\ufeff"[0] {
		s.in = bufio.NewReader(transform.NewReader(s.in, unicode.BOMOverride(transform.Nop)))
	}
	return err
}

// next returns the next line. If it sets s.err, the result is an unterminated last line, or empty.
func (s *scanner) next() Line {
	var text []byte
	for {
		var b byte
		b, s.err = s.in.ReadByte()
		if s.err == io.EOF {
			s.ended++
			return s.whole(text)
		} else if s.err != nil {
			return Line{} // a part of a line could mean something else than the whole
		}
		completesCRLF := s.afterCR && b == '\n'
		s.afterCR = b == '\r' && !s.keepsCR && !s.precedesCRLF()
		switch {
		case completesCRLF:
			s.keepsCR = s.ended == 1
		case b == '\n' || s.afterCR:
			s.ended++
			s.keepsCR = s.keepsCR || s.ended == 1 && b == '\n'
			return s.whole(text)
		case len(text) > maxExcess*s.limit:
			s.err = fmt.Errorf("line %d has more than %d MB, and no end was found; %s", s.ended+1, s.limit>>20, advice)
			return Line{}
		default:
			text = append(text, b)
		}
	}
}

const advice = "import large data with append --file"

// precedesCRLF reports whether CRLF follows a CR, as in text whose line ends were converted twice. It does not wait.
func (s *scanner) precedesCRLF() bool {
	next, _ := s.in.Peek(min(2, s.in.Buffered()))
	return string(next) == "\r\n"
}

// whole returns the line for the text before a line end.
func (s *scanner) whole(text []byte) Line {
	if s.terminalCuts && len(text) == linuxTerminalLine {
		return Line{Err: fmt.Errorf("the line is %w: the terminal drops everything after 4,095 bytes; "+
			"break the line, or send the input through a pipe", ErrTooLong)}
	}
	line := Line{Text: strings.TrimRight(string(text), "\r")}
	if len(line.Text) > s.limit {
		line.Err = fmt.Errorf("line %d is %w: the input has more than %d MB; %s", s.ended, ErrTooLong, s.limit>>20, advice)
	}
	return line
}
