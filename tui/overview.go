package tui

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/overview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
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
	updates <-chan subject.Results
}

func (s *projectScreen) overviewAction() *action {
	return &action{
		id: "overview", keys: []string{"O"}, in: scope.Project, short: "overview", rank: 8,
		long: "show the overview of the module: its topologies, and what uses each PState",
		do: func() tea.Cmd {
			v := &s.overview
			*v = overviewView{overlay: &overlay{kind: scope.Notes, title: "Overview", wide: true, text: v.lines}}
			s.ui.lay(v.overlay)
			return nil
		},
	}
}

// followOverview computes the overview in the background when the overlay opens, and after each save while it is open.
func (s *projectScreen) followOverview() tea.Cmd {
	v := &s.overview
	if s.ui.over == nil || s.ui.over != v.overlay || v.updates == s.project.Updates {
		return nil
	}
	compute, updates := s.project.Program.Overview, s.project.Updates
	v.updates = updates
	return s.ui.background(func(ctx context.Context) applyMsg {
		modules, err := compute(ctx)
		return func() tea.Cmd {
			if v.updates == updates {
				v.result = &overviews{modules, err}
			}
			return nil
		}
	})
}

func (v *overviewView) lines(w int) (lines []string) {
	switch {
	case v.result == nil:
		return []string{draw.Muted.Render("Compiling…")}
	case v.result.err != nil:
		return draw.Wrap(draw.Sanitize(subject.NoOverview+v.result.err.Error()), w)
	}
	for i, module := range v.result.modules {
		if i > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, module.Lines(w)...)
	}
	return lines
}
