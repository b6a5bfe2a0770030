package tui

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// A running sample has a bench whose first pane is the lesson. While that pane has the focus, the screen counts as
// lessonScreen, so that the lesson's keys work.

var lessonPanes = append([]paneID{taskPane}, stepPanes...)

// runsSelected reports whether the panes show the selected sample.
func (m *model) runsSelected() bool {
	b, s := m.bench, &m.lesson.samples
	return b != nil && b.live.sample != nil && b.live.sample.Name == s.lesson.Samples[s.selected].Name
}

// runSample starts the selected sample from scratch. In a lesson without samples, it starts an empty run.
func (m *model) runSample() tea.Cmd {
	v := &m.lesson
	var source liveSource
	if len(v.lesson.Samples) > 0 {
		source.sample = v.samples.sample(v.samples.selected)
	}
	m.closeSample()
	b := newBench(v.lesson.Title, lessonPanes)
	l, cmd := m.startLive(source)
	m.bench, b.item, b.teaches, b.live, b.Run = b, v.item, true, l, l.run
	m.arrangeLive()
	m.revealSample()
	return cmd
}

// rerunSample runs a changed sample. If it is running already, it keeps the inputs and marks the changed results.
func (m *model) rerunSample() tea.Cmd {
	if !m.runsSelected() || m.bench.live.pane.Exited() || m.bench.live.state.Steps == nil {
		return m.runSample()
	}
	m.bench.live.pane.SetSample(m.lesson.samples.sample(m.lesson.samples.selected))
	return nil
}

// closeSample returns to the lesson's text, and reports whether a sample was running.
func (m *model) closeSample() bool {
	if m.bench == nil || !m.bench.teaches {
		return false
	}
	m.bench.live.pane.Close()
	m.screen, m.bench = lessonScreen, nil
	m.lesson.setAlone(false)
	return true
}

func (v *lessonView) setAlone(alone bool) {
	if alone && !v.alone {
		v.textTop, v.Top, v.paged = v.Top, 0, false
	} else if !alone && v.alone {
		v.Top, v.paged = v.textTop, true
	}
	v.alone = alone
}

// arrangeSample divides the window among the lesson, the run and the prompt.
func (m *model) arrangeSample() {
	const (
		otherRows     = 3  // the header, the strip and the footer
		boxRows       = 12 // the tabs, and two rows of boxes
		dataRows      = 7  // the tabs, and a small PState
		minPromptRows = 4
		minSampleRows = 3
	)
	b, v := m.bench, &m.lesson
	m.screen = benchScreen
	if b.focus == taskPane {
		m.screen, b.zoom = lessonScreen, false
	}
	narrow := m.w < columnsWidth || m.h < columnsHeight
	v.setAlone(narrow && b.live.sample != nil)
	if !narrow {
		b.promptRows = m.promptHeight(m.usualPromptRows())
		return
	}
	b.promptRows = m.promptHeight(minPromptRows)
	room, wanted := m.h-otherRows-b.promptRows, len(v.lines(m.w-2))
	switch best := b.live.bestPane(); {
	case v.samples.editing:
		b.promptRows, b.lessonRows = minPromptRows, wanted
	case b.live.state.Stale && !b.stepping(): // the error refers to the code
		b.lessonRows = min(wanted, room)
	case best == partitionsPane:
		b.lessonRows = min(wanted, max(minSampleRows, room-boxRows))
	case best == pstatesPane || b.stepping():
		b.lessonRows = min(wanted, max(minSampleRows, min(room/2, room-dataRows)))
	default: // the run has only output, so the prompt gets the space that the sample leaves
		b.lessonRows = min(wanted, room)
		b.promptRows += room - b.lessonRows
	}
}

// scrollOf returns the scroll position of a pane.
func (m *model) scrollOf(id paneID) *draw.Scroll {
	if m.bench.teaches && id == taskPane {
		return &m.lesson.Scroll
	}
	return m.bench.scrollOf(id)
}

// revealSample scrolls to the selected sample, unless all of it is visible.
func (m *model) revealSample() {
	r, v := m.pageBody(), &m.lesson
	if _, places := v.compose(r.w, !v.notesOpen); len(places) > 0 {
		if at := places[v.samples.selected]; at.from < v.Top || at.to+len(v.afterSample(r.w)) > v.Top+r.h {
			v.Top, v.paged = at.from, !v.alone
		}
	}
}

// lessonLines draws the visible part of the lesson. It selects the nearest sample if the selected one is out of sight,
// and follows the cursor and the running line.
func (m *model) lessonLines() []string {
	r, v, s := m.pageBody(), &m.lesson, &m.lesson.samples
	if len(v.lesson.Samples) == 0 {
		return v.Render(r.w, r.h)
	}
	previous := s.current
	s.current = 0
	if m.runsSelected() && !m.bench.live.state.Stale {
		if e := m.bench.Travel.Current(); e != nil && strings.HasPrefix(e.At, live.SampleFile+":") {
			at, _ := stepper.ParseLocation(e.At)
			s.current = at.Line - strings.Count(m.bench.live.sample.Before, "\n")
		}
	}
	lines, places := v.compose(r.w, !v.notesOpen)
	if !v.paged {
		v.Clamp(len(lines), r.h)
	}
	if s.focus != nil && (s.editing || v.alone && s.current != previous) {
		row := places[s.selected].from + s.focus.Y
		v.Top = max(0, row-r.h+1, min(v.Top, row-1))
		if s.editing {
			m.cursor = tea.NewCursor(r.x+s.focus.X, r.y+row-v.Top)
		}
	}
	distance := func(at span) int { return max(0, at.from-(v.Top+r.h-1), v.Top-(at.to-1)) }
	for i, at := range places {
		if !v.alone && distance(at) < distance(places[s.selected]) {
			s.selected, s.current = i, 0
		}
	}
	return v.Render(r.w, r.h)
}

// lessonSideways handles an arrow key: it steps through a running sample, or else scrolls by d cells.
func (m *model) lessonSideways(key string, d int) tea.Cmd {
	if m.bench != nil {
		return m.do(m.keys.find(key, onStepper))
	}
	m.lesson.Left = max(0, min(m.lesson.Left+d, m.lessonWidest()))
	return nil
}
