package tui

import (
	"context"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// This file regrades an open cluster exercise whenever the cluster changes. Such an exercise is solved with shell
// commands, so there is no file save to trigger grading.

// Commands returns the commands that solve a cluster exercise, indented.
func Commands(e *exercises.Exercise) string {
	return "  " + strings.ReplaceAll(e.Commands, "\n", "\n  ")
}

// A pulse watches the cluster for changes while a cluster exercise is open.
type pulse struct {
	bench   *bench
	ctx     context.Context
	cancel  context.CancelFunc
	changes <-chan struct{}
}

type pulseMsg struct{ from *pulse }

// onCluster reports whether a cluster exercise is open.
func (m *model) onCluster() bool {
	return m.cluster != nil && m.screen == benchScreen && isOnCluster(m.bench.exercise)
}

// isOnCluster reports whether e is a cluster exercise, which the learner solves by running commands on a cluster. e may
// be nil.
func isOnCluster(e *exercises.Exercise) bool { return e != nil && e.Commands != "" }

// feelCluster starts or stops m.pulse, the watcher for cluster changes. The watcher runs only while a cluster exercise
// is open.
func (m *model) feelCluster() tea.Cmd {
	if m.pulse != nil {
		if m.onCluster() && m.pulse.bench == m.bench {
			return nil
		}
		m.pulse.cancel()
		m.pulse = nil
	}
	if !m.onCluster() {
		return nil
	}
	p := &pulse{bench: m.bench}
	p.ctx, p.cancel = context.WithCancel(m.jobs.ctx)
	m.pulse = p
	return m.jobs.do(func(context.Context) tea.Msg {
		p.changes = m.cluster.Changes(p.ctx)
		return p.next()
	})
}

// next waits for the cluster to change, and returns a pulseMsg. It returns nil when the watcher has stopped.
func (p *pulse) next() tea.Msg {
	if _, ok := <-p.changes; !ok {
		return nil
	}
	return pulseMsg{p}
}

// The felt method is called when the cluster has changed. It returns a command that regrades the exercise and waits for
// the next change.
func (m *model) felt(msg pulseMsg) tea.Cmd {
	next := m.jobs.do(func(context.Context) tea.Msg { return msg.from.next() })
	if msg.from != m.pulse {
		return next
	}
	return tea.Batch(next, m.findCluster(false), m.gradeAgain(msg.from.bench.exercise))
}

// gradeOnCluster regrades e if it is a cluster exercise. The verdict of such an exercise depends on the cluster's
// state, so it can change without any edit.
func (m *model) gradeOnCluster(e *exercises.Exercise) tea.Cmd {
	if !isOnCluster(e) {
		return nil
	}
	return m.gradeAgain(e)
}

// gradeAgain grades exercise e again, with the same file contents as last time. If grading is already in progress, the
// new run starts after it.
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
