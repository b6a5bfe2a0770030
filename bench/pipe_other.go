//go:build !unix

package bench

import (
	"errors"
	"os"
)

// waits always fails on non-Unix systems, where a child cannot inherit extra pipes. On Unix, it puts a pipe into
// blocking mode.
func waits(*os.File) error { return errors.ErrUnsupported }
