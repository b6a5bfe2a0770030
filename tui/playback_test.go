package tui

import (
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// messageRun returns a journal with a message from task 1 to task 5, followed by a broadcast to all tasks.
func messageRun() []*journal.Entry {
	es := []journal.Entry{
		{Kind: journal.Append, Task: 1, To: 1, Object: "*d", New: "x", Why: "Random"},
		{Kind: journal.Event, Task: 1, Cause: 2},
		{Kind: journal.Hop, Task: 1, To: 5, Event: 3, Why: "HashPartition", Key: "alice", At: "main.go:3:3"},
		{Kind: journal.Event, Task: 5, Cause: 4},
	}
	for task := range 8 {
		es = append(es, journal.Entry{Kind: journal.Hop, Task: 5, To: task, Event: 5, Why: "AllPartition", At: "main.go:4:3"})
	}
	return tuitest.Journal(8, es...)
}

// TestMessageAnimation checks the animation of a message between two tasks. The animation must end when the message
// arrives or the user presses a key.
func TestMessageAnimation(t *testing.T) {
	h := newHarness(t, 80, 24)
	var ticks []time.Duration
	h.set.later = func(d time.Duration, _ func(time.Time) tea.Msg) tea.Cmd {
		ticks = append(ticks, d)
		return nil
	}
	h.openRecording()
	h.record(stepper.NewTravel(messageRun()), stepper.NewSourceFile("main.go", "package main\n"), "")
	h.bench().GoTo(3)
	h.press("T")
	f := &h.bench().Partitions.Animation
	// lane returns the label of the task row on which the animated message is drawn, or "" once the message has
	// arrived.
	lane := func() string {
		for _, l := range strings.Split(h.text(), "\n") {
			if r := []rune(l); len(r) > 6 && string(r[6]) == draw.QueuedGlyph {
				return strings.TrimSpace(string(r[:5]))
			}
		}
		return ""
	}
	h.press("right")
	var lanes []string
	for f.Running() {
		lanes = append(lanes, lane())
		h.send(flyMsg{f.Seq})
	}
	if want := []string{"▸  1", "2", "3", "3", "4", "5"}; !slices.Equal(lanes, want) {
		t.Errorf("it flies over the lanes %q, not %q", lanes, want)
	}
	total := time.Duration(0)
	for _, d := range ticks {
		total += d
	}
	if total == 0 || total > 300*time.Millisecond {
		t.Errorf("it flies for %v", total)
	}
	h.has(`5 └▶ ▤ "alice"`)

	h.press("left", "right").send(flyMsg{f.Seq})
	if lane() == "" {
		t.Fatal("it does not fly again")
	}
	h.press("?", "esc")
	if lane() != "" || f.Running() {
		t.Error("a key does not end the flight")
	}

	// The broadcast sends eight messages. Expect only seven to be animated, because one stays on the sending task.
	h.press("right", "$")
	if f.Len() != 7 {
		t.Errorf("%d fly", f.Len())
	}
	h.set.noMotion = true
	h.press("left", "right")
	if f.Running() {
		t.Error("something moves")
	}
	h.has("7 └▶ ▤", "0 ┌▶ ▤", "3 ├▶ ▤", "▸  5 ┤▶ ▤")
}

// TestPace checks that keys change the playback speed, and that the status line shows the speed.
func TestPace(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	var every time.Duration
	h.set.later = func(d time.Duration, _ func(time.Time) tea.Msg) tea.Cmd { every = d; return nil }
	h.press("3", "r").has("playing, 5 entries/s").press("+").has("Playback speed: 10 entries/s.")
	h.send(playMsg{h.bench().Playing})
	if every != 100*time.Millisecond {
		t.Errorf("a step takes %v", every)
	}
	for range speeds {
		h.press("+")
	}
	h.has("Already at the maximum speed: 10000 entries/s.")
	for range speeds {
		h.press("-")
	}
	h.has("Already at the minimum speed: 1 entry/s.").press("r", "0")
	h.faster = len(speeds) - 1 - defaultSpeed
	h.press("r").send(playMsg{h.bench().Playing})
	if !h.bench().Travel.AtEnd() {
		t.Errorf("it is at %d", h.bench().Travel.Pos)
	}
}
