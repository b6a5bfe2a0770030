package transfer

import "github.com/ramaworkshop/ramaworkshop/engine/value"

// maxRecordBytes is the maximum length of one record's JSON. It is large enough for a base64-encoded value of the
// maximum size.
const maxRecordBytes = 2 * value.MaxSize

// DefaultMaxValues is the default of Reader.MaxValues.
const DefaultMaxValues = 4_000_000

// These constants estimate the peak address space needed to decode and send a record. There is a cost for each key or
// value, and a cost for each byte of JSON. The figures include garbage, and also the previous record, which may still
// be in flight.
const (
	memoryPerValue = 250
	memoryPerByte  = 16
)
