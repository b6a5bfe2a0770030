package journal

// past is an undo log that lets a Fold step backward through a journal without starting over. For each journal entry
// that the Fold applies, the log records what changed.
//
// Every change to the Fold's state must go through put, drop, keep or past.add. A nil *past records nothing.
type past struct {
	before  *Entry // the last journal entry before the undo log was started
	applied int    // how many of the entries are applied; the later ones have been undone
	entries []*Entry
	changes []change
	// The ends slice divides the changes among the entries. For example, [2, 5] means that the first entry made
	// changes[0:2] and the second made changes[2:5].
	ends []int
}

// change is a reversible change. Calls of swap alternately undo and redo it.
type change interface{ swap() }

// Remember starts an undo log, so that Back can return to the current state.
func (f *Fold) Remember() {
	f.past = &past{before: f.Last}
	for _, m := range f.Modules {
		m.past = f.past
	}
}

// Back undoes the last applied entry, and reports whether it could. Only entries applied since Remember can be undone.
// To move forward again, the caller must pass the same entry to Apply.
func (f *Fold) Back() bool {
	p := f.past
	if p == nil || p.applied == 0 {
		return false
	}
	p.applied--
	f.N--
	f.Last = p.before
	first := 0
	if p.applied > 0 {
		f.Last, first = p.entries[p.applied-1], p.ends[p.applied-1]
	}
	for i := p.ends[p.applied] - 1; i >= first; i-- {
		p.changes[i].swap()
	}
	return true
}

// again() redoes the most recently undone entry.
func (p *past) again() {
	first := 0
	if p.applied > 0 {
		first = p.ends[p.applied-1]
	}
	for _, c := range p.changes[first:p.ends[p.applied]] {
		c.swap()
	}
	p.applied++
}

func (p *past) end(e *Entry) {
	p.entries, p.ends = append(p.entries, e), append(p.ends, len(p.changes))
	p.applied++
}

func (p *past) add(c change) {
	if p != nil {
		p.changes = append(p.changes, c)
	}
}

// mapChange records the previous state of a map entry.
type mapChange[K comparable, V any] struct {
	m  map[K]V
	k  K
	v  V
	ok bool
}

func (c *mapChange[K, V]) swap() {
	v, ok := c.m[c.k]
	if c.ok {
		c.m[c.k] = c.v
	} else {
		delete(c.m, c.k)
	}
	c.v, c.ok = v, ok
}

func put[K comparable, V any](p *past, m map[K]V, k K, v V) {
	if p != nil {
		old, ok := m[k]
		p.add(&mapChange[K, V]{m, k, old, ok})
	}
	m[k] = v
}

func drop[K comparable, V any](p *past, m map[K]V, k K) {
	if old, ok := m[k]; ok {
		if p != nil {
			p.add(&mapChange[K, V]{m, k, old, true})
		}
		delete(m, k)
	}
}

// varChange records the previous value of a variable.
type varChange[V any] struct {
	at *V
	v  V
}

func (c *varChange[V]) swap() { *c.at, c.v = c.v, *c.at }

// keep saves a variable's current value in the undo log. Call it before changing the variable. For a slice, only the
// header is saved, so the caller must not modify the elements.
func keep[V any](p *past, at *V) {
	if p != nil {
		p.add(&varChange[V]{at, *at})
	}
}
