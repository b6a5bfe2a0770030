package rama

import (
	"errors"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Stored reports whether the append that returned err stored its record. The error comes from [Depot.Append] or
// [Future.Wait], and may be wrapped. If known is false, the record may or may not be in the depot, so resending it can
// create a duplicate. That is always the result for the error of a context.
//
// A nil error counts as stored, although an append with [NoAck] does not wait to find out.
func (d *Depot) Stored(err error) (stored, known bool) {
	if err == nil {
		return true, true
	}
	return task.AppendOutcome(err)
}

// notStoredError marks the error of an append that stored nothing. It matches whatever its cause matches, except for
// *TopologyError, which tells a client that the record is stored.
type notStoredError struct{ cause error }

func (e notStoredError) Error() string { return e.cause.Error() }

func (e notStoredError) Is(target error) bool {
	return target == task.ErrNotStored || errors.Is(e.cause, target)
}

func (e notStoredError) Unwrap() error {
	if errors.As(e.cause, new(*TopologyError)) {
		return nil
	}
	return e.cause
}

// unsent returns the Future of an append that failed before its record was sent.
func unsent(err error) *Future { return &Future{err: notStoredError{err}} }
