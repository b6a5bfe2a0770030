package tui

import (
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// sharingBadge returns the header badge that indicates progress sharing, or "" if sharing is off.
func (m *model) sharingBadge() string {
	s := m.progress.sharing
	if !s.On() {
		return ""
	}
	badge := draw.Success.Render("sharing")
	if s.Problem != "" {
		badge = draw.Warning.Render("sharing failed")
	}
	if m.screen == homeScreen && m.w >= previewWidth {
		badge += draw.Muted.Render(" (X stops)")
	}
	return badge + draw.Muted.Render(" · ")
}

// warnAboutSharing shows a notice if progress sharing has just started to fail. The notice does not take the focus.
func (m *model) warnAboutSharing(p *progress) {
	if p != nil && p.shareWarning != "" {
		m.notice = p.shareWarning
	}
}

// sharingPoll is how often the UI looks for the result of a periodic export, which runs in the background.
const sharingPoll = time.Second

// watchSharing rereads the progress whenever the state of sharing changes.
func (m *model) watchSharing() tea.Cmd {
	known := m.progress.sharing
	return m.jobs.do(func(ctx context.Context) tea.Msg {
		for {
			if m.shop.f.Sharing() != known {
				// Retry after an error, which the learner's next action reports if it persists.
				if p, err := m.shop.do(func(*workshop.Folder) error { return nil }); err == nil {
					return changedMsg{p, nil, (*model).watchSharing}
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

func stopSharingAction() *action {
	return &action{
		id: "home.unshare", keys: []string{"X"}, in: onHome, long: "stop sharing your progress with the teacher",
		// This action is always available, even if sharing appears to be off. A command in another terminal may have
		// just turned sharing on.
		do: func(m *model) tea.Cmd {
			var remove func() error
			return m.change(func(f *workshop.Folder) (err error) {
				remove, err = f.StopSharing()
				return err
			}, func(m *model) tea.Cmd {
				m.notice = `Your progress is not shared. To share it, run "ramaworkshop progress share URL|DIR".`
				return m.jobs.do(func(context.Context) tea.Msg {
					if err := remove(); err != nil {
						return noticeMsg(draw.OneLine(err.Error()) + ".")
					}
					return nil
				})
			})
		},
	}
}

// saySharing prints a reminder if progress sharing is on.
func (p *plain) saySharing() {
	s := p.progress.sharing
	if p.progress.shareWarning == "" {
		// Report each problem only once. A new problem would have set shareWarning.
		s.Problem = ""
	}
	if s.On() {
		p.say(`%s To stop, run "ramaworkshop progress share --stop".`, s)
	}
}
