package tui

import (
	"context"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// An exercise that is done on the cluster is not saved when it is done: while it is open, it is graded again whenever
// something changes there.

// Commands are the lines that solve an exercise that is done on the cluster, each with room in front.
func Commands(e *exercises.Exercise) string {
	return "  " + strings.ReplaceAll(e.Commands, "\n", "\n  ")
}

// pulse tells a workbench that the cluster has changed.
type pulse struct {
	of   *bench
	ctx  context.Context
	end  context.CancelFunc
	told <-chan struct{}
}

type pulseMsg struct{ from *pulse }

// onCluster reports whether what is open is done on the cluster.
func (m *model) onCluster() bool {
	return m.cluster != nil && m.screen == benchScreen && isOnCluster(m.bench.exercise)
}

// isOnCluster reports whether something is an exercise that is done on the cluster.
func isOnCluster(e *exercises.Exercise) bool { return e != nil && e.Commands != "" }

// feelCluster begins to wait for changes when such an exercise is opened, and ends that when it is left.
func (m *model) feelCluster() tea.Cmd {
	if m.pulse != nil {
		if m.onCluster() && m.pulse.of == m.bench {
			return nil
		}
		m.pulse.end()
		m.pulse = nil
	}
	if !m.onCluster() {
		return nil
	}
	p := &pulse{of: m.bench}
	p.ctx, p.end = context.WithCancel(m.jobs.ctx)
	m.pulse = p
	return m.jobs.do(func(context.Context) tea.Msg {
		p.told = m.cluster.Changes(p.ctx)
		return p.next()
	})
}

// next waits for the next change. Who has no use for changes any more waits until nobody looks for them.
func (p *pulse) next() tea.Msg {
	if _, ok := <-p.told; !ok {
		return nil
	}
	return pulseMsg{p}
}

// felt grades the exercise as the cluster is now.
func (m *model) felt(msg pulseMsg) tea.Cmd {
	next := m.jobs.do(func(context.Context) tea.Msg { return msg.from.next() })
	if msg.from != m.pulse {
		return next
	}
	return tea.Batch(next, m.findCluster(false), m.gradeAgain(msg.from.of.exercise))
}

// gradeOnCluster grades an exercise whose file is graded already, if it is about more than that.
func (m *model) gradeOnCluster(e *exercises.Exercise) tea.Cmd {
	if !isOnCluster(e) {
		return nil
	}
	return m.gradeAgain(e)
}

// gradeAgain grades what was graded last, when nothing else is being graded.
func (m *model) gradeAgain(e *exercises.Exercise) tea.Cmd {
	a := m.attempt(e)
	if a.grading {
		a.stale = true
		return nil
	}
	if a.done == nil {
		return nil
	}
	a.stale, a.byItself = false, true
	return m.grade(e, a.done)
}
