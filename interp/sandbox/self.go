package sandbox

import (
	"errors"
	"fmt"
	"os"
	"runtime"
)

// ErrReplaced is why no child can be started: where this program was, there is another one by now, or none.
var ErrReplaced = errors.New("the executable was replaced or removed while it was running; quit and start it again")

// program is the file of a program that runs.
type program struct {
	path string
	file os.FileInfo // as it was when the program began
}

// self is this program. Linux knows the file that runs, whatever is at its path by now. Elsewhere there is only
// the path, of which os.Executable promises no more than that the program was started from there.
var self = func() program {
	path := "/proc/self/exe"
	// Wine shows Windows programs this file of Linux, too, and cannot start it.
	if _, err := os.Stat(path); err != nil || runtime.GOOS != "linux" {
		path, _ = os.Executable()
	}
	file, err := os.Stat(path)
	if err != nil {
		return program{}
	}
	return program{path, file}
}()

// find returns where the program can be started once more. A child of another version would not understand
// its parent.
func (p program) find() (string, error) {
	if p.file == nil {
		return "", errors.New("cannot find the running executable")
	}
	now, err := os.Stat(p.path)
	if err != nil || !os.SameFile(now, p.file) || now.Size() != p.file.Size() || !now.ModTime().Equal(p.file.ModTime()) {
		return "", fmt.Errorf("%s: %w", p.path, ErrReplaced)
	}
	return p.path, nil
}
