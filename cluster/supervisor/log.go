package supervisor

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/internal/privatedir"
)

// defaultLogLen is the default size, in bytes, at which a worker's log is rotated.
const defaultLogLen = 4 << 20

// logFile is the log of a worker. When the file reaches its size limit, it is rotated to FILE.1.
type logFile struct {
	path    string
	maxSize int64

	mu   sync.Mutex
	file *os.File // nil if the log file cannot be written
	size int64
	tail []byte // the most recent lines of the log
	// panicLine is the worker's "panic:" or "fatal error:" line. It is saved separately, because the stack trace that
	// follows would push it out of the tail buffer.
	panicLine string
	line      []byte // the current incomplete line
	// midLine is set if the file ends in the middle of a line, so the next write must not start with a timestamp.
	midLine bool
}

const tailLen = 2000

// openLog opens a log for appending. The returned logFile is usable even after an error. In that case, it writes
// nothing to disk and only keeps the last lines in memory.
func openLog(path string, maxSize int64) (*logFile, error) {
	l := &logFile{path: path, maxSize: maxSize}
	return l, l.open()
}

func (l *logFile) open() error {
	if err := os.MkdirAll(filepath.Dir(l.path), privatedir.Mode); err != nil {
		return err
	}
	f, err := os.OpenFile(l.path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	l.file, l.size = f, 0
	if st, err := f.Stat(); err == nil {
		l.size = st.Size()
	}
	return nil
}

// Write implements io.Writer. It never fails: a full disk must not stop a worker.
func (l *logFile) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.scanForPanic(p)
	l.tail = append(l.tail, p...)
	l.tail = l.tail[max(0, len(l.tail)-tailLen):]
	l.appendToFile(p)
	return len(p), nil
}

// timeLayout is the format of the UTC timestamp at the start of each line.
const timeLayout = "2006-01-02T15:04:05.000Z"

// appendToFile appends p to the file. It adds a timestamp to each line and escapes control characters. The caller must
// hold l.mu.
func (l *logFile) appendToFile(p []byte) {
	if len(p) == 0 {
		return
	}
	now := time.Now().UTC().Format(timeLayout) + " "
	var b []byte
	continues := l.midLine
	for line := range bytes.Lines(p) {
		if !l.midLine {
			b = append(b, now...)
		}
		b, l.midLine = escape(b, line), line[len(line)-1] != '\n'
	}
	if l.file != nil && l.size > 0 && l.size+int64(len(b)) > l.maxSize {
		l.file.Close()
		l.file = nil
		os.Rename(l.path, l.path+".1")
		l.open()
		if continues {
			b = append([]byte(now), b...)
		}
	}
	if l.file != nil {
		n, _ := l.file.Write(b)
		l.size += int64(n)
	}
}

// escape appends text to b, replacing control characters other than newline and tab with Go escape sequences.
func escape(b, text []byte) []byte {
	for len(text) > 0 {
		r, n := utf8.DecodeRune(text)
		if unicode.IsControl(r) && r != '\n' && r != '\t' || unicode.Is(unicode.Bidi_Control, r) {
			b = append(b, strings.Trim(strconv.QuoteRuneToASCII(r), "'")...)
		} else {
			b = append(b, text[:n]...)
		}
		text = text[n:]
	}
	return b
}

// writeLine adds a message from the supervisor to the worker's log file. The message bypasses l.tail, where it could be
// mistaken for the worker's exit reason.
func (l *logFile) writeLine(line string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.midLine {
		l.appendToFile([]byte("\n"))
	}
	l.appendToFile([]byte(line + "\n"))
}

// scanForPanic looks for a "panic:" or "fatal error:" line in the output. The Go runtime prints such a line in several
// writes, so the pieces are collected in l.line.
func (l *logFile) scanForPanic(p []byte) {
	for part := range bytes.Lines(p) {
		l.line = append(l.line, part[:min(len(part), tailLen-len(l.line))]...)
		if part[len(part)-1] != '\n' {
			return
		}
		if l.panicLine == "" &&
			(bytes.HasPrefix(l.line, []byte("panic: ")) || bytes.HasPrefix(l.line, []byte("fatal error: "))) {
			l.panicLine = strings.TrimSpace(string(l.line))
		}
		l.line = l.line[:0]
	}
}

// mark logs a lifecycle event, such as the start of a process. It also forgets the recent output, so that an old panic
// is not blamed when the next process exits.
func (l *logFile) mark(format string, args ...any) {
	l.mu.Lock()
	l.panicLine, l.tail, l.line = "", nil, nil
	l.mu.Unlock()
	l.writeLine("-- " + fmt.Sprintf(format, args...))
}

// lastLine returns the worker's panic or fatal error line, or else its last line of output.
func (l *logFile) lastLine() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.panicLine != "" {
		return l.panicLine
	}
	lines := strings.Split(strings.TrimSpace(string(l.tail)), "\n")
	for i := len(lines) - 1; i >= 0; i-- {
		if line := strings.TrimSpace(lines[i]); line != "" {
			if strings.HasPrefix(line, "ready ") { // the worker has printed nothing since its "ready" line
				return ""
			}
			return line
		}
	}
	return ""
}

func (l *logFile) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.file != nil {
		l.file.Close()
		l.file = nil
	}
}

// ReadLog returns at most maxBytes from the end of a worker's log. The result starts at a line boundary.
func ReadLog(path string, maxBytes int) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	st, err := f.Stat()
	if err != nil {
		return "", err
	}
	from := max(0, st.Size()-int64(maxBytes))
	b, err := io.ReadAll(io.NewSectionReader(f, from, int64(maxBytes)))
	text := string(b)
	if from > 0 {
		_, text, _ = strings.Cut(text, "\n")
	}
	return text, err
}
