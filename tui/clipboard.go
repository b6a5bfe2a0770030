package tui

import (
	"os/exec"
	"runtime"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// copiedValue prints all of v for the clipboard. If v lacks some of the stored value, the description says so.
func copiedValue(description string, v any) (what, text string) {
	if !value.Equal(v, value.Unmarked(v)) {
		description = "a part of " + description
	}
	return description, brief.Value(v, brief.Unlimited)
}

// copy puts text on the clipboard, and reports what it is. On macOS it also runs pbcopy, because Apple's Terminal
// ignores the escape sequence. It does not do so over SSH, where pbcopy would reach the clipboard of the wrong machine.
func (u *window) copy(what, text string) tea.Cmd {
	u.notice = "Asked the terminal to copy " + what + ": " + draw.OneLine(value.Cut(text, valueview.MaxFormatted))
	if runtime.GOOS != "darwin" || u.set.env.Get("SSH_CONNECTION") != "" {
		return tea.SetClipboard(text)
	}
	return tea.Batch(tea.SetClipboard(text), func() tea.Msg {
		cmd := exec.Command("pbcopy")
		cmd.Stdin, cmd.Env = strings.NewReader(text), append(cmd.Environ(), "LC_ALL=en_US.UTF-8")
		_ = cmd.Run() // the notice shows the text, so the user can still copy it by hand
		return nil
	})
}
