//go:build !unix

package bench

import (
	"errors"
	"os"
)

// waits() is a stub for the function in pipe_unix.go. It always fails, because a child process can inherit extra pipes
// only on Unix.
func waits(*os.File) error { return errors.ErrUnsupported }
