// Package inspector shows a browse.Browser in a pane, and orders its reads so that typing never waits for them.
package inspector

import (
	"context"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// View is the inspector of one pane. The zero value is closed.
type View struct {
	browse.Browser
	Scroll draw.Scroll
	// Module is the module of a journal in which the view was opened.
	Module string
	// Automatic is set while the view shows what a typed select has read, and the user has not used it.
	Automatic bool

	queue []browse.Action // of the user; the first may be running
	// These ask for reads while the queue is empty. An action of the user cancels such a read.
	outdated, seeksLinks bool
	cancelIdle           context.CancelFunc
	drawn                int // the number of rows that had room in the last frame
	matchLines           int // of the tallest match that was drawn
	running              bool
	readTime             time.Duration // of the last refresh
	linkedAt             time.Time
}

// maxQueued limits the keys that wait for a slow cluster, as when one is held down.
const maxQueued = 256

// IsOpen reports whether the view replaces the usual content of its pane.
func (v *View) IsOpen() bool { return v.Place.Object != "" || v.Busy() }

// Busy reports whether an action of the user has not finished.
func (v *View) Busy() bool { return len(v.queue) > 0 }

// SeeksLinks reports whether the links of the selected row are not known yet.
func (v *View) SeeksLinks() bool { return v.linkedAt.IsZero() }

// Do queues actions of the user.
func (v *View) Do(actions ...browse.Action) {
	if len(v.queue) < maxQueued {
		v.queue, v.Automatic = append(v.queue, actions...), false
	}
	if v.cancelIdle != nil {
		v.cancelIdle()
	}
}

// Move queues a move of the selection by d rows, but skips none that were not visible.
func (v *View) Move(d int) {
	limit := max(1, v.drawn)
	v.Do(browse.Move(max(-limit, min(d, limit))))
}

// Close queues the return to the usual content of the pane.
func (v *View) Close() {
	if v.IsOpen() {
		v.Do(func(_ context.Context, _ *browse.Reader, b *browse.Browser) { *b = browse.Browser{} })
	}
}

// Detach makes the next browse.Back close the view.
func Detach(_ context.Context, _ *browse.Reader, b *browse.Browser) { b.Parent = nil }

// Invalidate records that the data may have changed. After a step back, the differences are not marked as changes.
func (v *View) Invalidate(steppedBack bool) {
	v.outdated, v.seeksLinks = true, true
	if steppedBack {
		v.Unmark()
	}
}

// Poll is Invalidate for a cluster. To limit the load, it does nothing soon after a slow read.
func (v *View) Poll() {
	const backOff, minPause, maxPause = 10, time.Second, 10 * time.Second
	pause := min(backOff*v.readTime, maxPause)
	if pause < minPause || len(v.Missing) > 0 || time.Since(v.ReadAt) > pause {
		v.outdated = true
	}
	// Links are looked up in PStates that are not on the screen, so those of an unchanged row are rarely renewed.
	v.seeksLinks = v.seeksLinks || time.Since(v.linkedAt) > maxPause
}

// Next returns the next work to do, or nil if there is none or the previous work is unfinished. The work may run on any
// goroutine. Its result must be called on that of the view. h is the height of the pane.
func (v *View) Next(ctx context.Context, r *browse.Reader, h int) (work func() (finish func())) {
	height := max(1, h-otherRows)
	if v.Scan != nil {
		height = max(1, height/max(1, v.matchLines))
	}
	action, isQueued, refreshes := browse.FindLinks, v.Busy(), false
	switch {
	case v.running || !v.IsOpen():
		return nil
	case isQueued:
		action = v.queue[0]
	case v.ScanState() == browse.Scanning:
		action = browse.Continue
	case v.outdated || height != v.Height:
		action, refreshes, v.outdated = browse.Refresh, true, false
	case !v.seeksLinks:
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	v.running = true
	if !isQueued {
		v.cancelIdle = cancel
	}
	b := v.Browser
	b.Height = height
	return func() func() {
		began := time.Now()
		action(ctx, r, &b)
		took := time.Since(began)
		return func() {
			defer cancel()
			v.running, v.cancelIdle = false, nil
			switch {
			case isQueued:
				v.queue, v.seeksLinks, v.linkedAt = slices.Delete(v.queue, 0, 1), true, time.Time{}
			case ctx.Err() != nil:
				v.outdated = v.outdated || refreshes
				return
			case refreshes:
				// One slow read, as during a failover, does not show that reads are expensive.
				v.readTime = min(took, 2*v.readTime+10*time.Millisecond)
			default:
				v.seeksLinks, v.linkedAt = false, time.Now()
			}
			v.Browser = b
		}
	}
}

// Settle does all work on the caller's goroutine.
func (v *View) Settle(ctx context.Context, r *browse.Reader, h int) {
	for ctx.Err() == nil {
		work := v.Next(ctx, r, h)
		if work == nil {
			return
		}
		work()()
	}
}
