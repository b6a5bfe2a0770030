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
// Delta rows avoid rewriting many ranges in every turn. A new checkpoint replaces them once their offsets outnumber the
// ranges that the checkpoint would hold.

// saved counts a source's delta rows and the offsets in them. A delta row is an incremental update to the source's
// stored progress.
type saved struct {
	rows    uint64
	offsets int
	buf     []byte
}

// saveProgress writes the progress of each source that changed.
func (s *stream) saveProgress(b *storage.Batch) {
	for _, i := range s.books.Changed() {
		if src := &s.sources[i]; src.depot != nil {
			s.saved[i].save(b, src.key, s.books, i, src.Retry)
		} else if src.away != nil {
			// The source reads a mirror depot. Its progress is small (see pullPending), so always store it in full.
			s.saved[i].checkpoint(b, src.key, s.books, i, src.Retry)
		}
	}
	s.books.Saved()
}

// save writes a source's in-memory progress (books) to b. It either calls checkpoint to rewrite the full progress, or
// adds one row with the offsets completed since the last save.
func (w *saved) save(b *storage.Batch, key []byte, books *topology.Books, source int, mode Retry) {
	since, ok := books.Since(source)
	_, done := books.Progress(source)
	if !ok || mode == AllAfter || w.offsets+len(since) > len(done) {
		w.checkpoint(b, key, books, source, mode)
		return
	}
	w.rows++
	w.offsets += len(since)
	w.buf = binary.BigEndian.AppendUint64(append(w.buf[:0], key...), w.rows)
	n := len(w.buf)
	for _, o := range since {
		w.buf = binary.BigEndian.AppendUint64(w.buf, uint64(o))
	}
	b.Set(w.buf[:n], w.buf[n:])
}

// checkpoint stores a source's full progress under key. It deletes the incremental updates (delta rows) that save has
// written.
func (w *saved) checkpoint(b *storage.Batch, key []byte, books *topology.Books, source int, mode Retry) {
	for ; w.rows > 0; w.rows-- {
		w.buf = binary.BigEndian.AppendUint64(append(w.buf[:0], key...), w.rows)
		b.Delete(w.buf)
	}
	w.offsets = 0
	w.buf = appendProgress(w.buf[:0], books, source, mode)
	b.Set(key, w.buf)
}

// load reads a source's stored progress into the given Books. It returns false if no progress is stored.
func (w *saved) load(db *storage.DB, key []byte, books *topology.Books, source int) (known bool, err error) {
	v, ok, err := db.Get(nil, key)
	if err != nil || !ok {
		return false, err
	}
	next, done, err := readProgress(v)
	if err != nil {
		return false, err
	}
	books.Start(source, next, done...)
	// The stored progress is complete if it has fewer than ManySpans ranges. Only larger progress has incremental
	// updates (delta rows).
	if len(done) < topology.ManySpans {
		return true, nil
	}
	it, err := db.Iter(append(key[:len(key):len(key)], 0), storage.After(key))
	if err != nil {
		return false, err
	}
	for ok := it.First(); ok; ok = it.Next() {
		w.rows = binary.BigEndian.Uint64(it.Key()[len(key):])
		for v := it.Value(); len(v) >= 8; v = v[8:] {
			books.Complete(source, int64(binary.BigEndian.Uint64(v)))
		}
	}
	return true, it.Close()
}

// appendProgress appends a source's encoded progress to b: the first unprocessed offset (next), then the processed
// ranges after it (done).
func appendProgress(b []byte, books *topology.Books, source int, mode Retry) []byte {
	next, done := books.Progress(source)
	b = binary.BigEndian.AppendUint64(b, uint64(next))
	// In the retry mode AllAfter, omit the processed ranges (done). That mode retries every record from the offset
	// "next" onward.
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
