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
	var hole *depot.ReadError
	if !errors.As(err, &hole) {
		return err
	}
	return &Failure{Text: err.Error(), Cause: CauseUnread}
}

// unread handles a record that cannot be read from disk. It lists the record as failing, so that an operator can skip
// it, and schedules a retry.
//
// The record blocks all later records in its partition. Clients that are waiting for those records receive an error.
func (s *stream) unread(src *source, offset int64, err error) {
	why := &Failure{Topology: s.prog.Name, Cause: CauseUnread, Text: fmt.Sprintf("cannot read the record at offset %d; "+
		"later records in its partition are stored, but they will not be processed until this record becomes readable or "+
		"is skipped: %v",
		offset, err)}
	f := s.failedAgain(src, offset, why)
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
		src.disown(o).done(s.prog.Name, nil, why)
	}
}

// readAgain clears the failure of a record that has become readable.
func (src *source) readAgain() {
	if src.hole != nil {
		delete(src.failing, src.hole.offset)
		src.hole = nil
	}
}

// passHoles unblocks each source that was stuck at an unreadable record (src.hole), if that record has since been
// skipped.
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
		// Resume fetching from the mirror. A retry timer would normally do this, but no timer is set once the retries
		// have been abandoned.
		if f.givenUp {
			s.pull(i)
		}
	}
}

// holeAt returns the first unreadable offset if err is a depot.ReadError, and otherwise the given offset.
func holeAt(err error, at int64) int64 {
	var hole *depot.ReadError
	if errors.As(err, &hole) {
		return hole.Offset
	}
	return at
}
