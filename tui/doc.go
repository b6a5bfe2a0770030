// Package tui is the workshop's terminal UI: lessons, a workbench for exercises, and a stepper for recorded runs.
// [Run] starts the whole workshop, [Workbench] the workbench for a user's own program, and [Step] only the stepper.
//
// The screens share one Bubble Tea model. Views are plain structs with a Render method. Work that takes time or
// touches files runs as a command and returns a message (commands.go). Three ideas explain the rest:
//
//   - The action table (keymap.go and keys*.go) handles all keys. The footer, the help, the palette and
//     docs/reference/keys.md are generated from it.
//   - The function layout depends only on the window size and the arrangement of panes. Each frame fills the window
//     exactly.
//   - A run is represented by its journal. The panes show the state at a position in it, a stepper.Travel.
//
// Plain mode (plain*.go) offers the same content as lines of text, for screen readers and for output that is not a
// terminal.
//
// Code that does not need the model is in the packages under internal. None of them imports tui, and each imports
// only packages that are listed before it:
//
//   - draw: styled text, themes, scrolling and line input
//   - markdown: Markdown as terminal lines
//   - valueview: values as trees, outlines and comparisons
//   - stepper: a position in a journal, and the panes that show it
//   - runview: one run, and the state of those panes
//   - prompt: the prompt below the panes
//   - clusterview: the pane that watches a cluster
//   - tour: the text of the tour, and its runs
package tui
