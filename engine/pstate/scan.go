package pstate

import (
	"fmt"

	"github.com/tidwall/btree"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// scan iterates forward or backward over a snapshot of a range. It merges committed rows with
// pending writes, which take precedence.
type scan struct {
	r        *rows
	view     View
	lo, hi   string
	backward bool
	lastKey  string // the last key returned, or ""
	// writes is the value of r.writes when the scan began. It is used to detect writes during the scan.
	writes  int
	counted int // how many entries entriesExamined has reported so far

	it    *storage.Iter // nil if the range is known to be empty
	key   string        // the iterator's current key
	valid bool          // whether the key field is valid

	dirty        btree.Map[string, *row]
	pending      btree.MapIter[string, *row]
	pendingValid bool // the iterator over pending rows is valid
	cleared      spansView

	gaps spansView
	// gap is the next key range that is known to be empty, and that the scan can therefore skip.
	gap        *span
	noMoreGaps bool // set if no gaps remain ahead of the scan
}

// scan visits the rows with lo ≤ key < hi, in ascending or descending order.
func (r *rows) scan(
	lo, hi string, backward bool, v View, visit func(key string, val any) (bool, error),
) error {
	s, err := r.newScan(lo, hi, backward, v)
	if err != nil {
		return err
	}
	defer s.close()
	if r.meter != nil {
		r.meter.Scan()
	}
	for {
		k, val, ok, err := s.next()
		if err != nil || !ok {
			return err
		}
		if r.meter != nil {
			r.meter.Next(k, val)
		}
		if more, err := visit(k, val); err != nil || !more {
			return err
		}
	}
}

// newScan returns a scan that is positioned before its first row. The caller must close it.
func (r *rows) newScan(lo, hi string, backward bool, v View) (*scan, error) {
	r.reads.Scans++
	r.scanned = r.scanned[:0]
	s := &scan{r: r, view: v, lo: lo, hi: hi, backward: backward, writes: r.writes}
	if r.gaps[v.index()].Len() > 0 {
		s.gaps = r.gaps[v.index()].view()
	}
	// If the scan would start in a gap (a key range known to be empty), start on the far side of the gap.
	from, to := lo, hi
	if g := s.nextGap(s.start()); g != nil && g.lo <= lo && !backward {
		from = g.hi
	} else if g != nil && g.hi >= hi && backward {
		to = g.lo
	}
	if from < to {
		var err error
		if s.it, err = r.db.Iter(r.stored(nil, from), r.stored(nil, to)); err != nil {
			return nil, err
		}
		switch {
		case !backward:
			s.seek(from)
		case to == hi || !s.seekBefore(to):
			s.seek(to)
		}
	}
	if v == Pending && (r.dirty.len() > 0 || r.hidden.Len() > 0) {
		s.dirty, s.cleared = r.dirty.ordered().view(), r.hidden.view()
		s.pending = s.dirty.Iter()
		s.seekPending(s.start())
	}
	r.hold()
	return s, nil
}

func (s *scan) close() {
	s.r.release()
	// Ignore the error from closeIter. If the iterator failed during the scan, s.next has already reported it.
	s.closeIter()
}

// start returns the bound at which the scan starts.
func (s *scan) start() string {
	if s.backward {
		return s.hi
	}
	return s.lo
}

// next returns the next row. ok is false at the end.
func (s *scan) next() (key string, val any, ok bool, err error) {
	dead := 0
	if s.valid && s.key == s.lastKey {
		s.step()
	}
	if s.pendingValid && s.pending.Key() == s.lastKey {
		s.stepPending()
	}
	for s.valid || s.pendingValid {
		if s.pendingValid && (!s.valid || !s.before(s.key, s.pending.Key())) {
			k, w := s.pending.Key(), s.pending.Value()
			if w.has {
				s.maybeRecordGap(k, dead+s.entriesExamined())
				return k, w.val, true, nil
			}
			if s.valid && s.key == k {
				s.step()
			}
			dead++
			s.stepPending()
			continue
		}
		if g := around(&s.cleared, s.key); g != nil {
			dead++
			if s.backward {
				s.seek(g.lo)
			} else {
				s.seek(g.hi)
			}
			continue
		}
		if val, err = value.Decode(s.it.Value()); err != nil {
			return "", nil, false, fmt.Errorf("row %x: %w", s.it.Key(), err)
		}
		s.maybeRecordGap(s.key, dead+s.entriesExamined())
		if len(s.r.scanned) < maxScanned && s.writes == s.r.writes {
			s.r.scanned = append(s.r.scanned, s.key)
		}
		return s.key, val, true, nil
	}
	dead += s.entriesExamined()
	if err := s.closeIter(); err != nil {
		return "", nil, false, err
	}
	s.maybeRecordGap("", dead)
	return "", nil, false, nil
}

// closeIter closes the iterator and returns its error. This is the only way to tell whether the iterator stopped
// because it failed or because it reached the end.
func (s *scan) closeIter() error {
	it := s.it
	if s.it = nil; it == nil {
		return nil
	}
	return it.Close()
}

func (s *scan) before(a, b string) bool {
	if s.backward {
		return a > b
	}
	return a < b
}

// entriesExamined returns the number of storage entries that the iterator has examined since the last call.
func (s *scan) entriesExamined() int {
	if s.it == nil {
		return 0
	}
	n := s.it.Passed() - s.counted
	s.counted += n
	return n
}

// longGap is the minimum number of consecutive deleted or overwritten entries that a scan records as a gap. Later scans
// seek past the gap, which costs about as much as stepping over 16 entries.
const longGap = 32

// maybeRecordGap records the range between the previous row and row k as a gap, for later scans to skip. It does so
// only if the range has many dead (deleted or overwritten) entries. k is "" at the end of the scan.
func (s *scan) maybeRecordGap(k string, dead int) {
	if dead >= longGap && s.writes == s.r.writes {
		g := span{s.lo, s.hi, dead}
		if s.backward {
			if s.lastKey != "" {
				g.hi = s.lastKey
			}
			if k != "" {
				g.lo = keyAfter(k)
			}
		} else {
			if s.lastKey != "" {
				g.lo = keyAfter(s.lastKey)
			}
			if k != "" {
				g.hi = k
			}
		}
		if g.lo < g.hi {
			s.r.recordGap(g, s.view)
		}
	}
	s.lastKey = k
}

// nextGap returns the next key range that is known to be empty, or nil if there is none. It searches in the scan's
// direction, starting at the given key.
func (s *scan) nextGap(from string) *span {
	if s.noMoreGaps || s.gaps.Len() == 0 {
		return nil
	}
	if g := s.gap; g != nil && (!s.backward && from < g.hi || s.backward && from > g.lo) {
		return g
	}
	s.gap = nil
	if s.backward {
		s.gaps.Descend(from, func(lo string, g *span) bool {
			if lo < from {
				s.gap = g
			}
			return s.gap == nil
		})
	} else if s.gap = around(&s.gaps, from); s.gap == nil {
		_, s.gap, _ = ceil(&s.gaps, from)
	}
	s.noMoreGaps = s.gap == nil
	return s.gap
}

// step advances the storage iterator to the next row.
func (s *scan) step() {
	g := s.nextGap(s.key)
	var atGap bool
	switch {
	case g == nil && s.backward:
		s.valid = s.it.Prev()
	case g == nil:
		s.valid = s.it.Next()
	case s.backward:
		s.valid, atGap = s.it.PrevTo(s.r.stored(nil, g.hi))
	case len(g.lo) == len(s.key)+1 && g.lo == keyAfter(s.key):
		// The gap starts right after the current row. Avoid NextTo, which would step through all of the row's older
		// versions.
		atGap = true
	default:
		s.valid, atGap = s.it.NextTo(s.r.stored(nil, g.lo))
	}
	s.afterMove(g, atGap)
}

// seek moves the storage iterator to the first row at or after the given key. In a backward scan, it moves to the last
// row before the key.
func (s *scan) seek(to string) {
	if s.it == nil {
		return
	}
	var limit []byte
	g := s.nextGap(to)
	if g != nil && s.backward {
		limit = s.r.stored(nil, g.hi)
	} else if g != nil {
		limit = s.r.stored(nil, g.lo)
	}
	var atGap bool
	if s.backward {
		s.valid, atGap = s.it.SeekLTTo(s.r.stored(nil, to), limit)
	} else {
		s.valid, atGap = s.it.SeekGETo(s.r.stored(nil, to), limit)
	}
	s.afterMove(g, atGap)
}

// afterMove loads the key that the storage iterator has moved to. If atGap is true, it seeks past the empty range g
// instead.
func (s *scan) afterMove(g *span, atGap bool) {
	if atGap {
		s.valid = false
		s.r.chargeSeek(g)
		switch {
		case !s.backward && g.hi < s.hi:
			s.seek(g.hi)
		case s.backward && g.lo > s.lo && !s.seekBefore(g.lo):
			s.seek(g.lo)
		}
		return
	}
	if s.valid {
		s.r.reads.Rows++
		s.key = s.lo[:1] + string(s.it.Key()[len(s.r.prefix[s.lo[0]]):])
	}
}

// seekBefore tries to move to the last row before gapStart, and reports whether it succeeded.
//
// It guesses the row's key, such as "cat" for "cat\x00", and seeks forward. A backward seek would be slower, because it
// steps over all old versions of the row.
func (s *scan) seekBefore(gapStart string) bool {
	k := gapStart[:len(gapStart)-1]
	if keyAfter(k) != gapStart || k < s.lo {
		return false
	}
	if s.valid, _ = s.it.SeekGETo(s.r.stored(nil, k), s.r.stored(nil, gapStart)); s.valid {
		s.afterMove(nil, false)
	}
	return s.valid
}

// stepPending moves s.pending to the next uncommitted row in the direction of the scan.
func (s *scan) stepPending() {
	if s.backward {
		s.pendingValid = s.pending.Prev()
	} else {
		s.pendingValid = s.pending.Next()
	}
	s.afterPendingMove()
}

// seekPending positions s.pending, the iterator of the uncommitted rows. In a forward scan, it moves to the first row
// at or after the given key. In a backward scan, it moves to the last row before that key.
func (s *scan) seekPending(to string) {
	s.pendingValid = s.pending.Seek(to)
	switch {
	case s.backward && s.pendingValid:
		s.pendingValid = s.pending.Prev()
	case s.backward:
		s.pendingValid = s.pending.Last()
	}
	s.afterPendingMove()
}

// afterPendingMove must be called after each move of s.pending, the iterator over uncommitted rows. It stops the
// iterator at the bounds of the scan, and skips key ranges that are known to be empty (s.gaps).
func (s *scan) afterPendingMove() {
	if !s.pendingValid {
		return
	}
	k := s.pending.Key()
	if s.pendingValid = k >= s.lo && k < s.hi; !s.pendingValid || s.pending.Value().has {
		return
	}
	if g := around(&s.gaps, k); g != nil && s.backward {
		s.seekPending(g.lo)
	} else if g != nil {
		s.seekPending(g.hi)
	}
}
