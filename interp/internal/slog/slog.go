// Package slog gives an interpreted program its own default logger, which writes to the program's log output. The
// default logger of the host process is not affected.
//
// The package replaces only those functions of log/slog that use the default logger, package log, or the caller's file
// and line.
package slog

import (
	"context"
	"io"
	"log/slog"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/interp/internal/log"
)

var (
	defaultLogger atomic.Pointer[slog.Logger]
	logLevel      slog.LevelVar // set by SetLogLoggerLevel
)

// Reset restores the initial default logger and level for a new program.
func Reset() {
	logLevel.Set(slog.LevelInfo)
	defaultLogger.Store(slog.New(defaultHandler{slog.NewTextHandler(defaultWriter{}, nil)}))
}

// Default replaces slog.Default in interpreted programs.
func Default() *slog.Logger { return defaultLogger.Load() }

// SetDefault replaces slog.SetDefault in interpreted programs. The given logger also receives the output of the
// program's log package.
func SetDefault(l *slog.Logger) {
	defaultLogger.Store(l)
	if _, ok := l.Handler().(defaultHandler); !ok {
		log.SetOutput(handlerWriter{l.Handler(), &logLevel})
		log.SetFlags(0)
	}
}

// SetLogLoggerLevel replaces slog.SetLogLoggerLevel in interpreted programs.
func SetLogLoggerLevel(level slog.Level) slog.Level {
	old := logLevel.Level()
	logLevel.Set(level)
	return old
}

// NewLogLogger replaces slog.NewLogLogger in interpreted programs.
func NewLogLogger(h slog.Handler, level slog.Level) *log.Logger {
	return log.New(handlerWriter{h, level}, "", 0)
}

// handlerWriter turns each line of a log.Logger into a record for a handler.
type handlerWriter struct {
	handler slog.Handler
	level   slog.Leveler
}

func (w handlerWriter) Write(line []byte) (int, error) {
	return slog.NewLogLogger(w.handler, w.level.Level()).Writer().Write(line)
}

// defaultHandler writes "LEVEL message key=value" to the program's default log.Logger. It formats each record with a
// slog.TextHandler, whose output goes to a [defaultWriter].
type defaultHandler struct{ text slog.Handler }

func (defaultHandler) Enabled(_ context.Context, level slog.Level) bool {
	return level >= logLevel.Level()
}

func (h defaultHandler) Handle(ctx context.Context, r slog.Record) error {
	r.Time, r.Message = time.Time{}, r.Level.String()+" "+r.Message
	return h.text.Handle(ctx, r)
}

func (h defaultHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return defaultHandler{h.text.WithAttrs(attrs)}
}

func (h defaultHandler) WithGroup(name string) slog.Handler {
	return defaultHandler{h.text.WithGroup(name)}
}

// defaultWriter reformats a line from a slog.TextHandler and logs it:
//
//   - input: level=INFO msg="INFO text" key=value
//   - output: INFO text key=value
//
// The message always contains a space, so it is always quoted in the input.
type defaultWriter struct{}

func (defaultWriter) Write(line []byte) (int, error) {
	_, rest, _ := strings.Cut(string(line), " msg=")
	quoted, err := strconv.QuotedPrefix(rest)
	if err != nil {
		return 0, err
	}
	message, err := strconv.Unquote(quoted)
	if err != nil {
		return 0, err
	}
	return len(line), log.Output(0, message+strings.TrimSuffix(rest[len(quoted):], "\n"))
}

// NewTextHandler replaces slog.NewTextHandler in interpreted programs.
func NewTextHandler(w io.Writer, opts *slog.HandlerOptions) *slog.TextHandler {
	return slog.NewTextHandler(w, withProgramSource(opts))
}

// NewJSONHandler replaces slog.NewJSONHandler in interpreted programs.
func NewJSONHandler(w io.Writer, opts *slog.HandlerOptions) *slog.JSONHandler {
	return slog.NewJSONHandler(w, withProgramSource(opts))
}

// withProgramSource adjusts the AddSource option, so that log records show a position in the interpreted program. By
// default, they would show a position in the interpreter's own code.
func withProgramSource(opts *slog.HandlerOptions) *slog.HandlerOptions {
	if opts == nil || !opts.AddSource {
		return opts
	}
	o, replace := *opts, opts.ReplaceAttr
	o.ReplaceAttr = func(groups []string, a slog.Attr) slog.Attr {
		if s, ok := a.Value.Any().(*slog.Source); ok && a.Key == slog.SourceKey && s != nil && s.Function != "" {
			file, line := log.Place()
			a.Value = slog.AnyValue(&slog.Source{File: file, Line: line})
		}
		if replace != nil {
			return replace(groups, a)
		}
		return a
	}
	return &o
}
