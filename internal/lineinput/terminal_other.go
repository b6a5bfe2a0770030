//go:build !windows

package lineinput

import (
	"io"
	"os"
)

func terminalReader(f *os.File) io.Reader { return f }
