package pstate

import "github.com/tidwall/btree"

// tree is an ordered map with copy-on-write snapshots.
type tree[V any] struct {
	btree.Map[string, V]
	viewed bool
}

// view returns a read-only snapshot of the tree.
func (t *tree[V]) view() btree.Map[string, V] {
	t.viewed = true
	return t.Map
}

// beforeWrite must be called before every modification of the tree, so that existing snapshots are not affected.
func (t *tree[V]) beforeWrite() {
	if t.viewed {
		// Copy is called only for its side effect: it switches the tree to copy-on-write.
		t.Copy()
		t.viewed = false
	}
}

// floor returns the entry with the highest key at or below k.
func floor[V any](m *btree.Map[string, V], k string) (key string, v V, ok bool) {
	m.Descend(k, func(x string, y V) bool {
		key, v, ok = x, y, true
		return false
	})
	return key, v, ok
}

// ceil returns the entry with the lowest key at or above k.
func ceil[V any](m *btree.Map[string, V], k string) (key string, v V, ok bool) {
	m.Ascend(k, func(x string, y V) bool {
		key, v, ok = x, y, true
		return false
	})
	return key, v, ok
}

// span is the range of keys [lo, hi).
type span struct {
	lo, hi string
	// savedSteps estimates how many iterator steps a scan saves by skipping this span. It is set only for spans that
	// have no live rows.
	savedSteps int
}

// keyAfter returns the smallest key that is greater than k.
func keyAfter(k string) string { return k + "\x00" }

// spans is a set of disjoint ranges, ordered by lower bound.
type spans struct{ tree[*span] }

type spansView = btree.Map[string, *span]

// around returns the span that contains k, or nil.
func around(m *spansView, k string) *span {
	if m.Len() == 0 {
		return nil
	}
	if _, s, ok := floor(m, k); ok && k < s.hi {
		return s
	}
	return nil
}

// add inserts a range and merges it with overlapping and adjacent spans.
func (t *spans) add(n span) {
	t.beforeWrite()
	if _, s, ok := floor(&t.Map, n.lo); ok && s.hi >= n.lo {
		n.lo = s.lo
	}
	for {
		_, s, ok := ceil(&t.Map, n.lo)
		if !ok || s.lo > n.hi {
			break
		}
		n.hi, n.savedSteps = max(n.hi, s.hi), max(n.savedSteps, s.savedSteps)
		t.Delete(s.lo)
	}
	t.Set(n.lo, &n)
}

// cut removes the key k from the key range that contains it. If k is in the middle, the range splits in two.
func (t *spans) cut(k string) {
	s := around(&t.Map, k)
	if s == nil {
		return
	}
	t.beforeWrite()
	t.Delete(s.lo)
	if s.lo < k {
		t.Set(s.lo, &span{s.lo, k, s.savedSteps})
	}
	if next := keyAfter(k); next < s.hi {
		t.Set(next, &span{next, s.hi, s.savedSteps})
	}
}

// join extends an adjacent span to include the key k. It does nothing if no span is adjacent to k.
func (t *spans) join(k string) {
	if t.Len() == 0 {
		return
	}
	_, s, ok := floor(&t.Map, k)
	if ok && k < s.hi {
		return
	}
	next := keyAfter(k)
	if _, after := t.Get(next); after || ok && s.hi == k {
		t.add(span{lo: k, hi: next})
	}
}
