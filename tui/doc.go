// Package tui is the workshop's terminal UI: lessons, a workbench for exercises, and a stepper for recorded runs.
// [Run] starts the whole workshop, [Workbench] the workbench for a user's own program, and [Step] only the stepper.
//
// The Bubble Tea model only routes messages and draws the popups. Each screen owns its state and its keys: the
// chapters, a lesson, the tour, and the screens that are built on a workbench, which shows a subject.Subject in panes.
// After each message, a screen's arrange method derives what follows from the new state, and its render method draws
// it. Work that takes time or touches files runs in window.background, and returns the change to apply. Three ideas
// explain the rest:
//
//   - The action table (keymap.go and keys*.go) handles all keys. The footer, the help, the palette and
//     docs/reference/keys.md are generated from it.
//   - The function layout depends only on the window size and the arrangement of panes. Each frame fills the window
//     exactly.
//   - A run is represented by its journal. The panes show the state at a position in it, a stepper.Travel.
//
// Plain mode (internal/plain) presents the same subjects as lines of text, for screen readers and for output that is
// not a terminal. No package under internal imports tui.
package tui
