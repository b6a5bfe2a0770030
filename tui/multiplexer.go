package tui

import (
	"context"
	"os/exec"
)

// side is the position at which a terminal multiplexer, such as tmux, opens the editor.
type side int

const (
	atRight side = iota
	below
	newWindow
)

// sideOf chooses where the terminal multiplexer opens the editor. It splits the window only if half of the window is
// still large enough for the workshop.
func sideOf(w, h int) side {
	switch {
	case w > 2*minWidth:
		return atRight
	case h > 2*minHeight:
		return below
	}
	return newWindow
}

var splitCommands = map[string]map[side][]string{
	"tmux": {
		atRight: {"tmux", "split-window", "-h", "--"}, below: {"tmux", "split-window", "-v", "--"},
		newWindow: {"tmux", "new-window", "--"},
	},
	"zellij": {
		atRight:   {"zellij", "run", "--direction", "right", "--close-on-exit", "--"},
		below:     {"zellij", "run", "--direction", "down", "--close-on-exit", "--"},
		newWindow: {"zellij", "run", "--floating", "--close-on-exit", "--"},
	},
}

// openBeside opens the editor in a new pane or window of the terminal multiplexer.
func (e editor) openBeside(ctx context.Context, file string, line int, where side) (notice string) {
	// Validate the editor command first. If it failed in the new pane, that pane would close before the user could read
	// the error.
	if _, problem := e.command(file, line); problem != "" {
		return problem
	}
	args := append([]string{}, splitCommands[e.beside][where]...)
	args = append(args, e.at(file, line)...)
	if err := exec.CommandContext(ctx, args[0], args[1:]...).Run(); err != nil {
		return e.beside + " could not open the editor: " + err.Error()
	}
	if where == newWindow {
		return "This window is too small to split, so the editor opened in a new " + e.beside + " window."
	}
	return ""
}
