//go:build !unix

package main

import (
	"errors"
	"os"
)

// inheritedFile is a stub for systems that have no paths such as /dev/fd/3. It is never called.
func inheritedFile(int, string) (*os.File, error) { return nil, errors.ErrUnsupported }
