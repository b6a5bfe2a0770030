package clojure

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// maxWidth is the maximum line length of the printed Clojure. A line of this length fits in 80 columns together with
// the margins of a UI pane.
const maxWidth = 71

// layout says how a form is broken into lines.
type layout uint8

const (
	flowing layout = iota // on one line if it fits, and otherwise wrapped; children may share a line
	stacked               // on one line if it fits, and otherwise one child per line
	broken                // always one child per line
)

// form is a node of Clojure syntax: an atom, a bracketed collection or a group. A group has no brackets, and only keeps
// its children together in the layout.
type form struct {
	text        string // the text, if the form is an atom
	open, close string
	kids        []*form
	layout      layout
	head        int // the number of children on the first line, if layout is "stacked" or "broken"
	// blankBefore requests a blank line before the form. It is ignored for the first form in a body.
	blankBefore bool
	at          string // the position of the form's Go source code, or ""
	notes       []note
	flatCache   string // the cached result of form.flat
}

func atom(text string) *form { return &form{text: text} }

func list(kids ...*form) *form   { return &form{open: "(", close: ")", kids: slices.Clip(kids)} }
func vector(kids ...*form) *form { return &form{open: "[", close: "]", kids: slices.Clip(kids)} }
func group(kids ...*form) *form  { return &form{kids: slices.Clip(kids)} }

// hashMap returns a Clojure map literal. Each entry must be a group(key, value).
func hashMap(entries ...*form) *form {
	return &form{open: "{", close: "}", kids: distinct(entries, func(e *form) *form { return e.kids[0] }), layout: stacked,
		head: 1}
}

func hashSet(elems ...*form) *form {
	return &form{open: "#{", close: "}", kids: distinct(elems, func(e *form) *form { return e })}
}

// distinct drops forms whose key has occurred before, because Clojure's reader rejects duplicate keys.
func distinct(forms []*form, key func(*form) *form) (out []*form) {
	seen := map[string]bool{}
	for _, f := range forms {
		if k := key(f).flat(); !seen[k] {
			seen[k] = true
			out = append(out, f)
		}
	}
	return out
}

// block returns a Clojure list in block layout: the head forms on the first line, and the body forms indented below.
func block(head []*form, body ...*form) *form {
	f := list(head...).add(body...)
	f.layout, f.head = broken, len(head)
	return f
}

func forms(fs ...*form) []*form { return fs }

func (f *form) add(kids ...*form) *form {
	f.kids = append(f.kids, kids...)
	return f
}

func (f *form) isAtom() bool { return f.text != "" }

// isBracketFree reports whether a form contains no brackets. Such a form can share a line with its neighbours.
func (f *form) isBracketFree() bool { return f.open == "" && !strings.ContainsAny(f.flat(), "([{") }

// flat returns the form on one line.
func (f *form) flat() string {
	if f.isAtom() {
		return f.text
	}
	if f.flatCache == "" {
		f.flatCache = f.open + lists.Join(f.kids, " ", (*form).flat) + f.close
	}
	return f.flatCache
}

func (f *form) mustBreak() bool {
	if f.layout == broken && len(f.kids) > f.head {
		return true
	}
	for _, k := range f.kids {
		if k.mustBreak() {
			return true
		}
	}
	return false
}

// printer formats Clojure expressions (forms) as lines of text.
type printer struct {
	lines  []Line
	text   strings.Builder // the current line
	at     string
	column int
	notes  []note        // of the current line
	noted  map[note]bool // the notes that have been printed
	// repeatsNotes prints every note on each line that it applies to.
	repeatsNotes bool
}

func (p *printer) write(s string) {
	p.text.WriteString(s)
	p.column += utf8.RuneCountInString(s)
}

func (p *printer) newLine(indent int) {
	line := Line{Text: strings.TrimRight(p.text.String(), " "), At: p.at}
	for i, n := range p.notes {
		isStale := n.once && p.noted[n] && !p.repeatsNotes
		switch {
		case isStale || slices.Contains(p.notes[:i], n):
			continue
		case n.kind == todo:
			line.todos = append(line.todos, n.text)
			continue
		case n.kind == warning:
			line.warnings = append(line.warnings, n.text)
		}
		p.noted[n] = true
		p.lines = append(p.lines, wrappedComment(n.text, p.text.Len()-len(strings.TrimLeft(p.text.String(), " ")))...)
	}
	p.notes = nil
	p.lines = append(p.lines, line)
	p.text.Reset()
	p.at, p.column = "", 0
	p.write(strings.Repeat(" ", indent))
}

// fits reports whether f fits on one line, starting at column. closers is the number of closing brackets after f.
func fits(f *form, column, closers int) bool {
	return f.isAtom() || column+utf8.RuneCountInString(f.flat())+closers <= maxWidth && !f.mustBreak()
}

// print prints f. closers is the number of closing brackets that will follow f on its last line.
func (p *printer) print(f *form, closers int) {
	if p.at == "" {
		p.at = f.at
	}
	if fits(f, p.column, closers) {
		p.notes = append(p.notes, f.allNotes()...)
		p.write(f.flat())
		return
	}
	p.notes = append(p.notes, f.notes...)
	head, indent := p.planLayout(f)
	p.write(f.open)
	for i, k := range f.kids {
		after := 0
		if i == len(f.kids)-1 {
			after = closers + len(f.close)
		}
		switch {
		case i == 0:
		case i < head || f.layout == flowing && p.sharesLine(f.kids[i-1], k, after):
			p.write(" ")
		default:
			if k.blankBefore && i > head {
				p.newLine(0)
			}
			p.newLine(indent)
		}
		p.print(k, after)
	}
	p.write(f.close)
}

func (p *printer) sharesLine(before, f *form, closers int) bool {
	return before.isBracketFree() && f.open == "" &&
		p.column+1+utf8.RuneCountInString(f.flat())+closers <= maxWidth && !f.mustBreak()
}

// maxAlignedName is the length of the longest function name after which arguments are aligned in a column. A longer
// name would push the column too far right.
const maxAlignedName = 10

// planLayout decides how to break f across lines. It returns how many elements stay on the first line, and how far to
// indent the following lines.
func (p *printer) planLayout(f *form) (head, indent int) {
	switch {
	case f.open == "" && p.column < maxWidth/3:
		return len(f.kids), p.column
	case f.close != ")":
		return max(f.head, 1), p.column + len(f.open)
	case f.layout != flowing:
		return f.head, p.column + 2
	}
	if len(f.kids) > 1 && len(f.kids[0].flat()) <= maxAlignedName {
		if aligned := p.column + len(f.kids[0].flat()) + 2; fits(f.kids[1], aligned, 0) {
			return 2, aligned
		}
	}
	if len(f.kids) > 2 && len(f.kids[1].flat()) <= maxAlignedName && !f.kids[1].mustBreak() {
		return 2, p.column + 2
	}
	return 1, p.column + 2
}
