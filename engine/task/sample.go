package task

import (
	"bytes"
	"encoding/binary"
	"math/big"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Sample requests some rows of a depot or PState partition, for the check of an update. The answer is a Sampled. Its
// values are as stored, so no migration function runs on the task.
type Sample struct {
	Task   int
	Object string
	// Node is the number of a PState's structure.
	Node int
	// First and Last limit the number of rows from each end. If both are set for all rows of a depot, the sample is
	// spread over its offsets instead.
	First, Last int
	Of          SampledRows
	Reply       Reply
}

// SampledRows selects rows by the progress of the running version's migration.
type SampledRows uint8

// The choices for Sample.Of.
const (
	AllRows SampledRows = iota
	ConvertedRows
	UnconvertedRows
)

// Sampled holds the values of a Sample. Complete is set if the partition has no others.
type Sampled struct {
	Values   []any
	Complete bool
}

// Dest implements Message.
func (m *Sample) Dest() int { return m.Task }

func (m *Sample) reply() *Reply { return &m.Reply }

func (m *Sample) fields(w *wire) {
	integer(w, &m.Task)
	w.text(&m.Object)
	integer(w, &m.Node)
	integer(w, &m.First)
	integer(w, &m.Last)
	integer(w, &m.Of)
}

func (w *wire) sampled(s *Sampled) {
	w.list(&s.Values)
	w.flag(&s.Complete)
}

func (m *Sample) run(t *Task) {
	p := t.th.env.Program
	var next []byte
	var converted func(key []byte) bool
	if i := p.depotNamed(m.Object); i >= 0 && t.depots[i] != nil {
		next, converted = t.depots[i].Frontier()
	} else if i := p.pstateNamed(m.Object); i >= 0 && t.pstates[i] != nil {
		next, converted = t.pstates[i].Frontier(m.Node)
	}
	switch {
	case m.Of == UnconvertedRows && converted == nil:
		t.th.answer(m.Reply, Sampled{}, nil)
	case m.Of == UnconvertedRows:
		t.th.answer(m.Reply, m.read(t.th.env.DB, p, next, nil, converted), nil)
	case m.Of == ConvertedRows && converted != nil:
		t.th.answer(m.Reply, m.read(t.th.env.DB, p, nil, next, nil), nil)
	default:
		t.th.answer(m.Reply, m.Read(t.th.env.DB, p), nil)
	}
}

// Read takes a sample of all rows from a store, whose tasks need not be running.
func (m *Sample) Read(db *storage.DB, p *Program) Sampled { return m.read(db, p, nil, nil, nil) }

// read samples the keys in the range [from, to) that omit does not report. Each of the three may be nil.
func (m *Sample) read(db *storage.DB, p *Program, from, to []byte, omit func(key []byte) bool) (s Sampled) {
	var prefix []byte
	header := 0
	if i := p.depotNamed(m.Object); i >= 0 {
		prefix = storage.ObjectPrefix(p.ID, m.Task, storage.SpaceDepot, p.Depots[i].Object)
		header = 8 // the time of the append
	} else if i := p.pstateNamed(m.Object); i >= 0 {
		prefix = append(storage.ObjectPrefix(p.ID, m.Task, storage.SpaceRows, p.PStates[i].Object), byte(m.Node))
	} else {
		return s
	}
	lo, hi := append(bytes.Clone(prefix), from...), storage.After(prefix)
	if to != nil {
		hi = append(bytes.Clone(prefix), to...)
	}
	s.Complete = from == nil && to == nil
	sample := SampleEnds
	if header > 0 && s.Complete && m.First > 0 && m.Last > 0 {
		sample = sampleOffsets
	}
	all := sample(db, lo, hi, m.First, m.Last, p.Tasks, func(key, row []byte) {
		if len(row) <= header || omit != nil && omit(key[len(prefix):]) { // a dropped record has only a header
			return
		}
		if v, err := value.Decode(row[header:]); err == nil {
			s.Values = append(s.Values, v)
		} else {
			s.Complete = false
		}
	})
	s.Complete = s.Complete && all
	return s
}

// sampleBytes is about how much a sample reads from each end of a structure, over all tasks.
const sampleBytes = 1 << 20

// SampleEnds visits the first and the last rows in a range of one task's keys. It reports whether those were all rows.
func SampleEnds(db *storage.DB, lo, hi []byte, first, last, tasks int, visit func(key, row []byte)) (all bool) {
	it, err := db.Iter(lo, hi)
	if err != nil {
		return false
	}
	more := it.First()
	for room := sampleBytes / tasks; more && first > 0 && room > 0; more = it.Next() {
		visit(it.Key(), it.Value())
		first, room = first-1, room-len(it.Value())
	}
	if more {
		unvisited := bytes.Clone(it.Key())
		more = it.Last()
		for room := sampleBytes / tasks; more && last > 0 && room > 0; more = !bytes.Equal(it.Key(), unvisited) && it.Prev() {
			visit(it.Key(), it.Value())
			last, room = last-1, room-len(it.Value())
		}
	}
	return it.Close() == nil && !more
}

// sampleOffsets is SampleEnds for a whole depot partition. It steps around the offsets by the golden ratio of their
// number, so that the visited records are spread evenly even if their size ends the sample early.
func sampleOffsets(db *storage.DB, lo, hi []byte, first, last, tasks int, visit func(key, row []byte)) (all bool) {
	it, err := db.Iter(lo, hi)
	if err != nil {
		return false
	}
	offset := func() int64 { return int64(binary.BigEndian.Uint64(it.Key()[len(lo):])) }
	var oldest, stored int64
	if it.First() {
		oldest = offset()
	}
	if it.Last() {
		stored = offset() - oldest + 1
	}
	step := stored * 618 / 1000
	for stored > 1 && new(big.Int).GCD(nil, nil, big.NewInt(step), big.NewInt(stored)).Int64() > 1 {
		step++ // a common divisor would lead back to a visited record
	}
	visited, wanted := int64(0), min(stored, int64(first+last))
	for room := 2 * sampleBytes / tasks; visited < wanted && room > 0; visited++ {
		if it.SeekGE(binary.BigEndian.AppendUint64(bytes.Clone(lo), uint64(oldest+visited*step%stored))) {
			visit(it.Key(), it.Value())
			room -= len(it.Value())
		}
	}
	return it.Close() == nil && visited == stored
}
