// Package log replaces the standard log package in interpreted programs. It writes to the program's
// standard output and reports the program's line numbers instead of the interpreter's. Fatal stops
// the program with an error that includes the position of the call.
package log

import (
	"fmt"
	"io"
	"log"
	"path"
	"strings"
	"sync"
	"sync/atomic"
)

// Program holds the output stream and the callbacks of the interpreted program that is using this package.
type Program struct {
	Stdout io.Writer
	// Place returns the file and line of the running statement.
	Place func() (string, int)
	// Exit ends the program with an error, and does not return.
	Exit func(error)
	// Panic raises a panic in the program, like the builtin panic.
	Panic func(any)
}

var (
	running atomic.Pointer[Program]
	std     atomic.Pointer[Logger]
)

// Serve directs this package's output to the program p, and resets the default logger.
func Serve(p Program) {
	running.Store(&p)
	std.Store(New(p.Stdout, "", log.LstdFlags))
}

// Place returns the file and line of the statement that is running.
func Place() (string, int) { return running.Load().Place() }

// Logger replaces the standard log.Logger in interpreted programs.
type Logger struct {
	mu     sync.Mutex
	prefix string
	flags  int
	out    io.Writer
}

// New creates a Logger, as log.New does.
func New(out io.Writer, prefix string, flag int) *Logger {
	return &Logger{prefix: prefix, flags: flag, out: out}
}

// Default returns the default logger, as log.Default does.
func Default() *Logger { return std.Load() }

// Output logs a line. It ignores calldepth and always reports the position of the running statement, because the
// interpreted program's call stack is not available.
func (l *Logger) Output(calldepth int, s string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	prefix := l.prefix
	if l.flags&log.Lmsgprefix != 0 {
		prefix, s = "", prefix+s
	}
	if l.flags&(log.Lshortfile|log.Llongfile) != 0 {
		file, line := Place()
		if l.flags&log.Lshortfile != 0 {
			file = path.Base(file)
		}
		s = fmt.Sprintf("%s:%d: %s", file, line, s)
	}
	const ours = log.Lmsgprefix | log.Lshortfile | log.Llongfile
	return log.New(l.out, prefix, l.flags&^ours).Output(calldepth, s)
}

func (l *Logger) exit(name, s string) {
	l.Output(2, s)
	running.Load().Exit(fmt.Errorf("log.%s: %s", name, strings.TrimSuffix(s, "\n")))
}

func (l *Logger) panic(s string) {
	l.Output(2, s)
	running.Load().Panic(s)
}

// Print behaves like log.Logger.Print.
func (l *Logger) Print(v ...any) { l.Output(2, fmt.Sprint(v...)) }

// Printf behaves like log.Logger.Printf.
func (l *Logger) Printf(format string, v ...any) { l.Output(2, fmt.Sprintf(format, v...)) }

// Println behaves like log.Logger.Println.
func (l *Logger) Println(v ...any) { l.Output(2, fmt.Sprintln(v...)) }

// Fatal prints like Print and ends the program.
func (l *Logger) Fatal(v ...any) { l.exit("Fatal", fmt.Sprint(v...)) }

// Fatalf prints like Printf and ends the program.
func (l *Logger) Fatalf(format string, v ...any) { l.exit("Fatalf", fmt.Sprintf(format, v...)) }

// Fatalln prints like Println and ends the program.
func (l *Logger) Fatalln(v ...any) { l.exit("Fatalln", fmt.Sprintln(v...)) }

// Panic prints like Print and panics.
func (l *Logger) Panic(v ...any) { l.panic(fmt.Sprint(v...)) }

// Panicf prints like Printf and panics.
func (l *Logger) Panicf(format string, v ...any) { l.panic(fmt.Sprintf(format, v...)) }

// Panicln prints like Println and panics.
func (l *Logger) Panicln(v ...any) { l.panic(fmt.Sprintln(v...)) }

// Flags behaves like log.Logger.Flags.
func (l *Logger) Flags() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.flags
}

// SetFlags behaves like log.Logger.SetFlags.
func (l *Logger) SetFlags(flag int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.flags = flag
}

// Prefix behaves like log.Logger.Prefix.
func (l *Logger) Prefix() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.prefix
}

// SetPrefix behaves like log.Logger.SetPrefix.
func (l *Logger) SetPrefix(prefix string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.prefix = prefix
}

// Writer behaves like log.Logger.Writer.
func (l *Logger) Writer() io.Writer {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.out
}

// SetOutput behaves like log.Logger.SetOutput.
func (l *Logger) SetOutput(w io.Writer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.out = w
}
