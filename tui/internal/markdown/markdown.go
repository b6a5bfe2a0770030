package markdown

import (
	"strings"

	"github.com/yuin/goldmark/ast"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// Renderer renders Markdown as styled lines and caches the results. The zero value is ready to use. A Renderer is not
// safe for concurrent use.
type Renderer struct {
	// Backticks keeps the backticks around inline code, for terminals without colour. After the first Render, change it
	// only with SetBackticks.
	Backticks bool
	// Asterisks keeps the asterisks around italic text, for output without any styles.
	Asterisks bool
	// Wide allows lines longer than draw.ProseWidth, for tables.
	Wide bool
	// OmitWide replaces a diagram that does not fit with a note, for a view that cannot scroll sideways.
	OmitWide bool
	// asWritten leaves lines of code as they are, also where they are wider than the text.
	asWritten bool

	cache map[rendered][]string
}

// rendered identifies a text, or else a fragment, at a width.
type rendered struct {
	text               string
	first              ast.Node
	blocks, end, width int
}

// minWidth is the width below which text is not narrowed further, however deeply it is nested.
const minWidth = 10

// Render returns the lines of a document for a width of w cells. The caller must not modify the result.
func (m *Renderer) Render(text string, w int) []string {
	return m.cached(rendered{text: text}, w, func() lessons.Fragment { return lessons.Parse(text) })
}

// Fragment is like Render, for blocks that have been parsed.
func (m *Renderer) Fragment(f lessons.Fragment, w int) []string {
	if len(f.Blocks) == 0 {
		return nil
	}
	key := rendered{first: f.Blocks[0], blocks: len(f.Blocks), end: f.End}
	return m.cached(key, w, func() lessons.Fragment { return f })
}

// Fragments renders several fragments with their labels.
func (m *Renderer) Fragments(fragments []lessons.Fragment, w int) (lines []string) {
	for _, f := range fragments {
		own := m.Fragment(f, w-len(f.Label))
		if len(own) == 0 && f.Label == "" {
			continue
		}
		if len(own) == 0 {
			own = []string{""}
		}
		lines = append(lines, draw.Indent(own, f.Label)...)
		if !f.Tight {
			lines = append(lines, "")
		}
	}
	return trimBlank(lines)
}

func (m *Renderer) cached(key rendered, w int, parse func() lessons.Fragment) []string {
	if !m.Wide {
		w = min(w, draw.ProseWidth)
	}
	key.width = w
	lines, ok := m.cache[key]
	if !ok {
		f := parse()
		lines = trimBlank((&prose{Renderer: m, doc: f}).blocks(f, w, false))
		if m.cache == nil {
			m.cache = map[rendered][]string{}
		}
		m.cache[key] = lines
	}
	return lines
}

// SetBackticks sets Backticks, and clears the cache if the value changes.
func (m *Renderer) SetBackticks(on bool) {
	if m.Backticks != on {
		m.Backticks, m.cache = on, nil
	}
}

// StripTitle removes the first line of a text if it is a top-level heading.
func StripTitle(text string) string {
	if first, rest, _ := strings.Cut(text, "\n"); strings.HasPrefix(first, "# ") {
		return strings.TrimSpace(rest)
	}
	return text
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
