package grade

import (
	"cmp"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"
)

// Status is the verdict on a check, or on an exercise.
type Status string

// The verdicts.
const (
	// Passed says that it is right.
	Passed Status = "passed"
	// NotYet says that it is not right yet.
	NotYet Status = "not-yet"
	// CouldNotJudge says that grading did not reach a verdict. Result.Reason says why.
	CouldNotJudge Status = "could-not-judge"
)

// Check is the result of one check.
type Check struct {
	Name   string `json:"name"`
	Status Status `json:"status"`
	// Want and Got are the values that were compared, as they print.
	Want string `json:"want,omitempty"`
	Got  string `json:"got,omitempty"`
	// Finding says in sentences what the wrong state means, and Code names it.
	Finding string `json:"finding,omitempty"`
	Code    string `json:"code,omitempty"`
	// Trace lists the statements that the failing record or query ran. Suspects are up to three of the lines that led to
	// the wrong value. Only the first failed check has them. They are pointers to keep Check comparable.
	Trace    *Trace     `json:"trace,omitempty"`
	Suspects *[]Suspect `json:"suspects,omitempty"`
	// Calls lists the calls of the learner's functions in a brief, with their requests.
	Calls *Trace `json:"calls,omitempty"`
	// History lists the records that affected the wrong value, on indented lines. Only the first failed check has one.
	History string `json:"history,omitempty"`
	// At is where in the learner's file, "file:line:col". A check with a Trace has it only for a fact,
	// such as an error or a write on the wrong task.
	At string `json:"at,omitempty"`
	// Lesson is the ID of a lesson that explains the finding, or "".
	Lesson string `json:"lesson,omitempty"`
	// Event is the entry of the journal to look at, 0 for none.
	Event int64 `json:"event,omitempty"`
	// Faults are the faults with which the check failed in Explore. Event is then the entry of the first of them.
	Faults string `json:"faults,omitempty"`

	// hasCause is set if the finding starts with a cause that the run has shown. slipAt is the position of the
	// first slip in it, or "".
	hasCause bool
	slipAt   string
}

// marksClient reports whether a check of a brief is about the client. The module then needs no explanation.
func (c Check) marksClient() bool {
	return c.Calls != nil && (c.Calls.HasCaret() || c.Code == "state-in-memory")
}

// Trace is a list of statements that ran. Each has the fields At, Code, Text, Depth and Marked.
type Trace = traceview.Trace

// Suspect is a line that has contributed to a wrong value.
type Suspect struct {
	At string `json:"at"`
	// Text says what the line did.
	Text string `json:"text,omitempty"`
}

// LookAt describes each of the check's Suspects on one line, which starts with its position.
func (c Check) LookAt() (lines []string) {
	for _, s := range *cmp.Or(c.Suspects, new([]Suspect)) {
		if s.Text != "" {
			lines = append(lines, history.Suspect{At: s.At, Text: s.Text}.String())
		}
	}
	return lines
}

// Result is what grading a file came to.
type Result struct {
	Status Status  `json:"status"`
	Checks []Check `json:"checks"`
	// Seed is the seed of the run that the checks are of: the first that failed, else the first.
	Seed uint64 `json:"seed"`
	// Reason says why it could not be judged, or why the grader did not finish after a check had failed.
	Reason   string        `json:"reason,omitempty"`
	Duration time.Duration `json:"-"`
	// Cost is the cost report of an answer that has passed or that exceeds its budget, or nil.
	Cost *cost.Report `json:"cost,omitempty"`
	// Differences describes the code of a passed answer that Rama rejects or runs differently. Each starts with its
	// position. In an answer that has not passed, they are part of the first finding.
	Differences []string `json:"differences,omitempty"`
	// Labels describes the run that the checks are of.
	Labels Labels `json:"labels,omitzero"`
}

// statusOf is the verdict of several checks.
func statusOf(checks []Check) Status {
	s := Passed
	for _, c := range checks {
		if c.Status == CouldNotJudge {
			return CouldNotJudge
		}
		if c.Status == NotYet {
			s = NotYet
		}
	}
	return s
}
