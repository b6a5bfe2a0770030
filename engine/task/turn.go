package task

import (
	"slices"
	"time"
)

// This file decides which events a turn runs, and when the turn ends.
//
// Normally a turn runs its due timers and then its messages, in order. If it reaches its limit first, the rest waits in
// the queues of queues.go. Until the thread has caught up, it then alternates between two kinds of turns: one for its
// clients' reads and queries, and one for all other work. A turn for clients seldom has anything to store, so its
// answers do not wait for the disk. While a slice of a migration is due, at least every second turn for other work
// belongs to migrations alone, because an update may be waiting for them.

// turnLimit holds the state that decides whether the running turn has done enough.
type turnLimit struct {
	events  int  // the events that the turn has begun
	reached bool // the turn begins no further event
	// streamEvents counts the turn's events of stream topologies, and lostEvents those of them that have failed, or
	// that were skipped because their streaming batch had failed.
	streamEvents, lostEvents int
	// mayLose is how many events the turn may lose without ending. It is normally 0, so that a failure spares the records
	// that are still waiting. It doubles while turn after turn fails, or else each failure would need its own commit.
	mayLose int
}

// next returns the state for the turn after this one.
func (l turnLimit) next() turnLimit {
	if l.streamEvents == 0 {
		return turnLimit{mayLose: l.mayLose}
	}
	return turnLimit{mayLose: 2 * l.lostEvents}
}

// turnIsOver reports whether the turn must leave its remaining work to a later turn. Every turn runs at least one
// event. Once the result is true, it stays true, and the next turn treats the thread as backlogged.
func (th *Thread) turnIsOver() bool {
	l, env := &th.limit, th.env
	if !l.reached && l.events > 0 && env.EndsTurn != nil {
		isLarge := env.TurnBytes > 0 && th.batch.Size() > env.TurnBytes
		l.reached = isLarge || l.lostEvents > l.mayLose || env.EndsTurn(th.turnBegan)
	}
	return l.reached
}

// runEvents runs the events of one turn. msgs are the messages that have arrived since the previous turn.
func (th *Thread) runEvents(msgs []Message) {
	th.backlogged = th.limit.reached || th.queues.len() > 0
	th.limit = th.limit.next()
	for _, m := range th.timers.due(th.now) {
		th.runOrQueue(m)
	}
	for _, m := range msgs {
		th.runOrQueue(m)
	}
	for i := 0; i < len(th.near); i++ {
		th.runOrQueue(th.near[i])
	}
	clear(th.near)
	th.near = th.near[:0]
	if !th.backlogged {
		th.servedClients, th.servedMigrations = false, false
		th.turnIsOver() // a slow last event also begins a backlog, in which a migration has turns of its own
		return
	}
	th.servedClients = !th.servedClients && (th.canServe(ReadQueue) || th.canServe(QueryQueue))
	if !th.servedClients {
		// Reports take almost no time, and a record that waits for one could time out, or be repeated after an update.
		for th.canServe(reportQueue) {
			th.event(th.queues.take(reportQueue))
		}
		yields := th.servedMigrations && slices.ContainsFunc(workQueues, th.canServe)
		if th.servedMigrations = th.canServe(migrationQueue) && !yields; th.servedMigrations {
			th.serveMigrations()
			return
		}
		th.serve(workQueues, &th.nextWorkQueue)
	}
	th.serve(clientQueues, &th.nextClientQueue)
}

// serveMigrations runs all queued timers of migrations, whose slices share the time of one turn. The turn runs no
// records, because one that fails would discard the slice of its topology.
func (th *Thread) serveMigrations() {
	for th.canServe(migrationQueue) {
		th.event(th.queues.take(migrationQueue))
	}
}

func (th *Thread) runOrQueue(m Message) {
	if th.backlogged || th.turnIsOver() {
		th.enqueue(m)
	} else {
		th.event(m)
	}
}

// serve runs the messages of some queues until the turn is over. It starts with group[*next], and leaves *next at the
// queue after the last one that it has served, so that no queue can starve another.
func (th *Thread) serve(group []Queue, next *int) {
	for range group {
		q := group[*next]
		if th.canServe(q) && th.turnIsOver() {
			return
		}
		*next = (*next + 1) % len(group)
		if th.canServe(q) && th.serveQueue(q) {
			return
		}
	}
}

// serveQueue runs at least one message of q, and reports whether the turn is over.
func (th *Thread) serveQueue(q Queue) (isOver bool) {
	began, served := th.nanos(), 0
	for !isOver && th.canServe(q) {
		th.event(th.queues.take(q))
		served++
		isOver = th.turnIsOver()
	}
	th.measureCrowding(q, served, began)
	return isOver
}

// cutsTurns reports whether turns have a limit, so that messages can wait in the queues.
func (th *Thread) cutsTurns() bool { return th.env.EndsTurn != nil }

// currentTime returns th.now, which is the start of the turn, plus the time that has passed since then.
func (th *Thread) currentTime() int64 {
	return th.now + time.Duration(th.nanos()-th.turnBegan).Milliseconds()
}
