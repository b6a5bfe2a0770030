package prompt

import (
	"bytes"
	"slices"
	"strings"
	"unicode"

	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// buffer is the text of an Editor or a Field. It holds any bytes; only its display replaces tabs and control
// characters. (The text area of Bubbles alters pasted text, and searches PATH for clipboard programs whenever a process
// starts.)
type buffer struct {
	// data is a gap buffer: the text, with gap unused bytes at the cursor, whose byte offset is at.
	data    []byte
	at, gap int
	// killed is what ctrl+y inserts. killing is set while consecutive keys add to it.
	killed  string
	killing bool
	// oneLine is set if a newline is an ordinary character.
	oneLine bool

	layout  layout
	scratch []byte // reused by wrap
	// scanner has seen the lines before the offset scanned.
	scanner syntax.Scanner
	scanned int
}

// before and after return the text on each side of the cursor. It is valid until the next edit or move.
func (b *buffer) before() []byte { return b.data[:b.at] }

func (b *buffer) after() []byte { return b.data[b.at+b.gap:] }

func (b *buffer) len() int { return len(b.data) - b.gap }

func (b *buffer) text() string { return string(b.before()) + string(b.after()) }

func (b *buffer) byteAt(at int) byte {
	if at >= b.at {
		at += b.gap
	}
	return b.data[at]
}

// appendText appends the text between two offsets to dst.
func (b *buffer) appendText(dst []byte, from, to int) []byte {
	dst = append(dst, b.before()[min(from, b.at):min(to, b.at)]...)
	return append(dst, b.after()[max(0, from-b.at):max(0, to-b.at)]...)
}

func (b *buffer) set(text string, at int) {
	b.data, b.at, b.gap, b.layout = []byte(text), at, 0, layout{}
	b.rewind(0)
}

// invalidate forgets what was derived from the text at an offset or after it.
func (b *buffer) invalidate(from int) {
	b.layout.invalidate(from)
	b.rewind(from)
}

// rewind restarts the scanner if it has passed an offset.
func (b *buffer) rewind(to int) {
	if b.scanned > to {
		b.scanner, b.scanned = syntax.Scanner{}, 0
	}
}

// scan returns the state of the grammar after the text up to an offset. It scans an unchanged line only once.
func (b *buffer) scan(to int) *syntax.Scanner {
	b.rewind(to)
	lines := strings.Split(string(b.appendText(nil, b.scanned, to)), "\n")
	for _, line := range lines[:len(lines)-1] {
		b.scanner.Add(line)
		b.scanned += len(line) + 1
	}
	s := b.scanner
	s.Add(lines[len(lines)-1])
	return &s
}

// startsInRawString reports whether the cursor's line continues a raw string.
func (b *buffer) startsInRawString() bool { return b.scan(b.lineStart()).InRawString() }

func (b *buffer) move(to int) {
	if to < b.at {
		copy(b.data[to+b.gap:], b.data[to:b.at])
	} else {
		copy(b.data[b.at:to], b.after())
	}
	b.at = to
}

func (b *buffer) insert(text string) {
	if len(text) > b.gap {
		gap := b.len() + len(text)
		b.data, b.gap = slices.Concat(b.before(), make([]byte, gap), b.after()), gap
	}
	b.invalidate(b.at)
	copy(b.data[b.at:], text)
	b.at, b.gap = b.at+len(text), b.gap-len(text)
}

// remove deletes the text between the cursor and an offset, and returns it.
func (b *buffer) remove(to int) string {
	from, to := min(b.at, to), max(b.at, to)
	removed := b.appendText(nil, from, to)
	b.invalidate(from)
	b.at, b.gap = from, b.gap+len(removed)
	return string(removed)
}

func (b *buffer) lineStart() int {
	if b.oneLine {
		return 0
	}
	return bytes.LastIndexByte(b.before(), '\n') + 1
}

func (b *buffer) lineEnd() int {
	if b.oneLine {
		return b.len()
	}
	line, _, _ := bytes.Cut(b.after(), []byte("\n"))
	return b.at + len(line)
}

// inIndentation reports whether only spaces and tabs precede the cursor in its line.
func (b *buffer) inIndentation() bool {
	text := bytes.TrimRight(b.before(), " \t")
	return len(text) == 0 || text[len(text)-1] == '\n'
}

// left and right return the offsets of the characters beside the cursor.
func (b *buffer) left() int { return b.at - draw.LastCharacter(b.before()) }

func (b *buffer) right() int { return b.at + draw.FirstCharacter(b.after()) }

func startsNoWord(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }

func inWord(r rune) bool {
	return !startsNoWord(r) || unicode.In(r, unicode.Mark, unicode.Join_Control)
}

func (b *buffer) wordStart() int {
	text := bytes.TrimRightFunc(b.before(), startsNoWord)
	word := text[len(bytes.TrimRightFunc(text, inWord)):]
	return len(text) - len(bytes.TrimLeftFunc(word, startsNoWord)) // leading marks belong to the previous character
}

func (b *buffer) wordEnd() int {
	return b.len() - len(bytes.TrimLeftFunc(bytes.TrimLeftFunc(b.after(), startsNoWord), inWord))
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
		b.move(b.left())
	case "right", "ctrl+f":
		b.move(b.right())
	case "alt+left", "ctrl+left", "alt+b":
		b.move(b.wordStart())
	case "alt+right", "ctrl+right", "alt+f":
		b.move(b.wordEnd())
	case "home", "ctrl+a":
		b.move(b.lineStart())
	case "end", "ctrl+e":
		b.move(b.lineEnd())
	case "ctrl+home", "alt+<", "pgup":
		b.move(0)
	case "ctrl+end", "alt+>", "pgdown":
		b.move(b.len())
	case "backspace", "ctrl+h":
		b.remove(b.at - draw.Backspace(b.before()))
	case "delete", "ctrl+d":
		b.remove(b.right())
	case "ctrl+k":
		kill(max(b.lineEnd(), b.right())) // at the end of a line, the line break
	case "ctrl+u":
		kill(min(b.lineStart(), b.left()))
	case "ctrl+w":
		kill(bytes.LastIndexAny(bytes.TrimRightFunc(b.before(), unicode.IsSpace), " \t\n") + 1)
	case "alt+backspace", "ctrl+backspace":
		kill(b.wordStart())
	case "alt+d", "alt+delete", "ctrl+delete":
		kill(b.wordEnd())
	case "ctrl+y":
		b.insert(b.killed)
	case "ctrl+t":
		if b.at == b.lineEnd() {
			b.move(b.left())
		}
		moved := b.remove(b.left())
		b.move(b.right())
		b.insert(moved)
	case "alt+enter":
		if !b.oneLine {
			b.insert("\n")
		}
	default:
		return false
	}
	return true
}
