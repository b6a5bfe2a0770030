package local

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// errorLogLines is the number of log lines included in an error.
const errorLogLines = 10

// logTail returns the last lines of a node's log, indented for an error message. It ignores the part of the log before
// the given byte offset.
func (c *Cluster) logTail(node string, from int64) string {
	b, _, err := tail(c.log(node), from, true)
	if err != nil {
		return err.Error()
	}
	lines := strings.Split(strings.TrimSpace(string(b)), "\n")
	return "  " + strings.Join(lines[max(0, len(lines)-errorLogLines):], "\n  ")
}

// Logs prints the end of a node's log and of its workers' logs, with file names as headings. If follow is set, it keeps
// printing new lines until ctx ends.
func (c *Cluster) Logs(ctx context.Context, name string, w io.Writer, follow bool) error {
	if _, _, err := c.node(name); err != nil {
		return err
	}
	f := &logFollower{w: w, offsets: map[string]int64{}}
	for {
		files, err := c.LogFiles(name)
		if err != nil {
			return err
		}
		for _, file := range files {
			if err := f.printNew(file); err != nil {
				return err
			}
		}
		if !follow {
			return nil
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(100 * time.Millisecond):
		}
		if _, err := os.Stat(c.dir); err != nil {
			return fmt.Errorf("the cluster in %s was deleted", c.folder)
		}
	}
}

// LogFiles returns the paths of a node's log and of its workers' logs.
func (c *Cluster) LogFiles(name string) ([]string, error) {
	files, err := filepath.Glob(filepath.Join(escapeGlob(c.path(name)), "logs", "*.log"))
	return append([]string{c.log(name)}, files...), err
}

// escapeGlob escapes the glob metacharacters in a path.
func escapeGlob(path string) string {
	return strings.NewReplacer(`\`, `\\`, `*`, `\*`, `?`, `\?`, `[`, `\[`).Replace(path)
}

// logFollower tails several log files.
type logFollower struct {
	w       io.Writer
	last    string           // the file that was printed last
	offsets map[string]int64 // the number of bytes read from each file
}

// printNew prints the content that has been added to a file since the previous call. The first call prints the file's
// last lines.
func (f *logFollower) printNew(file string) error {
	offset, seen := f.offsets[file]
	b, size, err := tail(file, offset, seen)
	if err != nil {
		return err
	}
	f.offsets[file] = size
	if len(b) == 0 {
		return nil
	}
	if f.last != file {
		if f.last != "" {
			fmt.Fprintln(f.w)
		}
		fmt.Fprintf(f.w, "== %s\n", file)
		f.last = file
	}
	_, err = f.w.Write(b)
	return err
}

// initialTailBytes is how many bytes of a log are shown initially.
const initialTailBytes = 64 << 10

// tail returns the last part of a log file, and the file's size. By default, it reads at most initialTailBytes. If
// useOffset is set, it reads everything after offset. A file that is shorter than offset has been rotated, and is read
// from the start.
func tail(file string, offset int64, useOffset bool) ([]byte, int64, error) {
	r, err := os.Open(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, 0, nil
	}
	if err != nil {
		return nil, 0, err
	}
	defer r.Close()
	st, err := r.Stat()
	if err != nil {
		return nil, 0, err
	}
	size := st.Size()
	if size < offset {
		offset = 0
	}
	truncated := !useOffset && size > initialTailBytes
	if truncated {
		offset = size - initialTailBytes
	}
	b := make([]byte, size-offset)
	if _, err := r.ReadAt(b, offset); err != nil && err != io.EOF {
		return nil, 0, err
	}
	if truncated {
		_, b, _ = bytes.Cut(b, []byte("\n"))
	}
	return b, size, nil
}
