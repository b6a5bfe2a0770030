package tui

import (
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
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

func (u *window) pace() speed { return speeds[defaultSpeed+u.faster] }

// paceKeys returns the actions that change the playback speed.
func (b *workbench) paceKeys() []*action {
	change := func(id string, d int, atLimit string, keys ...string) *action {
		return &action{
			id: "play." + id, keys: keys, in: scope.Stepper, long: "play " + id,
			why: func() string {
				if b.ui.set.noMotion {
					return "Playback is unavailable because animation is turned off."
				}
				if i := defaultSpeed + b.ui.faster + d; i < 0 || i >= len(speeds) {
					return atLimit + b.ui.pace().String() + "."
				}
				return b.noJournal()
			},
			do: func() tea.Cmd {
				b.ui.faster += d
				b.ui.notice = "Playback speed: " + b.ui.pace().String() + "."
				if b.Playing == 0 {
					b.ui.notice += " Press r to play."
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

// play starts or stops automatic playback of the journal.
func (b *workbench) play() tea.Cmd {
	if b.Playing != 0 {
		b.Playing = 0
		return nil
	}
	if b.ui.set.noMotion {
		b.GoTo(b.Travel.Limit)
		b.ui.notice = "Jumped to the last entry because animation is turned off."
		return nil
	}
	if b.Travel.AtEnd() {
		b.GoTo(0)
	}
	return b.ui.nextTick(b.ui.startPlayback(b.Run), b.ui.pace().interval)
}

// playOn advances playback by one tick, and schedules the next tick. seq identifies the playback that scheduled this
// tick. If that playback has since stopped, the tick is ignored.
func (b *workbench) playOn(seq int) tea.Cmd {
	if b.Playing != seq {
		return nil
	}
	if b.Kind == runview.Live && b.prompt.live.playing == seq {
		return b.prompt.playInput()
	}
	b.GoTo(b.Travel.Pos + b.ui.pace().entries)
	if b.Travel.AtEnd() {
		b.Playing = 0
		return nil
	}
	return b.ui.nextTick(seq, b.ui.pace().interval)
}

// playMsg advances the playback with a number.
type playMsg struct{ seq int }

// startPlayback gives a run a new playback, and returns its number.
func (u *window) startPlayback(r *runview.Run) int {
	u.playbacks++
	r.Playing = u.playbacks
	return r.Playing
}

func (u *window) nextTick(seq int, after time.Duration) tea.Cmd {
	return u.set.later(after, func(time.Time) tea.Msg { return playMsg{seq} })
}

// Timing of the animation that moves messages between tasks. Fast playback uses fewer than maxFrames frames.
const (
	frameTime = 45 * time.Millisecond
	maxFrames = 6
)

// flyMsg triggers the next animation frame.
type flyMsg struct{ seq int }

// fly runs the animation that shows messages traveling between the tasks of a run. It is called after every message.
// The animation starts when the stepper moves forward, has at most the given number of frames, and a key press cancels
// it.
func (u *window) fly(r *runview.Run, msg tea.Msg, frames int) tea.Cmd {
	f := &r.Partitions.Animation
	if next, ok := msg.(flyMsg); ok {
		if !f.Advance(next.seq) {
			return nil
		}
	} else {
		_, key := msg.(tea.KeyPressMsg)
		from, forward := f.Follow(r.Travel, key)
		if !forward || u.set.noMotion || frames == 0 || !f.Start(from, frames) {
			return nil
		}
	}
	seq := f.Seq
	return u.set.later(frameTime, func(time.Time) tea.Msg { return flyMsg{seq} })
}
