package client

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// module is a module as this process knows it. What is sent while nobody serves it waits, in order.
type module struct {
	c    *Cluster
	name string
	ids  appendIDs

	mu      sync.Mutex
	now     *routeTable // nil while nobody serves it
	changed chan struct{}
	sent    uint64
	waiting []waiting
	// parked waits for workers that are missing in the latest view, until the next one.
	parked []waiting
	latest *routeTable // the view that serves, is about to, or did last
	// assumed is used instead of waiting for a view, if it is set. It has no connections.
	assumed *routeTable
	// counts says that somebody looks how long they wait.
	counts bool
	gone   error
}

func newModule(c *Cluster, name string) *module {
	m := &module{c: c, name: name, changed: make(chan struct{})}
	go m.find(nil)
	return m
}

// view returns the module as it is served, and waits until it is.
func (m *module) view() (*routeTable, error) {
	m.mu.Lock()
	v, gone := cmp.Or(m.now, m.assumed), m.gone
	m.mu.Unlock()
	if v != nil || gone != nil {
		return v, gone
	}
	late := time.NewTimer(patience)
	defer late.Stop()
	for {
		m.mu.Lock()
		v, gone, changed := m.now, m.gone, m.changed
		m.mu.Unlock()
		if v != nil || gone != nil {
			return v, gone
		}
		select {
		case <-changed:
		case <-late.C:
			return nil, m.unavailable("none of its workers has responded")
		}
	}
}

// change tells who waits. m.mu is held.
func (m *module) change() {
	close(m.changed)
	m.changed = make(chan struct{})
}

// send sends a message that has the numbers of a view.
func (m *module) send(of *routeTable, msg task.Message) {
	m.mu.Lock()
	m.sent++
	m.dispatch(&m.waiting, waiting{of: of, m: msg, n: m.sent}, m.now)
}

// again sends a message once more, which a view has not served. A later view may be serving already: a worker can
// learn of another one's crash after this process has.
func (m *module) again(v *routeTable, w waiting) {
	if w.since = (time.Time{}); w.call != nil && w.call.lost != nil {
		w.since = w.call.began
	}
	m.mu.Lock()
	m.lose(v)
	m.dispatch(&m.waiting, w, m.now)
}

// park keeps a message for a worker that is missing in a view, unless a later view has replaced that.
func (m *module) park(v *routeTable, w waiting) {
	m.mu.Lock()
	if v == m.latest {
		m.dispatch(&m.parked, w, nil)
	} else {
		m.dispatch(&m.waiting, w, m.now)
	}
}

// dispatch passes a message to a view, or keeps it in a list if that is nil. It releases m.mu, which is held.
func (m *module) dispatch(list *[]waiting, w waiting, to *routeTable) {
	gone := m.gone
	if to == nil && gone == nil {
		m.keep(list, w)
	}
	m.mu.Unlock()
	switch {
	case gone != nil:
		task.Refuse(w.m, gone)
	case to != nil:
		to.pass(w)
	}
}

// lost is told when a view serves no longer.
func (m *module) lost(v *routeTable) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.lose(v)
}

func (m *module) lose(v *routeTable) {
	if m.now == v && m.gone == nil {
		m.now = nil
		go m.find(v)
	}
}

// find looks for the workers, until some serve the module, and gives them what waits.
func (m *module) find(before *routeTable) {
	ctx := m.c.alive
	for n := 0; ctx.Err() == nil; n++ {
		place, err := m.c.where.Place(ctx, m.name, 0)
		if err == nil {
			var v *routeTable
			if v, err = m.connect(ctx, place, before); err == nil {
				if before != nil {
					before.drained(v)
				}
				if m.serve(v) {
					return
				}
				before, n = v, -1
				continue
			}
		}
		if final(err) {
			if !errors.Is(err, engine.ErrModuleNotFound) {
				err = fmt.Errorf("module %s: %w", m.name, err)
			}
			m.over(err)
			return
		}
		pause(ctx, n)
	}
}

// serve makes a view the one that serves, when it has got what waits. It reports false when the view is over before.
func (m *module) serve(v *routeTable) bool {
	m.mu.Lock()
	m.waiting = append(m.waiting, m.parked...)
	m.parked, m.latest = nil, v
	m.mu.Unlock()
	for {
		m.mu.Lock()
		if m.gone != nil {
			m.mu.Unlock()
			v.end(m.gone)
			return true
		}
		if v.isOver() {
			m.mu.Unlock()
			return false
		}
		ws := m.waiting
		m.waiting = nil
		if len(ws) == 0 {
			m.now = v
			m.change()
			m.mu.Unlock()
			go v.follow()
			return true
		}
		m.mu.Unlock()
		slices.SortFunc(ws, func(a, b waiting) int { return cmp.Compare(a.n, b.n) })
		for _, w := range ws {
			if task.Abandoned(task.ReplyOf(w.m)) {
				task.Refuse(w.m, fmt.Errorf("%w: the caller stopped waiting before a worker became available", task.ErrNotStored))
				continue
			}
			v.pass(w)
		}
	}
}

// over ends the module for this process.
func (m *module) over(why error) {
	m.mu.Lock()
	if m.gone != nil {
		m.mu.Unlock()
		return
	}
	ws, v := append(m.waiting, m.parked...), m.now
	m.gone, m.now, m.waiting, m.parked = why, nil, nil, nil
	m.change()
	m.mu.Unlock()
	m.c.forget(m)
	for _, w := range ws {
		task.Refuse(w.m, why)
	}
	if v != nil {
		v.end(why)
	}
}
