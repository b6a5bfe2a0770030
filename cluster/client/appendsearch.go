package client

import (
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Only the partition that has stored an append recognizes its retry, and an update can change the partition that a
// record belongs to. Before the client retries an unanswered append on a new instance of the module, it therefore asks
// all partitions whether they have stored it. Their answers are final, because a new instance starts to serve only when
// the previous one can no longer write.

// appendSearch collects the partitions' answers for one append.
type appendSearch struct {
	msg     queuedMessage
	timeout *time.Timer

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
	if !direct || a.Group != nil {
		return true
	}
	was := w.table.prog.Depots[a.Depot]
	for _, d := range v.prog.Depots {
		if d.Name == was.Name {
			return d.Routed || d.Field != "" && (was.Routed || d.Field != was.Field)
		}
	}
	return false
}

// search finds the partition that has stored the append w, if any, and then queues w again.
func (v *routeTable) search(w queuedMessage) {
	if !v.readdress(&w) {
		return
	}
	v.m.searches.Add(1)
	v.searching.Store(true)
	a := task.AppendOf(w.m)
	depot, id, n := a.Depot, a.ID, v.prog.Partitions(v.prog.Depots[a.Depot].Global)
	s := &appendSearch{msg: w, left: n}
	s.timeout = time.AfterFunc(unavailableTimeout, s.expire)
	for i := range n {
		v.forward(queuedMessage{table: v, seq: w.seq, m: &task.FindAppend{
			Task: i, Depot: depot, ID: id, Reply: searchReply{s, i},
		}})
	}
}

// expire ends a search that a task has not answered, because later appends are waiting for it.
func (s *appendSearch) expire() {
	s.mu.Lock()
	running := s.left > 0
	s.left = 0
	s.mu.Unlock()
	if running {
		s.err = s.msg.table.m.unavailableError("a task has not reported whether it stored the record")
		s.finish(false, 0)
	}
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
		s.timeout.Stop()
		s.finish(found, r.partition)
	}
}

func (s *appendSearch) finish(found bool, partition int) {
	defer s.msg.table.m.endSearch()
	w, err := s.msg, s.err
	a := task.AppendOf(w.m)
	switch {
	case found:
		a.Task, w.m, err = partition, a, nil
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
	m.dispatch(&m.parked, w, nil)
}

// endSearch replaces the route table when the last search has ended, which sends the parked appends in order.
func (m *module) endSearch() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.searches.Add(-1) == 0 {
		m.invalidateLocked(m.latest)
	}
}

// awaitsSearch reports whether w must not overtake an append that is being searched for. That applies to appends, and
// to the requests with which a closing client confirms their arrival.
func (v *routeTable) awaitsSearch(w queuedMessage) bool {
	_, isInfo := w.m.(*task.Info)
	return (w.ordered || isInfo) && v.searching.Load()
}
