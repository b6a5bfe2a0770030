package client

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Only the partition that has stored an append recognizes its retry, and an update can change the partition that a
// record belongs to. Before the client retries an unanswered append on a new instance of the module, it therefore asks
// all partitions whether they have stored it. Their answers are final, because a new instance starts to serve only when
// the previous one can no longer write.

var errCannotSearch = errors.New("the module was updated, and its workers run a release that cannot report whether " +
	"they have stored the record")

// appendSearch collects the partitions' answers for one append.
type appendSearch struct {
	msg  queuedMessage
	done chan struct{} // closed when msg has been queued again or refused

	mu   sync.Mutex
	left int // the number of missing answers; 0 when the result is known
	err  error
}

// needsSearch reports whether w, which was addressed for another instance, is an append that may already be stored in a
// partition to which v would not send it.
func (v *routeTable) needsSearch(w queuedMessage) bool {
	if !w.call.mayBeStored() || w.table.place.Instance == v.place.Instance {
		return false
	}
	a, direct := w.m.(*task.Append)
	if !direct {
		return true
	}
	was := w.table.prog.Depots[a.Depot]
	for _, d := range v.prog.Depots {
		if d.Name == was.Name {
			return d.Routed || d.Field != "" && d.Field != was.Field
		}
	}
	return false
}

// search finds the partition that has stored the append w, if any, and then sends w again. It returns a channel that is
// closed at that point.
func (v *routeTable) search(w queuedMessage) <-chan struct{} {
	s := &appendSearch{done: make(chan struct{})}
	if !v.readdress(&w) {
		close(s.done)
		return s.done
	}
	a := task.ClientAppend(w.m)
	depot, id, n := a.Depot, a.ID, v.prog.Partitions(v.prog.Depots[a.Depot].Global)
	s.msg, s.left = w, n
	for i := range n {
		v.forward(queuedMessage{table: v, seq: w.seq, m: &task.FindAppend{
			Task: i, Depot: depot, ID: id, Reply: searchReply{s, i},
		}})
	}
	return s.done
}

// searchReply receives the answer of one partition.
type searchReply struct {
	s         *appendSearch
	partition int
}

// Answer implements task.Reply.
func (r searchReply) Answer(offset any, err error) {
	s, found := r.s, err == nil && offset != nil
	s.mu.Lock()
	if s.left == 0 {
		s.mu.Unlock()
		return
	}
	if s.left--; found {
		s.left = 0
	} else if s.err == nil {
		s.err = err
	}
	last := s.left == 0
	s.mu.Unlock()
	if last {
		s.finish(found, r.partition)
	}
}

func (s *appendSearch) finish(found bool, partition int) {
	defer close(s.done)
	w, err := s.msg, s.err
	a := task.ClientAppend(w.m)
	switch {
	case found:
		a.Task, w.m, err = partition, a, nil
	case errors.Is(err, errCannotSearch) && w.m == task.Message(a):
		err = nil // retry in the partition that received the earlier attempts
	case err != nil:
	case w.call.forgotten(time.Now()): // the receipt may have been deleted
		err = w.call.noReplyErr
	default:
		w.call.noReplyErr = nil
		w.m, err = w.table.prog.Reroute(w.m)
	}
	if err != nil {
		task.Refuse(a, err)
		return
	}
	m := w.table.m
	m.mu.Lock()
	m.dispatch(&m.waiting, w, m.active)
}

// searchWait limits how long searches delay a module's other requests.
const searchWait = 5 * time.Second

// searchFirst starts the searches that the queued messages ws need, and reports whether there were any. If so, it
// queues the other messages again and waits for the searches, so that no later append overtakes a retried one.
func (v *routeTable) searchFirst(ws []queuedMessage) bool {
	var searches []<-chan struct{}
	var others []queuedMessage
	for _, w := range ws {
		if v.needsSearch(w) {
			searches = append(searches, v.search(w))
		} else {
			others = append(others, w)
		}
	}
	if searches == nil {
		return false
	}
	for _, w := range others {
		v.m.mu.Lock()
		v.m.dispatch(&v.m.waiting, w, nil)
	}
	ctx, cancel := context.WithTimeout(v.m.c.ctx, searchWait)
	defer cancel()
	for _, done := range searches {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
	return true
}
