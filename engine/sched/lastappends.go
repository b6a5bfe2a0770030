package sched

import (
	"errors"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// This file stores the NoAck appends of topologies that reach a pool whose threads have stopped. It uses threads that
// open only the depots, so an event that blocks the real thread does not matter.

// lastAppends stores appends in the depots of stopped threads.
type lastAppends struct {
	g            *realPool
	hasSuccessor bool
	threads      map[int]*task.Thread // from task.NewDepotThread, opened when they are needed
	// rest are the other messages, in order.
	rest []task.Message
	err  error
}

// newLastAppends takes the messages that the stopped threads have not handled.
func (g *realPool) newLastAppends(hasSuccessor bool) *lastAppends {
	l := &lastAppends{g: g, hasSuccessor: hasSuccessor, threads: map[int]*task.Thread{}}
	for _, w := range g.here {
		w.mu.Lock()
		left := w.in
		w.in = nil
		w.mu.Unlock()
		l.store(left)
	}
	l.store(g.door.takeKept())
	return l
}

// store stores those of the newly arrived messages that task.AppendsToStore selects.
func (l *lastAppends) store(arrived []task.Message) {
	l.rest = append(l.rest, arrived...)
	if len(arrived) == 0 || l.g.onHold() {
		return
	}
	var appends []task.Message
	appends, l.rest = task.AppendsToStore(l.rest, l.hasSuccessor)
	for len(appends) > 0 { // a depot's migration can forward an append, but only once
		byThread := make([][]task.Message, l.g.env.Program.Threads)
		for _, m := range appends {
			id := l.g.env.Program.ThreadOf(m.Dest())
			byThread[id] = append(byThread[id], m)
		}
		appends = nil
		for id, ms := range byThread {
			if len(ms) > 0 {
				appends = append(appends, l.turn(id, ms)...)
			}
		}
	}
}

// turn passes appends to a thread, and returns those that the thread has forwarded.
func (l *lastAppends) turn(id int, appends []task.Message) []task.Message {
	env := l.g.env
	if !env.IsLocal(id) {
		env.Transport.Send(id, appends)
		return nil
	}
	if l.threads[id] == nil && l.err == nil {
		l.threads[id], l.err = task.NewDepotThread(env, id)
	}
	th := l.threads[id]
	if th == nil {
		l.rest = append(l.rest, appends...)
		return nil
	}
	now := l.g.now()
	th.SetClock(now, l.g.clock.NowMillis())
	return commitTurn(env, th, th.Run(now, appends), task.Reply.Answer)
}

// finish calls unhandled for each message that has not been stored.
func (l *lastAppends) finish(unhandled func(m task.Message)) error {
	for _, th := range l.threads {
		if th != nil {
			th.Discard()
		}
	}
	for _, m := range l.rest {
		unhandled(m)
	}
	return l.err
}

// storeAppends stores the appends that have reached a pool without a successor, and refuses its other messages.
func (g *realPool) storeAppends() error {
	return g.newLastAppends(false).finish(func(m task.Message) { task.Refuse(m, g.why) })
}

// StopAll stops the pools of a process. A module stores what the others append to it until all of them have stopped.
func StopAll(pools []Pool, why error) error {
	var errs []error
	for _, p := range pools {
		errs = append(errs, p.Stop(why))
	}
	for _, p := range pools {
		if g, ok := p.(*realPool); ok {
			errs = append(errs, g.storeAppends())
		}
	}
	return errors.Join(errs...)
}
