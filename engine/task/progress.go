package task

import (
	"encoding/binary"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// The progress of a source is a row: the offset before which everything is processed, and the bounds of what is
// processed behind it. Where these are many, a turn does not write them again, but a row beside it with the
// offsets of the records that it has completed. Such rows are gone with the next whole one, which comes when
// they have as many offsets as there are bounds.

// saved is what is stored of a source's progress beside its whole row.
type saved struct {
	rows    uint64
	offsets int
	buf     []byte
}

// saveProgress writes the progress of the sources where it changed.
func (s *stream) saveProgress(b *storage.Batch) {
	for _, i := range s.books.Changed() {
		if src := &s.sources[i]; src.depot != nil {
			s.saved[i].save(b, src.key, s.books, i, src.Retry)
		} else if src.away != nil { // of which at most pullPending are under way
			s.saved[i].whole(b, src.key, s.books, i, src.Retry)
		}
	}
	s.books.Saved()
}

// save writes what has changed.
func (w *saved) save(b *storage.Batch, key []byte, books *topology.Books, source int, mode Retry) {
	since, ok := books.Since(source)
	_, done := books.Progress(source)
	if !ok || mode == AllAfter || w.offsets+len(since) > len(done) {
		w.whole(b, key, books, source, mode)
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

// whole writes all, and deletes the rows beside it.
func (w *saved) whole(b *storage.Batch, key []byte, books *topology.Books, source int, mode Retry) {
	for ; w.rows > 0; w.rows-- {
		w.buf = binary.BigEndian.AppendUint64(append(w.buf[:0], key...), w.rows)
		b.Delete(w.buf)
	}
	w.offsets = 0
	w.buf = appendProgress(w.buf[:0], books, source, mode)
	b.Set(key, w.buf)
}

// load gives the books what is stored; known is false when nothing is.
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
	if len(done) < topology.ManySpans { // nothing is beside it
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

// appendProgress writes the offset before which everything is processed, and the bounds of
// what is processed behind it.
func appendProgress(b []byte, books *topology.Books, source int, mode Retry) []byte {
	next, done := books.Progress(source)
	b = binary.BigEndian.AppendUint64(b, uint64(next))
	if mode == AllAfter { // what is behind a record that is not processed runs again with it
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
