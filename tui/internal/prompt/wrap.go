package prompt

import (
	"bytes"
	"cmp"
	"sort"
	"strings"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// A row is a line, or the part of one that fits on the screen.
type row struct {
	from, to int
	line     int    // counting from 0
	shown    string // see visible
}

// layout caches the rows of a buffer, starting at the offset origin, so that a key wraps only the text near it.
type layout struct {
	origin, width int
	rows          []row
}

// find returns the index of the row that contains an offset, or -1 if it precedes the rows.
func (l *layout) find(at int) int {
	return sort.Search(len(l.rows), func(i int) bool { return l.rows[i].from > at }) - 1
}

// invalidate drops the rows that an edit at an offset can change. The edit can alter the last character of the previous
// row, whose first word may then fit in the row before that.
func (l *layout) invalidate(at int) { l.rows = l.rows[:max(0, l.find(at)-2)] }

// window is the least number of bytes on each side of the cursor that rows can cover. It bounds the cost of a frame.
const window = 16 << 10

// rows wraps the text around the cursor at spaces, in w cells, and returns the index of the cursor's row. It stops once
// the given number of rows follow that row.
func (b *buffer) rows(w, following int) (rows []row, current int) {
	l := &b.layout
	origin, end := max(0, b.at/window-1)*window, min(b.len(), b.at+window)
	if l.origin != origin || l.width != w || len(l.rows) == 0 {
		*l = layout{origin, w, []row{b.wrap(origin, bytes.Count(b.before()[:origin], []byte("\n")), w)}}
	}
	for {
		last, current := l.rows[len(l.rows)-1], l.find(b.at)
		switch {
		case last.to >= end || len(l.rows)-current > following:
			return l.rows, current
		case b.byteAt(last.to) == '\n':
			l.rows = append(l.rows, b.wrap(last.to+1, last.line+1, w))
		default:
			l.rows = append(l.rows, b.wrap(last.to, last.line, w))
		}
	}
}

// maxCellBytes bounds the size of a row whose characters have many marks or no width.
const maxCellBytes = 32

// wrap returns the row that starts at an offset.
func (b *buffer) wrap(from, line, w int) row {
	b.scratch = b.appendText(b.scratch[:0], from, min(b.len(), from+w*maxCellBytes))
	text, n, afterSpace := b.scratch, 0, 0
	for cells := 0; n < len(text) && text[n] != '\n'; {
		size, width := measure(text[n:])
		cells += width
		if cells >= w && n > 0 { // the last cell is for the cursor
			n = cmp.Or(afterSpace, n)
			break
		}
		if text[n] == ' ' {
			afterSpace = n + size
		}
		n += size
	}
	return row{from, from + n, line, visible(string(text[:n]))}
}

// measure returns the size of the first character of text, and its width on the screen.
func measure(text []byte) (size, width int) {
	if isPlain(rune(text[0])) && (len(text) == 1 || text[1] < utf8.RuneSelf) {
		return 1, 1
	}
	size = draw.FirstCharacter(text)
	return size, draw.Width(visible(string(text[:size])))
}

func isPlain(r rune) bool { return ' ' <= r && r <= '~' }

// visible replaces the characters that a terminal would hide or obey.
func visible(text string) string {
	return strings.ReplaceAll(brief.Reveal(text, draw.Muted.Render), "\t", indentation)
}

// column returns the number of cells before the cursor in its row.
func (b *buffer) column(r row) int { return draw.Width(visible(string(b.before()[r.from:]))) }

// moveRows moves the cursor up (by = -1) or down (by = 1), and reports whether there is such a row.
func (b *buffer) moveRows(by, w int) bool {
	rows, current := b.rows(w, 1)
	if current+by < 0 || current+by >= len(rows) {
		return false
	}
	cells, to := b.column(rows[current]), rows[current+by]
	continues := to.to < b.len() && b.byteAt(to.to) != '\n'
	for b.move(to.from); b.at < to.to; {
		size, width := measure(b.after())
		cells -= width
		if cells < 0 || continues && b.at+size == to.to {
			break
		}
		b.move(b.at + size)
	}
	return true
}
