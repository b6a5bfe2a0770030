// Package log is what programs get for the package of that name. Its functions do the same, but they print
// where fmt does, tell lines of the program instead of the interpreter's, and Fatal ends the program in a way
// that its place is told.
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

// Program is what runs in this process.
type Program struct {
	Stdout io.Writer
	// Place is the file and line of the statement that runs.
	Place func() (string, int)
	// Exit ends the program with an error, and does not return.
	Exit func(error)
	// Panic is the builtin function.
	Panic func(any)
}

var (
	running atomic.Pointer[Program]
	std     atomic.Pointer[Logger]
)

// Serve begins anew for a program.
func Serve(p Program) {
	running.Store(&p)
	std.Store(New(p.Stdout, "", log.LstdFlags))
}

// Place returns the file and line of the statement that is running.
func Place() (string, int) { return running.Load().Place() }

// Logger is log.Logger.
type Logger struct {
	mu     sync.Mutex
	prefix string
	flags  int
	out    io.Writer
}

// New is log.New.
func New(out io.Writer, prefix string, flag int) *Logger {
	return &Logger{prefix: prefix, flags: flag, out: out}
}

// Default is log.Default.
func Default() *Logger { return std.Load() }

// Output prints a line. The place in it is that of the statement that runs, whatever calldepth says: the
// functions above it are not known.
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

// Print is log.Print, and so on.
func (l *Logger) Print(v ...any) { l.Output(2, fmt.Sprint(v...)) }

// Printf prints by a format.
func (l *Logger) Printf(format string, v ...any) { l.Output(2, fmt.Sprintf(format, v...)) }

// Println prints with spaces between.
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

// Flags are what stands before each line.
func (l *Logger) Flags() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.flags
}

// SetFlags changes them.
func (l *Logger) SetFlags(flag int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.flags = flag
}

// Prefix is the text at the beginning of each line.
func (l *Logger) Prefix() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.prefix
}

// SetPrefix changes it.
func (l *Logger) SetPrefix(prefix string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.prefix = prefix
}

// Writer is where the lines go.
func (l *Logger) Writer() io.Writer {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.out
}

// SetOutput changes it.
func (l *Logger) SetOutput(w io.Writer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.out = w
}
