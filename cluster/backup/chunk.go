package backup

import (
	"bytes"
	"compress/flate"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"io"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Hash names a chunk. It is the SHA-256 of the uncompressed entries.
type Hash [sha256.Size]byte

func (h Hash) String() string { return hex.EncodeToString(h[:]) }

// MarshalText implements encoding.TextMarshaler.
func (h Hash) MarshalText() ([]byte, error) { return []byte(h.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (h *Hash) UnmarshalText(text []byte) error {
	if len(text) != hex.EncodedLen(len(h)) {
		return fmt.Errorf("invalid chunk name %.80q", text)
	}
	_, err := hex.Decode(h[:], text)
	return err
}

// These constants are uncompressed sizes in bytes. Together with isBoundary, they determine where chunks end. If they
// change, existing backups stay valid, but the next backup must write most chunks again.
const (
	minChunk     = 16 << 10
	typicalChunk = 256 << 10
	// maxChunk is the size limit of a chunk. An entry that is larger than the limit gets a chunk of its own.
	maxChunk = 1 << 20
	// maxEntry is the size limit of one entry. It ensures that a chunk fits into one link message even if the data is
	// incompressible.
	maxEntry = 250 << 20
)

// Chunker divides sorted key-value entries into chunks. It chooses the chunk boundaries by hashing the keys, so
// inserting or deleting an entry changes only the nearby chunks.
type Chunker struct {
	// Emit is called with the encoded entries of each finished chunk. The slice is valid only during the call.
	Emit func(task int, entries []byte) error

	task    int
	space   storage.Space
	entries []byte
}

// Add adds a key and its value to the current chunk, or starts a new chunk with them.
func (c *Chunker) Add(key, val []byte) error {
	_, task, space, _ := storage.TaskOf(key)
	size := len(key) + len(val) + 2*binary.MaxVarintLen32
	if size > maxEntry {
		return fmt.Errorf("task %d has a value of %d MB, but a backup supports at most %d MB: subindex large collections",
			task, size>>20, maxEntry>>20)
	}
	filled := len(c.entries)
	if task != c.task || filled+size > maxChunk || filled >= minChunk && (space != c.space || isBoundary(key, size)) {
		if err := c.Flush(); err != nil {
			return err
		}
	}
	c.task, c.space = task, space
	c.entries = append(binary.AppendUvarint(c.entries, uint64(len(key))), key...)
	c.entries = append(binary.AppendUvarint(c.entries, uint64(len(val))), val...)
	return nil
}

// isBoundary reports whether an entry should start a new chunk. It decides by hashing the key, so the result is
// repeatable. The odds are set so that the average chunk has typicalChunk bytes.
func isBoundary(key []byte, size int) bool {
	f := fnv.New64a()
	f.Write(key)
	h := f.Sum64()
	// Mix the bits again, because FNV mixes the last bytes of a key poorly.
	h = (h ^ h>>32) * 0x9e3779b97f4a7c15
	return (h>>32)%typicalChunk < uint64(size)
}

// Flush ends the current chunk.
func (c *Chunker) Flush() error {
	entries := c.entries
	if len(entries) == 0 {
		return nil
	}
	if c.entries = entries[:0]; len(entries) > maxChunk {
		c.entries = nil
	}
	return c.Emit(c.task, entries)
}

// Entries decodes an uncompressed chunk, and calls the visit function with each key and value.
func Entries(entries []byte, visit func(key, val []byte)) error {
	for len(entries) > 0 {
		var fields [2][]byte
		for i := range fields {
			length, n := binary.Uvarint(entries)
			if n <= 0 || length > uint64(len(entries)-n) {
				return errors.New("an entry is incomplete")
			}
			fields[i], entries = entries[n:][:length], entries[n:][length:]
		}
		visit(fields[0], fields[1])
	}
	return nil
}

const chunkMagic = "rwchunk1"

var compressors = sync.Pool{New: func() any {
	w, _ := flate.NewWriter(nil, flate.BestSpeed) // cannot fail, because the level is valid
	return w
}}

// compress encodes the entries as a compressed chunk file, and appends the result to buf.
func compress(buf, entries []byte) []byte {
	out := bytes.NewBuffer(binary.BigEndian.AppendUint32(append(buf, chunkMagic...), uint32(len(entries))))
	w := compressors.Get().(*flate.Writer)
	w.Reset(out)
	_, _ = w.Write(entries) // writing to a bytes.Buffer cannot fail
	_ = w.Close()
	w.Reset(nil)
	compressors.Put(w)
	return binary.BigEndian.AppendUint32(out.Bytes(), crc32.ChecksumIEEE(out.Bytes()[len(buf):]))
}

// decompress verifies the content of a chunk file, and returns the uncompressed entries.
func decompress(name Hash, file []byte) ([]byte, error) {
	const header = len(chunkMagic) + 4
	end := len(file) - crc32.Size
	if end < header || crc32.ChecksumIEEE(file[:end]) != binary.BigEndian.Uint32(file[end:]) {
		return nil, errChecksum
	}
	size := binary.BigEndian.Uint32(file[len(chunkMagic):])
	if !bytes.HasPrefix(file, []byte(chunkMagic)) || size > maxEntry {
		return nil, errors.New("has an invalid header")
	}
	entries := make([]byte, size)
	_, err := io.ReadFull(flate.NewReader(bytes.NewReader(file[header:end])), entries)
	if err != nil || sha256.Sum256(entries) != name {
		return nil, errChecksum
	}
	return entries, nil
}

var errChecksum = errors.New("is truncated or altered (its checksum does not match)")
