package task

import (
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Clients can test for these errors with errors.Is, even if an error came from a remote worker. Each is returned
// wrapped in a message that suggests a fix.
var (
	ErrUnroutable     = errcode.Unroutable.Errorf("cannot determine which task to read from")
	ErrModuleNotFound = errcode.NoModule.Errorf("no such module is running")
	ErrObjectNotFound = errors.New("object not found")
	ErrPrivate        = errors.New("the PState is private")

	// A write that returns an error may still have stored its record. To find out, use errors.Is with ErrStored and
	// ErrNotStored. If neither matches, the outcome is unknown.
	ErrNotStored = errors.New("nothing was stored")
	ErrStored    = errors.New("the record was stored")
	// ErrAcksLost reports that every stream topology has processed the record, but that an AckReturn value may be
	// missing. A caller that does not use those values can treat it as a success.
	ErrAcksLost = fmt.Errorf("%w and processed, but its AckReturn values were lost with the first response; read "+
		"the result from a PState, because resending the record would create a duplicate", ErrStored)

	// ErrMigration reports that the depot's migration function failed on a record.
	ErrMigration = depot.ErrMigration
)

// AppendOutcome reports whether an append that failed with err stored its record anyway. The second result is false if
// err does not reveal the outcome.
func AppendOutcome(err error) (stored, known bool) {
	switch {
	// Check for ErrNotStored before Failure, because an error from a depot migration matches both.
	case errors.Is(err, ErrNotStored):
		return false, true
	// A topology's Failure implies that the record was stored, because topologies process only stored records.
	case errors.As(err, new(*Failure)), errors.Is(err, ErrStored):
		return true, true
	}
	return false, false
}

// wireErrors lists the sentinel errors that errors.Is still recognizes after they are sent to another process. Each is
// encoded as its index.
var wireErrors = []error{
	ErrUnroutable, ErrModuleNotFound, ErrObjectNotFound, ErrPrivate, ErrClosed, ErrLost, ErrMoved, ErrCrashed,
	ErrThrottled, ErrTimeout, ErrOption, ErrNotFailing, depot.ErrOffset, storage.ErrBroken, storage.ErrUnsure,
	ErrNotStored, ErrStored, ErrMigration, ErrInvalidRead, errPartitioner, ErrAcksLost, ErrUngrouped,
}

// markedError makes an error also match mark, and keeps its message.
type markedError struct {
	error
	mark error
}

func (e markedError) Unwrap() error        { return e.error }
func (e markedError) Is(target error) bool { return target == e.mark }

// ErrClosed is returned by calls on a closed cluster.
var ErrClosed = errors.New("the cluster is closed")

// ErrLost is returned if the connection to a worker is lost. The request may or may not have taken
// effect.
var ErrLost error = unansweredError("the connection was lost before a response arrived; " +
	"the request may or may not have taken effect")

// ErrUnanswered means that a request got no response. Use it with errors.Is to detect both ErrLost and ErrCrashed.
var ErrUnanswered = errors.New("no response; the request may or may not have taken effect")

type unansweredError string

func (u unansweredError) Error() string { return string(u) }

// Is reports whether the target is ErrUnanswered.
func (unansweredError) Is(target error) bool { return target == ErrUnanswered }

// ErrCrashed is returned if a worker crashes before it responds. An appended record may or may not
// be in the depot.
var ErrCrashed error = unansweredError("the worker crashed before responding; " +
	"the request may or may not have taken effect")
