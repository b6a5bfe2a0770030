package tui

import (
	"os/exec"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/environ"
)

// editor is the command that opens a file, and whether it may be opened beside this program.
type editor struct {
	args []string // empty when there is none
	// beside is the multiplexer that can split its window, "" for none.
	beside string
}

// newEditor takes the learner's editor: the one that was asked for, or that of the environment,
// or one that is installed.
func newEditor(command string, env environ.Env) editor {
	var e editor
	for _, c := range []string{command, env.Get("VISUAL"), env.Get("EDITOR")} {
		if e.args = commandWords(c, env); len(e.args) > 0 {
			break
		}
	}
	for _, name := range []string{"nano", "vim", "vi", "code", "notepad"} {
		if len(e.args) > 0 {
			break
		}
		if path, err := exec.LookPath(name); err == nil {
			e.args = []string{path}
		}
	}
	switch {
	case env.Get("TMUX") != "":
		e.beside = "tmux"
	case env.Get("ZELLIJ") != "":
		e.beside = "zellij"
	}
	return e
}

// name is what the editor is called.
func (e editor) name() string {
	if len(e.args) == 0 {
		return ""
	}
	return commandName(e.args[0])
}

// at returns the editor's command line for a file; editors that can are told the line.
func (e editor) at(file string, line int) []string {
	args := append([]string{}, e.args...)
	if line > 0 {
		switch e.name() {
		case "vi", "vim", "nvim", "nano", "emacs", "emacsclient", "kak", "micro", "joe":
			return append(args, "+"+strconv.Itoa(line), file)
		case "hx", "helix", "subl":
			return append(args, file+":"+strconv.Itoa(line))
		case "code", "codium":
			return append(args, "--goto", file+":"+strconv.Itoa(line))
		}
	}
	return append(args, file)
}

// command is what opens a file in the editor; wrong says why there is none.
func (e editor) command(file string, line int) (cmd *exec.Cmd, wrong string) {
	const help = "Set $EDITOR, or open the file yourself: press 1 and then y to copy its path."
	if len(e.args) == 0 {
		return nil, "No editor found. " + help
	}
	args := e.at(file, line)
	if !installed(args[0]) {
		return nil, args[0] + " is not installed. " + help
	}
	return exec.Command(args[0], args[1:]...), ""
}

// EditorFor is the editor that the workshop would open in an environment, KEY=VALUE, or "", and whether it is
// installed.
func EditorFor(env []string) (command string, found bool) {
	e := newEditor("", env)
	if len(e.args) == 0 {
		return "", false
	}
	return e.args[0], installed(e.args[0])
}
