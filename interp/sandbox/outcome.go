package sandbox

import (
	"fmt"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/timelimit"
)

// Kind is how a job ended.
type Kind string

const (
	Done          Kind = "done"           // the job ended by itself
	Deadline      Kind = "deadline"       // it did not come to an end in time
	Memory        Kind = "memory"         // it wanted more memory than it may have
	StackOverflow Kind = "stack-overflow" // its functions called one another without end
	Crash         Kind = "crash"          // it failed where nobody could recover
	Cancelled     Kind = "cancelled"      // the parent did not want it any more
	Broken        Kind = "broken"         // it could not be done: not the program's fault
)

// Outcome is what became of a job.
type Outcome struct {
	Kind    Kind
	Message string // one sentence; empty when the job is done
	Pos     string // file:line:col of the program's last statement, where it is known
	Stderr  string // the beginning of the child's last words, for reports of bugs
	Elapsed time.Duration
	CPU     time.Duration
	// Waits is the compiled function that had not returned at the deadline, such as time.Sleep; "" for none.
	Waits string
	// Observed is the Message of a Deadline without its advice.
	Observed string
}

// judge tells what became of the child, from what it has sent, how it ended and what it wrote.
func (r *Run) judge() Outcome {
	r.mu.Lock()
	defer r.mu.Unlock()
	o := Outcome{Stderr: shortWords(r.p.stderr.String()), Pos: r.place(), Elapsed: time.Since(r.began)}
	if st := r.p.cmd.ProcessState; st != nil {
		o.CPU = st.UserTime() + st.SystemTime()
	}
	switch {
	case r.done && r.text == "":
		o.Kind = Done
	case r.done:
		o.Kind, o.Message = Broken, r.text
	case r.crash != nil:
		o.Kind, o.Message = Crash, r.crash.Message
		if r.crash.At != "" {
			o.Pos = r.crash.At
		}
	case r.why == Cancelled:
		o.Kind, o.Message = Cancelled, "the run was canceled"
	case r.why == Deadline && r.allowance > 0 && r.stuck == nil && o.CPU < r.limit:
		o.Kind, o.Message = Broken, timelimit.Starved(o.Elapsed)
	case r.why == Deadline || r.status() == exitDeadline:
		if r.stuck != nil && r.stuck.At != "" {
			o.Pos = r.stuck.At
		}
		if r.stuck != nil && !r.stuck.Busy && !r.stuck.GoesOn {
			o.Waits = r.stuck.Waits
		}
		state, lookFor := r.stateAtDeadline(o)
		o.Observed = fmt.Sprintf("the program did not finish within %v: it %s", r.limit, state)
		o.Kind, o.Message = Deadline, o.Observed
		if lookFor != "" {
			o.Message += "; look for " + lookFor
		}
	default:
		o.Kind, o.Message = r.lastWords(o)
	}
	return o
}

func (r *Run) status() int {
	if st := r.p.cmd.ProcessState; st != nil {
		return st.ExitCode()
	}
	return -1
}

// place is what the mark says.
func (r *Run) place() string {
	n := r.p.markValue()
	if r.stuck != nil {
		n = r.stuck.Mark
	}
	if n < 1 || n > int64(len(r.places)) {
		return ""
	}
	return r.places[n-1]
}

// startCPU is more than a child needs to begin with.
const startCPU = time.Second

// stateAtDeadline tells a loop from a sleep and a wait, and from one thing after the other: by what the child said, or
// else by the time that the processor has spent.
func (r *Run) stateAtDeadline(o Outcome) (state, lookFor string) {
	waits := o.CPU < o.Elapsed/5
	if r.stuck != nil {
		waits = !r.stuck.Busy
	}
	switch {
	case waits && r.stuck != nil && r.stuck.GoesOn: // such as a loop of calls that others answer
		return "was still making progress" + at(o.Pos), "an infinite loop, or for work that needs more time"
	case o.Waits != "" && !strings.HasPrefix(o.Waits, "sync.") && !r.stuck.Sleeps:
		return "was blocked" + at(o.Pos) + ", waiting for " +
			o.Waits[strings.LastIndexByte(o.Waits, '.')+1:] + " to return", ""
	case waits && r.stuck != nil && r.stuck.Sleeps:
		return "was sleeping" + at(o.Pos), "an infinite loop or a sleep that is too long"
	case waits && r.stuck == nil && o.CPU > o.Elapsed/5+startCPU:
		return "computed for a long time and was then blocked" + at(o.Pos),
			"an infinite loop, or for a channel, lock or WaitGroup that blocks forever"
	case waits:
		return "was blocked" + at(o.Pos), "a channel, lock or WaitGroup that blocks forever"
	}
	return "was still running" + at(o.Pos), "an infinite loop"
}

func at(pos string) string {
	if pos == "" {
		return ""
	}
	return " at " + pos
}

func (r *Run) killedByOthers() bool {
	return r.p.err != nil && strings.Contains(r.p.err.Error(), "signal: killed")
}
