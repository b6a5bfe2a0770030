// Package topology keeps the books of stream topologies: which records are being processed on
// a task, whether the tree of events of each is complete, and how far each source has come.
// It decides nothing about threads, storage or time.
package topology

import (
	"cmp"
	"slices"
	"sort"
)

// Key names one attempt to process a record: the source that takes it, the record's offset in
// the depot partition of the task, and which attempt it is, from 0.
type Key struct {
	Source  int
	Offset  int64
	Attempt int
}

// Tree is the tree of events of a record. Every event has a random id; what an event reports
// when it is done is its own id and those of the events it caused, all xor-ed. When every
// event has reported, each id has come twice, and the sum is zero.
type Tree struct {
	Key Key
	// Owner is the caller's own.
	Owner any
	// Acks are the values returned to the appender, in order of arrival.
	Acks []any
	// Fail is the first failure, nil while there is none.
	Fail error
	// Began is when the attempt began, in the caller's own units, and Nanos the same by a finer clock.
	Began, Nanos int64
	// Turn is in which turn that was.
	Turn uint64
	// Heard is the time of the attempt's latest sign of life, in the units of Began.
	Heard int64
	// InWindow is set while the attempt counts toward the caller's limit on records that are under way.
	InWindow bool
	// InAsync is set while the attempt's latest event is one that has called an Async function.
	InAsync bool
	// Traced is when the attempt began for the trace of the record, 0 where that has none.
	Traced int64

	sum           uint64
	before, after *Tree // in order of beginning
}

// Books are the trees and the progress of one topology on one task.
type Books struct {
	pending int
	sources []progress
	changed []int // which sources, since Saved
	free    []*Tree
	// The open trees in order of beginning.
	oldest, newest *Tree
}

// progress of a source: everything before next is processed, and so is what is in done, in
// order and without two spans that touch.
type progress struct {
	next    int64
	done    []Span
	changed bool // since Saved
	// since are the records that were completed since Saved, where there are many spans, and more says that
	// they are not all that changed.
	since []int64
	more  bool
	trees map[attempt]*Tree // the open ones
}

// attempt is a Key within its source, packed into one word because maps are much faster with such keys. The offsets and
// the attempts of the trees that are open at one time are close together, so the bits that are cut off do not matter.
type attempt uint64

func (k Key) attempt() attempt { return attempt(k.Offset)<<24 ^ attempt(k.Attempt)&(1<<24-1) }

// Span is the offsets from From up to, and without, To.
type Span struct{ From, To int64 }

// NewBooks makes books of n sources.
func NewBooks(n int) *Books {
	return &Books{sources: make([]progress, n)}
}

// Start sets how far a source has come: everything before next is processed, and done.
func (b *Books) Start(source int, next int64, done ...Span) {
	p := b.change(source)
	p.next, p.done = next, done
}

// change returns the progress of a source, which is about to change as a whole.
func (b *Books) change(source int) *progress {
	p := b.touch(source)
	p.more = true
	return p
}

// touch returns the progress of a source, which is about to change.
func (b *Books) touch(source int) *progress {
	p := &b.sources[source]
	if !p.changed {
		p.changed = true
		b.changed = append(b.changed, source)
	}
	return p
}

// Progress returns the offset before which everything is processed, and what is processed
// behind it. The spans are the books' own.
func (b *Books) Progress(source int) (next int64, done []Span) {
	return b.sources[source].next, b.sources[source].done
}

// Changed returns the sources whose progress changed since Saved. The slice is the books' own.
func (b *Books) Changed() []int { return b.changed }

// Saved says that the progress of all sources is written down as it is.
func (b *Books) Saved() {
	for _, i := range b.changed {
		p := &b.sources[i]
		p.changed, p.more, p.since = false, false, p.since[:0]
	}
	b.changed = b.changed[:0]
}

// ManySpans is from how many spans on what was completed can be told from all the rest.
const ManySpans = 16

// Since returns the records that were completed since Saved; ok is false when something else has changed, or
// when there were fewer than ManySpans.
func (b *Books) Since(source int) (offsets []int64, ok bool) {
	p := &b.sources[source]
	return p.since, !p.more
}

// Pending returns how many records are being processed.
func (b *Books) Pending() int { return b.pending }

// Begin opens the tree of a record; id is that of its first event.
func (b *Books) Begin(k Key, id uint64, began int64, owner any) *Tree {
	var t *Tree
	if n := len(b.free); n > 0 {
		t, b.free = b.free[n-1], b.free[:n-1]
	} else {
		t = &Tree{}
	}
	*t = Tree{Key: k, Owner: owner, Acks: t.Acks[:0], Began: began, Heard: began, sum: id, before: b.newest}
	if b.newest != nil {
		b.newest.after = t
	} else {
		b.oldest = t
	}
	b.newest = t
	p := &b.sources[k.Source]
	if p.trees == nil {
		p.trees = map[attempt]*Tree{}
	}
	b.pending -= len(p.trees)
	p.trees[k.attempt()] = t
	b.pending += len(p.trees)
	return t
}

