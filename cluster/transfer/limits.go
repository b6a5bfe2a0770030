package transfer

import "github.com/ramaworkshop/ramaworkshop/engine/value"

// maxRecordBytes is the maximum length of one record's JSON. It is large enough for a base64-encoded value of the
// maximum size.
const maxRecordBytes = 2 * value.MaxSize

// DefaultMaxValues is the default of Reader.MaxValues.
const DefaultMaxValues = 4_000_000

// These constants estimate how many bytes of virtual memory it takes to decode and send a record: memoryPerValue for
// each key or value, plus memoryPerByte for each byte of JSON. The estimate allows for uncollected garbage, and for the
// previous record, which may still be in flight.
const (
	memoryPerValue = 250
	memoryPerByte  = 16
)
