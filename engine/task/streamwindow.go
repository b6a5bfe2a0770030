package task

import (
	"math"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// A window limits the records of a stream topology that one task has under way in other events, much as TCP limits its
// unacknowledged packets. It grows while those events run promptly, and shrinks when they report a crowded queue. The
// records that do not fit wait in the depot, where an update or a crash cannot repeat anything.
//
// Only a thread that cuts its turns has queues, and so only such a thread uses windows.
type window struct {
	limit int
	// open counts the trees whose field InWindow is set.
	open int
	// progressAt is when an event last reported success, or when the window ceased to be empty.
	progressAt int64
	round      windowRound
}

// A windowRound lasts until the records that were open at its start have left the window. The limit grows at most once
// in a round, so that quick records cannot raise it while slow ones are still queued.
type windowRound struct {
	began     int64
	turn      uint64
	remaining int
	// wasFull is set if the limit has kept a record waiting, and crowded if an event has reported a crowded queue.
	wasFull, crowded bool
}

const (
	// firstWindow is small, because nothing is known yet about how long the events take.
	firstWindow = 4
	// A window doubles in each round, or twice if the round has ended within quickRoundMillis.
	quickRoundMillis = 50
	// A window that has been empty for idleMillis starts over, because the next burst can have other records.
	idleMillis = 5_000
	// A record that is still making unhindered progress after longRecordMillis, as a yielding loop does, leaves the
	// window so that it does not block the others.
	longRecordMillis = 1_000
	// If no event has reported for stalledMillis, the window no longer limits anything. Its records may be waiting for
	// a blocked thread that other records do not need, or for one of those records.
	stalledMillis = 30_000
)

// windowIsFull reports whether the next record must wait.
func (s *stream) windowIsFull() bool {
	w := &s.window
	if w.open == 0 || w.open < w.limit || !s.t.th.cutsTurns() {
		return false
	}
	w.round.wasFull = true
	return true
}

// enterWindow counts a record whose first event has caused others.
func (s *stream) enterWindow(tree *topology.Tree) {
	w, th := &s.window, s.t.th
	if w.open == 0 {
		if w.limit == 0 || th.now-w.progressAt > idleMillis {
			w.limit = firstWindow
		}
		w.progressAt = th.now
		w.round = windowRound{began: th.now, turn: th.turn}
	}
	tree.InWindow = true
	w.open++
	if tree.Turn <= w.round.turn {
		w.round.remaining++
	}
}

// leaveWindow stops counting a record, if it is counted.
func (s *stream) leaveWindow(tree *topology.Tree) {
	w, th := &s.window, s.t.th
	if !tree.InWindow {
		return
	}
	tree.InWindow = false
	w.open--
	if tree.Turn > w.round.turn {
		return
	}
	w.round.remaining--
	if w.round.remaining > 0 {
		return
	}
	if w.round.wasFull && !w.round.crowded && w.limit < s.opt.MaxExecuting {
		w.limit *= 2
		if th.now-w.round.began < quickRoundMillis {
			w.limit *= 2
		}
	}
	w.round = windowRound{began: th.now, turn: th.turn, remaining: w.open}
}

// adjustWindow handles the report of an event that has succeeded. isLast is set if that has completed the tree.
func (s *stream) adjustWindow(tree *topology.Tree, marks eventMarks, isLast bool) {
	w, now := &s.window, s.t.th.now
	w.progressAt = now
	isCrowded := marks&markCrowded != 0
	if isCrowded {
		w.round.crowded = true
	}
	if isCrowded && isLast {
		w.limit = max(1, min(w.limit, w.open)-1) // so that no other record replaces this one
	}
	runsLong := !isCrowded && tree.Turn != s.t.th.turn && now-tree.Began > longRecordMillis
	if runsLong && marks&markAsync != 0 {
		w.lift() // the record has been waiting for another topology's Async function, and so will the others
	}
	if isLast || runsLong || marks&markAsync != 0 {
		s.leaveWindow(tree)
	}
}

// lift removes the limit, until a crowded queue lowers it again or the window starts over.
func (w *window) lift() { w.limit = math.MaxInt32 }
