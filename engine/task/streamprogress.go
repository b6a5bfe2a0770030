package task

import (
	"encoding/binary"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// This file stores which offsets of a stream source have been processed. Records can finish out of order, so
// the progress is a set of ranges, such as 0-9, 12-15 and 20-22. It is stored in two kinds of row:
//  - A checkpoint holds all the ranges.
//  - A delta row lists only newly processed offsets, to avoid rewriting a large checkpoint.
// When the delta rows grow too large, a new checkpoint replaces them.

// saved tracks the delta rows (incremental progress updates) written since a source's last checkpoint.
type saved struct {
	deltaRows    uint64
	deltaOffsets int
	buf          []byte
}

// saveProgress writes to b how far the topology has processed each of its sources. It skips the sources whose progress
// is unchanged.
func (s *stream) saveProgress(b *storage.Batch) {
	for _, i := range s.books.Changed() {
		if src := &s.sources[i]; src.depot != nil {
			s.saved[i].save(b, src.key, s.books, i, src.Retry)
		} else if src.away != nil {
			// For a mirror, always write a full checkpoint. This is cheap, because pullPending limits the records in
			// flight.
			s.saved[i].checkpoint(b, src.key, s.books, i, src.Retry)
		}
	}
	s.books.Saved()
}

// save writes a source's progress to b, either in full (a checkpoint) or as the changes since the last save (a delta
// row).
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

// checkpoint writes a source's full progress under key, and deletes the delta rows, which are now redundant.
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
	// A checkpoint with few ranges is always rewritten in full, so there are no delta rows to load.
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

// appendProgress encodes which records of a source have been processed, and appends the result to b. Records can finish
// out of order, so it writes the first unprocessed offset, followed by any later ranges that are already done.
func appendProgress(b []byte, progress *topology.Books, source int, mode Retry) []byte {
	next, done := progress.Progress(source)
	b = binary.BigEndian.AppendUint64(b, uint64(next))
	// The mode AllAfter retries every record from offset next onward, so there is no need to save which ones are done.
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
