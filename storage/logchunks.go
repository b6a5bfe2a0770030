package storage

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
)

// This file parses Pebble's write-ahead logs and manifests, because Pebble's own reader does not report how much of a
// log or manifest is intact.
//
// Logs and manifests consist of blocks, which contain chunks. A chunk's header has a checksum (4 bytes), a length (2)
// and a type (1). In a log, the header also has the log's number (4) and, in the current format, an offset (8).
const (
	blockSize = 32 << 10

	manifestHeader, oldLogHeader, logHeader = 7, 11, 19
	// Each of the three header formats has four chunk types: a whole record, or the first, middle or last part of a
	// record.
	chunkTypes = 4
	// tailSearchBytes limits how far scanChunks reads beyond the last intact chunk.
	tailSearchBytes = 32 * blockSize
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// chunk describes one chunk of a write-ahead log or manifest, as parsed by parseChunk.
type chunk struct {
	// belongsToFile is true if the chunk's header was written as part of the current log or manifest. It is false if
	// the bytes are zeros, or are left over from an older log whose file has been reused.
	belongsToFile bool
	// size is the length of the chunk in bytes, including the header. It is 0 unless the chunk is intact.
	size int
	// recordStart is the chunk's payload. It is set only for the first chunk of a record.
	recordStart []byte
}

// parseChunk parses the chunk at the start of b. logNum is the number of the write-ahead log, or 0 for a manifest.
func parseChunk(b []byte, logNum uint32) (c chunk) {
	if len(b) < manifestHeader || b[6] == 0 || b[6] > 3*chunkTypes {
		return c
	}
	kind := int(b[6] - 1)
	header := [...]int{manifestHeader, oldLogHeader, logHeader}[kind/chunkTypes]
	if header == manifestHeader {
		c.belongsToFile = logNum == 0
	} else {
		c.belongsToFile = len(b) >= oldLogHeader && binary.LittleEndian.Uint32(b[7:]) == logNum
	}
	size := header + int(binary.LittleEndian.Uint16(b[4:]))
	if !c.belongsToFile || size > len(b) {
		return c
	}
	if sum := crc32.Checksum(b[6:size], castagnoli); (sum>>15|sum<<17)+0xa282ead8 == binary.LittleEndian.Uint32(b) {
		if c.size = size; kind%chunkTypes < 2 {
			c.recordStart = b[header:size]
		}
	}
	return c
}

// endsLog reports whether b begins with the trailer of a closed log.
func endsLog(b []byte, logNum uint32) bool {
	return logNum != 0 && len(b) >= oldLogHeader && binary.LittleEndian.Uint32(b) == 0 &&
		binary.LittleEndian.Uint32(b[7:]) == logNum+1
}

// tailKind classifies the data that follows the intact part of a log.
type tailKind int

const (
	cleanTail  tailKind = iota // no data, or only data that does not belong to the log
	brokenTail                 // one incomplete or damaged chunk
	holedTail                  // a damaged part, followed by more intact chunks
)

// scanChunks checks a write-ahead log or a manifest for damage. Pass the log's number as logNum, or 0 for a manifest.
// It returns how many bytes at the start of the file are intact, and what kind of data follows them. If onRecord is not
// nil, it is called with the first bytes of each intact record.
func scanChunks(r io.Reader, logNum uint32, onRecord func(start []byte)) (intact int64, tail tailKind, err error) {
	// padding is set to the size of a chunk header, because anything shorter at the end of a block is only filler.
	padding := manifestHeader
	if logNum != 0 {
		padding = logHeader
	}
	buf, ended := make([]byte, blockSize), false
	for offset := int64(0); offset <= intact+tailSearchBytes; offset += blockSize {
		n, err := io.ReadFull(r, buf)
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) {
			return 0, tail, err
		}
		for at := 0; at < n; {
			c := parseChunk(buf[at:n], logNum)
			switch {
			case ended && c.size > 0:
				return intact, holedTail, nil
			case ended:
				at++
			case c.size > 0:
				if at += c.size; onRecord != nil && c.recordStart != nil {
					onRecord(c.recordStart)
				}
				intact = offset + int64(at)
			case endsLog(buf[at:n], logNum):
				return offset + int64(at+oldLogHeader), cleanTail, nil
			case n == blockSize && n-at < padding:
				at, intact = n, offset+blockSize
			case logNum == 0:
				return intact, cleanTail, nil
			case c.belongsToFile:
				ended, tail = true, brokenTail
			default:
				ended = true
			}
		}
	}
	return intact, tail, nil
}

// firstNeededLog reads the number of the oldest unflushed write-ahead log from a manifest record. It returns 0 if the
// record has no such number.
//
// The number is either the record's first field, or directly follows the name of the key comparer.
func firstNeededLog(record []byte) uint64 {
	const comparerTag, logTag = 1, 2
	if len(record) > 1 && record[0] == comparerTag {
		record = record[min(2+int(record[1]), len(record)):]
	}
	if len(record) == 0 || record[0] != logTag {
		return 0
	}
	n, _ := binary.Uvarint(record[1:])
	return n
}
