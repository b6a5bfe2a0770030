package pstate

import (
	"fmt"
	"slices"
	"sort"

	"github.com/ramaworkshop/ramaworkshop/engine/diff"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// Watch follows the one value that a path visits in a partition. It belongs to the task's thread.
type Watch struct {
	path *path.Compiled
	keys []any      // that lead to the value, as far as the path begins with keys
	part *partOf    // nil unless the value is a range of a structure
	all  *following // what the watches of the partition share
	// push is told at the end of a batch how the value has changed, or why it cannot be told.
	push func(d diff.Diff, err error)

	// val is the value as last pushed, now the same with the waiting writes, and steps how it
	// became that.
	val, now any
	steps    []diff.Diff
	err      error
	touched  bool
	ended    bool
	failed   bool // the last push or Resync reported an error
}

// following are the watches that a batch has touched.
type following struct{ touched []*Watch }

func (w *Watch) touch() {
	if !w.touched {
		w.touched = true
		w.all.touched = append(w.all.touched, w)
	}
}

// ErrNotOne reports that a path visits no value or several values where exactly one is required.
var ErrNotOne = errcode.NotOneValue.Errorf("expected exactly one value")

// notOneError is the ErrNotOne of a watched path.
type notOneError struct {
	path   *path.Compiled
	visits int
}

func (e notOneError) Error() string {
	return fmt.Sprintf("a watched path must visit exactly one value, but %s visits %d", path.String(e.path.Nav()),
		e.visits)
}

func (notOneError) Unwrap() error { return ErrNotOne }

// Watch begins to follow what a path visits, as committed.
func (p *Partition) Watch(c *path.Compiled, e *path.Env, push func(d diff.Diff, err error)) (*Watch, error) {
	w := &Watch{path: c, push: push, all: &following{}}
	if len(p.watches) > 0 {
		w.all = p.watches[0].all
	}
	at := steps{nav: c.Nav()}
	for k, ok := at.key(); ok; k, ok = at.key() {
		w.keys = append(w.keys, k)
		at.next()
	}
	w.part = partFor(at.nav)
	if err := p.Resync(w, e); err != nil {
		return nil, err
	}
	i := p.from(w.keys)
	for i < len(p.watches) && compareKeys(p.watches[i].keys, w.keys) == 0 {
		i++
	}
	p.watches = slices.Insert(p.watches, i, w)
	if w.part != nil {
		rowsOf(p).noting++
	}
	return w, nil
}

// from returns where the watches begin whose keys are not below some. They are in the order of their keys.
func (p *Partition) from(keys []any) int {
	return sort.Search(len(p.watches), func(i int) bool { return compareKeys(p.watches[i].keys, keys) >= 0 })
}

func compareKeys(a, b []any) int { return slices.CompareFunc(a, b, value.Compare) }

// Resync reads the committed value again; in a batch that has changed it, what the batch did is
// told at its end.
func (p *Partition) Resync(w *Watch, e *path.Env) error {
	v, err := p.watched(w, Committed, e)
	w.failed = err != nil
	if err != nil {
		return err
	}
	w.val, w.now, w.steps = v, v, nil
	if p.Dirty() {
		w.now, w.err = p.watched(w, Pending, e)
		if d, changed := diff.Between(w.val, w.now); w.err == nil && changed {
			w.steps = []diff.Diff{d}
			w.touch()
		}
	}
	return nil
}

// Value returns the value as last pushed.
func (w *Watch) Value() any { return w.val }

// Unwatch ends a watch.
func (p *Partition) Unwatch(w *Watch) {
	for i := p.from(w.keys); i < len(p.watches); i++ {
		if p.watches[i] != w {
			continue
		}
		w.ended = true
		p.watches = slices.Delete(p.watches, i, i+1)
		if w.part != nil {
			rowsOf(p).noting--
		}
		return
	}
}

// watched reads the value of a watch. A function in its path is a client's: its panic is an error
// of the watch and of nothing else.
func (p *Partition) watched(w *Watch, v View, e *path.Env) (val any, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("a function in the path panicked: %v", r)
		}
	}()
	n := 0
	err = p.Select(v, w.path, e, func(x any) error {
		val = x
		n++
		return nil
	})
	if err == nil && n != 1 {
		err = notOneError{w.path, n}
	}
	return val, err
}

