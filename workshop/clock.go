package workshop

import (
	"slices"
	"time"
)

// rewindFutureTimes moves the times that were recorded while the clock was ahead to just before the present, and keeps
// their order. Otherwise, they would count as more recent than the learner's new work.
func (p *Progress) rewindFutureTimes() {
	now := *timestamp()
	var future []*time.Time
	for _, r := range p.Exercises {
		future = append(future, r.PassedAt, r.FailingSince, r.ActiveAt)
		if r.Plateau != nil {
			future = append(future, &r.Plateau.Since)
		}
	}
	future = slices.DeleteFunc(future, func(t *time.Time) bool { return t == nil || !t.After(now) })
	slices.SortFunc(future, func(a, b *time.Time) int { return b.Compare(*a) })
	var previous time.Time
	for _, t := range future {
		if !t.Equal(previous) {
			now = now.Add(-time.Millisecond)
		}
		previous, *t = *t, now
	}
}

// UseLocalClock converts the times that a teacher sees to this machine's clock. The export must have just been made.
func (x *Export) UseLocalClock() {
	now := timestamp()
	if at := x.Current; at != nil && at.Since != nil && x.ExportedAt != nil {
		*at.Since = now.Add(at.Since.Sub(*x.ExportedAt))
	}
	x.ExportedAt = now
}
