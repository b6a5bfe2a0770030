package rama

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Stored reports whether the append that returned err stored its record. The error comes from [Depot.Append] or
// [Future.Wait], and may be wrapped. If known is false, the record may or may not be in the depot, so resending it can
// create a duplicate. That is the result for the error of a context, unless the record was still waiting for a worker.
//
// A nil error counts as stored, although an append with [NoAck] does not wait to find out.
func (d *Depot) Stored(err error) (stored, known bool) {
	if err == nil {
		return true, true
	}
	return task.AppendOutcome(err)
}

// AppendAtLeastOnce is like [Depot.Append], but resends the record as long as the error is ErrUnanswered and ctx is not
// done. It resends a record that is known to be stored only if its return values were lost.
//
// A resent record can be stored and processed more than once, and a copy can be processed after the records of other
// clients. The call is therefore safe only if every topology that reads the depot ignores a copy, for example by an ID
// in the record. That includes microbatch topologies, which process each copy. The Acks are those of the last copy.
func (d *Depot) AppendAtLeastOnce(ctx context.Context, v any, opts ...Option) (Acks, error) {
	var unanswered error // of the previous attempt, which may have stored the record
	acksLost := false    // an earlier attempt has stored the record
	for {
		acks, err := d.Append(ctx, v, opts...)
		stored, known := d.Stored(err)
		switch {
		case errors.Is(err, task.ErrAcksLost) && ctx.Err() == nil:
			acksLost = true
		case stored:
			return acks, err
		case acksLost && (!errors.Is(err, ErrUnanswered) || ctx.Err() != nil):
			return nil, fmt.Errorf("%w, but its AckReturn values were lost, and resending it failed: %s",
				task.ErrStored, strings.TrimPrefix(err.Error(), task.ErrNotStored.Error()+": "))
		case known && unanswered != nil:
			// Do not wrap err, because Stored would then report that the depot has no copy.
			return nil, fmt.Errorf("%w; resending the record failed: %s", unanswered, err.Error())
		case known || !errors.Is(err, ErrUnanswered) || ctx.Err() != nil:
			return nil, err
		}
		unanswered = err
	}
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
func unsent(err error) Future { return Future{err: notStoredError{err}} }
