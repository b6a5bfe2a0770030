package task

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// This file keeps the AckReturn values of the records that a task found unprocessed when it started. After an update,
// the clients that were waiting for them ask the new worker, which may have processed them by then.

const (
	// Only the last unclaimedRecords records of a partition can have had a waiting client.
	unclaimedRecords = defaultMaxExecuting + defaultMaxPending
	// unclaimedMillis is how long after its start a task expects such clients.
	unclaimedMillis = 60_000
)

// keepUnclaimed keeps the return values of a finished record for which no append is waiting.
func (s *stream) keepUnclaimed(src *source, tree *topology.Tree) {
	th, offset := s.t.th, tree.Key.Offset
	if th.now-th.env.Began > unclaimedMillis || !th.cutsTurns() {
		src.unclaimed = nil
		return
	}
	end := s.t.began[src.Depot]
	if len(tree.Acks) == 0 || offset >= end || offset < end-unclaimedRecords {
		return
	}
	if src.unclaimed == nil {
		src.unclaimed = map[int64][]any{}
	}
	src.unclaimed[offset] = slices.Clone(tree.Acks)
}

// claim passes the return values of a processed record to w, if they are known.
func (s *stream) claim(src *source, offset int64, w *waiting) {
	isRecord := func(t *topology.Tree) bool { return t.Key.Source == src.index && t.Key.Offset == offset }
	if s.t.th.cutsTurns() && slices.ContainsFunc(s.ended, isRecord) { // it has finished in the running turn
		w.left++
		s.await(src, offset, w)
		return
	}
	acks, ok := src.unclaimed[offset]
	if !ok {
		return
	}
	delete(src.unclaimed, offset)
	w.left++
	v, err := s.ackOf(src, acks)
	w.done(s.prog.Name, v, err)
}
