package engine

import (
	"errors"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Errors that programs tell apart. They come wrapped in a sentence that says what to do.
var (
	ErrUnroutable     = task.ErrUnroutable
	ErrNotOne         = pstate.ErrNotOne
	ErrModuleNotFound = task.ErrModuleNotFound
	ErrModuleExists   = errors.New("a module with this name is already running: use Update to replace it, or choose " +
		"another name to run both")
	ErrObjectNotFound = task.ErrObjectNotFound
	ErrDisallowed     = errors.New("the depot does not accept appends from clients")
	ErrPrivate        = task.ErrPrivate
	ErrInUse          = errors.New("other modules mirror its objects")
	ErrParallelism    = errors.New("invalid number of tasks, threads or workers")
	ErrOffset         = depot.ErrOffset
	ErrThrottled      = task.ErrThrottled
	ErrTimeout        = task.ErrTimeout
)
