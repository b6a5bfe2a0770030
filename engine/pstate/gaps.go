package pstate

import "github.com/ramaworkshop/ramaworkshop/storage"

// This file speeds up scans over dead entries: tombstones and overwritten values, which stay in storage until
// compaction. An iterator steps over dead entries one at a time. To find the head of a queue, for example, it would
// step over every removed element.
//
// A gap is a key range that is known to contain no live rows. A scan records a gap when it crosses a long run of dead
// entries. Later scans seek past the gap. Writes keep the gaps accurate. Gaps are only an optimization, so dropping one
// is always safe.

// maxGaps limits how many gaps (key ranges known to be empty) are remembered for each View.
const maxGaps = 4096

// recordGap remembers that the key range g is empty in view v, so that later scans can skip the range.
func (r *rows) recordGap(g span, v View) {
	r.reads.Dead += g.savedSteps
	if v == Committed || r.dirty.len() == 0 && len(r.gone) == 0 {
		r.gaps[0].addGap(g)
	}
	r.gaps[1].addGap(g)
	if v == Pending {
		return
	}
	var liveKeys []string
	r.dirty.ordered().Ascend(g.lo, func(k string, w *row) bool {
		if k < g.hi && w.has {
			liveKeys = append(liveKeys, k)
		}
		return k < g.hi
	})
	for _, k := range liveKeys {
		r.gaps[1].cut(k)
	}
}

func (t *spans) addGap(g span) {
	if t.Len() >= maxGaps {
		t.Clear()
	}
	t.add(g)
}

// chargeSeek deducts the cost of one seek from g.savedSteps, and forgets the gap g when nothing is left. Gaps must
// expire because skipping deleted rows saves time only until a compaction removes them.
func (r *rows) chargeSeek(g *span) {
	if g.savedSteps -= longGap / 2; g.savedSteps > 0 {
		return
	}
	for i := range r.gaps {
		if t := &r.gaps[i]; t.Len() > 0 {
			t.beforeWrite()
			t.Delete(g.lo)
		}
	}
}

// settleGaps commits or rolls back r.gaps, the key ranges known to be empty. gaps[0] is the committed version, and
// gaps[1] is the pending version.
func (r *rows) settleGaps(commit bool) {
	r.writes++
	from, to := &r.gaps[0], &r.gaps[1]
	if commit {
		from, to = to, from
	}
	if from.Len()+to.Len() > 0 {
		to.Map, to.viewed = from.view(), true
	}
}

// maxPointDeletes is the size, in rows, up to which a key range is cleared row by row. This avoids a range deletion,
// which makes storage re-sort all range tombstones in its memtable.
const maxPointDeletes = 1000

// erase adds deletions to b for every key range that has been cleared (r.gone).
func (r *rows) erase(b *storage.Batch) {
	for _, g := range r.gone {
		keys, ok := r.smallRangeKeys(g)
		if !ok {
			r.erased.usedRangeDelete = true
			b.DeleteRange(r.stored(nil, g.lo), r.stored(nil, g.hi))
			continue
		}
		r.erased.keys = append(r.erased.keys, keys...)
		for _, k := range keys {
			if w := r.cache[k]; w == nil || !w.dirty { // a dirty row is written separately
				b.Delete(r.stored(nil, k))
			}
		}
	}
}

// erased records the rows that a flush deleted, so that they can be evicted from the caches. If usedRangeDelete is set,
// the list of keys is incomplete.
type erased struct {
	keys            []string
	usedRangeDelete bool
}

// settleErased runs at the end of a batch. If the batch was committed, it evicts the deleted rows from the caches. A
// row that the batch deleted and then wrote again stays cached. In any case, r.erased is reset.
func (r *rows) settleErased(committed bool) {
	e := r.erased
	r.erased = erased{}
	if !committed {
		return
	}
	for _, k := range e.keys {
		r.removeEncoded(k)
		if w := r.cache[k]; w != nil && !w.dirty {
			r.forget(w)
		}
	}
	if !e.usedRangeDelete {
		return
	}
	r.namespace = 0
	for k, w := range r.cache {
		if !w.dirty && around(&r.hidden.Map, k) != nil {
			r.forget(w)
		}
	}
}

// smallRangeKeys returns the keys of the committed rows in g. ok is false if a read fails, or if g has more than
// maxPointDeletes rows.
func (r *rows) smallRangeKeys(g span) (keys []string, ok bool) {
	s, err := r.newScan(g.lo, g.hi, false, Committed)
	if err != nil {
		return nil, false
	}
	defer s.close()
	for s.valid && len(keys) <= maxPointDeletes {
		keys = append(keys, s.key)
		s.step()
	}
	return keys, len(keys) <= maxPointDeletes && s.closeIter() == nil
}
