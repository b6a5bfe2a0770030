package tui

import (
	"os/exec"
	"runtime"
	"strings"

	tea "charm.land/bubbletea/v2"
)

// copy puts text on the clipboard. On macOS it also runs pbcopy, because Apple's Terminal ignores the escape sequence.
// It does not do so over SSH, where pbcopy would reach the clipboard of the wrong machine.
func (u *window) copy(text string) tea.Cmd {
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
