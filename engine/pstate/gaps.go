package pstate

import "github.com/ramaworkshop/ramaworkshop/storage"

// What was deleted, and older values of what was written again, stay in storage until it tidies up, and an iterator
// steps over them one by one: the first element of a queue lies behind all that were ever taken out. So a scan that
// had long to go remembers the gap, and later ones jump over it. Writes keep the gaps right. They are a help only: to
// forget one is always allowed.

// maxGaps is how many a view remembers.
const maxGaps = 4096

// empty remembers that a view has no row in a range.
func (r *rows) empty(g span, v View) {
	r.reads.Dead += g.worth
	if v == Committed || r.dirty.len() == 0 && len(r.gone) == 0 {
		r.gaps[0].addGap(g)
	}
	r.gaps[1].addGap(g)
	if v == Pending {
		return
	}
	var there []string
	r.dirty.ordered().Ascend(g.lo, func(k string, w *row) bool {
		if k < g.hi && w.has {
			there = append(there, k)
		}
		return k < g.hi
	})
	for _, k := range there {
		r.gaps[1].cut(k)
	}
}

func (t *spans) addGap(g span) {
	if t.Len() >= maxGaps {
		t.Clear()
	}
	t.add(g)
}

// jumped counts a jump on the way of a scan. Storage may have tidied up since, or a gap be the small rest of a large
// one; then stepping is quicker. So a gap is forgotten when jumps have cost as much as it did to find it.
func (r *rows) jumped(g *span) {
	if g.worth -= longGap / 2; g.worth > 0 {
		return
	}
	for i := range r.gaps {
		if t := &r.gaps[i]; t.Len() > 0 {
			t.change()
			t.Delete(g.lo)
		}
	}
}

// settleGaps ends the batch for the gaps.
func (r *rows) settleGaps(keep bool) {
	r.writes++
	from, to := &r.gaps[0], &r.gaps[1]
	if keep {
		from, to = to, from
	}
	if from.Len()+to.Len() > 0 {
		to.Map, to.viewed = from.view(), true
	}
}

// fewRows is up to how many rows of a range are deleted one by one: after a deletion of a range, storage sorts all
// those in its buffer again.
const fewRows = 1000

// erase writes what the batch has cleared.
func (r *rows) erase(b *storage.Batch) {
	for _, g := range r.gone {
		keys, all := r.few(g)
		if !all {
			r.erased.large = true
			b.DeleteRange(r.stored(nil, g.lo), r.stored(nil, g.hi))
			continue
		}
		r.erased.keys = append(r.erased.keys, keys...)
		for _, k := range keys {
			if w := r.cache[k]; w == nil || !w.dirty { // else it has a write of its own
				b.Delete(r.stored(nil, k))
			}
		}
	}
}

// erased is what a flush has deleted because it was cleared.
type erased struct {
	keys  []string
	large bool // and ranges
}

// settleErased ends the batch for the rows in the cache that it has cleared and not written to.
func (r *rows) settleErased(keep bool) {
	e := r.erased
	r.erased = erased{}
	if !keep {
		return
	}
	for _, k := range e.keys {
		if w := r.cache[k]; w != nil && !w.dirty {
			r.forget(w)
		}
	}
	if !e.large {
		return
	}
	for k, w := range r.cache {
		if !w.dirty && around(&r.hidden.Map, k) != nil {
			r.forget(w)
		}
	}
}

// few returns the committed rows of a range; all is false when there are too many, or they cannot be read.
func (r *rows) few(g span) (keys []string, all bool) {
	s, err := r.begin(g.lo, g.hi, false, Committed)
	if err != nil {
		return nil, false
	}
	defer s.close()
	for s.on && len(keys) <= fewRows {
		keys = append(keys, s.key)
		s.step()
	}
	return keys, len(keys) <= fewRows && s.end() == nil
}
