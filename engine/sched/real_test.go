package sched

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// A canceled Async function can return at once. No thread may still accept messages at that point, or an update would
// fail the function's record instead of passing it to the new module.
func TestHaltStopsThreadsBeforeCanceling(t *testing.T) {
	pool := &realPool{here: []*threadLoop{{}, {}}}
	canceled := false
	pool.cancel = func() {
		canceled = true
		for i, thread := range pool.here {
			if thread.send(&task.Resume{}) {
				t.Errorf("thread %d accepted a message after the Async functions were canceled", i)
			}
		}
	}
	pool.halt()
	if !canceled {
		t.Error("the Async functions were not canceled")
	}
}
