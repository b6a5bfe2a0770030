package task

import "time"

// This file detects that a queue is crowded, and carries that fact back to the task on which a record began, whose
// window then shrinks. The signal is the work that is queued, and not the time that a record takes: a slow disk or a
// slow Async function also delays records, but fewer records would not finish any sooner.

// eventMarks are what an event's report says about the load.
type eventMarks uint8

const (
	// markCrowded is set if the event has waited in a crowded queue, or if the request that it follows has.
	markCrowded eventMarks = 1 << iota
	// markAsync is set if the event has called an Async function, or if the request that it follows has.
	markAsync
)

// A queue is crowded if it holds more than crowdedTime of work for at least crowdedRecords different records, or more
// than longQueueTime for two. A shorter queue could run empty, and leave its thread idle. A longer one could outlast
// the time for which an update waits.
const (
	crowdedTime    = 500 * time.Millisecond
	crowdedRecords = 8
	longQueueTime  = 4 * time.Second
)

// measureCrowding notes whether q is crowded, after the thread has run the given number of its messages since began.
func (th *Thread) measureCrowding(q Queue, served int, began int64) {
	waiting := th.queues.waiting[q][th.queues.taken[q]:]
	work := time.Duration(th.nanos()-began) / time.Duration(served) * time.Duration(len(waiting))
	th.crowded[q] = work > crowdedTime && serves(waiting, crowdedRecords) || work > longQueueTime && serves(waiting, 2)
}

// serves reports whether n evenly spaced samples of a queue belong to different records or queries. That is not the
// case if fewer records have each sent thousands of events.
func serves(waiting []Message, n int) bool {
	if len(waiting) < n {
		return false
	}
	step := (len(waiting) - 1) / (n - 1)
	for i := 1; i < n; i++ {
		previous, isEvent := waiting[(i-1)*step].(rooted)
		next, isAlsoEvent := waiting[i*step].(rooted)
		if isEvent && isAlsoEvent && previous.root() == next.root() {
			return false
		}
	}
	return true
}

// startTiming returns the argument for marksOf. It reads the clock only if that is necessary.
func (th *Thread) startTiming(q Queue) (began int64) {
	if th.crowded[q] {
		return th.nanos()
	}
	return 0
}

// marksOf returns the marks of a message that waited in q, and has run since began. A quick one is not marked, because
// it is not the reason why q is crowded.
func (th *Thread) marksOf(q Queue, began int64) eventMarks {
	if !th.crowded[q] {
		return 0
	}
	waiting := len(th.queues.waiting[q]) - th.queues.taken[q]
	if time.Duration(th.nanos()-began)*time.Duration(waiting) < crowdedTime/2 {
		return 0
	}
	return markCrowded
}

// marksAck is the name of an entry of Acks that only a topology receives. Its value is the marks of the append and of
// the events that the append has waited for.
const marksAck = ""

// noteCrowding marks a topology's append if it has waited in a crowded queue, or if its record must wait for more
// records than fit into a window.
func (t *Task) noteCrowding(m *Append, began int64) {
	m.wait.marks = t.th.marksOf(m.queue(), began)
	for _, r := range t.th.env.Program.find().readers[m.Depot] {
		s := t.streams[r.topology]
		if src := &s.sources[r.source]; src.paced && src.unbegun() > int64(s.window.limit)+1 {
			m.wait.marks |= markCrowded
		}
	}
}

// withMarks completes the answer to an append.
func (w *waiting) withMarks(acks Acks) Acks {
	if !w.byTopology || w.marks == 0 || !w.task.th.cutsTurns() {
		return acks
	}
	return append(acks, Ack{marksAck, int64(w.marks)})
}
