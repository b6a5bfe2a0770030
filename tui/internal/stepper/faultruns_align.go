package stepper

import (
	"hash/maphash"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A causeHash identifies the same journal entry in two runs, even if its position differs. It is a hash of the entry
// and of the chain of entries that caused it. Zero means no cause.
type causeHash uint64

var causeSeed = maphash.MakeSeed()

// recordLocation is the location of a depot record.
type recordLocation struct {
	module            string
	partition, offset int64
}

// causeIndex holds the state that causeHashes needs while it hashes a journal's entries.
type causeIndex struct {
	hashes      []causeHash
	occurrences map[causeHash]int
	records     map[recordLocation]causeHash
	last        map[[2]string]causeHash // the hash of each topology's latest event; the key is {module, topology}
}

// causeHashes hashes each entry together with its chain of causes. The hashes are used to match up the entries of two
// runs.
func (s Entries) causeHashes() []causeHash {
	c := causeIndex{
		hashes: make([]causeHash, 0, len(s)), occurrences: map[causeHash]int{}, records: map[recordLocation]causeHash{},
		last: map[[2]string]causeHash{},
	}
	for _, e := range s {
		c.hashes = append(c.hashes, c.hashEntry(e))
	}
	return c.hashes
}

func (c *causeIndex) hashOf(id int64) causeHash {
	if id < 1 || id > int64(len(c.hashes)) {
		return 0
	}
	return c.hashes[id-1]
}

// hashEntry hashes e and its cause. It ignores fields that depend on scheduling, so that e gets the same hash in
// another run. Duplicate entries are numbered to keep their hashes distinct.
func (c *causeIndex) hashEntry(e *journal.Entry) causeHash {
	parent := c.hashOf(e.Event)
	loc := recordLocation{e.Module, int64(e.Partition), e.Offset}
	switch e.Kind {
	case journal.Event:
		if parent = c.hashOf(e.Cause); parent == 0 { // a retry has no Cause; use the hash of the retried record
			parent = c.records[loc]
		}
	case journal.Ack, journal.Fail, journal.Skip:
		parent = c.records[loc]
	case journal.Commit, journal.Discard:
		parent = c.last[[2]string{e.Module, e.Topology}]
	}
	var h maphash.Hash
	h.SetSeed(causeSeed)
	writeUint := func(n uint64) {
		for range 8 {
			_ = h.WriteByte(byte(n))
			n >>= 8
		}
	}
	writeUint(uint64(parent))
	writeUint(uint64(e.Kind))
	object := e.Object
	if e.Kind == journal.Event { // only a retry names its depot
		object = ""
	}
	for _, s := range []string{e.Module, e.Topology, object, e.At} {
		_, _ = h.WriteString(s)
		_ = h.WriteByte(0)
	}
	switch e.Kind {
	case journal.Append:
		writeUint(value.Hash(e.New))
	case journal.Write:
		for _, k := range e.Path {
			writeUint(value.Hash(k))
		}
	case journal.Hop:
		writeUint(uint64(e.To))
	case journal.Phase:
		_, _ = h.WriteString(e.Why)
	case journal.Replica:
		_, _ = h.WriteString(e.Why)
		writeUint(uint64(e.Partition))
		writeUint(uint64(e.To))
		writeUint(uint64(e.Subject().Term))
	case journal.Fault:
		_, _ = h.WriteString(e.Text)
	}
	base := causeHash(h.Sum64())
	writeUint(uint64(c.occurrences[base]))
	c.occurrences[base]++
	hash := causeHash(h.Sum64())
	switch e.Kind {
	case journal.Append:
		c.records[loc] = hash
	case journal.Event:
		c.last[[2]string{e.Module, e.Topology}] = hash
	}
	return hash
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

// align pairs the corresponding entries of two runs, as in a side-by-side diff. The rows follow the order of the
// original run. For example, the original A, B and the rerun A, X, B give three rows: (A, A), (none, X) and (B, B).
func align(original, rerun Entries) []AlignedRow {
	posByHash := make(map[causeHash]int, len(rerun))
	for i, n := range rerun.causeHashes() {
		posByHash[n] = i + 1
	}
	paired := make([]int, len(rerun)+1)
	rows := make([]AlignedRow, 0, len(original))
	for i, n := range original.causeHashes() {
		j := posByHash[n]
		rows = append(rows, AlignedRow{Pos: [2]int{i + 1, j}})
		if j > 0 {
			paired[j] = i + 1
			rows[i].differs = original.Describe(original[i]) != rerun.Describe(rerun[j-1])
		}
	}
	// Some entries exist only in the rerun. insertAfter[i] lists those to show after entry i of the original run.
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

// MatchPosition returns the position in s that corresponds to position n in the other journal. Both journals must come
// from the same program.
//
// If position n has no match, the nearest earlier match is used. If there is none, the result is 0.
func (s Entries) MatchPosition(other Entries, n int) int {
	posByHash := make(map[causeHash]int, len(s))
	for i, hash := range s.causeHashes() {
		posByHash[hash] = i + 1
	}
	for hashes := other.causeHashes(); n > 0; n-- {
		if i := posByHash[hashes[n-1]]; i > 0 {
			return i
		}
	}
	return 0
}
