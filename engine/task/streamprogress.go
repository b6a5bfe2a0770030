package task

import (
	"encoding/binary"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A stream source can finish records out of order. Its progress is kept in topology.Books, and stored in two kinds of
// row.
//
// A checkpoint row holds the full progress: the first unprocessed offset, and the ranges of processed offsets after it.
// A delta row holds only the offsets that one turn completed.
//
// Delta rows avoid rewriting many ranges in every turn. They are replaced by a new checkpoint once the checkpoint would
// be smaller. For this comparison, one range counts as much as one offset.

// The saved type counts a source's delta rows and the offsets in them. A delta row is an incremental update to the
// source's stored progress.
type saved struct {
	deltaRows    uint64
	deltaOffsets int
	buf          []byte
}

// saveProgress writes the progress of each source that changed.
func (s *stream) saveProgress(b *storage.Batch) {
	for _, i := range s.books.Changed() {
		if src := &s.sources[i]; src.depot != nil {
			s.saved[i].save(b, src.key, s.books, i, src.Retry)
		} else if src.away != nil {
			// Always store the full progress for a mirror depot, instead of incremental updates. The full progress is
			// small, because pullPending limits the number of in-flight records.
			s.saved[i].checkpoint(b, src.key, s.books, i, src.Retry)
		}
	}
	s.books.Saved()
}

// save writes to b the progress of one source of a stream topology. It either calls checkpoint to rewrite the full
// progress, or adds a delta row. A delta row lists the offsets that were completed since the last save.
func (w *saved) save(b *storage.Batch, key []byte, progress *topology.Books, source int, mode Retry) {
	since, ok := progress.Since(source)
	_, done := progress.Progress(source)
	if !ok || mode == AllAfter || w.deltaOffsets+len(since) > len(done) {
		w.checkpoint(b, key, progress, source, mode)
		return
	}
	w.deltaRows++
	w.deltaOffsets += len(since)
	w.buf = binary.BigEndian.AppendUint64(append(w.buf[:0], key...), w.deltaRows)
	n := len(w.buf)
	for _, o := range since {
		w.buf = binary.BigEndian.AppendUint64(w.buf, uint64(o))
	}
	b.Set(w.buf[:n], w.buf[n:])
}

// checkpoint stores a source's full progress under key. It deletes the incremental updates (delta rows) that save has
// written.
func (w *saved) checkpoint(b *storage.Batch, key []byte, progress *topology.Books, source int, mode Retry) {
	for ; w.deltaRows > 0; w.deltaRows-- {
		w.buf = binary.BigEndian.AppendUint64(append(w.buf[:0], key...), w.deltaRows)
		b.Delete(w.buf)
	}
	w.deltaOffsets = 0
	w.buf = appendProgress(w.buf[:0], progress, source, mode)
	b.Set(key, w.buf)
}

// load restores a source's progress from db. It returns false if none is stored.
func (w *saved) load(db *storage.DB, key []byte, progress *topology.Books, source int) (found bool, err error) {
	v, ok, err := db.Get(nil, key)
	if err != nil || !ok {
		return false, err
	}
	next, done, err := readProgress(v)
	if err != nil {
		return false, err
	}
	progress.Start(source, next, done...)
	// A checkpoint with fewer than ManySpans offset ranges is always rewritten in full. It therefore has no delta rows
	// (see saved.save), and the scan for them can be skipped.
	if len(done) < topology.ManySpans {
		return true, nil
	}
	it, err := db.Iter(append(key[:len(key):len(key)], 0), storage.After(key))
	if err != nil {
		return false, err
	}
	for ok := it.First(); ok; ok = it.Next() {
		w.deltaRows = binary.BigEndian.Uint64(it.Key()[len(key):])
		for v := it.Value(); len(v) >= 8; v = v[8:] {
			progress.Complete(source, int64(binary.BigEndian.Uint64(v)))
		}
	}
	return true, it.Close()
}

// appendProgress appends a source's encoded progress to b: the first unprocessed offset (next), then the processed
// ranges after it (done).
func appendProgress(b []byte, progress *topology.Books, source int, mode Retry) []byte {
	next, done := progress.Progress(source)
	b = binary.BigEndian.AppendUint64(b, uint64(next))
	// Omit the processed ranges in the retry mode AllAfter, which retries every record from the first unprocessed one
	// onward.
	if mode == AllAfter {
		return b
	}
	for _, d := range done {
		b = binary.BigEndian.AppendUint64(b, uint64(d.From))
		b = binary.BigEndian.AppendUint64(b, uint64(d.To))
	}
	return b
}

func readProgress(b []byte) (next int64, done []topology.Span, err error) {
	if len(b)%16 != 8 {
		return 0, nil, fmt.Errorf("cannot read the stored progress of a topology: %x", b)
	}
	long := func(i int) int64 { return int64(binary.BigEndian.Uint64(b[i:])) }
	for i := 8; i < len(b); i += 16 {
		done = append(done, topology.Span{From: long(i), To: long(i + 8)})
	}
	return long(0), done, nil
}
