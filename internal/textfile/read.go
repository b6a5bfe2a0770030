package textfile

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
)

// MaxFile is the maximum size of a learner's source file in bytes. The file must fit in one request to the sandbox
// process, and encoding it for that request nearly doubles its size.
const MaxFile = 32 << 20

// TooLargeError is the error of ReadFile for a file that is larger than MaxFile.
type TooLargeError struct {
	Path string
	Size int64 // 0 if unknown
}

func (e *TooLargeError) Error() string {
	has := fmt.Sprintf("%d MB", (e.Size+1<<20-1)>>20)
	if e.Size <= MaxFile {
		has = fmt.Sprintf("more than %d MB", MaxFile>>20)
	}
	return fmt.Sprintf("file %s is %s, but the size limit for a program is %d MB: remove embedded data and unused code. "+
		"If you need a large data set, generate it at run time", e.Path, has, MaxFile>>20)
}

// ReadFile reads a learner's file and normalizes its encoding (see Text). It rejects an oversized file without reading
// it.
func ReadFile(path string) ([]byte, error) {
	st, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, err
	case st.IsDir():
		return nil, fmt.Errorf("%s is a directory, not a Go file: move or rename it", path)
	// Reject named pipes, because opening a pipe without a writer blocks. The exception is a pipe under /dev/, which a
	// shell creates for <(command) and which always has a writer.
	case st.Mode()&fs.ModeNamedPipe != 0 && !strings.HasPrefix(path, "/dev/"):
		return nil, fmt.Errorf("%s is a named pipe, not a Go file", path)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if st.Size() > MaxFile {
		return nil, &TooLargeError{path, st.Size()}
	}
	b, err := io.ReadAll(io.LimitReader(f, MaxFile+1)) // limit the read too, because a pipe's size is unknown
	if err == nil && len(b) > MaxFile {
		return nil, &TooLargeError{path, 0}
	}
	return Text(b), err
}
