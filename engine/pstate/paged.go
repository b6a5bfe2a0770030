package pstate

import (
	"errors"
	"iter"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// PageSize is how many rows and values a page of a yielding select has.
const PageSize = 250

// Pager runs the yielding selects of a task thread.
type Pager struct{ idle []*coroutine }

// Close ends what is idle.
func (g *Pager) Close() {
	for _, c := range g.idle {
		c.stop()
	}
	g.idle = nil
}

// coroutine runs one job after the other; a new one for each would cost more than most selects.
type coroutine struct {
	job  func(pause func() bool)
	next func() (done, ok bool)
	stop func()
}

func (g *Pager) take() *coroutine {
	if n := len(g.idle); n > 0 {
		c := g.idle[n-1]
		g.idle = g.idle[:n-1]
		return c
	}
	c := &coroutine{}
	c.next, c.stop = iter.Pull(func(yield func(done bool) bool) {
		pause := func() bool { return yield(false) }
		for ok := true; ok; ok = yield(true) {
			c.job(pause)
		}
	})
	return c
}

// Paged is a select that is followed page by page: other events may run, and write, between two
// pages, and it goes on with what was there at its first. Like its partition it belongs to the
// task's thread.
type Paged struct {
	// Selected, if set before the first page, receives the values instead of the pages. Scanned is called for each row
	// that the path scans. An error of either ends the select.
	Selected func(v any) error
	Scanned  func(k, v any) error

	pager *Pager
	run   *coroutine
	snap  *storage.Snapshot
	rows  any // a *rows (see rowsOf), held together with snap
	page  []any
	err   error
}

var errStopped = errors.New("the select was canceled")

// SelectPaged prepares a select; e belongs to it until Close.
func (p *Partition) SelectPaged(g *Pager, v View, c *path.Compiled, e *path.Env) *Paged {
	e.Portable = true
	return p.SelectPagedLocal(g, v, c, e)
}

// SelectPagedLocal is to SelectPaged what SelectLocal is to Select.
func (p *Partition) SelectPagedLocal(g *Pager, v View, c *path.Compiled, e *path.Env) *Paged {
	s := &Paged{pager: g, run: g.take()}
	v = p.as(v)
	q := p.view()
	s.run.job = func(pause func() bool) {
		left := PageSize
		tick := func() error {
			if left--; left > 0 {
				return nil
			}
			left = PageSize
			if s.snap == nil {
				s.snap, s.rows = p.db.Snapshot(), p.rows
				q.rows, q.replaced.count = rowsOf(p).frozen(s.snap, v), p.replaced.count
			}
			if !pause() {
				return errStopped
			}
			return nil
		}
		q.tick = func(k, x any) error {
			if s.Scanned != nil {
				if err := s.Scanned(k, x); err != nil {
					return err
				}
			}
			return tick()
		}
		s.err = q.SelectLocal(v, c, e, func(x any) error {
			if s.Selected == nil {
				s.page = append(s.page, x)
			} else if err := s.Selected(x); err != nil {
				return err
			}
			return tick()
		})
	}
	return s
}

// Page returns the values of the next page, and whether it is the last. A panic in a function
// of the path comes out here.
func (s *Paged) Page() (vs []any, last bool, err error) {
	s.page = []any{}
	last = true
	defer func() {
		if last {
			s.Close() // after a panic, too
		}
	}()
	done, ok := s.run.next()
	if last = done || !ok; done {
		s.run.job = nil
		s.pager.idle = append(s.pager.idle, s.run)
		s.run = nil
	}
	vs, s.page = s.page, nil // the caller decides how long the values live
	return vs, last, s.err
}

// Close gives up what is left; it may be called twice.
func (s *Paged) Close() {
	if s.run != nil {
		s.run.stop()
		s.run = nil
	}
	if s.snap != nil {
		s.snap.Close()
		s.snap = nil
		s.rows.(*rows).release()
	}
}

// view returns a partition to read the same rows through.
func (p *Partition) view() *Partition {
	q := &Partition{name: p.name, def: p.def, db: p.db, rows: p.rows, mig: p.mig, shown: p.shown, source: p}
	for v := range q.tops {
		q.tops[v] = &coll{p: q, pl: p.def.top, view: v == 1}
	}
	return q
}

// frozen returns the rows as a view of them is now; snap is a snapshot of now. The rows are held until they are
// released.
func (r *rows) frozen(snap *storage.Snapshot, v View) *rows {
	r.hold()
	f := &rows{db: snap, prefix: r.prefix, cache: map[string]*row{}, budget: &Budget{own: OwnBytes}, still: true}
	f.meter = r.meter
	if r.mig != nil {
		cursor := *r.mig
		f.mig = &cursor
	}
	for i := range f.gaps {
		f.gaps[i].Map, f.gaps[i].viewed = r.gaps[v.index()].view(), true
	}
	if v == Pending {
		f.dirty.tree.Map, f.hidden.Map = r.dirty.ordered().view(), r.hidden.view()
	}
	return f
}
