// Package golines records the statements that a call of an interpreted Go function executes, while it executes them.
//
// The interpreter places a [Probe] before and after each statement, and the probes report to a [Recorder]. Recording
// never calls the program and never evaluates an expression with an effect, so it cannot change a result.
//
// Calling the function a second time for a trace would be unreliable, because that call could find a filled cache,
// another time or a released lock.
package golines

// Kind says what a Probe reports.
type Kind uint8

// The kinds of probes.
const (
	Entered  Kind = iota // a function has started
	Left                 // a function without results has reached its end
	Started              // a statement is about to run
	Tested               // its condition is about to be evaluated
	True                 // the condition was true
	False                // the condition was false
	Finished             // the statement has ended; this follows a break or a goto in advance
	Returned             // a return statement has evaluated its results
	Iterated             // an iteration of a loop is about to run
	Spawned              // a go statement is about to run
)

// A Probe is a place in the program that reports to a Recorder.
type Probe struct {
	Kind Kind
	// At is the position of the statement or function. Loops is the number of loops around it in its function.
	At    string
	Loops int
	// IsLoop is set for a for statement.
	IsLoop   bool
	Operands []*Operand
}

// Recording has the statements of one call from dataflow.
type Recording struct {
	// Calls has the function itself, followed by the functions that it deferred.
	Calls []*Call
	// Gap, if not empty, says why the recording ends before the call does.
	Gap string
}

// Call is one execution of the function at a position.
type Call struct {
	At    string
	Lines []*Line
}

// Line is one execution of a statement.
type Line struct {
	At string
	// Outcome is the Kind of the statement's last report. Time is that of its first; see Recorder.Now.
	Outcome Kind
	Time    int
	// Values are those that the statement tested, assigned or returned.
	Values []Value
	Calls  []*Call
	// Loop is nil unless this is a for statement.
	Loop *Loop
}

// Loop is one execution of a for statement.
type Loop struct {
	// Iterations has those that were recorded. Count includes the others, unless IsOpen is set.
	Iterations []*Iteration
	Count      int
	IsOpen     bool
}

// Iteration is one execution of a loop's body. Number counts from 1.
type Iteration struct {
	Number, Time int
	// Values are those of the loop's variables.
	Values []Value
	Lines  []*Line
	// IsPartial is set if only the return statement was recorded.
	IsPartial bool
}

// Value is an operand as it was when a probe reported it. Name is "" for a result.
type Value struct{ Name, Text string }
