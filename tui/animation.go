package tui

import (
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// What moves by itself: the entries when they are played, and what goes from task to task when one steps over it.

// A message takes so many pictures of the way from one lane to another, or fewer when the entries play fast.
const (
	frameTime  = 45 * time.Millisecond
	mostFrames = 6
	// mostSteps is over how many entries at once messages are still shown on their way, and mostFlying how many.
	mostSteps  = 100
	mostFlying = 16
)

// flight is the messages that are on their way on the screen, since the position has moved over their entries.
type flight struct {
	of            *travel
	at            int // the position
	seq           int
	frame, frames int // it has landed when they are equal
	sent          []flying
}

// flying is a message on its way.
type flying struct {
	entry    *journal.Entry
	from, to int
}

func (f *flight) flies() bool { return f.frame < f.frames }

// of reports whether an entry is still on its way.
func (f *flight) has(e *journal.Entry) bool {
	if f.flies() {
		for _, s := range f.sent {
			if s.entry == e {
				return true
			}
		}
	}
	return false
}

// sent are the messages that went to another task between two positions, the last of them.
func (t *travel) sent(from, to int) []flying {
	var out []flying
	for n := to; n > from && len(out) < mostFlying; n-- {
		e := t.whole[n-1]
		f := flying{e, e.Task, e.To}
		if e.Kind == journal.Append {
			f = flying{e, t.story.sender(e), e.Task}
		}
		if (e.Kind == journal.Hop || e.Kind == journal.Append) && f.from >= 0 && f.from != f.to {
			out = append(out, f)
		}
	}
	return out
}

// over returns the messages that fly over the lanes that are seen, by row; nil where there is none.
func (f *flight) over(lanes []int) []*flying {
	out := make([]*flying, len(lanes))
	if !f.flies() {
		return out
	}
	for i := range f.sent {
		s := &f.sent[i]
		from, to := slices.Index(lanes, s.from), slices.Index(lanes, s.to)
		if from >= 0 && to >= 0 {
			out[from+(to-from)*(f.frame+1)/f.frames] = s
		}
	}
	return out
}
