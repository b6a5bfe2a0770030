//go:build !unix

package bench

import (
	"errors"
	"os"
)

// waits always fails, because only on Unix can a child process inherit extra pipes. See pipe_unix.go for the real
// implementation.
func waits(*os.File) error { return errors.ErrUnsupported }
