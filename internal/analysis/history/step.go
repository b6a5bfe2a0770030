package history

import "github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"

type (
	// Step is one line of a trace.
	Step = traceview.Step
	// DeadEnd describes where the path of a Step ended.
	DeadEnd = traceview.DeadEnd
)

// The depths of steps.
const inTrail, inFunction = 1, 2

// Package grade has released the following types under these names. This package does not use them.

// Watch is the type of grade.Options.Watch, which is ignored.
type Watch func(call func() bool, format func(v any) string) (lines []Step, ok bool)

// Trace is a list of the statements that ran, in order.
type Trace []Step

// HasCaret reports whether a line is marked.
func (t Trace) HasCaret() bool { return traceview.Trace(t).HasCaret() }

// WithCode sets the code of each statement from the text of the files, and returns t.
func (t Trace) WithCode(files map[string][]byte) Trace {
	return Trace(traceview.Trace(t).WithCode(files))
}

// Rows lays the trace out for a terminal.
func (t Trace) Rows(width int) []string { return traceview.Trace(t).Rows(width) }
