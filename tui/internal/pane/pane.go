// Package pane describes the panes of a workbench.
package pane

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
)

// ID identifies a pane. It is also the pane's usual name.
type ID string

// The panes that have a place in every layout.
const (
	Task       ID = "Exercise"
	Verdict    ID = "Verdict"
	Partitions ID = "Partitions"
	PStates    ID = "PStates"
	Journal    ID = "Journal"
	Source     ID = "Source"
	Cluster    ID = "Cluster"
	Cost       ID = "Cost"
)

// App is the pane in which the learner uses the to-do app.
const App ID = "App"

// OfRun lists the panes that show a position in a run.
var OfRun = []ID{Partitions, PStates, Journal, Source}

// Pane is one tab of a workbench. The workbench draws the Cluster pane and those in OfRun. Every other pane needs
// Render and Scroll.
type Pane struct {
	ID   ID
	Name string // replaces the ID in the title
	// Key focuses the pane. Without one, the pane is reached with tab or the mouse.
	Key string
	// Keys is the scope of the key bindings that apply while the pane has the focus, if it has any of its own.
	Keys scope.Set
	// Beside is the pane whose box this one shares in a large window. A pane without a place of its own needs it.
	Beside ID

	// Render returns at most h lines of w cells. shown is the run that the workbench shows.
	Render func(w, h int, shown *runview.Run) []string
	Scroll *draw.Scroll

	// The other functions are optional.

	Move    func(d int)                // moves a selection instead of scrolling
	Rows    func(w int) int            // returns the height at which nothing is cut off
	Empty   func() bool                // hides the tab
	Copy    func() (what, text string) // returns the text for the key y, and what that is
	History func() string              // returns the history of the selection for the key v, or ""
}

// Title returns the pane's key and name.
func (p Pane) Title() string { return strings.TrimSpace(p.Key + " " + cmp.Or(p.Name, string(p.ID))) }

// Run returns the panes in OfRun. Their keys are the digits from first on.
func Run(first int) []Pane {
	panes := make([]Pane, len(OfRun))
	for i, keys := range []scope.Set{scope.Partitions, scope.PStates, scope.Journal, scope.Source} {
		panes[i] = Pane{ID: OfRun[i], Key: strconv.Itoa(first + i), Keys: keys}
	}
	return panes
}

// OfEntry returns the pane that shows what an entry did.
func OfEntry(e *journal.Entry) ID {
	switch e.Kind {
	case journal.Write:
		return PStates
	case journal.Error:
		return Journal
	case journal.Branch, journal.Stop, journal.Unchanged:
		return Source
	}
	return Partitions
}
