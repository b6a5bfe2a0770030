package storage

import (
	"bytes"
	"encoding/binary"

	"github.com/cespare/xxhash/v2"
)

// digest hashes a sequence of keys and values. Nodes compare their digests, so a change of the algorithm requires a
// new protocol.Number.
type digest struct {
	*xxhash.Digest
	lengths []byte
}

func newDigest() *digest { return &digest{Digest: xxhash.New()} }

func (d *digest) add(key, val []byte) {
	d.lengths = binary.AppendUvarint(binary.AppendUvarint(d.lengths[:0], uint64(len(key))), uint64(len(val)))
	d.Write(d.lengths)
	d.Write(key)
	d.Write(val)
}

// Digest hashes about size bytes of the export, starting at startKey and omitting skipKey. It returns the hash and the
// key at which to continue, which is nil at the end of the data. Call it only on an export that has not been read yet.
func (e *Export) Digest(startKey, skipKey []byte, size int) (sum uint64, next []byte, err error) {
	d := newDigest()
	e.started, e.valid = true, e.it.SeekGE(startKey)
	_, err = e.Next(func(key, val []byte) bool {
		if size <= 0 {
			next = bytes.Clone(key)
		} else if !bytes.Equal(key, skipKey) {
			d.add(key, val)
			size -= len(key) + len(val)
		}
		return next == nil
	})
	return d.Sum64(), next, err
}
