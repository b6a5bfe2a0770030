//go:build !unix

package bench

import (
	"errors"
	"os"
)

// waits is a stub that always fails. The Unix version prepares an extra pipe for a child process, but on other systems
// a child cannot inherit extra pipes.
func waits(*os.File) error { return errors.ErrUnsupported }
