package task

import (
	"math"
	"slices"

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
	// progressAt is when a record last had an event after its first one, or last began without having waited.
	progressAt int64
	// crowdedAt is when an event last reported a crowded queue, or 0 if none has.
	crowdedAt int64
	// finishedTurn is the turn in which the youngest of the finished records began.
	finishedTurn uint64
	// callsAsync is set once a record has called an Async function.
	callsAsync bool
	// relievedAt is when relieveWindow last ran, and probedAt when it last made room in a window without progress.
	relievedAt, probedAt int64
	round                windowRound
}

// A windowRound lasts until the records that were open at its start have left the window. The limit grows at most once
// in a round, so that quick records cannot raise it while slow ones are still queued.
type windowRound struct {
	began     int64
	turn      uint64
	remaining int
	// wasFull is set if the limit has kept a record waiting. keepsLimit is set if the limit must not grow anyway, because
	// a queue was crowded, or because records have left the window without making progress.
	wasFull, keepsLimit bool
}

const (
	// firstWindow is small, because nothing is known yet about how long the events take.
	firstWindow = 4
	// A window doubles in each round, or twice if the round has ended within quickRoundMillis.
	quickRoundMillis = 50
	// A window that has been empty for idleMillis starts over, because the next burst can have other records.
	idleMillis = 5_000
	// A record can leave the window early if it has waited asyncMillis for an Async function, or if it is older than
	// longRecordMillis. No record does so within calmMillis of a report of a crowded queue.
	asyncMillis      = 50
	longRecordMillis = 1_000
	calmMillis       = 10_000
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
	nothingWaits := len(s.backlog.queue) == 0
	if w.limit == 0 || nothingWaits && w.open == 0 && th.now-w.progressAt > idleMillis {
		*w = window{limit: firstWindow, progressAt: th.now, callsAsync: w.callsAsync}
	}
	if nothingWaits {
		w.progressAt = th.now
	}
	if w.open == 0 {
		w.round, w.relievedAt = windowRound{began: th.now, turn: th.turn}, th.now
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
	if w.round.wasFull && !w.round.keepsLimit && w.limit < s.opt.MaxExecuting {
		w.limit *= 2
		if th.now-w.round.began < quickRoundMillis {
			w.limit *= 2
		}
	}
	w.round = windowRound{began: th.now, turn: th.turn, remaining: w.open}
}

// adjustWindow handles the report of an event that has succeeded. isLast is set if that has completed the tree.
func (s *stream) adjustWindow(tree *topology.Tree, marks eventMarks, isLast bool) {
	w, th := &s.window, s.t.th
	if tree.Turn != th.turn {
		w.progressAt = th.now
	}
	isCrowded, wasInAsync := marks&markCrowded != 0, tree.InAsync
	tree.InAsync = marks&markAsync != 0
	w.callsAsync = w.callsAsync || tree.InAsync
	if isCrowded {
		w.round.keepsLimit, w.crowdedAt = true, th.now
	}
	isCalm := th.now-w.crowdedAt >= calmMillis
	runsLong := isCalm && tree.Turn != th.turn && th.now-tree.Began > longRecordMillis
	if runsLong && tree.InAsync {
		w.lift() // the record has been waiting for another topology's Async function, and so will the others
	}
	switch {
	case isLast:
		if isCrowded {
			w.limit = max(1, min(w.limit, w.open)-1) // so that no other record replaces this one
		}
		w.finishedTurn = max(w.finishedTurn, tree.Turn)
		s.leaveWindow(tree)
	case wasInAsync && !tree.InAsync && !tree.InWindow: // its next events can be queued again
		s.enterWindow(tree)
	case runsLong && !wasInAsync: // it is making unhindered progress, as a yielding loop does
		s.leaveWindow(tree)
	}
}

// reliefAt returns when relieveWindow is due, if the window stays full.
func (w *window) reliefAt() int64 {
	pause := int64(longRecordMillis)
	if w.callsAsync {
		pause = asyncMillis
	}
	return max(w.relievedAt+pause, w.crowdedAt+calmMillis)
}

// relieveWindow removes the records that are waiting for something other than a crowded queue, such as an Async
// function, a blocked thread, or one of the records that the window holds back.
//
// A record that younger ones have overtaken is such a record. If there is none, the events may also be deep in a queue,
// from where no report has come yet. Then only one further record may begin, which shows whether others can pass.
func (s *stream) relieveWindow() {
	w, now := &s.window, s.t.th.now
	w.relievedAt = now
	var old []*topology.Tree
	// If events are queued here, a record's function may have returned already.
	isCaughtUp := !s.t.th.crowded[streamQueue]
	for _, tree := range s.books.Open() {
		isOld := now-tree.Began >= longRecordMillis
		waitsForAsync := tree.InAsync && now-tree.Heard >= asyncMillis && isCaughtUp
		switch {
		case !tree.InWindow:
		case waitsForAsync, isOld && tree.Turn < w.finishedTurn:
			s.leaveWindow(tree)
		case isOld:
			old = append(old, tree)
		}
	}
	// The pause grows during an outage, after which all the records that have begun are retried at once.
	silence := now - w.progressAt
	if len(old) == 0 || silence < longRecordMillis || now-w.probedAt < max(longRecordMillis, silence/8) {
		return
	}
	isAwaited := func(src *source) bool { return src.next < src.awaitedEnd }
	if silence >= 2*longRecordMillis && slices.ContainsFunc(s.paced, isAwaited) {
		w.lift() // the records in the window may be waiting for those outside it
	}
	for ; len(old) > 0 && s.windowIsFull(); old = old[1:] {
		w.probedAt, w.round.keepsLimit = now, true
		s.leaveWindow(old[0])
	}
}

// lift removes the limit, until a crowded queue lowers it again or the window starts over.
func (w *window) lift() { w.limit = math.MaxInt32 }
