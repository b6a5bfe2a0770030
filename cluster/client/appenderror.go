package client

import (
	"errors"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Failed describes the outcome of a failed append.
type Failed struct {
	Error string `json:"error"`
	// Stored reports whether the record is in the depot despite the error. It is nil if the outcome is unknown.
	Stored *bool `json:"stored"`
}

// FailedAppend derives the outcome of an append from its error. wasSent reports whether the record was sent to a
// worker.
func FailedAppend(err error, wasSent bool) Failed {
	stored, known := false, true
	if wasSent {
		stored, known = task.AppendOutcome(err)
	}
	describe := func(outcome error, detail string) string {
		if errors.Is(err, outcome) {
			return err.Error() // the error already states the outcome
		}
		return outcome.Error() + detail + ": " + err.Error()
	}
	switch {
	case !known:
		return Failed{"the record may or may not have been stored, so retrying can create a duplicate: " + err.Error(), nil}
	case stored:
		return Failed{describe(task.ErrStored, ", so retrying would create a duplicate; processing failed"), &stored}
	}
	return Failed{describe(task.ErrNotStored, ""), &stored}
}
