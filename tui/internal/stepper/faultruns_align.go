package stepper

import (
	"hash/maphash"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// cause is a hash of a journal entry and its chain of causes. Corresponding entries in two runs have the same hash,
// even if their positions differ. The zero value means no cause.
type cause uint64

var causeSeed = maphash.MakeSeed()

// recordLocation is the location of a depot record.
type recordLocation struct {
	module            string
	partition, offset int64
}

// causeIndex computes the hashes that identify journal entries across runs (see the cause type). It processes the
// entries in journal order.
type causeIndex struct {
	names   []cause
	times   map[cause]int
	records map[recordLocation]cause
	last    map[[2]string]cause // the hash of the last event, by {module, topology}
}

// causeHashes returns a hash for each entry, derived from the chain of entries that caused it.
func (s Entries) causeHashes() []cause {
	c := causeIndex{
		names: make([]cause, 0, len(s)), times: map[cause]int{}, records: map[recordLocation]cause{},
		last: map[[2]string]cause{},
	}
	for _, e := range s {
		c.names = append(c.names, c.hashEntry(e))
	}
	return c.names
}

func (c *causeIndex) of(id int64) cause {
	if id < 1 || id > int64(len(c.names)) {
		return 0
	}
	return c.names[id-1]
}

// hashEntry returns a hash that identifies e across runs. The hash has three inputs: the hash of the entry that caused
// e, the fields of e that do not depend on scheduling, and the number of identical earlier entries.
func (c *causeIndex) hashEntry(e *journal.Entry) cause {
	from := c.of(e.Event)
	at := recordLocation{e.Module, int64(e.Partition), e.Offset}
	switch e.Kind {
	case journal.Event:
		if from = c.of(e.Cause); from == 0 { // a retry has no Cause; use the hash of the retried record
			from = c.records[at]
		}
	case journal.Ack, journal.Fail, journal.Skip:
		from = c.records[at]
	case journal.Commit, journal.Discard:
		from = c.last[[2]string{e.Module, e.Topology}]
	}
	var h maphash.Hash
	h.SetSeed(causeSeed)
	number := func(n uint64) {
		for range 8 {
			_ = h.WriteByte(byte(n))
			n >>= 8
		}
	}
	number(uint64(from))
	number(uint64(e.Kind))
	for _, s := range []string{e.Module, e.Topology, e.Object, e.At} {
		_, _ = h.WriteString(s)
		_ = h.WriteByte(0)
	}
	switch e.Kind {
	case journal.Append:
		number(value.Hash(e.New))
	case journal.Write:
		for _, k := range e.Path {
			number(value.Hash(k))
		}
	case journal.Hop:
		number(uint64(e.To))
	case journal.Phase:
		_, _ = h.WriteString(e.Why)
	case journal.Replica:
		_, _ = h.WriteString(e.Why)
		number(uint64(e.Partition))
		number(uint64(e.To))
		number(uint64(e.Subject().Term))
	case journal.Fault:
		_, _ = h.WriteString(e.Text)
	}
	base := cause(h.Sum64())
	number(uint64(c.times[base]))
	c.times[base]++
	name := cause(h.Sum64())
	switch e.Kind {
	case journal.Append:
		c.records[at] = name
	case journal.Event:
		c.last[[2]string{e.Module, e.Topology}] = name
	}
	return name
}

// AlignedRow pairs an entry of one run with its counterpart in the other.
type AlignedRow struct {
	// Pos holds the entry's position in each run, or 0 if that run has no such entry.
	Pos [2]int
	// differs is set if both runs have the entry, but with different descriptions.
	differs bool
}

// Identical reports whether both runs have the entry, with the same description.
func (a AlignedRow) Identical() bool { return a.Pos[0] > 0 && a.Pos[1] > 0 && !a.differs }

// align pairs the corresponding entries of two runs. The rows follow the order of the original run. If an entry occurs
// only in the rerun, its row follows the row of the rerun's preceding entry.
func align(original, rerun Entries) []AlignedRow {
	at := make(map[cause]int, len(rerun))
	for i, n := range rerun.causeHashes() {
		at[n] = i + 1
	}
	paired := make([]int, len(rerun)+1)
	rows := make([]AlignedRow, 0, len(original))
	for i, n := range original.causeHashes() {
		j := at[n]
		rows = append(rows, AlignedRow{Pos: [2]int{i + 1, j}})
		if j > 0 {
			paired[j] = i + 1
			rows[i].differs = original.Describe(original[i]) != rerun.Describe(rerun[j-1])
		}
	}
	// Collect the rerun's unpaired entries. insertAfter[i] lists the entries to show after position i of the original
	// run.
	insertAfter := map[int][]int{}
	last := 0
	for j := 1; j <= len(rerun); j++ {
		if paired[j] > 0 {
			last = paired[j]
			continue
		}
		insertAfter[last] = append(insertAfter[last], j)
	}
	if len(insertAfter) == 0 {
		return rows
	}
	out := make([]AlignedRow, 0, len(rows)+len(rerun))
	add := func(i int) {
		for _, j := range insertAfter[i] {
			out = append(out, AlignedRow{Pos: [2]int{0, j}})
		}
	}
	add(0)
	for i, r := range rows {
		out = append(out, r)
		add(i + 1)
	}
	return out
}

// MatchPosition maps position n of another run of the same program to the corresponding position in s. If entry n has
// no counterpart in s, MatchPosition tries n-1, n-2 and so on.
func (s Entries) MatchPosition(other Entries, n int) int {
	at := make(map[cause]int, len(s))
	for i, name := range s.causeHashes() {
		at[name] = i + 1
	}
	for names := other.causeHashes(); n > 0; n-- {
		if i := at[names[n-1]]; i > 0 {
			return i
		}
	}
	return 0
}
