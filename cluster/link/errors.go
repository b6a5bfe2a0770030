package link

import (
	"errors"
	"fmt"
)

// These errors are the reasons why a link can end. Test for them with errors.Is.
var (
	// ErrClosed means that either side closed the link.
	ErrClosed = errors.New("the link is closed")
	// ErrRefused means that the process at the address rejected the link. Retrying does not help.
	ErrRefused = errors.New("the link was refused")
	// ErrWrongPeer means that the address is out of date, and a different process now listens there. It wraps
	// ErrRefused.
	ErrWrongPeer = fmt.Errorf("%w: the address belongs to another process", ErrRefused)
	// ErrRestarted means that the peer has exited and a new process has replaced it.
	ErrRestarted = errors.New("the remote process has restarted")
	// ErrLost means that the link had no connection for longer than the Options.Lost timeout.
	ErrLost = errors.New("the remote process is unreachable")
	// ErrProtocol means that the peer sent invalid data.
	ErrProtocol = errors.New("the remote process uses an incompatible protocol")
)

// A closeError is the error with which a link ends: a sentinel error and a detailed message.
type closeError struct {
	kind error
	text string
}

func (e *closeError) Error() string { return e.text }
func (e *closeError) Unwrap() error { return e.kind }

// errorsByCode maps the error codes of the wire format to sentinel errors. Code 0 means no error. An unknown code is
// treated as ErrRefused.
var errorsByCode = []error{nil, ErrClosed, ErrRefused, ErrRestarted, ErrLost, ErrProtocol, ErrWrongPeer}

func codeOf(kind error) uint64 {
	for i, k := range errorsByCode {
		if k == kind {
			return uint64(i)
		}
	}
	return codeOf(ErrRefused)
}

func kindOf(code uint64) error {
	if code == 0 || code >= uint64(len(errorsByCode)) {
		return ErrRefused
	}
	return errorsByCode[code]
}
