package task

import (
	"encoding/binary"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// This file rewinds the reader of a mirrored depot that has lost records and reuses their offsets.

// NewEpoch answers a Follow whose epoch is not that of the partition. The reader must forget its progress from the
// offset ReusedFrom onward, and ask again.
type NewEpoch struct {
	Epoch      uint64
	ReusedFrom int64
}

// epochKey returns the key of the epoch that belongs to a reader's stored progress.
func epochKey(progressKey []byte) []byte { return append(slices.Clip(progressKey), 0) }

// loadEpoch returns the value of Follow.Epoch for a reader.
func (th *Thread) loadEpoch(progressKey []byte) (uint64, error) {
	if th.env.Epoch == 0 {
		return 0, nil
	}
	b, _, err := th.env.DB.Get(nil, epochKey(progressKey))
	epoch, _ := binary.Uvarint(b)
	return max(epoch, depot.UnknownEpoch), err
}

// saveEpoch stores a reader's epoch. The caller must store the reader's progress in the same turn.
func (th *Thread) saveEpoch(progressKey []byte, epoch uint64) {
	th.batch.Set(epochKey(progressKey), binary.AppendUvarint(nil, epoch))
}

// rewind moves a source to a new epoch, and requests its next records.
func (s *stream) rewind(src *source, e NewEpoch) {
	th, w := s.t.th, src.away
	// Wait for lost records that are still being processed. Their completion would mark reused offsets as processed.
	for offset := range w.kept {
		if offset >= e.ReusedFrom {
			th.timers.add(th.now+pullMillis, &pull{s.t.ID, s.index, src.index})
			return
		}
	}
	next, done := s.books.Progress(src.index)
	s.books.Start(src.index, min(next, e.ReusedFrom), spansBefore(done, e.ReusedFrom)...)
	w.next, w.skip, w.epoch = min(w.next, e.ReusedFrom), spansBefore(w.skip, e.ReusedFrom), e.Epoch
	s.touch()
	th.saveEpoch(src.key, e.Epoch)
	s.pull(src.index)
}

func spansBefore(spans []topology.Span, end int64) (out []topology.Span) {
	for _, s := range spans {
		if s.From < end {
			out = append(out, topology.Span{From: s.From, To: min(s.To, end)})
		}
	}
	return out
}

// rewind moves a cursor to a new epoch. A microbatch that is retried afterward omits the lost records.
func (m *microbatch) rewind(s *sourceCursor, e NewEpoch) {
	f := s.mirror
	f.buffered = slices.DeleteFunc(f.buffered, func(r depot.Record) bool { return r.Offset >= e.ReusedFrom })
	f.fetched = f.fetchedIn(0, e.ReusedFrom)
	f.next, f.readErr, f.epoch = min(f.next, e.ReusedFrom), nil, e.Epoch
	s.from, s.to, s.dirty = min(s.from, e.ReusedFrom), min(s.to, e.ReusedFrom), true
	m.touch()
	m.t.th.saveEpoch(s.key, e.Epoch)
}
