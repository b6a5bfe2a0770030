package task

import (
	"errors"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Errors that clients tell apart, and that come from workers, too. They are wrapped in a sentence that says what to do.
var (
	ErrUnroutable     = errors.New("cannot determine which task to read from")
	ErrModuleNotFound = errors.New("no such module is running")
	ErrObjectNotFound = errors.New("object not found")
	ErrPrivate        = errors.New("the PState is private")

	// ErrNotStored and ErrStored say what has become of what was to be stored, where it is known.
	ErrNotStored = errors.New("nothing was stored")
	ErrStored    = errors.New("the record was stored")

	// ErrMigration is a record on which the function of the depot's migration fails.
	ErrMigration = depot.ErrMigration
)

// AppendOutcome reports whether the record of a failed append is in its depot. known is false if the outcome is
// unknown.
func AppendOutcome(err error) (kept, known bool) {
	switch {
	case errors.Is(err, ErrNotStored): // also a failure, of the depot's migration
		return false, true
	case errors.As(err, new(*Failure)), errors.Is(err, ErrStored): // topologies have stored records only
		return true, true
	}
	return false, false
}

// known are the errors that are found in one that came from another process. Their names are for good.
var known = [...]struct {
	name string
	err  error
}{
	{"unroutable", ErrUnroutable},
	{"module not found", ErrModuleNotFound},
	{"object not found", ErrObjectNotFound},
	{"private", ErrPrivate},
	{"closed", ErrClosed},
	{"lost", ErrLost},
	{"moved", ErrMoved},
	{"crashed", ErrCrashed},
	{"throttled", ErrThrottled},
	{"timeout", ErrTimeout},
	{"option", ErrOption},
	{"not failing", ErrNotFailing},
	{"offset", depot.ErrOffset},
	{"storage stopped", storage.ErrBroken},
	{"unsure", storage.ErrUnsure},
	{"not stored", ErrNotStored},
	{"stored", ErrStored},
	{"migration", ErrMigration},
}

// ErrClosed is the answer to a call on a cluster that was closed.
var ErrClosed = errors.New("the cluster is closed")

// ErrLost is the answer to whoever lost the connection to a worker. Whether what was asked is done is not
// known.
var ErrLost error = unanswered("the connection was lost before a response arrived; the request may or may not have " +
	"taken effect")

// ErrUnanswered is what ErrLost and ErrCrashed have in common.
var ErrUnanswered = errors.New("no response; the request may or may not have taken effect")

type unanswered string

func (u unanswered) Error() string { return string(u) }

// Is reports whether the target is ErrUnanswered.
func (unanswered) Is(target error) bool { return target == ErrUnanswered }

// ErrCrashed is the answer to whoever waited for a worker that died. Whether the record of an append
// is in the depot is not known.
var ErrCrashed error = unanswered("the worker crashed before responding; the request may or may not have taken effect")
