package client

import (
	"errors"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Failed tells what became of the record of an append that went wrong.
type Failed struct {
	Error string `json:"error"`
	// Stored says whether the record is in the depot all the same; nil when that is not known.
	Stored *bool `json:"stored"`
}

// FailedAppend says what an error of an append means. sent is whether its record was on its way to a worker.
func FailedAppend(err error, sent bool) Failed {
	stored, known := false, true
	if sent {
		stored, known = task.AppendOutcome(err)
	}
	said := func(begins error, goesOn string) string {
		if errors.Is(err, begins) {
			return err.Error() // it says so itself
		}
		return begins.Error() + goesOn + ": " + err.Error()
	}
	switch {
	case !known:
		return Failed{"the record may or may not have been stored, so retrying can create a duplicate: " + err.Error(), nil}
	case stored:
		return Failed{said(task.ErrStored, ", so retrying would create a duplicate; processing failed"), &stored}
	}
	return Failed{said(task.ErrNotStored, ""), &stored}
}
