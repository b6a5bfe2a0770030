package task

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
)

// CauseUnread is a record that cannot be read from the disk.
const CauseUnread Cause = "unread"

// unreadOr makes a failure of this cause of an error that says so; another one it returns as it is.
func unreadOr(err error) error {
	var hole *depot.ReadError
	if !errors.As(err, &hole) {
		return err
	}
	return &Failure{Text: err.Error(), Cause: CauseUnread}
}

// unread takes a record that cannot be read. It is among those that fail, where people see it and may skip
// it, and is tried again; until then nothing behind it begins. Who waits for a record behind it is told.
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

// readAgain forgets a hole that could be read.
func (src *source) readAgain() {
	if src.hole != nil {
		delete(src.failing, src.hole.offset)
		src.hole = nil
	}
}

// passHoles lets sources go on behind a hole that was skipped.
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
		if f.givenUp { // else its timer asks for more
			s.pull(i)
		}
	}
}

// holeAt returns from where on records could not be read, and at for another error.
func holeAt(err error, at int64) int64 {
	var hole *depot.ReadError
	if errors.As(err, &hole) {
		return hole.Offset
	}
	return at
}
