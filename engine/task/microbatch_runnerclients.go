package task

import (
	"cmp"
	"fmt"
	"slices"
)

// failuresBeforeReport is the number of failed attempts after which waiting clients receive the error.
const failuresBeforeReport = 3

// countEventFailure counts a microbatch attempt in which an event failed. After failuresBeforeReport such attempts, the
// waiting clients receive the error. The microbatch is still retried.
func (r *runner) countEventFailure() {
	r.eventFailures++
	if r.unreportedFailures++; r.unreportedFailures >= failuresBeforeReport {
		r.failWaiters()
	}
}

// failWaiters answers all waiting clients with the microbatch's latest failure.
func (r *runner) failWaiters() {
	r.unreportedFailures, r.timeouts = 0, 0
	failure := *r.lastFailure
	failure.Text = fmt.Sprintf("microbatch %d has failed %d times and is being retried: %s",
		r.ID+1, r.tries, failure.Text)
	for _, m := range r.waiters {
		r.m.t.th.answer(m.Reply, nil, &failure)
	}
	r.waiters = nil
}

// pause handles a Pause request. If m.On is true, the topology pauses after the current microbatch. Otherwise, the
// topology resumes.
func (r *runner) pause(m *Pause) {
	th := r.m.t.th
	if r.Paused != m.On {
		r.Paused = m.On
		r.store()
	}
	switch {
	case !m.On:
		r.schedule(0)
		fallthrough
	case r.step == resting && r.tries == 0:
		th.answer(m.Reply, nil, nil)
	default:
		r.pendingPauses = append(r.pendingPauses, m)
	}
}

// answerPauses answers the pending Pause requests.
func (r *runner) answerPauses() {
	for _, p := range r.pendingPauses {
		r.m.t.th.answer(p.Reply, nil, nil)
	}
	r.pendingPauses = nil
}

// handleProcessed handles a client's request to wait until the topology has processed m.N records.
func (r *runner) handleProcessed(m *Processed) {
	if done := r.Records; r.step < deciding && done >= m.N {
		r.m.t.th.answer(m.Reply, done, nil)
		return
	}
	r.timeouts = 0
	r.waiters = append(r.waiters, m)
	if r.eventFailures >= failuresBeforeReport && r.lastFailure != nil {
		r.failWaiters()
	}
	slices.SortStableFunc(r.waiters, func(a, b *Processed) int { return cmp.Compare(a.N, b.N) })
}

// owed removes and returns the client requests that the runner has not answered yet.
func (r *runner) owed() []Message {
	var out []Message
	for _, w := range r.waiters {
		out = append(out, w)
	}
	for _, p := range r.pendingPauses {
		out = append(out, p)
	}
	r.waiters, r.pendingPauses = nil, nil
	return out
}
