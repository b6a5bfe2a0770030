package task

import (
	"fmt"
	"time"
)

// resetDeadline restarts the timeout within which the microbatch attempt must make progress.
func (r *runner) resetDeadline() {
	th := r.m.t.th
	r.deadline = th.now + r.m.opt.Timeout
	if !r.timerSet {
		r.timerSet = true
		th.timers.add(r.deadline, &runnerTimer{topology: r.m.index})
	}
}

// checkDeadline handles a timeout of the microbatch attempt, if the deadline has passed. In the applying phase, the
// runner resends its unanswered requests. In earlier phases, the attempt fails.
func (r *runner) checkDeadline() {
	th := r.m.t.th
	r.timerSet = false
	switch {
	case r.step == resting:
		return
	case r.deadline > th.now:
		r.timerSet = true
		th.timers.add(r.deadline, &runnerTimer{topology: r.m.index})
		return
	case r.step == applying:
		for t, done := range r.answered {
			if !done && r.wrote[t] {
				r.requestPhase(t)
			}
		}
		r.resetDeadline()
	default:
		r.failAttempt(&Failure{Topology: r.m.Name, Cause: CauseTimeout, Text: fmt.Sprintf(
			"the attempt made no progress for %v: an event is still running, or an event or its acknowledgment was lost",
			time.Duration(r.m.opt.Timeout)*time.Millisecond)})
		// If the module runs in a single process, report repeated timeouts to the waiting clients. No message can be
		// lost within a process, so the attempt itself must be stuck.
		if r.timeouts++; r.timeouts >= failuresBeforeReport && th.env.InlineQueries && th.env.Transport == nil {
			r.failWaiters()
		}
	}
}
