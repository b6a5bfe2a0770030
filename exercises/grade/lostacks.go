package grade

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// LoseAcks makes the calls one after another. In each, an append succeeds without an ack return, as it can after a
// crash on this workshop's cluster. The task must say so. If the function returns an error, the call is repeated.
//
// There is one run for each way in which a call can lose ack returns: one of them, or all those of one append.
func (q Requirement) LoseAcks(calls ...Invocation) {
	q.t.requireValid(q.brief, calls...)
	q.atEach(func(r *briefRun, n int) (reached bool) {
		for _, in := range calls {
			earlier := 0 // the losses that the call's previous appends could have had
			r.keepAcks = func(a *request, acks task.Acks) task.Acks {
				losses, i := afterLosses(acks), n-1-earlier
				earlier += len(losses)
				if i < 0 || i >= len(losses) {
					return acks
				}
				reached, a.lostAcks = true, true
				r.disturbed, r.interrupted, r.obstacle = true, point{request: a}, "the grader dropped an ack return"
				return losses[i]
			}
			r.interrupted, r.disturbed = point{}, false
			r.send(in)
			r.compareAll()
		}
		return reached
	})
}

// afterLosses returns what remains of an append's ack returns after each possible loss.
func afterLosses(acks task.Acks) (remaining []task.Acks) {
	if len(acks) > 1 {
		remaining = append(remaining, task.Acks{})
	}
	for i := range acks {
		remaining = append(remaining, slices.Delete(slices.Clone(acks), i, i+1))
	}
	return remaining
}
