package tui

import (
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// speed is a playback speed.
type speed struct {
	interval time.Duration
	entries  int // the number of journal entries to advance per tick
}

// defaultSpeed is an index into speeds.
const defaultSpeed = 2

var speeds = []speed{
	{time.Second, 1}, {500 * time.Millisecond, 1}, {200 * time.Millisecond, 1}, {100 * time.Millisecond, 1},
	{50 * time.Millisecond, 1}, {50 * time.Millisecond, 5}, {50 * time.Millisecond, 50}, {50 * time.Millisecond, 500},
}

// String formats the speed in entries per second.
func (p speed) String() string {
	return stepper.CountEntries(p.entries*int(time.Second/p.interval)) + "/s"
}

func (m *model) pace() speed { return speeds[defaultSpeed+m.faster] }

// paceKeys returns the actions that change the playback speed.
func paceKeys() []*action {
	change := func(id string, d int, atLimit string, keys ...string) *action {
		return &action{
			id: "play." + id, keys: keys, in: onStepper, long: "play " + id,
			why: func(m *model) string {
				if m.set.noMotion {
					return "Playback is unavailable because animation is turned off."
				}
				if i := defaultSpeed + m.faster + d; i < 0 || i >= len(speeds) {
					return atLimit + m.pace().String() + "."
				}
				return noJournal(m)
			},
			do: func(m *model) tea.Cmd {
				m.faster += d
				m.notice = "Playback speed: " + m.pace().String() + "."
				if m.bench.Playing == 0 {
					m.notice += " Press r to play."
				}
				return nil
			},
		}
	}
	return []*action{
		change("faster", 1, "Already at the maximum speed: ", "+", "="),
		change("slower", -1, "Already at the minimum speed: ", "-"),
	}
}

func (m *model) nextTick(seq int) tea.Cmd {
	return m.set.later(m.pace().interval, func(time.Time) tea.Msg { return playMsg{seq} })
}

// Timing of the animation that moves messages between tasks. Fast playback uses fewer than maxFrames frames.
const (
	frameTime = 45 * time.Millisecond
	maxFrames = 6
)

// flyMsg triggers the next animation frame.
type flyMsg struct{ seq int }

// fly runs the animation that shows messages traveling between tasks. It is called after every UI update. The animation
// starts when the stepper moves forward, and a key press cancels it.
func (m *model) fly(msg tea.Msg) tea.Cmd {
	b := m.bench
	if b == nil {
		return nil
	}
	f := &b.Partitions.Animation
	if next, ok := msg.(flyMsg); ok {
		if !f.Advance(next.seq) {
			return nil
		}
		return m.nextFrame(f.Seq)
	}
	_, key := msg.(tea.KeyPressMsg)
	from, forward := f.Follow(b.Travel, key)
	if !forward || m.set.noMotion || !m.sees(partitionsPane) && m.screen != tourScreen {
		return nil
	}
	frames := maxFrames
	if b.Playing != 0 && m.screen != tourScreen {
		frames = min(frames, int(m.pace().interval/frameTime))
	}
	if !f.Start(from, frames) {
		return nil
	}
	return m.nextFrame(f.Seq)
}

func (m *model) nextFrame(seq int) tea.Cmd {
	return m.set.later(frameTime, func(time.Time) tea.Msg { return flyMsg{seq} })
}

// sees reports whether the given pane is visible.
func (m *model) sees(id paneID) bool {
	if !m.hasPanes() || m.tooSmall() {
		return false
	}
	for _, p := range layout(m.w, m.h, m.bench.arrangement).panes {
		if p.id == id {
			return true
		}
	}
	return false
}

// play starts or stops automatic playback of the journal.
func (m *model) play() tea.Cmd {
	b := m.bench
	if b.Playing != 0 {
		b.Playing = 0
		return nil
	}
	if m.set.noMotion {
		b.GoTo(b.Travel.Limit)
		m.notice = "Jumped to the last entry because animation is turned off."
		return nil
	}
	if b.Travel.AtEnd() {
		b.GoTo(0)
	}
	m.runs++
	b.Playing = m.runs
	return m.nextTick(m.runs)
}

// playOn advances playback by one tick, and schedules the next tick. seq identifies the playback that scheduled this
// tick. If that playback has since stopped, the tick is ignored.
func (m *model) playOn(seq int) tea.Cmd {
	b := m.bench
	if b == nil || b.Playing != seq {
		return nil
	}
	if m.screen == tourScreen {
		return m.playTour()
	}
	if b.Kind == runview.Live && b.live.playing == seq {
		return m.playInput()
	}
	b.GoTo(b.Travel.Pos + m.pace().entries)
	if b.Travel.AtEnd() {
		b.Playing = 0
		return nil
	}
	return m.nextTick(seq)
}
