//go:build !unix

package main

import (
	"errors"
	"os"
)

// inheritedFile is a stub. It is never called on systems that lack paths such as /dev/fd/3.
func inheritedFile(int, string) (*os.File, error) { return nil, errors.ErrUnsupported }
