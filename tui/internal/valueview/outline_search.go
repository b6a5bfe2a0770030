package valueview

import (
	"slices"
	"strconv"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// Search finds the branches of an Outline that contain a word, including branches that were never expanded. It runs in
// short steps between frames, so that the interface stays responsive.
type Search struct {
	// Word is the word to find, in lower case.
	Word  string
	stack []searchLevel
	path  []int32
	// found holds the path to each match. A path has one child index for each level of the outline.
	found  [][]int32
	cursor int

	// drawn[i] caches the row of the match found[i], rendered at width w.
	drawn map[int]string
	w     int
}

// searchLevel is one frame on the stack of the depth-first search. It holds a list of siblings, and the index of the
// next one to visit.
type searchLevel struct {
	branches []Branch
	next     int
}

// searchBudget is the number of branches that are searched between two screen updates. A long string counts as several
// branches.
const searchBudget = 20_000

// Find starts a search for a word, ignoring case. A blank word ends the search.
func (o *Outline) Find(word string) {
	word = strings.ToLower(strings.TrimSpace(word))
	if word == "" {
		o.Search = nil
		return
	}
	o.Search = &Search{Word: word, stack: []searchLevel{{branches: o.Roots}}}
	o.Search.Continue()
}

// Done reports whether all branches have been searched.
func (s *Search) Done() bool { return len(s.stack) == 0 }

// Continue resumes the search, and returns when it is complete or has used up searchBudget.
func (s *Search) Continue() {
	for budget := searchBudget; budget > 0 && len(s.stack) > 0; {
		l := &s.stack[len(s.stack)-1]
		if l.next == len(l.branches) {
			s.stack = s.stack[:len(s.stack)-1]
			s.path = s.path[:max(0, len(s.path)-1)]
			continue
		}
		b := &l.branches[l.next]
		s.path = append(s.path, int32(l.next))
		l.next++
		ok, cost := b.matches(s.Word)
		if budget -= cost; ok {
			s.found = append(s.found, append([]int32(nil), s.path...))
		}
		if !b.isText() {
			if subs := b.children(searchWidth); len(subs) > 0 {
				s.stack = append(s.stack, searchLevel{branches: subs})
				continue
			}
		}
		s.path = s.path[:len(s.path)-1]
	}
}

// A search can reach text that has never been displayed, and so has not been wrapped into lines yet. The search wraps
// that text at searchWidth.
const searchWidth = draw.ProseWidth

// matches reports whether word occurs in the branch's label or scalar value. It also returns the cost of the check,
// which counts against searchBudget.
func (b *Branch) matches(word string) (ok bool, cost int) {
	name, text := "", ""
	switch k := b.Key.(type) {
	case nil:
	case string:
		name = k
	case Caption:
		name = ansi.Strip(string(k))
	default:
		name = b.Name()
	}
	if b.isText() {
		text = b.text()
	}
	isQuoted := strings.ContainsAny(word, `"\`)
	return containsFold(name, word) || containsFold(text, word) || isQuoted && b.matchesQuoted(word),
		1 + (len(name)+len(text))/256
}

// matchesQuoted searches for word in the quoted forms of the branch's key and value. This lets the user include a
// string's quotation marks and escape sequences in a search.
func (b *Branch) matchesQuoted(word string) bool {
	k, _ := b.Key.(string)
	v, _ := b.Value.(string)
	forms := []string{`"` + k + `"`, `"` + v + `"`, strconv.Quote(k), strconv.Quote(v)}
	return slices.ContainsFunc(forms, func(text string) bool { return containsFold(text, word) })
}

// containsFold reports whether text contains word, ignoring case. word must be in lower case.
func containsFold(text, word string) bool { return strings.Contains(strings.ToLower(text), word) }

// Row returns the branch's label as plain text.
func (b *Branch) Row() string { return ansi.Strip(b.label(nil)) }

// Name returns the branch's key, or the first part of its heading. For example, the labels "users:" and "users · 3"
// both give "users".
func (b *Branch) Name() string {
	name := draw.OneLine(b.Row())
	if b.LabelOnly() {
		name, _, _ = strings.Cut(name, " · ")
	}
	return strings.TrimRight(name, ": ")
}

// matchRow draws the nth search result: its path, and an excerpt of the matching text.
func (o *Outline) matchRow(n, w int) string {
	s := o.Search
	if s.w != w {
		s.w, s.drawn = w, map[int]string{}
	}
	row, ok := s.drawn[n]
	if !ok {
		row = o.drawMatch(s.found[n], w)
		s.drawn[n] = row
	}
	return row
}

func (o *Outline) drawMatch(path []int32, w int) string {
	bs := o.branchesOnPath(path)
	b, at := bs[len(bs)-1], ""
	for _, up := range bs[:len(bs)-1] {
		if !up.isLines() {
			at += up.Name() + " › "
		}
	}
	at = draw.Muted.Render(draw.Truncate(at, w/2))
	label := b.Row()
	text := label
	if !b.LabelOnly() {
		text += Format(b.Value)
	}
	if b.isText() && !containsFold(text, o.Search.Word) {
		text = label + b.printed() // use the full text, because the match is in the truncated part
	}
	h, ok := draw.Find(draw.OneLine(text), o.Search.Word)
	switch {
	case ok && draw.Width(text) <= w-draw.Width(at):
		return at + h.Before + draw.Selected.Render(h.Word) + h.After
	case ok:
		return at + h.Excerpt(w-draw.Width(at))
	}
	return at + draw.Truncate(text, w-draw.Width(at))
}

// Status returns the number of matches so far, as text.
func (s *Search) Status() string {
	text := strconv.Itoa(len(s.found)) + " found"
	if !s.Done() {
		text += " so far " + draw.BusyGlyph
	}
	return text
}
