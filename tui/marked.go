package tui

import (
	"slices"
	"strconv"
	"strings"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// markedWords is a word that is looked for in a text, with its places there.
type markedWords struct {
	word string
	at   int // which place one is at
	all  []markedPlace

	w int // that the places are for
}

// markedPlace is where the word is: on one line, or on several where it breaks.
type markedPlace []stretch

// stretch is a part of a line, in cells.
type stretch struct{ line, from, to int }

// find finds the word in lines, also where it goes on in the next one.
func (m *markedWords) find(lines []string, w int) {
	if m.w == w || m.word == "" {
		return
	}
	m.w, m.all = w, nil
	var flat strings.Builder
	texts, starts := make([]string, len(lines)), make([]int, len(lines))
	for i, l := range lines {
		l = ansi.Strip(l)
		texts[i], starts[i] = l, flat.Len()
		flat.WriteString(strings.TrimSpace(l) + " ")
	}
	text, word := strings.ToLower(flat.String()), strings.ToLower(m.word)
	if len(text) != flat.Len() {
		text, word = flat.String(), m.word // small letters of some languages are longer
	}
	for at := 0; ; {
		i := strings.Index(text[at:], word)
		if i < 0 {
			break
		}
		m.all = append(m.all, placesOf(texts, starts, at+i, at+i+len(word)))
		at += i + len(word)
	}
	m.at = max(0, min(m.at, len(m.all)-1))
}

// placesOf finds what was between two bytes when all texts were one; starts is where each began.
func placesOf(texts []string, starts []int, from, to int) markedPlace {
	var out markedPlace
	i, found := slices.BinarySearch(starts, from)
	if !found {
		i--
	}
	for i+1 < len(starts) && starts[i+1] == from {
		i++ // behind empty lines
	}
	for ; i < len(texts) && starts[i] < to; i++ {
		text := strings.TrimSpace(texts[i])
		lead := draw.Width(texts[i][:strings.Index(texts[i], text)])
		a, b := max(0, from-starts[i]), min(len(text), to-starts[i])
		if a < b {
			out = append(out, stretch{i, lead + draw.Width(text[:a]), lead + draw.Width(text[:b])})
		}
	}
	return out
}

// line is the line of the place that one is at, -1 without any.
func (m *markedWords) line() int {
	if m.at < len(m.all) && len(m.all[m.at]) > 0 {
		return m.all[m.at][0].line
	}
	return -1
}

// from goes to the first place on a line or behind it.
func (m *markedWords) from(line int) {
	m.at = 0
	for i, p := range m.all {
		if len(p) > 0 && p[0].line >= line {
			m.at = i
			return
		}
	}
}

// by goes d places on, and from the last to the first.
func (m *markedWords) by(d int) {
	if n := len(m.all); n > 0 {
		m.at = (m.at + d + n) % n
	}
}

// mark marks the places on the lines from top to end.
func (m *markedWords) mark(lines []string, top, end int) []string {
	out := slices.Clone(lines)
	for i, p := range m.all {
		style := draw.Matched
		if i == m.at {
			style = draw.Matched.Bold(true).Reverse(true)
		}
		for _, s := range slices.Backward(p) {
			if s.line >= top && s.line < end {
				out[s.line] = restyled(out[s.line], s.from, s.to, style)
			}
		}
	}
	return out
}

// restyled gives some cells of a line a style of their own. What follows keeps its own.
func restyled(l string, from, to int, s lipgloss.Style) string {
	return ansi.Truncate(l, from, "") + "\x1b[m" + s.Render(ansi.Strip(ansi.Cut(l, from, to))) + draw.DropLeft(l, to)
}

// say tells which place this is.
func (m *markedWords) say() string {
	if len(m.all) == 0 {
		return "No matches for “" + m.word + "”. Press " + draw.Key.Render("tab") + " to search all lessons."
	}
	say := "“" + m.word + "”: " + strconv.Itoa(m.at+1) + " of " + strconv.Itoa(len(m.all)) + ". Press "
	if len(m.all) > 1 {
		say += draw.Key.Render("n") + " for next, " + draw.Key.Render("N") + " for previous, "
	}
	return say + draw.Key.Render("esc") + " to clear."
}
