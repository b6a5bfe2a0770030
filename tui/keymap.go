package tui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"
)

// scope is where a key means something.
type scope uint64

// The scopes. One screen is several of them at a time: the focused pane, the workbench, the
// stepper and what is everywhere.
const (
	onHome scope = 1 << iota
	onLesson
	onMarked  // a lesson with marked words
	onMarking // they are typed
	onBench   // an exercise
	onStepper
	onTask
	onVerdict
	onPartitions
	onPStates
	onJournal
	onSource
	onCluster
	onCost
	onScreen // on every screen, unless something lies over it
	onOverlay
	onHelp
	onHints
	onSolution
	onNotes
	onNames   // what things are called in Rama
	onWhole   // what a pane shows cut
	onFaults  // what can go wrong at an entry
	onFutures // a run with and without that
	onPalette
	onFilter
	onPredict // the next print is typed
	onRepl    // Go is typed at the prompt
	onSmall   // the window is too small to draw anything
	onFile    // the recorded run of a file that is no exercise
	onProject // the workbench of a program of the user's own
	onReview  // its Verdict pane
	onTour
	onTourName  // the learner types a name
	onSample    // a sample of a lesson is edited
	onSampleRun // a pane beside a lesson
)

// onText is what lies over a screen and is read, and not gone through row by row.
const onText = onHelp | onHints | onSolution | onNotes | onNames

const onPanes = onTask | onVerdict | onReview | onPartitions | onPStates | onJournal | onSource | onCluster | onCost

// action is something that a learner can do. The table of actions is what handles keys, and what
// the footer, the help, the palette and the documentation are made of.
type action struct {
	id      string
	section string // of the help
	keys    []string
	in      scope
	// short is its word in the footer, "" for one that is not in it; rank orders the footer.
	short string
	rank  int
	// long is what it does, in the help and in the palette.
	long string
	// why says why it cannot be done now, "" when it can; nil means that it always can.
	why func(m *model) string
	do  func(m *model) tea.Cmd
}

// keymap is the table.
type keymap []*action

const (
	exerciseSection = "Exercise"
	projectSection  = "Your own file"
	stepperSection  = "Stepper"
)

func newKeymap() keymap {
	var k keymap
	for _, part := range []struct {
		section string
		actions []*action
	}{
		{"Tour", tourKeys()}, {"Chapters", homeKeys()}, {"Lesson", lessonKeys()}, {"Samples", sampleKeys()},
		{exerciseSection, benchKeys()},
		{projectSection, projectKeys()}, {"Panes", paneKeys()},
		{stepperSection, slices.Concat(stepperKeys(), paceKeys())}, {"Predicting output", predictKeys()},
		{"Prompt", replKeys()},
		{"Fault injection", faultKeys()}, {"Comparing runs", futuresKeys()},
		{"Navigation", moveKeys()}, {"Popups", overlayKeys()}, {"Detail view", outlineKeys()},
		{"Command palette and filters", inputKeys()}, {"Global", screenKeys()},
	} {
		for _, a := range part.actions {
			a.section = part.section
			k = append(k, a)
		}
	}
	return k
}

// find returns the action of a key in a scope, nil when it has none.
func (k keymap) find(key string, in scope) *action {
	for _, a := range k {
		if a.in&in == 0 {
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
func (k keymap) in(s scope) []*action {
	var out []*action
	for _, a := range k {
		if a.in&s != 0 {
			out = append(out, a)
		}
	}
	return out
}

// reason says why an action cannot be done now, "" when it can.
func (a *action) reason(m *model) string {
	if a.why == nil {
		return ""
	}
	return a.why(m)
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
