package traceview

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Step is one line of a trace.
type Step struct {
	// At is the position of the statement. It can be "" for a heading or a note.
	At string `json:"at"`
	// Code is the start of its source code, and Text says what it did.
	Code string `json:"code,omitempty"`
	Text string `json:"text"`
	// Source is the whole statement, on its own lines. Of a statement with a body, such as If, it is only the head.
	Source string `json:"source,omitempty"`
	// Depth is 0 for the heading of a record or a query, 1 for a statement, and 2 or more for a line of Go.
	Depth int `json:"depth"`
	// Marked is set for the line with the caret.
	Marked bool `json:"marked,omitempty"`
	// Deciding is set for at most one statement: the one with the caret, or else the one that last wrote the wrong value
	// or at which the record stopped. The deeper steps that follow it are the lines of the Go functions that it called.
	Deciding bool `json:"deciding,omitempty"`
	// Reason says why a deciding statement without a caret is shown. In a trace without a deciding statement, the
	// first step can have a Reason that applies to all steps.
	Reason string `json:"reason,omitempty"`
	// DeadEnd is set if the path of the statement reached nothing.
	DeadEnd DeadEnd `json:"deadEnd,omitzero"`
}

// DeadEnd describes the navigator after which a path had no values left.
type DeadEnd struct {
	// Navigator has the actual arguments, as in Key("a"). Index counts from 0 among the Length navigators of the path.
	Navigator string `json:"navigator"`
	Index     int    `json:"index"`
	Length    int    `json:"length"`
	// Received is the number of values that the navigator received. First is the first of them, or "" for a whole PState.
	Received int    `json:"received"`
	First    string `json:"first,omitempty"`
	// Text is the part of the step's Text that describes the dead end.
	Text string `json:"text,omitempty"`
}

// Verb says what the navigator did with the values that it received.
func (d DeadEnd) Verb() string {
	if strings.HasPrefix(d.Navigator, "NotSelected(") { // it stops because its path did find something
		return "rejected"
	}
	return "found nothing in"
}

// String describes the step on one line, for screen readers.
func (s Step) String() string {
	line := string(dataflow.Pos(s.At).WithoutColumn())
	parts := slices.DeleteFunc([]string{line, s.Code, s.Text}, func(part string) bool { return part == "" })
	if s.Marked {
		parts[0] += " (marked)"
	}
	return value.Escape(strings.Join(parts, "  "))
}
