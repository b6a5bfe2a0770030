package batch

import (
	"bytes"
	"maps"
	"math"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// index maps a row's grouping keys to a group number. Groups are numbered from 0, in order of first appearance.
type index struct {
	// byEncoding maps a group's encoded keys to the group's number. byString is a fast path that skips the encoding
	// when the only key is a string.
	byString, byEncoding map[string]int
	buf                  []byte
}

func newIndex() index { return index{byString: map[string]int{}, byEncoding: map[string]int{}} }

func (x *index) len() int { return len(x.byString) + len(x.byEncoding) }

// reserve makes room for n groups in whichever of the two maps is larger.
func (x *index) reserve(n int) {
	m := &x.byString
	if len(x.byEncoding) > len(x.byString) {
		m = &x.byEncoding
	}
	larger := make(map[string]int, n)
	maps.Copy(larger, *m)
	*m = larger
}

// appendKeys appends the encoding of each key to b. No key's encoding is a prefix of another's, so the keys need no
// separator.
func appendKeys(b []byte, keys []any) []byte {
	for _, k := range keys {
		b = value.AppendWholeKey(b, k)
	}
	return b
}

// lookupOrAdd returns the group number for keys, creating a new group if necessary.
func (x *index) lookupOrAdd(keys []any) (n int, added bool) {
	if len(keys) == 1 {
		if s, isString := keys[0].(string); isString {
			n, ok := x.byString[s]
			if !ok {
				n = x.len()
				x.byString[s] = n
			}
			return n, !ok
		}
	}
	x.buf = appendKeys(x.buf[:0], keys)
	n, ok := x.byEncoding[string(x.buf)]
	if !ok {
		n = x.len()
		x.byEncoding[string(x.buf)] = n
	}
	return n, !ok
}

// Aggregator reduces many rows to one value.
type Aggregator interface {
	Start(e *path.Env) (any, error)
	Step(e *path.Env, acc any, args []any) (any, error)
	Combine(e *path.Env, x, y any) (any, error)
	Finish(e *path.Env, acc any) (any, error)
}

// Call describes one use of an aggregator. Args is the number of arguments per row. Grows is true if the aggregator's
// state grows with the number of rows.
type Call struct {
	Agg   Aggregator
	Args  int
	Grows bool
}

// Groups holds one task's running results for a grouped aggregation, such as a sum for each user. Rows with the same
// keys form a group.
type Groups struct {
	spillState
	numKeys int
	calls   []Call
	index   index
	// cells stores all groups back to back, in order of creation. Each group takes one cell per key, followed by one
	// cell per aggregator.
	cells []any
	// nextIndex is the number of the next group to emit. The Next method uses it if the groups are in memory.
	nextIndex int
	// nextKey is the key of the next group to emit. The Next method uses it if the groups are on disk.
	nextKey []byte
	// readBack is true if the group most recently added to memory was loaded from disk rather than newly created.
	readBack bool
	expected int // the expected number of groups; see Expect
}

// Expect hints that the table will have about n groups. On reaching n/8 groups, the table allocates space for all n,
// which is faster than growing in steps. The hint does not affect the results.
func (g *Groups) Expect(n int) { g.expected = n }

// Len returns the number of groups in memory.
func (g *Groups) Len() int { return g.index.len() }

// groupAt returns the keys and the accumulators of group i. The slices point into g.cells, so they are valid only until
// another group is added.
func (g *Groups) groupAt(i int) (keys, accs []any) {
	from := i * (g.numKeys + len(g.calls))
	mid := from + g.numKeys
	to := mid + len(g.calls)
	return g.cells[from:mid:mid], g.cells[mid:to:to]
}

// NewGroups returns an empty aggregation table. Each input row holds numKeys grouping keys, followed by the arguments
// of each aggregator.
func NewGroups(numKeys int, calls []Call, room *Room) *Groups {
	return &Groups{
		spillState: spillState{room: room, unspillable: numKeys == 0},
		numKeys:    numKeys,
		calls:      calls,
		index:      newIndex(),
	}
}

// Put aggregates a row, whose first values are the grouping keys. The caller may reuse the slice afterwards.
func (g *Groups) Put(e *path.Env, row []any) error {
	accs, full, err := g.group(e, row[:g.numKeys])
	row = row[g.numKeys:]
	for i, c := range g.calls {
		if err != nil {
			return err
		}
		accs[i], err = c.Agg.Step(e, accs[i], row[:c.Args])
		full = c.Grows && g.charge(row[:c.Args], math.MaxInt) || full
		row = row[c.Args:]
	}
	return g.spillIf(full, err)
}

// Combine merges partial results into the group with the given keys. The parts slice holds one partial result per
// aggregator.
func (g *Groups) Combine(e *path.Env, keys []any, parts []any) error {
	n := g.Len()
	accs, full, err := g.group(e, keys)
	if err != nil {
		return err
	}
	fresh := g.Len() > n && !g.readBack
	for i, c := range g.calls {
		if fresh {
			accs[i] = parts[i]
		} else if accs[i], err = c.Agg.Combine(e, accs[i], parts[i]); err != nil {
			return err
		}
		full = c.Grows && g.charge(parts[i:i+1], math.MaxInt) || full
	}
	return g.spillIf(full, nil)
}

// group returns the accumulators of the group with the given keys, and creates the group if necessary. full is true if
// g must now spill to disk.
func (g *Groups) group(e *path.Env, keys []any) (accs []any, full bool, err error) {
	i, added := g.index.lookupOrAdd(keys)
	if !added {
		_, accs = g.groupAt(i)
		return accs, false, nil
	}
	g.readBack = false
	if i > 0 && i == g.expected/8 {
		g.index.reserve(g.expected)
		g.cells = slices.Grow(g.cells, (g.expected-i)*(g.numKeys+len(g.calls)))
	}
	from := len(g.cells)
	g.cells = append(append(g.cells, keys...), make([]any, len(g.calls))...)
	all := g.cells[from:]
	if g.disk != nil {
		b, ok, err := g.disk.Get(appendKeys(nil, keys))
		if err != nil {
			return nil, false, err
		}
		if ok {
			g.readBack = true
			stored, err := decodeRow(b)
			if err != nil {
				return nil, false, err
			}
			copy(all, stored)
		}
	}
	_, accs = g.groupAt(i)
	for i, c := range g.calls {
		if g.readBack {
			break
		}
		if accs[i], err = c.Agg.Start(e); err != nil {
			return nil, false, err
		}
	}
	// Charge this group at most 1/64 of the memory budget. Without this cap, one huge group would force a spill to disk
	// after every row.
	return accs, g.charge(all, g.room.Most/64), nil
}

func (g *Groups) spillIf(full bool, err error) error {
	if !full || err != nil {
		return err
	}
	return g.spill()
}

// spill writes the groups to the disk.
func (g *Groups) spill() error {
	d := g.beginSpill()
	for i := range g.Len() {
		keys, accs := g.groupAt(i)
		row, err := encodeRow(keys, accs)
		if err == nil {
			err = d.Set(appendKeys(nil, keys), row)
		}
		if err != nil {
			return err
		}
	}
	g.index, g.cells = newIndex(), nil
	return nil
}

// Some returns the number of groups in memory, and a sample of at most limit groups. Each sampled group is a List of
// its keys and accumulators.
func (g *Groups) Some(limit int) (n int, groups []any) {
	for i := range min(g.Len(), limit) {
		groups = append(groups, value.NewList(slices.Concat(g.groupAt(i))...))
	}
	return g.Len(), groups
}

// Next emits the keys and accumulators of up to limit groups, continuing where the previous call stopped. It reports
// whether more groups remain. The accumulators can be passed to Combine or Finish.
func (g *Groups) Next(limit int, emit func(keys, accs []any) error) (more bool, err error) {
	if g.disk != nil {
		return g.nextOnDisk(limit, emit)
	}
	for ; g.nextIndex < g.Len(); g.nextIndex++ {
		if limit--; limit < 0 {
			return true, nil
		}
		if err := emit(g.groupAt(g.nextIndex)); err != nil {
			return false, err
		}
	}
	return false, nil
}

func (g *Groups) nextOnDisk(limit int, emit func(keys, accs []any) error) (more bool, err error) {
	if err := g.spill(); err != nil {
		return false, err
	}
	err = g.disk.Each(g.nextKey, func(key, val []byte) (bool, error) {
		if limit--; limit < 0 {
			g.nextKey, more = bytes.Clone(key), true
			return false, nil
		}
		all, err := decodeRow(val)
		if err != nil {
			return false, err
		}
		return true, emit(all[:g.numKeys:g.numKeys], all[g.numKeys:])
	})
	return more, err
}

// Rewind makes Next restart from the first group.
func (g *Groups) Rewind() { g.nextIndex, g.nextKey = 0, nil }

// One returns the single result row of an aggregation without grouping keys. The row exists even if there was no input:
// for example, a count is then 0.
func (g *Groups) One(e *path.Env) ([]any, error) {
	accs, _, err := g.group(e, nil)
	if err != nil {
		return nil, err
	}
	return g.Finish(e, accs)
}

// Finish converts a group's accumulators to results.
func (g *Groups) Finish(e *path.Env, accs []any) ([]any, error) {
	vals := make([]any, len(g.calls))
	for i, c := range g.calls {
		var err error
		if vals[i], err = c.Agg.Finish(e, accs[i]); err != nil {
			return nil, err
		}
	}
	return vals, nil
}
