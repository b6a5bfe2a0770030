package task

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// This file lets a module store the NoAck appends of topologies after its threads have stopped, because the sender may
// be stopping too, and could not resend them.

// AppendOf returns the append that m is or carries, or nil.
func AppendOf(m Message) *Append {
	if r, ok := m.(*Route); ok {
		m = r.Message
	}
	a, _ := m.(*Append)
	return a
}

// Unawaited reports whether m is a topology's NoAck append. No record waits for it, so no retry would repeat it.
func Unawaited(m Message) bool {
	a, ok := m.(*Append)
	return ok && a.By != "" && a.Level == NoAck
}

// NewDepotThread opens only the depots of a thread that has stopped, or whose last turn will never be stored. The new
// thread stores appends, and leaves their records to the next start of the module. End it with Discard.
func NewDepotThread(env *Env, id int) (*Thread, error) {
	p := env.Program
	th, err := NewThread(&Env{
		Program: &Program{Name: p.Name, ID: p.ID, Tasks: p.Tasks, Threads: p.Threads, Depots: p.Depots, Structs: p.Structs},
		DB:      env.DB, Spill: env.Spill, Memory: env.Memory, Print: env.Print, Epoch: env.Epoch, Began: env.Began,
		Transport: env.Transport,
	}, id)
	if err != nil {
		return nil, err
	}
	// The thread must not trim, because it knows neither the topologies' progress nor the options that were set later.
	th.timers = timers{}
	for task := range p.Layout(1).TasksOf(id) {
		th.tasks[task].trims = nil
		if err := th.tasks[task].saveStarts(p); err != nil {
			th.Discard()
			return nil, err
		}
	}
	return th, nil
}

// saveStarts stores the start offsets of those sources of p that have no stored progress. Otherwise, a source that
// starts at the end of its depot would skip the records that this task is about to store.
func (t *Task) saveStarts(p *Program) (err error) {
	save := func(object int, src *Source, encode func(key []byte, start int64)) {
		d, key := t.depots[src.Depot], ProgressKey(p.ID, t.ID, object, src.Object)
		if d == nil || err != nil {
			return
		}
		var known bool
		var start int64
		if _, known, err = t.th.env.DB.Get(nil, key); err == nil && !known {
			start, err = src.Start.resolve(d, &t.options[src.Depot], t.th.day())
			encode(key, start)
		}
	}
	for _, s := range p.Streams {
		for i := range s.Sources {
			save(s.Object, &s.Sources[i], func(key []byte, start int64) {
				books := topology.NewBooks(1)
				books.Start(0, start)
				t.th.batch.Set(key, appendProgress(nil, books, 0, s.Sources[i].Retry))
			})
		}
	}
	for _, m := range p.Microbatches {
		for i := range m.Sources {
			save(m.Object, &m.Sources[i], func(key []byte, start int64) {
				(&sourceCursor{key: key, from: start, to: start, dirty: true}).save(t.th.batch)
			})
		}
	}
	return err
}

// AppendsToStore divides the messages that stopped threads have not handled. The Unawaited appends must be stored.
//
// If the module has a successor, so must the earlier appends of other modules to the same partitions, because a resent
// append would lose its place. Without a successor to acknowledge those appends, their records fail, and storing them
// would make the retries create duplicates.
func AppendsToStore(left []Message, hasSuccessor bool) (appends, rest []Message) {
	type partition struct{ task, depot int }
	lastNoAck := map[partition]int{}
	for i, m := range left {
		if Unawaited(m) {
			lastNoAck[partition{m.Dest(), AppendOf(m).Depot}] = i
		}
	}
	for i, m := range left {
		a, ok := m.(*Append)
		fromOtherModule := ok && a.By != "" && !a.own
		if Unawaited(m) || hasSuccessor && fromOtherModule && i < lastNoAck[partition{a.Task, a.Depot}] {
			appends = append(appends, a.forDepotThread())
		} else {
			rest = append(rest, m)
		}
	}
	return appends, rest
}

// forDepotThread returns a copy of m, because a turn that has been given up may still be using m.
func (m *Append) forDepotThread() *Append {
	a := &Append{Task: m.Task, Depot: m.Depot, Value: m.Value, Key: m.Key, Level: m.Level, Reply: m.Reply, By: m.By}
	a.ID = m.ID
	if a.Level == FullAck {
		a.Level, a.Reply = AppendAck, unprocessedReply{a.Reply}
	}
	return a
}

// unprocessedReply makes the sender of a FullAck append resend it. The successor then finds the append's receipt, and
// answers when it has processed the record.
type unprocessedReply struct{ to Reply }

// Answer implements Reply.
func (r unprocessedReply) Answer(_ any, err error) {
	if err == nil {
		err = fmt.Errorf("%w (the worker shut down before it could process the record)", ErrLost)
	}
	r.to.Answer(nil, err)
}
