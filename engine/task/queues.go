package task

// Queued holds the messages of each of a thread's queues.
type Queued [numQueues][]Message

// queues are the queues of a thread. A turn only appends to them and counts what it takes, so a copy of waiting stays
// valid until the turn finishes.
type queues struct {
	waiting Queued
	// turns has the turn in which each waiting message was queued.
	turns [numQueues][]uint64
	taken [numQueues]int
}

func (qs *queues) len() (n int) {
	for q := range qs.waiting {
		n += len(qs.waiting[q]) - qs.taken[q]
	}
	return n
}

func (qs *queues) has(q Queue) bool { return qs.taken[q] < len(qs.waiting[q]) }

// oldest returns the turn in which the first message of q was queued. q must not be empty.
func (qs *queues) oldest(q Queue) uint64 { return qs.turns[q][qs.taken[q]] }

func (qs *queues) hasAppends() bool {
	return qs.has(AppendQueue) || qs.has(MirrorQueue) || qs.has(ownAppendQueue)
}

func (qs *queues) take(q Queue) Message {
	qs.taken[q]++
	return qs.waiting[q][qs.taken[q]-1]
}

// dropTaken removes the messages that the turn has taken.
func (qs *queues) dropTaken() {
	for q, n := range qs.taken {
		if n > 0 {
			clear(qs.waiting[q][:n])
			qs.waiting[q], qs.turns[q], qs.taken[q] = qs.waiting[q][n:], qs.turns[q][n:], 0
		}
	}
}

func (th *Thread) enqueue(m Message) {
	q := th.env.Program.QueueOf(m)
	th.queues.waiting[q] = append(th.queues.waiting[q], m)
	th.queues.turns[q] = append(th.queues.turns[q], th.turn)
}

// canServe reports whether q has a message that may run.
func (th *Thread) canServe(q Queue) bool {
	qs := &th.queues
	if q != AppendQueue && q != MirrorQueue || !qs.has(q) {
		return qs.has(q)
	}
	// A draining thread leaves the appends of clients to its successor, so that it can finish the records that have
	// begun. It stores those of topologies, which nobody may resend.
	if th.retiring {
		return q == MirrorQueue
	}
	// A topology's NoAck append is only stored, and begins no record. A worker puts a Measure between such appends.
	next := qs.waiting[q][qs.taken[q]]
	_, isMeasure := next.(*Measure)
	if Unawaited(next) || isMeasure && q == MirrorQueue {
		return true
	}
	if th.isOverrun() {
		return false
	}
	// An append waits for the older work of records that have begun. That slows down its sender, who would otherwise
	// begin more records than can finish before an update.
	for _, begun := range [...]Queue{streamQueue, ownAppendQueue, QueryQueue} {
		if qs.has(begun) && qs.oldest(begun) <= qs.oldest(q) {
			return false
		}
	}
	return true
}

// hasLeftovers reports whether a queue has a message that may run.
func (th *Thread) hasLeftovers() bool {
	for q := range numQueues {
		if th.canServe(q) {
			return true
		}
	}
	return false
}

// Queued returns the messages that earlier turns have left over. Call it between turns. Other goroutines may read the
// result until the next call of Finish.
func (th *Thread) Queued() Queued { return th.queues.waiting }

// TakeQueued removes and returns the messages that earlier turns have left over. They are older than all messages that
// the thread has not been given yet. Call it before Handoff or Abort.
func (th *Thread) TakeQueued() (left []Message) {
	for q := range numQueues {
		for th.queues.has(q) {
			m := th.queues.take(q)
			if _, begun := m.(*morePages); begun { // Handoff ends such a select
				th.timers.add(th.now, m)
			} else {
				left = append(left, m)
			}
		}
	}
	th.queues = queues{}
	return left
}