// changed tells the watches what a transform did; without nav it may have done anything.
func (p *Partition) changed(nav []path.Nav, e *path.Env) {
	if nav == nil {
		for _, w := range p.watches {
			p.again(w, nil, somewhere, e)
		}
		rowsOf(p).noted = noted{}
		return
	}
	// The keys with which the path begins tell the watches that it can have to do with: those on what it leads through,
	// and those below.
	var keys []any
	for t := (steps{nav: nav}); !t.end(); t.next() {
		if k, ok := t.key(); ok {
			keys = append(keys, filled(k, e.Args))
		} else if !t.stays() {
			break
		}
	}
	var full []path.Nav
	tell := func(w *Watch) {
		if full == nil {
			full, _ = path.MapArgs(nav, func(a any) (any, error) { return filled(a, e.Args), nil })
		}
		if rest, how := reach(w.path.Nav(), full); how != elsewhere {
			p.again(w, rest, how, e)
		}
	}
	for n := range len(keys) {
		for i := p.from(keys[:n]); i < len(p.watches) && len(p.watches[i].keys) == n &&
			compareKeys(p.watches[i].keys, keys[:n]) == 0; i++ {
			tell(p.watches[i])
		}
	}
	for i := p.from(keys); i < len(p.watches) && len(p.watches[i].keys) >= len(keys) &&
		compareKeys(p.watches[i].keys[:len(keys)], keys) == 0; i++ {
		tell(p.watches[i])
	}
	rowsOf(p).noted = noted{}
}

// filled returns an argument of a path, where it is a Hole what fills it.
func filled(a any, args []any) any {
	if h, ok := a.(path.Hole); ok {
		return args[h.N]
	}
	return a
}

// again looks at a value that may have changed, as the rest of a transform's path says or in another way.
func (p *Partition) again(w *Watch, rest []path.Nav, how reached, e *path.Env) {
	w.touch()
	if w.err == nil {
		if v, d, is, ok := p.partChanged(w); ok {
			if is {
				w.now, w.steps = v, append(w.steps, d)
			}
			return
		}
	}
	v, err := p.watched(w, Pending, &path.Env{Host: e.Host})
	if w.err = err; err != nil {
		return
	}
	var d diff.Diff
	var is bool
	if how == inside {
		d, is = diff.Done(rest, w.now, v)
	} else {
		d, is = diff.Between(w.now, v)
	}
	if is {
		w.now, w.steps = v, append(w.steps, d)
	}
}

// settle ends a batch for the watches.
func (p *Partition) settleWatches(keep bool) {
	rowsOf(p).noted = noted{}
	if len(p.watches) == 0 {
		return
	}
	all := p.watches[0].all
	touched := all.touched
	all.touched = nil
	for _, w := range touched {
		if w.ended {
			continue
		}
		steps, err := w.steps, w.err
		w.steps, w.err, w.touched = nil, nil, false
		switch {
		case !keep:
			w.now = w.val
		case err != nil:
			w.now, w.failed = w.val, true
			w.push(diff.Diff{}, err)
		case len(steps) > 0:
			w.val, w.failed = w.now, false
			w.push(diff.Join(steps...), nil)
		case w.failed: // the path leads to its earlier value again
			w.failed = false
			w.push(diff.Diff{Kind: diff.KindResync, Value: w.val}, nil)
		}
	}
}

// reached says what a transform's path has to do with a watched one.
type reached uint8

const (
	elsewhere reached = iota // it cannot have changed the value
	inside                   // it changed the value as the rest of its path says
	somewhere                // it may have
)

// reach follows both paths as long as they are keys. rest is what is left of the transform's where
// the watched path ends.
func reach(watched, nav []path.Nav) (rest []path.Nav, how reached) {
	w, t := steps{nav: watched}, steps{nav: nav}
	for !w.end() {
		k, isKey := w.key()
		if !isKey {
			return nil, somewhere
		}
		switch tk, tIsKey := t.key(); {
		case t.end():
			return nil, somewhere
		case tIsKey && !value.Equal(k, tk):
			return nil, elsewhere
		case tIsKey, t.nav[0].Name == "MapVals":
			w.next()
			t.next()
		case t.stays():
			t.next()
		case path.IsTerminal(t.nav[0].Name):
			return t.nav, inside // of all that is below
		default:
			return nil, somewhere
		}
	}
	return t.left(), inside
}

// steps are the navigators of a path, a key at a time.
type steps struct {
	nav []path.Nav
	i   int // of the argument, in nav[0]
}

func (s *steps) end() bool { return len(s.nav) == 0 }

func (s *steps) key() (any, bool) {
	if s.end() || s.nav[0].Name != "Key" && s.nav[0].Name != "Must" {
		return nil, false
	}
	return s.nav[0].Args[s.i], true
}

func (s *steps) next() {
	if _, ok := s.key(); ok && s.i+1 < len(s.nav[0].Args) {
		s.i++
		return
	}
	s.nav, s.i = s.nav[1:], 0
}

// stays reports whether the next navigator stays where it is.
func (s *steps) stays() bool { return path.DefOf(s.nav[0].Name).Move == path.Stays }

// left returns what is left of the path.
func (s *steps) left() []path.Nav {
	if s.i == 0 {
		return s.nav
	}
	n := s.nav[0]
	n.Args = n.Args[s.i:]
	return append([]path.Nav{n}, s.nav[1:]...)
}
