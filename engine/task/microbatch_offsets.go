package task

import (
	"encoding/binary"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// sourceCursor is a microbatch topology's position in one depot partition. It remembers the offsets [from, to) that
// were last assigned to a microbatch, so that a retry reads the same records.
type sourceCursor struct {
	*Source
	depot recordSource // nil if the depot has no partition on this task
	// These two fields are set only for a mirror (another module's depot). A task may read several partitions of a
	// mirror, each with its own cursor. siblings holds the indexes of those other cursors in microbatch.shares.
	mirror   *mirrorReader
	siblings []int
	// key is the storage key under which the cursor is saved.
	key      []byte
	id       int64
	from, to int64
	dirty    bool // modified since it was last stored
	small    bool // the records are known to fit in maxEventBytes
	// To find a failing record, a microbatch is retried with fewer and fewer records. During this search, bisecting is
	// true, and the microbatch reads only the offsets [first, end).
	bisecting  bool
	first, end int64
	// ticks counts the ticks that no microbatch has consumed.
	ticks int
	pace  pace
}

// recordSource is a partition of a local or mirrored depot, from which a microbatch reads.
type recordSource interface {
	Start() int64
	End() int64  // offset after the last durable record
	Next() int64 // offset after the last record, durable or not
	Records(from, to int64) ([]depot.Record, error)
	Upto(from, to int64, bytes int) (int64, error)
}

// partition returns the index of the depot partition that the cursor reads on task t.
func (s *sourceCursor) partition(t *Task) int {
	if s.mirror != nil {
		return s.mirror.partition
	}
	return t.ID
}

func (m *microbatch) openCursors() error {
	t := m.t
	p := t.th.env.Program
	m.shares = make([]sourceCursor, len(m.prog.Sources))
	for i := range m.prog.Sources {
		src := &m.prog.Sources[i]
		s := &m.shares[i]
		*s = sourceCursor{Source: src, key: ProgressKey(p.ID, t.ID, m.Object, src.Object)}
		if d := t.depots[src.Depot]; d != nil {
			s.depot = d
			ok, err := s.load(t.th.env.DB)
			if err == nil && !ok {
				s.from, err = s.Start.resolve(d, &t.options[s.Depot], t.th.day())
				s.to, s.dirty = s.from, true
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

// load reads the stored offset range into s. It returns false if none is stored, which means that the source is new.
func (s *sourceCursor) load(db *storage.DB) (ok bool, err error) {
	b, ok, err := db.Get(nil, s.key)
	if err != nil || !ok {
		return false, err
	}
	return true, s.decode(b)
}

func (s *sourceCursor) decode(b []byte) error {
	if len(b) != 24 {
		return fmt.Errorf("cannot read the stored progress of a microbatch topology: %x", b)
	}
	long := func(i int) int64 { return int64(binary.BigEndian.Uint64(b[i:])) }
	s.id, s.from, s.to = long(0), long(8), long(16)
	return nil
}

func (s *sourceCursor) save(b *storage.Batch) {
	if s.dirty {
		row := binary.BigEndian.AppendUint64(nil, uint64(s.id))
		row = binary.BigEndian.AppendUint64(row, uint64(s.from))
		b.Set(s.key, binary.BigEndian.AppendUint64(row, uint64(s.to)))
		s.dirty = false
	}
}

// next returns the first offset that no committed microbatch has processed. lastCommitted is a microbatch ID.
func (s *sourceCursor) next(lastCommitted int64) int64 {
	if s.id <= lastCommitted {
		return s.to
	}
	return s.from
}

// assign chooses the range of records that the given microbatch will read. A retried microbatch keeps the range that it
// already has. For a tick depot, all pending ticks become a single record.
func (s *sourceCursor) assign(id int64, maxRecords, maxBytes int) {
	switch {
	case s.id >= id:
	case s.depot != nil:
		from := max(s.to, s.depot.Start())
		to := min(s.depot.End(), from+int64(maxRecords))
		// Ignore an error here. The microbatch reports the error later, when it reads the records.
		upto, err := s.depot.Upto(from, to, min(maxBytes, maxEventBytes))
		small := err == nil && upto == to
		if !small && maxBytes > maxEventBytes {
			upto, err = s.depot.Upto(from, to, maxBytes)
		}
		if err == nil {
			to = upto
		}
		if to > from {
			s.id, s.from, s.to, s.dirty, s.small = id, from, to, true, small
		}
	case s.ticks > 0:
		s.id, s.from, s.to, s.ticks = id, 0, 1, 0
	}
}

// countRecords returns the number of records in a microbatch, and whether further records are waiting.
func (s *sourceCursor) countRecords(id int64) (records int64, more bool) {
	from, to := s.offsetRange(id)
	records = to - from
	// For a mirror, count the fetched offsets instead, because depot trimming can leave gaps.
	if s.mirror != nil && records > 0 {
		records = 0
		for _, span := range s.mirror.fetchedIn(from, to) {
			records += span.To - span.From
		}
		// Request another microbatch if a full buffer has stopped the fetching. The buffer is freed when this task
		// learns of the commit, which may not happen until the next microbatch starts.
		more = !s.mirror.fetching
	}
	return records, more || s.ticks > 0 || s.depot != nil && s.to < s.depot.Next()
}

// read returns a chunk of the given microbatch's records, starting at offset. Pass the result next as the offset to
// continue reading. After the last chunk, next is 0.
func (s *sourceCursor) read(id, offset, most int64) (rs []depot.Record, next int64, err error) {
	from, to := s.offsetRange(id)
	if s.bisecting {
		from, to = max(from, s.first), min(to, s.end)
	}
	if from = max(from, offset); from >= to {
		return nil, 0, nil
	}
	if s.depot == nil {
		return []depot.Record{{}}, 0, nil
	}
	end := to
	if to = min(to, from+most); !s.small {
		if to, err = s.depot.Upto(from, to, maxEventBytes); err != nil {
			return nil, 0, err
		}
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

// offsetRange returns the offsets that the microbatch with the given ID reads from this source. It leaves out records
// that have been trimmed from the depot.
func (s *sourceCursor) offsetRange(id int64) (from, to int64) {
	if s.id != id {
		return s.to, s.to
	}
	if s.depot == nil {
		return s.from, s.to
	}
	return min(max(s.from, s.depot.Start()), s.to), s.to
}
