package prompt

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// buffer is the text of an Editor. It holds any bytes; only its display replaces tabs and control characters. (The text
// area of Bubbles alters pasted text, and searches PATH for clipboard programs whenever a process starts.)
type buffer struct {
	text string
	at   int // the byte offset of the cursor
	// killed is what ctrl+y inserts. killing is set while consecutive keys add to it.
	killed  string
	killing bool
}

func (b *buffer) set(text string, at int) { b.text, b.at = text, at }

func (b *buffer) insert(text string) { b.set(b.text[:b.at]+text+b.text[b.at:], b.at+len(text)) }

// remove deletes the text between the cursor and an offset, and returns it.
func (b *buffer) remove(to int) string {
	from, to := min(b.at, to), max(b.at, to)
	removed := b.text[from:to]
	b.set(b.text[:from]+b.text[to:], from)
	return removed
}

func (b *buffer) lineStart() int { return strings.LastIndexByte(b.text[:b.at], '\n') + 1 }

func (b *buffer) lineEnd() int {
	line, _, _ := strings.Cut(b.text[b.at:], "\n")
	return b.at + len(line)
}

// left and right return the offsets of the characters beside the cursor.
func (b *buffer) left() int {
	_, n := utf8.DecodeLastRuneInString(b.text[:b.at])
	return b.at - n
}

func (b *buffer) right() int {
	_, n := utf8.DecodeRuneInString(b.text[b.at:])
	return b.at + n
}

func inWord(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

func notInWord(r rune) bool { return !inWord(r) }

func (b *buffer) wordStart() int {
	return len(strings.TrimRightFunc(strings.TrimRightFunc(b.text[:b.at], notInWord), inWord))
}

func (b *buffer) wordEnd() int {
	return len(b.text) - len(strings.TrimLeftFunc(strings.TrimLeftFunc(b.text[b.at:], notInWord), inWord))
}

// edit applies a key as readline does, and reports whether it is one of these keys.
func (b *buffer) edit(key string) bool {
	continues := b.killing
	b.killing = false
	kill := func(to int) {
		if to != b.at && !continues {
			b.killed = ""
		}
		b.killing = true
		if to < b.at {
			b.killed = b.remove(to) + b.killed
		} else {
			b.killed += b.remove(to)
		}
	}
	switch strings.Replace(key, "shift+", "", 1) { // there is no selection
	case "left", "ctrl+b":
		b.at = b.left()
	case "right", "ctrl+f":
		b.at = b.right()
	case "alt+left", "ctrl+left", "alt+b":
		b.at = b.wordStart()
	case "alt+right", "ctrl+right", "alt+f":
		b.at = b.wordEnd()
	case "home", "ctrl+a":
		b.at = b.lineStart()
	case "end", "ctrl+e":
		b.at = b.lineEnd()
	case "ctrl+home", "alt+<", "pgup":
		b.at = 0
	case "ctrl+end", "alt+>", "pgdown":
		b.at = len(b.text)
	case "backspace", "ctrl+h":
		b.remove(b.left())
	case "delete", "ctrl+d":
		b.remove(b.right())
	case "ctrl+k":
		kill(max(b.lineEnd(), b.right())) // at the end of a line, the line break
	case "ctrl+u":
		kill(min(b.lineStart(), b.left()))
	case "ctrl+w":
		kill(strings.LastIndexAny(strings.TrimRightFunc(b.text[:b.at], unicode.IsSpace), " \t\n") + 1)
	case "alt+backspace", "ctrl+backspace":
		kill(b.wordStart())
	case "alt+d", "alt+delete", "ctrl+delete":
		kill(b.wordEnd())
	case "ctrl+y":
		b.insert(b.killed)
	case "ctrl+t":
		if b.at == b.lineEnd() {
			b.at = b.left()
		}
		moved := b.remove(b.left())
		b.at = b.right()
		b.insert(moved)
	case "alt+enter":
		b.insert("\n")
	default:
		return false
	}
	return true
}

// A row is a line, or the part of one that fits on the screen.
type row struct{ from, to int }

// window is the least number of bytes on each side of the cursor that rows covers. It bounds the cost of a frame.
const window = 16 << 10

// rows wraps the text around the cursor at spaces, in w cells, and returns the index of the cursor's row.
func (b *buffer) rows(w int) (rows []row, current int) {
	from, end := max(0, b.at/window-1)*window, min(len(b.text), (b.at/window+2)*window)
	afterSpace, cells := from, 0
	for at := from; at < end; {
		c, width := b.character(at)
		if cells+width >= w && at > from && c != "\n" { // the last cell is for the cursor
			if afterSpace > from {
				at = afterSpace
			}
			rows, from, cells = append(rows, row{from, at}), at, 0
			continue
		}
		at, cells = at+len(c), cells+width
		switch c {
		case "\n":
			rows, from, cells = append(rows, row{from, at - 1}), at, 0
		case " ":
			afterSpace = at
		}
	}
	rows = append(rows, row{from, max(from, end)})
	for current+1 < len(rows) && rows[current+1].from <= b.at {
		current++
	}
	return rows, current
}

// character returns the grapheme at an offset, and its width on the screen.
func (b *buffer) character(at int) (string, int) {
	c, _ := ansi.FirstGraphemeCluster(b.text[at:], ansi.GraphemeWidth)
	if c == "" || c[0] < ' ' {
		c = b.text[at : at+1]
	}
	return c, draw.Width(visible(c))
}

// visible replaces the characters that a terminal would hide or obey.
func visible(text string) string {
	return draw.Sanitize(strings.Map(func(r rune) rune {
		if r != '\n' && draw.Sanitize(string(r)) == "" {
			return unicode.ReplacementChar
		}
		return r
	}, text))
}

// moveRows moves the cursor up (by = -1) or down (by = 1), and reports whether there is such a row.
func (b *buffer) moveRows(by, w int) bool {
	rows, current := b.rows(w)
	if current+by < 0 || current+by >= len(rows) {
		return false
	}
	cells, to := draw.Width(visible(b.text[rows[current].from:b.at])), rows[current+by]
	for b.at = to.from; b.at < to.to; {
		c, width := b.character(b.at)
		next := b.at + len(c)
		if cells -= width; cells < 0 || next == to.to && next < len(b.text) && b.text[next] != '\n' {
			break
		}
		b.at = next
	}
	return true
}
