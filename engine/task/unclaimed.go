package task

import "slices"

// This file keeps the AckReturn values of the records that a task found unprocessed when it started. After an update
// or a crash, the clients that were waiting for them ask the new worker, which may have processed them by then.

const (
	// Only the last unclaimedRecords records of a partition can have had a waiting client.
	unclaimedRecords = defaultMaxExecuting + defaultMaxPending
	// unclaimedMillis is how long after its start a task expects such clients.
	unclaimedMillis = 60_000
)

// keepUnclaimed keeps the return values of a finished record for which no append is waiting, even if there are none.
func (s *stream) keepUnclaimed(src *source, offset int64, acks []any) {
	if th := s.t.th; th.now-th.env.Began > unclaimedMillis {
		src.unclaimed = nil
		return
	}
	end := s.t.began[src.Depot]
	if !src.Program.CanAckReturn() || offset >= end || offset < end-unclaimedRecords {
		return
	}
	if src.unclaimed == nil {
		src.unclaimed = map[int64][]any{}
	}
	src.unclaimed[offset] = slices.Clone(acks)
}

// claim passes the return values of a processed record to w. It returns false if they are not known.
func (s *stream) claim(src *source, offset int64, w *waiting) (isKnown bool) {
	acks, ok := src.unclaimed[offset]
	if !ok {
		return !src.Program.CanAckReturn()
	}
	w.left++
	v, err := s.ackOf(src, acks)
	w.done(s.prog.Name, v, err)
	return true
}
