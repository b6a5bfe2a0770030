package task

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
)

// CauseUnread means that a record cannot be read from disk.
const CauseUnread Cause = "unread"

// unreadOr converts a depot.ReadError to a Failure with CauseUnread. It returns other errors
// unchanged.
func unreadOr(err error) error {
	var readErr *depot.ReadError
	if !errors.As(err, &readErr) {
		return err
	}
	return &Failure{Text: err.Error(), Cause: CauseUnread}
}

// The unread method handles a failure to read the depot record at the given offset. It schedules a retry. It also lists
// the record as failing, so that an operator can skip the record.
//
// An unreadable record blocks all later records in its partition. Clients that are waiting for those later records
// receive an error.
func (s *stream) unread(src *source, offset int64, err error) {
	failure, until := &Failure{Topology: s.prog.Name, Cause: CauseUnread}, "becomes readable or is skipped"
	if src.away != nil { // the repair belongs in the module that stores the record
		failure.Mirror, until = s.t.th.env.Program.Depots[src.Depot].Mirror.Module, "becomes readable"
	}
	failure.Text = fmt.Sprintf("cannot read the record at offset %d; later records in its partition are stored, but "+
		"they will not be processed until this record %s: %v", offset, until, err)
	f := s.failedAgain(src, offset, failure)
	src.hole = f
	if src.away != nil {
		if !f.givenUp {
			s.t.th.timers.add(f.next, &pull{s.t.ID, s.index, src.index})
		}
		return
	}
	src.next, src.blocked, src.retryAt = offset, true, f.next
	if !f.givenUp {
		s.wake(src.index, f.next)
	}
	for _, o := range slices.Sorted(maps.Keys(src.owners)) {
		src.disown(o).done(s.prog.Name, nil, failure)
	}
}

// readAgain clears the read failure stored in src.hole. Call it after a retry has read the record successfully.
func (src *source) readAgain() {
	if src.hole != nil {
		delete(src.failing, src.hole.offset)
		src.hole = nil
	}
}

// passHoles unblocks each source that was stuck at an unreadable record (a "hole"), if an operator has since skipped
// that record.
func (s *stream) passHoles() {
	for i := range s.sources {
		src := &s.sources[i]
		f := src.hole
		if f == nil || src.failing[f.offset] != nil {
			continue
		}
		src.hole, src.blocked, src.retryAt = nil, false, 0
		if src.away == nil {
			s.more(src)
			continue
		}
		src.away.next = f.offset + 1
		// Resume fetching now if the topology has stopped retrying. Otherwise, the next retry will resume it.
		if f.givenUp {
			s.pull(i)
		}
	}
}

// holeAt returns the offset at which a depot read failed, or fallback if err is not a depot.ReadError.
func holeAt(err error, fallback int64) int64 {
	var readErr *depot.ReadError
	if errors.As(err, &readErr) {
		return readErr.Offset
	}
	return fallback
}
