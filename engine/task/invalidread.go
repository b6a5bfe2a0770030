package task

import (
	"errors"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// ErrInvalidRead matches the error of a read that the client must change: its path does not apply to the data, or its
// result is too large.
var ErrInvalidRead = errors.New("invalid read")

// selectFailure returns the answer to a select that failed with err.
func selectFailure(err error) error {
	f := failureOf("", err)
	// A migration is the module's code, although it runs during the select and can fail with the same codes as a path.
	if errors.As(err, new(pstate.MigrationError)) {
		return f
	}
	switch f.info.Code {
	case errcode.SubindexedValue, errcode.WrongType, errcode.OutOfRange, errcode.NoTerminal:
		return markedError{f, ErrInvalidRead}
	}
	var pathErr *path.Error
	rejected := errors.As(err, &pathErr) && pathErr.Rejected
	if rejected || errors.Is(err, ErrInvalidRead) {
		return markedError{f, ErrInvalidRead}
	}
	return f
}
