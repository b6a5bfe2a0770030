package task

import (
	"encoding/binary"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// share is what a task has of a source of a microbatch topology: the last microbatch that had records of its partition,
// and which, from ≤ offset < to. They stay the same in every attempt.
type share struct {
	*Source
	depot    records       // nil where the depot has no partition on this task
	mirror   *mirrorReader // the same, of a mirror, and more are the other shares of the source on this task
	more     []int
	key      []byte // where it is stored
	id       int64
	from, to int64
	changed  bool // since it was stored
	// part says that the attempt has only those of them from first up to end.
	part       bool
	first, end int64
	// ticks are those of a tick depot that no microbatch has had.
	ticks int
}

// records is a partition of a depot.
type records interface {
	Start() int64
	End() int64  // behind the last that is durable
	Next() int64 // behind the last
	Records(from, to int64) ([]depot.Record, error)
	Upto(from, to int64, bytes int) (int64, error)
}

// A microbatch takes at most takeBytes from each partition, and an event eachBytes, but both take at least one record.
const (
	takeBytes = 16 << 20
	eachBytes = 1 << 20
)

// partition is the number of the depot's partition.
func (s *share) partition(t *Task) int {
	if s.mirror != nil {
		return s.mirror.partition
	}
	return t.ID
}

func (m *microbatch) openShares() error {
	t := m.t
	p := t.th.env.Program
	m.shares = make([]share, len(m.prog.Sources))
	for i := range m.prog.Sources {
		src := &m.prog.Sources[i]
		s := &m.shares[i]
		*s = share{Source: src, key: ProgressKey(p.ID, t.ID, m.Object, src.Object)}
		if d := t.depots[src.Depot]; d != nil {
			s.depot = d
			ok, err := s.load(t.th.env.DB)
			if err == nil && !ok {
				s.from, err = s.Start.resolve(d, &t.options[s.Depot], t.th.day())
				s.to, s.changed = s.from, true
			}
			if err != nil {
				return err
			}
		} else if p.Depots[src.Depot].Mirror != nil {
			if err := m.openMirror(i, src); err != nil {
				return err
			}
		}
	}
	return nil
}

// load finds which records the task had last; ok is false for a new source.
func (s *share) load(db *storage.DB) (ok bool, err error) {
	b, ok, err := db.Get(nil, s.key)
	if err != nil || !ok {
		return false, err
	}
	if len(b) != 24 {
		return false, fmt.Errorf("cannot read the stored progress of a microbatch topology: %x", b)
	}
	long := func(i int) int64 { return int64(binary.BigEndian.Uint64(b[i:])) }
	s.id, s.from, s.to = long(0), long(8), long(16)
	return true, nil
}

func (s *share) save(b *storage.Batch) {
	if s.changed {
		row := binary.BigEndian.AppendUint64(nil, uint64(s.id))
		row = binary.BigEndian.AppendUint64(row, uint64(s.from))
		b.Set(s.key, binary.BigEndian.AppendUint64(row, uint64(s.to)))
		s.changed = false
	}
}

// next is the first record that is not processed, where done is the last microbatch that is.
func (s *share) next(done int64) int64 {
	if s.id <= done {
		return s.to
	}
	return s.from
}

// take gives a microbatch the records that have come since the last one, up to a number, and of ticks one.
func (s *share) take(id int64, most, bytes int) {
	switch {
	case s.id >= id:
	case s.depot != nil:
		from := max(s.to, s.depot.Start())
		to := min(s.depot.End(), from+int64(most))
		if upto, err := s.depot.Upto(from, to, bytes); err == nil { // else the attempt says why
			to = upto
		}
		if to > from {
			s.id, s.from, s.to, s.changed = id, from, to, true
		}
	case s.ticks > 0:
		s.id, s.from, s.to, s.ticks = id, 0, 1, 0
	}
}

// has returns how many records a microbatch has, and whether there are more behind them.
func (s *share) has(id int64) (records int64, more bool) {
	from, to := s.records(id)
	records = to - from
	if s.mirror != nil && records > 0 { // of which some may have been trimmed before they came
		rs, _ := s.mirror.Records(from, to)
		records = int64(len(rs))
		// A task that has stopped fetching resumes when the next attempt reports that these records are done.
		more = !s.mirror.asking
	}
	return records, more || s.ticks > 0 || s.depot != nil && s.to < s.depot.Next()
}

// eachRecords is how many records an event has at most.
const eachRecords = 1_000

// read returns some records of a microbatch, from an offset on, and where the others begin, 0 when there are none.
func (s *share) read(id, at int64) (rs []depot.Record, next int64, err error) {
	from, to := s.records(id)
	if s.part {
		from, to = max(from, s.first), min(to, s.end)
	}
	if from = max(from, at); from >= to {
		return nil, 0, nil
	}
	if s.depot == nil {
		return []depot.Record{{}}, 0, nil
	}
	end := to
	if to, err = s.depot.Upto(from, min(to, from+eachRecords), eachBytes); err != nil {
		return nil, 0, err
	}
	if to < end {
		next = to
	}
	rs, err = s.depot.Records(from, to)
	for _, r := range rs {
		if r.Err != nil {
			return nil, 0, r.Err
		}
	}
	return rs, next, err
}

// records are those of a microbatch that are there still.
func (s *share) records(id int64) (from, to int64) {
	if s.id != id {
		return s.to, s.to
	}
	if s.depot == nil {
		return s.from, s.to
	}
	return min(max(s.from, s.depot.Start()), s.to), s.to
}
