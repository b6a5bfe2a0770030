package browse

import (
	"context"
	"slices"
)

// This file has the actions of a Browser whose rows are the matches of a Scan.

// ScanState says whether a Browser is searching depots, or else why not.
type ScanState int

// The states of a Browser's scan.
const (
	NoScan      ScanState = iota
	Scanning              // Continue reads more
	ScanWaiting           // only tasks that have failed remain; Refresh retries them
	ScanPaused            // a page of matches follows the selection
	ScanStopped           // by Back
	ScanDone
)

// ScanState returns the state of b.Scan.
func (b *Browser) ScanState() ScanState {
	switch {
	case b.Scan == nil:
		return NoScan
	case b.Scan.IsDone():
		return ScanDone
	case b.isStopped:
		return ScanStopped
	case len(b.Rows) > b.Cursor+b.Height:
		return ScanPaused
	case b.Scan.IsReady():
		return Scanning
	}
	return ScanWaiting
}

// FindRecords opens the list of the records that contain the selected key, or the key that was not found.
// In that list, it resumes a scan that was stopped, or widens one that is done.
func FindRecords(ctx context.Context, r *Reader, b *Browser) {
	if b.Scan != nil {
		b.isStopped = false
		if b.Scan.IsDone() && len(b.Scan.Keys) > 1 {
			b.Scan, b.Rows, b.Cursor = b.Scan.Wider(), nil, 0
		}
		return
	}
	place := b.Place
	if row, ok := b.Selected(); ok {
		place = row.Place
	}
	if b.lookup.hasFailed() {
		e, err := r.Key(ctx, b.lookup.in, b.lookup.query)
		if err != nil {
			return // the note has the reason
		}
		place = b.lookup.in.Of(e)
	}
	b.OpenScan(r.NewScan(ctx, place))
}

// OpenScan shows the results of Reader.NewScan.
func (b *Browser) OpenScan(scan Scan, err error) {
	b.clearLookup()
	if err != nil {
		b.Note = err.Error()
	} else {
		*b = Browser{Place: b.Place, Height: b.Height, Parent: new(*b), Scan: &scan}
	}
}

// Continue takes the next step of a scan.
func Continue(ctx context.Context, r *Reader, b *Browser) {
	b.advanceScan(ctx, r, (*Scan).Step)
	if b.Scan == nil { // a deployment has ended the scan
		b.read(ctx, r)
	}
}

// advanceScan adds the matches of a step at the end, so no row moves.
func (b *Browser) advanceScan(ctx context.Context, r *Reader, step func(*Scan, context.Context, *Reader, int) []Row) {
	if err := b.Scan.Check(r); err != nil {
		b.leaveMatches(r)
		b.Note = err.Error()
	} else if !b.isStopped {
		b.Scan = new(*b.Scan)
		b.Rows = append(slices.Clip(b.Rows), step(b.Scan, ctx, r, b.Height)...)
	}
}

// leaveMatches returns from a list of matches, or from a record that was opened there, to the key in the PState.
func (b *Browser) leaveMatches(r *Reader) {
	for in := b; in != nil; in = in.Parent {
		if in.Scan != nil {
			b.returnTo(*in.Parent)
			return
		}
		if o, _ := r.Object(in.Place.Object); !o.IsDepot {
			return
		}
	}
}

// placeHeight returns the height for a place that replaces b. A list of matches has fewer rows than a place, because a
// match takes several lines.
func (b *Browser) placeHeight() int {
	if b.Scan != nil && b.Parent != nil {
		return max(b.Height, b.Parent.Height)
	}
	return b.Height
}
