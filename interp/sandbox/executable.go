package sandbox

import (
	"errors"
	"fmt"
	"os"
	"runtime"
)

// ErrReplaced means that no child can be started because the executable was replaced or removed.
var ErrReplaced = errors.New("the executable was replaced or removed while it was running; quit and start it again")

// executable identifies the executable file of a running process.
type executable struct {
	path string
	file os.FileInfo // the file's metadata when the process started
}

// self is the running executable. On Linux, the path is /proc/self/exe, which stays valid even if the file is replaced.
// On other systems, it is the path from which the process was started.
var self = func() executable {
	path := "/proc/self/exe"
	// Check GOOS too, because Wine exposes /proc/self/exe to Windows programs but cannot execute it.
	if _, err := os.Stat(path); err != nil || runtime.GOOS != "linux" {
		path, _ = os.Executable()
	}
	file, err := os.Stat(path)
	if err != nil {
		return executable{}
	}
	return executable{path, file}
}()

// find returns the path for starting the same executable again. It fails if the file has changed,
// because a child of another version would be incompatible with its parent.
func (p executable) find() (string, error) {
	if p.file == nil {
		return "", errors.New("cannot find the running executable")
	}
	now, err := os.Stat(p.path)
	if err != nil || !os.SameFile(now, p.file) || now.Size() != p.file.Size() || !now.ModTime().Equal(p.file.ModTime()) {
		return "", fmt.Errorf("%s: %w", p.path, ErrReplaced)
	}
	return p.path, nil
}
