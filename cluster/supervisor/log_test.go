//go:build unix

package supervisor

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
)

// stripTimestamps checks that each line of a log begins with a timestamp, and returns the log without the timestamps.
func stripTimestamps(t *testing.T, log string) string {
	t.Helper()
	var b strings.Builder
	for line := range strings.Lines(log) {
		at, rest, _ := strings.Cut(line, " ")
		if _, err := time.Parse(time.RFC3339, at); err != nil {
			t.Errorf("the line %q has no time", line)
		}
		b.WriteString(rest)
	}
	return b.String()
}

func TestEveryLineHasATime(t *testing.T) {
	path := filepath.Join(t.TempDir(), "w.log")
	l, err := openLog(path, 1000)
	if err != nil {
		t.Fatal(err)
	}
	defer l.close()
	for _, part := range []string{"one\ntw", "o\n", "\n\tthree \x1b[2J\r\u009b\u202e é\nunfinished"} {
		io.WriteString(l, part)
	}
	l.mark("the end")
	want := "one\ntwo\n\n\tthree \\x1b[2J\\r\\u009b\\u202e é\nunfinished\n-- the end\n"
	if got := stripTimestamps(t, readFile(t, path)); got != want {
		t.Errorf("the log is %q, want %q", got, want)
	}
	long := strings.Repeat("x", 900)
	io.WriteString(l, "split by the rotation: ")
	io.WriteString(l, long)
	if got := stripTimestamps(t, readFile(t, path)); got != long {
		t.Errorf("the next file is %q", got)
	}
}

func TestWarningsReachTheNode(t *testing.T) {
	t.Parallel()
	s, dir := setupSupervisor(t)
	s.cfg.FirstPause, s.cfg.LongestPause = time.Hour, time.Hour
	nodeLog := logToFile(t, s)
	w := newWant(dir, 1, "warnings")
	s.Set([]Want{w})
	st := awaitStatus(t, s, 1, "it runs", inState(meta.Serving))
	if text := stripTimestamps(t, readFile(t, w.Log)); strings.Count(text, "WARN record") != 3*warningsPerMinute ||
		!strings.Contains(text, "WARN record 0 \\x1b[2J\n") {
		t.Errorf("the worker's log is:\n%s", text)
	}
	if text := nodeLog(); strings.Contains(text, "\x1b") ||
		!strings.Contains(text, `msg="appends are undelivered" module=m worker=0 detail="saved 2 NoAck appends"`) ||
		strings.Count(text, `level=WARN msg="processing failed" module=m worker=0 failure="record`) != warningsPerMinute {
		t.Errorf("the node's log is:\n%s", text)
	}
	syscall.Kill(st.PID, syscall.SIGKILL)
	if st = awaitStatus(t, s, 1, "it is down", inState(meta.Down)); st.Reason != "signal: killed" {
		t.Errorf("the reason is %q", st.Reason)
	}
}

func TestNewDirectoryIsDurable(t *testing.T) {
	data := t.TempDir()
	dir := filepath.Join(data, "modules", "7", "0")
	var synced []string
	err := makeDir(dir, func(parent string) error {
		synced = append(synced, parent)
		_, err := os.Stat(dir)
		return errors.Join(err, durable.SyncDir(parent))
	})
	if want := []string{filepath.Dir(dir), filepath.Join(data, "modules"), data}; err != nil || !slices.Equal(synced, want) {
		t.Errorf("synced %q, want %q: %v", synced, want, err)
	}
	if err := makeDir(dir, func(string) error { return syscall.EIO }); !errors.Is(err, syscall.EIO) {
		t.Errorf("a failed sync returns %v", err)
	}
}
