package tui

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// watchFiles calls changed whenever the files of a program have been saved.
func (b *workbench) watchFiles(v *subject.Versions, changed applyMsg) tea.Cmd {
	known, previous := *v, v.Saved
	if previous == nil {
		previous = v.Ran
	}
	return b.ui.background(func(ctx context.Context) applyMsg {
		files := known.Await(ctx, previous)
		if files == nil {
			return nil
		}
		return func() tea.Cmd {
			v.Saved = files
			b.prompt.reload()
			return tea.Batch(changed(), b.watchFiles(v, changed))
		}
	})
}
