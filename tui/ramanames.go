package tui

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
)

// This file shows the Names page, which maps the names of the Go DSL to their equivalents in Rama's own APIs.

const namesTitle = "Names in Rama"

// namesAction returns the action that opens the Names page from any screen.
func namesAction() *action {
	return &action{
		id: "names", keys: []string{"W"}, in: onScreen, short: "Rama names", rank: 7,
		long: "show the equivalent names in Rama's Clojure and Java APIs",
		do: func(m *model) tea.Cmd {
			word := ""
			if m.screen == homeScreen && len(namesWith(m.home.filter)) > 0 {
				word = m.home.filter
			}
			m.openNames(word)
			return nil
		},
	}
}

// openNames opens the table that maps Go DSL names to Rama's names, filtered by the given search word.
func (m *model) openNames(word string) {
	m.lay(&overlay{kind: onNames, wide: true})
	md := &markdown.Renderer{Backticks: m.set.plainCode, Wide: true}
	m.over.find = func(word string) {
		m.over.title, m.over.found = namesTitle+" · / to search", word
		text := markdown.StripTitle(lessons.Names())
		if word != "" {
			m.over.title = namesTitle + " · matching “" + word + "”"
			text = lessons.NamesText(namesWith(word))
		}
		if text == "" {
			text = "No matching names."
		}
		m.over.text = func(w int) []string { return md.Render(text, w) }
		m.over.Scroll = draw.Scroll{}
	}
	m.over.find(word)
}

// namesWith searches the tables that map Go DSL names to Rama's names, and returns only the rows that contain word. If
// there is no whole-word match, it accepts substrings, so that results appear while the user types.
func namesWith(word string) []lessons.NameTable {
	word = strings.ToLower(strings.TrimSpace(word))
	if word == "" {
		return nil
	}
	if whole := lessons.FindNames(word); len(whole) > 0 {
		return whole
	}
	var out []lessons.NameTable
	for _, t := range lessons.NameTables() {
		found := t
		found.Rows = nil
		for _, r := range t.Rows {
			if strings.Contains(strings.ToLower(strings.Join(r.Cells, "\n")), word) {
				found.Rows = append(found.Rows, r)
			}
		}
		if len(found.Rows) > 0 {
			out = append(out, found)
		}
	}
	return out
}
