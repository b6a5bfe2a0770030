package tui

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/overview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// This file shows the overview of a project's modules, which "ramaworkshop explain" also prints.

// overviews is the result of Project.Overview.
type overviews struct {
	modules []*overview.Module
	err     error
}

// overviewView is the state of the overlay. The result is nil until the first one has arrived.
type overviewView struct {
	overlay *overlay
	result  *overviews
	// updates identifies the save that was last asked for, because each save has a new channel.
	updates <-chan results
}

// overviewMsg carries the overview of one save.
type overviewMsg struct {
	updates <-chan results
	overviews
}

func overviewAction() *action {
	return &action{
		id: "overview", keys: []string{"O"}, in: onProject, short: "overview", rank: 8,
		long: "show the overview of the module: its topologies, and what uses each PState",
		do: func(m *model) tea.Cmd {
			v := &m.overview
			*v = overviewView{overlay: &overlay{kind: onNotes, title: "Overview", wide: true, text: v.lines}}
			m.lay(v.overlay)
			return nil
		},
	}
}

// followOverview computes the overview in the background when the overlay opens, and after each save while it is open.
func (m *model) followOverview() tea.Cmd {
	v := &m.overview
	if m.over == nil || m.over != v.overlay || v.updates == m.bench.project.updates {
		return nil
	}
	compute, updates := m.bench.project.Overview, m.bench.project.updates
	v.updates = updates
	return m.jobs.do(func(ctx context.Context) tea.Msg {
		modules, err := compute(ctx)
		return overviewMsg{updates, overviews{modules, err}}
	})
}

func (v *overviewView) receive(msg overviewMsg) {
	if msg.updates == v.updates {
		v.result = &msg.overviews
	}
}

func (v *overviewView) lines(w int) (lines []string) {
	switch {
	case v.result == nil:
		return []string{draw.Muted.Render("Compiling…")}
	case v.result.err != nil:
		return draw.Wrap(draw.Sanitize(noOverview+v.result.err.Error()), w)
	}
	for i, module := range v.result.modules {
		if i > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, module.Lines(w)...)
	}
	return lines
}

const noOverview = "There is no overview: "

// overview prints the overview of the project's modules.
func (p *plain) overview([]string) error {
	modules, err := p.project.Overview(p.ctx)
	if err != nil {
		p.say("%s%v", noOverview, err)
	}
	for _, module := range modules {
		for _, sentence := range module.Sentences() {
			p.say("%s", sentence)
		}
	}
	return nil
}
