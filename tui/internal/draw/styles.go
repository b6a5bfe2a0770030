package draw

import (
	"strings"

	"charm.land/lipgloss/v2"
)

// Styles are named after their meaning, and a style is never the only way in which a meaning is shown. Their colours
// are inks: placeholders that a Theme replaces.
var (
	Title       = lipgloss.NewStyle().Bold(true)            // headings
	Focused     = inked(inkFocus).Bold(true)                // the title of the pane that has the focus
	Selected    = lipgloss.NewStyle().Bold(true)            // the text under the cursor
	CurrentLine = lipgloss.NewStyle().Background(inkMarked) // the background of the current line
	Muted       = inked(inkQuiet)                           // secondary text
	Border      = inked(inkLine)                            // borders, rules and the lines of trees
	Key         = inked(inkHere)                            // a key that the user can press
	Suggested   = inked(inkHere).Bold(true)                 // the suggested next action
	Notice      = lipgloss.NewStyle().Bold(true)            // a message to the user
	Matched     = inked(inkWanting).Underline(true)         // a match of a search

	Success = inked(inkGood)    // passed, healthy or expected
	Warning = inked(inkWanting) // not yet correct, or in progress
	Failure = inked(inkTrouble) // failed
	Unknown = inked(inkMoves)   // could not be determined

	Current = inked(inkHere).Bold(true)             // the marker of the current row or position
	Arrow   = inked(inkMoves)                       // messages between tasks
	Added   = inked(inkGood).Bold(true)             // a new value
	Changed = inked(inkWanting).Bold(true)          // a modified value
	Removed = inked(inkTrouble).Strikethrough(true) // a deleted value

	Code = inked(inkCode) // code within text

	// KeyPalette holds the colours that are assigned in turn to the partitioning keys of a run.
	KeyPalette = inkedAll(215, 176, 79, 141, 149, 211, 111, 222)
)

// Styles for syntax highlighting.
var (
	keywordStyle     = inked(inkKeyword)
	literalStyle     = inked(inkLiteral)
	commentStyle     = inked(inkQuiet)
	variableStyle    = inked(inkVariable)
	pstateStyle      = inked(inkPState)
	depotStyle       = inked(inkDepot)
	operationStyle   = inked(inkOperation)
	partitionerStyle = inked(inkPartitioner)
)

// ObjectName colours the name of a depot or PState as in source code.
func ObjectName(name string) string {
	if strings.HasPrefix(name, "$$") {
		return pstateStyle.Render(name)
	}
	return depotStyle.Render(name)
}

// Inks for callers that build an ansi.Style themselves.
const (
	AccentInk = inkHere // the colour of Key and Current
	CodeInk   = inkCode // the colour of Code
)

func inked(c ink) lipgloss.Style { return lipgloss.NewStyle().Foreground(c) }

func inkedAll(cs ...ink) []lipgloss.Style {
	out := make([]lipgloss.Style, len(cs))
	for i, c := range cs {
		out[i] = inked(c)
	}
	return out
}

// WithStyle applies a style to text that may already contain styled parts. The style resumes after each of them.
func WithStyle(s lipgloss.Style, text string) string {
	const end = "\x1b[m"
	if !strings.Contains(text, end) {
		return s.Render(text)
	}
	open, _, _ := strings.Cut(s.Render("x"), "x")
	return open + strings.ReplaceAll(text, end, end+open) + end
}
