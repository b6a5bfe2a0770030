package tui

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
)

// This file shows the Names page, which maps the names of the Go DSL to their equivalents in Rama's own APIs.

const namesTitle = "Names in Rama"

// namesAction returns the action that opens the Names page from any screen.
func (u *window) namesAction() *action {
	return &action{
		id: "names", keys: []string{"W"}, in: scope.Screen, short: "Rama names", rank: 7,
		long: "show the equivalent names in Rama's Clojure and Java APIs",
		do: func() tea.Cmd {
			word := u.screen.searched()
			if len(namesWith(word)) == 0 {
				word = ""
			}
			u.openNames(word)
			return nil
		},
	}
}

// openNames opens the table that maps Go DSL names to Rama's names, filtered by the given search word.
func (u *window) openNames(word string) {
	u.lay(&overlay{kind: scope.Names, wide: true})
	md := &markdown.Renderer{Backticks: u.display.Backticks, Wide: true}
	u.over.find = func(word string) {
		word = searchPhrase(word)
		u.over.title, u.over.found = namesTitle+" · / to search", word
		text := markdown.StripTitle(lessons.Names())
		if word != "" {
			u.over.title = namesTitle + " · matching “" + word + "”"
			text = lessons.NamesText(namesWith(word))
		}
		if text == "" {
			text = "No matching names."
		}
		u.over.text = func(w int) []string { return md.Render(text, w) }
		u.over.Scroll = draw.Scroll{}
	}
	u.over.find(word)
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
