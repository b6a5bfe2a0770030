package storage

import (
	"encoding/binary"
	"fmt"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/sstable/block"
)

const largeBlock = 16 << 10

// checkLargeBlock verifies the checksum of b, if b is a large read from a table file. Such a read always consists of
// one block and its trailer.
//
// Pebble would detect a bad checksum too, but it would then search for the flipped bit by computing up to 327,680
// checksums. For a block of several megabytes, that search takes minutes and cannot be cancelled.
func checkLargeBlock(name string, b []byte, offset int64) error {
	if len(b) < largeBlock || filepath.Ext(name) != ".sst" {
		return nil
	}
	n, sum := len(b)-block.TrailerLen, block.Checksummer{Type: block.ChecksumTypeCRC32c}
	if sum.Checksum(b[:n], b[n]) != binary.LittleEndian.Uint32(b[n+1:]) {
		return fmt.Errorf("checksum mismatch in the block of %d bytes at offset %d", n, offset)
	}
	return nil
}
