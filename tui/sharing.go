package tui

import (
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// sharingBadge returns the header badge that indicates progress sharing, or "" if sharing is off. hint follows the
// word.
func (w *workshopUI) sharingBadge(hint string) string {
	s := w.Progress.Sharing
	if !s.On() {
		return ""
	}
	badge := draw.Success.Render("sharing")
	if s.Problem != "" {
		badge = draw.Warning.Render("sharing failed")
	}
	return badge + draw.Muted.Render(hint+" · ")
}

// sharingPoll is how often the UI looks for the result of a periodic export, which runs in the background.
const sharingPoll = time.Second

// watchSharing rereads the progress whenever the state of sharing changes.
func (w *workshopUI) watchSharing() tea.Cmd {
	known := w.Progress.Sharing
	return w.ui.background(func(ctx context.Context) applyMsg {
		for {
			if w.Folder.Sharing() != known {
				// Retry after an error, which the learner's next action reports if it persists.
				if p, err := w.Session.Progress(); err == nil {
					return func() tea.Cmd {
						w.update(p)
						return w.watchSharing()
					}
				}
			}
			select {
			case <-ctx.Done():
				return nil
			case <-time.After(sharingPoll):
			}
		}
	})
}

func (w *workshopUI) stopSharingAction() *action {
	return &action{
		id: "home.unshare", keys: []string{"X"}, in: scope.Home, long: "stop sharing your progress with the teacher",
		// This action is always available, even if sharing appears to be off. A command in another terminal may have
		// just turned sharing on.
		do: func() tea.Cmd {
			var remove func() error
			return w.change(func(f *workshop.Folder) (err error) {
				remove, err = f.StopSharing()
				return err
			}, func() tea.Cmd {
				w.ui.notice = `Your progress is not shared. To share it, run "ramaworkshop progress share URL|DIR".`
				return w.ui.background(func(context.Context) applyMsg {
					if err := remove(); err != nil {
						return w.ui.notify(draw.OneLine(err.Error()) + ".")
					}
					return nil
				})
			})
		},
	}
}
