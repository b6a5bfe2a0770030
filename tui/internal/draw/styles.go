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

// The inks.
const (
	inkFocus  ink = 39  // the title of the pane that keys go to
	inkMarked ink = 236 // behind the line where the stepper is
	inkQuiet  ink = 245 // what is read second
	inkLine   ink = 240 // borders
	inkHere   ink = 38  // where one is, and what one can press

	inkGood    ink = 71
	inkWanting ink = 172
	inkTrouble ink = 167
	inkMoves   ink = 134

	inkCode        ink = 73
	inkKeyword     ink = 146
	inkLiteral     ink = 108
	inkVariable    ink = 74
	inkPState      ink = 139
	inkDepot       ink = 179
	inkOperation   ink = 110
	inkPartitioner ink = 75
)

// pigments are the inks. Strong ones mean something; those of code are weaker, so that the eye goes to what happens.
// Hues of keys lie between those that have a meaning.
var pigments = map[ink]pigment{
	inkFocus:  {hue: 235, chroma: 0.14, contrast: 4.7, basic: [3]string{"36", "96", "34"}, bare: "7"},
	inkMarked: {hue: 240, chroma: 0.03, contrast: 1.22, basic: [3]string{"1", "1", "1"}, bare: "1"},
	inkQuiet:  {hue: 250, chroma: 0.01, contrast: 3.4, basic: [3]string{"2", "2", "2"}, bare: "2"},
	inkLine:   {hue: 250, chroma: 0.01, contrast: 1.5, basic: [3]string{"2", "2", "2"}, bare: "2"},
	inkHere:   {hue: 235, chroma: 0.14, contrast: 4.7, basic: [3]string{"36", "96", "34"}},

	inkGood:    {hue: 150, chroma: 0.15, contrast: 4.6, basic: [3]string{"32", "92", "34"}},
	inkWanting: {hue: 80, chroma: 0.15, contrast: 4.6, basic: [3]string{"33", "93", "35"}},
	inkTrouble: {hue: 25, chroma: 0.18, contrast: 4.6, basic: [3]string{"31", "91", "31"}},
	inkMoves:   {hue: 310, chroma: 0.15, contrast: 4.6, basic: [3]string{"35", "95", "35"}},

	inkCode:        {hue: 210, chroma: 0.07, contrast: 4.8, basic: [3]string{"36", "96", "34"}},
	inkKeyword:     {hue: 280, chroma: 0.05, contrast: 4.6, basic: [3]string{"1", "1", "1"}},
	inkLiteral:     {hue: 140, chroma: 0.05, contrast: 4.7, basic: [3]string{"32", "92", "30"}},
	inkVariable:    {hue: 225, chroma: 0.09, contrast: 4.8, basic: [3]string{"36", "96", "34"}},
	inkPState:      {hue: 320, chroma: 0.11, contrast: 4.8, basic: [3]string{"35", "95", "35"}},
	inkDepot:       {hue: 75, chroma: 0.10, contrast: 4.8, basic: [3]string{"33", "93", "31"}},
	inkOperation:   {hue: 190, chroma: 0.07, contrast: 4.8, basic: [3]string{"94", "96", "94"}},
	inkPartitioner: {hue: 255, chroma: 0.12, contrast: 4.8, basic: [3]string{"1", "1", "1"}, bare: "1"},

	215: {hue: 55, chroma: 0.15, contrast: 4.8, basic: [3]string{"33", "93", "34"}},
	176: {hue: 335, chroma: 0.15, contrast: 4.8, basic: [3]string{"35", "95", "35"}},
	79:  {hue: 180, chroma: 0.13, contrast: 5.4, basic: [3]string{"36", "96", "31"}},
	141: {hue: 295, chroma: 0.15, contrast: 4.6, basic: [3]string{"94", "91", "94"}},
	149: {hue: 118, chroma: 0.15, contrast: 5.4, basic: [3]string{"32", "92", "34"}},
	211: {hue: 5, chroma: 0.14, contrast: 4.7, basic: [3]string{"31", "93", "35"}},
	111: {hue: 268, chroma: 0.14, contrast: 4.7, basic: [3]string{"96", "96", "31"}},
	222: {hue: 95, chroma: 0.11, contrast: 6, basic: [3]string{"95", "92", "94"}},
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
