package task

import (
	"fmt"
	"time"
)

// resetDeadline gives the current microbatch attempt another full timeout in which to make progress.
func (r *runner) resetDeadline() {
	th := r.m.t.th
	r.deadline = th.now + r.m.opt.Timeout
	if !r.timerSet {
		r.timerSet = true
		th.timers.add(r.deadline, &runnerTimer{topology: r.m.index})
	}
}

// checkDeadline fails the current attempt if it has timed out. A committed attempt can no longer fail, so its
// unanswered requests are resent instead.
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
		r.failAttempt(&Failure{Topology: r.m.Name, Cause: CauseTimeout, Mirror: th.silentMirror(r.m.Name), Text: fmt.Sprintf(
			"the attempt made no progress for %v: an event is still running, or an event or its acknowledgment was lost",
			time.Duration(r.m.opt.Timeout)*time.Millisecond)})
		// If the module runs in a single process, no message can be lost. Repeated timeouts then mean that the
		// microbatch itself is stuck, so report the failure to the waiting clients.
		if r.timeouts++; r.timeouts >= failuresBeforeReport && th.env.InlineQueries && th.env.Transport == nil {
			r.failWaiters()
		}
	}
}
