package markdown

import (
	"slices"
	"strconv"
	"strings"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// Search finds and highlights a phrase in rendered lines, and tracks the current match.
type Search struct {
	// Word is the phrase to find. Case is ignored.
	Word    string
	current int // the index of the current match
	// Matches holds the results of the last Find.
	Matches []Occurrence

	w int // the width that Matches was computed for
}

// Occurrence is one match of the search phrase. It has a span for each line that the match covers.
type Occurrence []span

// span is a range of screen columns on one line.
type span struct{ line, from, to int }

// Find looks for the search phrase in lines that were rendered at width w. It caches the matches until the width
// changes.
func (m *Search) Find(lines []string, w int) {
	if m.w == w || m.Word == "" {
		return
	}
	m.w, m.Matches = w, nil
	var flat strings.Builder
	texts, starts := make([]string, len(lines)), make([]int, len(lines))
	for i, l := range lines {
		l = ansi.Strip(l)
		texts[i], starts[i] = l, flat.Len()
		flat.WriteString(strings.TrimSpace(l) + " ")
	}
	text, word := strings.ToLower(flat.String()), strings.ToLower(m.Word)
	if len(text) != flat.Len() {
		// Lower-casing has changed the text's length in bytes, so the offsets of matches would be wrong. Fall back to a
		// case-sensitive search.
		text, word = flat.String(), m.Word
	}
	for at := 0; ; {
		i := strings.Index(text[at:], word)
		if i < 0 {
			break
		}
		m.Matches = append(m.Matches, matchSpans(texts, starts, at+i, at+i+len(word)))
		at += i + len(word)
	}
	m.current = max(0, min(m.current, len(m.Matches)-1))
}

// matchSpans splits a search match into one span per line. All positions passed to it are byte offsets in the joined
// text of the lines.
func matchSpans(lines []string, lineStarts []int, from, to int) Occurrence {
	var out Occurrence
	i, found := slices.BinarySearch(lineStarts, from)
	if !found {
		i--
	}
	for i+1 < len(lineStarts) && lineStarts[i+1] == from {
		i++ // skip empty lines
	}
	for ; i < len(lines) && lineStarts[i] < to; i++ {
		text := strings.TrimSpace(lines[i])
		lead := draw.Width(lines[i][:strings.Index(lines[i], text)])
		a, b := max(0, from-lineStarts[i]), min(len(text), to-lineStarts[i])
		if a < b {
			out = append(out, span{i, lead + draw.Width(text[:a]), lead + draw.Width(text[:b])})
		}
	}
	return out
}

// Line returns the line on which the current match begins, or -1 if there is none.
func (m *Search) Line() int {
	if m.current < len(m.Matches) && len(m.Matches[m.current]) > 0 {
		return m.Matches[m.current][0].line
	}
	return -1
}

// SelectFrom selects the first match on or after the given line. If there is none, the search wraps around to the top
// of the text.
func (m *Search) SelectFrom(line int) {
	m.current = 0
	for i, p := range m.Matches {
		if len(p) > 0 && p[0].line >= line {
			m.current = i
			return
		}
	}
}

// Move selects the next match if d is 1, or the previous one if d is -1, wrapping around at the ends.
func (m *Search) Move(d int) {
	if n := len(m.Matches); n > 0 {
		m.current = (m.current + d + n) % n
	}
}

// Highlight returns a copy of lines in which the matches in lines[top:end] are highlighted.
func (m *Search) Highlight(lines []string, top, end int) []string {
	out := slices.Clone(lines)
	for i, p := range m.Matches {
		style := draw.Matched
		if i == m.current {
			style = draw.Matched.Bold(true).Reverse(true)
		}
		for _, s := range slices.Backward(p) {
			if s.line >= top && s.line < end {
				out[s.line] = restyle(out[s.line], s.from, s.to, style)
			}
		}
	}
	return out
}

// restyle applies a style to a range of cells, and preserves the style of the rest of the line.
func restyle(l string, from, to int, s lipgloss.Style) string {
	return draw.Left(l, from) + "\x1b[m" + s.Render(ansi.Strip(draw.Cut(l, from, to))) + draw.DropLeft(l, to)
}

// Status returns the search's status line. It shows the number of the current match, and the available keyboard
// shortcuts.
func (m *Search) Status() string {
	if len(m.Matches) == 0 {
		return "No matches for “" + m.Word + "”. Press " + draw.Key.Render("tab") + " to search all lessons."
	}
	text := "“" + m.Word + "”: " + strconv.Itoa(m.current+1) + " of " + strconv.Itoa(len(m.Matches)) + ". Press "
	if len(m.Matches) > 1 {
		text += draw.Key.Render("n") + " for next, " + draw.Key.Render("N") + " for previous, "
	}
	return text + draw.Key.Render("esc") + " to clear."
}
