package tui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
)

// action is something that a learner can do. The table of actions is what handles keys, and what
// the footer, the help, the palette and the documentation are made of.
type action struct {
	id      string
	section section // of the help
	keys    []string
	in      scope.Set
	except  scope.Set // where the keys mean something else, although in applies
	// short is its word in the footer, "" for one that is not in it; rank orders the footer.
	short string
	rank  int
	// long is what it does, in the help and in the palette.
	long string
	// why says why it cannot be done now, "" when it can; nil means that it always can.
	why func() string
	do  func() tea.Cmd
	// offer reports whether it belongs in the footer now; nil means whenever it can be done.
	offer func() bool
	// footer, if not nil, replaces the first key and short in the footer.
	footer func() (key, word string)
	// press, if not nil, handles a key instead of do, which then serves only the palette.
	press func(key string) tea.Cmd
}

// keymap is the table. Each screen supplies its part, whose functions are bound to that screen.
type keymap []*action

// section is a heading of the help.
type section string

// sections has the order of the help.
var sections = []section{
	"Tour", "Chapters", "Lesson", "Samples", "Exercise", "Your own file", "Panes", stepperSection, "Predicting output",
	"Prompt", "App", "Fault injection", "Comparing runs", "Navigation", "Popups", "Detail view",
	"Command palette and filters", "Global",
}

const stepperSection section = "Stepper"

// under puts actions into a section.
func under(s section, actions ...*action) keymap {
	for _, a := range actions {
		a.section = s
	}
	return actions
}

// newKeymap joins parts of the table in the order of sections.
func newKeymap(parts ...keymap) keymap {
	k := slices.Concat(parts...)
	slices.SortStableFunc(k, func(a, b *action) int {
		return slices.Index(sections, a.section) - slices.Index(sections, b.section)
	})
	return k
}

// find returns the action of a key in a scope, nil when it has none.
func (k keymap) find(key string, in scope.Set) *action {
	for _, a := range k {
		if !a.appliesIn(in) {
			continue
		}
		for _, own := range a.keys {
			if own == key {
				return a
			}
		}
	}
	return nil
}

// in returns the actions of a scope.
func (k keymap) in(s scope.Set) []*action {
	var out []*action
	for _, a := range k {
		if a.appliesIn(s) {
			out = append(out, a)
		}
	}
	return out
}

func (a *action) appliesIn(s scope.Set) bool { return a.in&s != 0 && a.except&s == 0 }

// reason says why an action cannot be done now, "" when it can.
func (a *action) reason() string {
	if a.why == nil {
		return ""
	}
	return a.why()
}

var keyNames = map[string]string{
	"left": "←", "right": "→", "up": "↑", "down": "↓", "pgdown": "pgdn",
}

// keyLabel is how a key is written on the screen.
func keyLabel(key string) string {
	if n, ok := keyNames[key]; ok {
		return n
	}
	return key
}

// labels are all keys of an action.
func (a *action) labels() string {
	out := make([]string, len(a.keys))
	for i, key := range a.keys {
		out[i] = keyLabel(key)
	}
	return strings.Join(out, " ")
}
