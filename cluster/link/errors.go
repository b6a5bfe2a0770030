package link

import (
	"errors"
	"fmt"
)

// Why a link is over. Errors of links tell it in a sentence of their own, and errors.Is finds these in them.
var (
	// ErrClosed: one of the two sides closed the link.
	ErrClosed = errors.New("the link is closed")
	// ErrRefused: the process at the address does not take the link. Dialing again gives the same.
	ErrRefused = errors.New("the link was refused")
	// ErrWrongPeer is the ErrRefused of a process that is not the one that was dialed: the address is out of date.
	ErrWrongPeer = fmt.Errorf("%w: the address belongs to another process", ErrRefused)
	// ErrRestarted: the other process has ended; a new one has its place.
	ErrRestarted = errors.New("the remote process has restarted")
	// ErrLost: there was no connection for Options.Lost.
	ErrLost = errors.New("the remote process is unreachable")
	// ErrProtocol: the other side sent what does not fit.
	ErrProtocol = errors.New("the remote process uses an incompatible protocol")
)

// An ending is the reason in a sentence, and the kind it is of.
type ending struct {
	kind error
	text string
}

func (e *ending) Error() string { return e.text }
func (e *ending) Unwrap() error { return e.kind }

// kinds are the kinds as they travel: the place in this list. The first is none, which an answer has that accepts.
// A process that does not know a kind takes it for ErrRefused.
var kinds = []error{nil, ErrClosed, ErrRefused, ErrRestarted, ErrLost, ErrProtocol, ErrWrongPeer}

func codeOf(kind error) uint64 {
	for i, k := range kinds {
		if k == kind {
			return uint64(i)
		}
	}
	return codeOf(ErrRefused)
}

func kindOf(code uint64) error {
	if code == 0 || code >= uint64(len(kinds)) {
		return ErrRefused
	}
	return kinds[code]
}
