package tui

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// markdown renders texts; paragraphs, headings, tables and what is inside of them are prose.
// Two things are taken out before: what is between fences, where pictures keep their lines as they are, also where
// those are wider than the screen, and code breaks between its words; and lists are indented as a whole.
type markdown struct {
	// marks says that code in text keeps its backticks, because there is no colour to tell it.
	marks bool
	// wide says that lines may be longer than prose should be, for tables.
	wide bool
	// asWritten leaves lines of code as they are, also where they are wider than the text.
	asWritten bool

	cache map[rendered][]string
}

type rendered struct {
	text  string
	width int
}

// Render returns the lines of a text, for w cells.
func (m *markdown) Render(text string, w int) []string {
	key := rendered{text, max(10, w)}
	if !m.wide {
		key.width = max(10, min(w, draw.ProseWidth))
	}
	lines, ok := m.cache[key]
	if !ok {
		lines = trimBlank(m.lines(text, key.width))
		if m.cache == nil {
			m.cache = map[rendered][]string{}
		}
		m.cache[key] = lines
	}
	return lines
}

// setMarks says whether there are colours to tell code from text.
func (m *markdown) setMarks(on bool) {
	if m.marks != on {
		*m = markdown{marks: on, wide: m.wide, asWritten: m.asWritten}
	}
}

// untitled is a text without its title, for where that is at the head of the screen.
func untitled(text string) string {
	if first, rest, _ := strings.Cut(text, "\n"); strings.HasPrefix(first, "# ") {
		return strings.TrimSpace(rest)
	}
	return text
}

func (m *markdown) lines(text string, w int) []string {
	var out []string
	for _, p := range takeApart(text) {
		switch {
		case p.fenced:
			if !m.asWritten {
				p.text = draw.WrapCode(p.text, w-2, p.lang == "go")
			}
			out = append(out, fenced(p)...)
		case p.marker != "":
			item := trimBlank(m.lines(p.text, max(10, w-len(p.marker)-1)))
			out = append(out, draw.Indent(item, p.marker+" ")...)
			if p.tight {
				continue
			}
		default:
			out = append(out, m.paragraphs(p.text, w)...)
		}
		out = append(out, "")
	}
	return out
}

func (m *markdown) paragraphs(text string, w int) []string {
	lines := trimBlank((&prose{src: []byte(text), marks: m.marks}).Render(w))
	for i, l := range lines {
		lines[i] = draw.TrimRight(l)
	}
	return lines
}

func fenced(p part) []string {
	var lines []string
	if p.lang == "go" {
		lines = draw.HighlightGo(p.text)
	} else {
		lines = strings.Split(draw.BoxDrawing.ReplaceAllStringFunc(draw.Sanitize(p.text), func(s string) string {
			return draw.Muted.Render(s)
		}), "\n")
	}
	for i, l := range lines {
		lines[i] = "  " + l
	}
	return lines
}

func trimBlank(lines []string) []string {
	for len(lines) > 0 && draw.IsBlank(lines[0]) {
		lines = lines[1:]
	}
	for len(lines) > 0 && draw.IsBlank(lines[len(lines)-1]) {
		lines = lines[:len(lines)-1]
	}
	return lines
}

// headingStyle is what a heading begins with when it is rendered.
const headingStyle = "\x1b[1m"
