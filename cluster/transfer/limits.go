package transfer

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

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

// checkSize returns an error if the record that is being decoded exceeds a limit. length is the size of its JSON so
// far.
func (r *Reader) checkSize(length int) error {
	values := r.decoder.Values
	trusted := r.TrustLines && r.started && r.Format == Lines
	switch {
	case r.MaxValues > 0 && values > r.MaxValues && !trusted:
		return fmt.Errorf("%w (more than %d), and could take too much memory. %s\n"+
			"To import it as one record, use --max-values 0", ErrTooManyValues, r.MaxValues, splitAdvice(r.in.text()))
	case length > maxRecordBytes:
		return fmt.Errorf("%w: its JSON exceeds %d MB. %s", ErrTooLarge, maxRecordBytes>>20, splitAdvice(r.in.text()))
	case r.MaxMemory > 0 && int64(values)*memoryPerValue+int64(length)*memoryPerByte > r.MaxMemory:
		return fmt.Errorf("%w for the memory that this process may still allocate (about %d MB). %s\n"+
			`To import it as one record, raise the limit that "ulimit -v" or "ulimit -d" shows`, ErrTooLarge, r.MaxMemory>>20,
			splitAdvice(r.in.text()))
	}
	return nil
}
