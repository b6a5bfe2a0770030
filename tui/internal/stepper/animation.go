package stepper

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// Limits of an animation.
const (
	maxAnimatedSteps = 100 // longer jumps in the journal are not animated
	mostFlying       = 16  // the maximum number of messages animated at once
)

// Animation shows messages moving between tasks when the user steps forward. It has no timer, so the caller must call
// Advance for each frame.
type Animation struct {
	travel *Travel
	pos    int // the journal position that Follow last recorded
	// Seq is the current animation's sequence number. Advance uses it to ignore ticks for earlier animations.
	Seq           int
	frame, frames int // the current frame and the number of frames
	sent          []animatedMessage
}

// animatedMessage is a message that the animation moves from one task's row to another's.
type animatedMessage struct {
	entry    *journal.Entry
	from, to int
}

// Running reports whether the animation has frames left.
func (f *Animation) Running() bool { return f.frame < f.frames }

// Len returns the number of messages in the animation.
func (f *Animation) Len() int { return len(f.sent) }

// Follow records t.Pos as the current journal position, and returns the previous one. The result forward is true for a
// forward move that is short enough to animate.
//
// A running animation stops if the position has changed or cancel is true.
func (f *Animation) Follow(t *Travel, cancel bool) (prevPos int, forward bool) {
	prevPos, same := f.pos, f.travel == t
	f.travel, f.pos = t, t.Pos
	if cancel || !same || prevPos != f.pos {
		f.frame, f.frames, f.sent = 0, 0, nil
	}
	return prevPos, same && f.pos > prevPos && f.pos-prevPos <= maxAnimatedSteps
}

// Start begins to animate the messages that were sent between the journal position prevPos and the current position. It
// reports whether there is anything to animate. The caller must already have set the current position with Follow.
func (f *Animation) Start(prevPos, frames int) bool {
	if f.sent = f.travel.messagesSent(prevPos, f.pos); len(f.sent) == 0 || frames < 2 {
		return false
	}
	f.frames = frames
	f.Seq++
	return true
}

// Advance moves to the next frame, and reports whether the animation is still running.
//
// seq identifies the animation to advance. If a newer animation has started, seq no longer matches f.Seq, so Advance
// does nothing and returns false.
func (f *Animation) Advance(seq int) bool {
	if seq != f.Seq || !f.Running() {
		return false
	}
	f.frame++
	return f.Running()
}

// The has method reports whether the message e is currently being animated.
func (f *Animation) has(e *journal.Entry) bool {
	if f.Running() {
		for _, s := range f.sent {
			if s.entry == e {
				return true
			}
		}
	}
	return false
}

// messagesSent returns the messages that tasks sent to each other between two journal positions. If there are too many
// to animate, it returns the most recent ones.
func (t *Travel) messagesSent(from, to int) []animatedMessage {
	var out []animatedMessage
	for n := to; n > from && len(out) < mostFlying; n-- {
		e := t.All[n-1]
		f := animatedMessage{e, e.Task, e.To}
		if e.Kind == journal.Append {
			f = animatedMessage{e, t.Visible.sender(e), e.Task}
		}
		if (e.Kind == journal.Hop || e.Kind == journal.Append) && f.from >= 0 && f.from != f.to {
			out = append(out, f)
		}
	}
	return out
}

// The over method returns the message to draw on each row in the current frame. Rows without a message get nil. Row i
// shows the task rowTasks[i].
func (f *Animation) over(rowTasks []int) []*animatedMessage {
	out := make([]*animatedMessage, len(rowTasks))
	if !f.Running() {
		return out
	}
	for i := range f.sent {
		s := &f.sent[i]
		from, to := slices.Index(rowTasks, s.from), slices.Index(rowTasks, s.to)
		if from >= 0 && to >= 0 {
			out[from+(to-from)*(f.frame+1)/f.frames] = s
		}
	}
	return out
}