// Oldest returns the open tree that began first, nil when none is open.
func (b *Books) Oldest() *Tree { return b.oldest }

// Close takes a tree out of the books, whatever became of it; what still reports to it is ignored.
// It is nil when it is not open.
func (b *Books) Close(k Key) *Tree {
	t := b.Find(k)
	if t != nil {
		b.remove(t)
	}
	return t
}

// Find returns the open tree with the key k, or nil.
func (b *Books) Find(k Key) *Tree {
	if t := b.sources[k.Source].trees[k.attempt()]; t != nil && t.Key == k {
		return t
	}
	return nil
}

func (b *Books) remove(t *Tree) {
	if t.before != nil {
		t.before.after = t.after
	} else {
		b.oldest = t.after
	}
	if t.after != nil {
		t.after.before = t.before
	} else {
		b.newest = t.before
	}
	t.before, t.after = nil, nil
	trees := b.sources[t.Key.Source].trees
	b.pending -= len(trees)
	delete(trees, t.Key.attempt())
	b.pending += len(trees)
}

// Rewind forgets what is known of the records of a source from an offset on: their trees, which it
// closes and returns in order of their records, and that they are processed.
func (b *Books) Rewind(source int, from int64) []*Tree {
	var out []*Tree
	p := b.change(source)
	for _, t := range p.trees {
		if t.Key.Offset >= from {
			b.remove(t)
			out = append(out, t)
		}
	}
	slices.SortFunc(out, func(x, y *Tree) int { return cmp.Compare(x.Key.Offset, y.Key.Offset) })
	p.next = min(p.next, from)
	for i, d := range p.done {
		if d.To <= from {
			continue
		}
		p.done = p.done[:i]
		if d.From < from {
			p.done = append(p.done, Span{d.From, from})
		}
		break
	}
	return out
}

// Jump marks every record before an offset as processed.
func (b *Books) Jump(source int, to int64) {
	p := &b.sources[source]
	if to <= p.next {
		return
	}
	b.change(source)
	p.next = to
	for len(p.done) > 0 && p.done[0].From <= p.next {
		p.next = max(p.next, p.done[0].To)
		p.done = slices.Delete(p.done, 0, 1)
	}
}

// Done reports whether a record is processed.
func (b *Books) Done(source int, offset int64) bool {
	p := &b.sources[source]
	if offset < p.next {
		return true
	}
	at := sort.Search(len(p.done), func(i int) bool { return p.done[i].To > offset })
	return at < len(p.done) && p.done[at].From <= offset
}

// Recycle takes a closed tree back, which nobody may look at any more.
func (b *Books) Recycle(t *Tree) {
	clear(t.Acks)
	t.Owner, t.Fail = nil, nil
	if len(b.free) < 1024 {
		b.free = append(b.free, t)
	}
}

// Report takes the report of an event of the open tree t: its xor-ed ids, what it returned, and its failure. It reports
// whether the tree is complete or has failed. The tree is then closed.
func (b *Books) Report(t *Tree, xor uint64, acks []any, fail error) (isClosed bool) {
	t.Acks = append(t.Acks, acks...)
	t.sum ^= xor
	if fail != nil {
		t.Fail = fail
	} else if t.sum != 0 {
		return false
	}
	b.remove(t)
	return true
}

// Complete marks a record as processed.
func (b *Books) Complete(source int, offset int64) {
	p := &b.sources[source]
	if offset < p.next {
		return
	}
	if b.touch(source); len(p.done) < ManySpans {
		p.more = true
	} else if !p.more {
		p.since = append(p.since, offset)
	}
	if offset == p.next {
		p.next++
		if len(p.done) > 0 && p.done[0].From == p.next {
			p.next = p.done[0].To
			p.done = slices.Delete(p.done, 0, 1)
		}
		return
	}
	// at is the first span that ends at the offset or behind it.
	at := sort.Search(len(p.done), func(i int) bool { return p.done[i].To >= offset })
	switch here := at < len(p.done); {
	case here && p.done[at].From <= offset:
		if offset < p.done[at].To {
			return
		}
		p.done[at].To++
		if at+1 < len(p.done) && p.done[at+1].From == p.done[at].To {
			p.done[at].To = p.done[at+1].To
			p.done = slices.Delete(p.done, at+1, at+2)
		}
	case here && p.done[at].From == offset+1:
		p.done[at].From--
	default:
		p.done = slices.Insert(p.done, at, Span{offset, offset + 1})
	}
}

// Mix turns a counter into an id whose sums with others are as good as random (the finaliser
// of splitmix64): no two counters give the same id.
func Mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// Open returns the trees that are not complete, the oldest first.
func (b *Books) Open() []*Tree {
	out := make([]*Tree, 0, b.pending)
	for t := b.oldest; t != nil; t = t.after {
		out = append(out, t)
	}
	return out
}
