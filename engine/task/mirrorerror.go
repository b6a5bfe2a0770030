package task

import "errors"

// This file decides whether a mirrored module or the record is responsible for the error of a request to that module.

// mirrorError marks an error for which a mirrored module is responsible.
type mirrorError struct {
	error
	module string
}

func (e mirrorError) Unwrap() error { return e.error }

// errPartitioner matches the error of a partitioner. It tells a module that mirrors this one that its record is at
// fault.
var errPartitioner = errors.New("the partitioner has failed")

// rejects reports whether err can be the record's fault: the select's path is invalid, or the other module's
// partitioner or dataflow has failed on a key, on the query's arguments or on the appended value.
func (r *mirrorReply) rejects(err error) bool {
	if errors.Is(err, ErrInvalidRead) || errors.Is(err, errPartitioner) {
		return true
	}
	f, ok := errors.AsType[*Failure](err)
	return ok && !r.isSelect && BlamesInput(f)
}
