//go:build exercise

package main

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// notDropped is the message for a learner whose counts are wrong only when a microbatch is retried.
const notDropped = "A count is wrong after a microbatch failed and was retried. A failure rolls back the topology's " +
	"own PStates. It does not roll back Go variables or the PStates of other topologies. A count that depends on such " +
	"a variable or PState loses the exactly-once guarantee."

// everyFault runs a scenario once for each place at which a single fault can occur. It tries lost messages first,
// because they are the easiest faults to follow in the stepper.
func everyFault(t *grade.T, scenario func(t *grade.T)) {
	for _, faults := range []string{"lose", "stop", "double; delay; rerun"} {
		t.Explore(faults, 1, scenario)
	}
}

// writesToKey returns the writes to a top-level key of a PState that follow the event "since".
func writesToKey(t *grade.T, pstate string, key any, since int64) (out []grade.Write) {
	for _, w := range t.Writes(pstate) {
		if w.Event > since && len(w.Path) > 0 && Equal(w.Path[0], key) {
			out = append(out, w)
		}
	}
	return out
}

// diagnoseWrongTask reports whether a key was written on another task than the one from which the grader has read it.
// The function "code" names the finding after the hop that led to the write. That hop is zero if there was none.
func diagnoseWrongTask(t *grade.T, pstate string, key any, since int64, code func(grade.Hop) string) bool {
	home := grade.TaskOf(key, tasks)
	for _, r := range t.Reads(pstate) {
		if r.Path == fmt.Sprintf("Key(%#v)", key) {
			home = r.Task // differs from the hash if the PState is Global or has a key partitioner
		}
	}
	for _, w := range writesToKey(t, pstate, key, since) {
		if w.Task != home {
			hop, _ := t.HopTo(w)
			t.DiagnoseAt(w.At, w.Event, code(hop), "Clients read %s[%#v] from task %d, but your code wrote that key on "+
				"another task.", pstate, key, home)
			return true
		}
	}
	return false
}

// isInvokeHop reports whether an Invoke made the hop, to reach the records of its microbatch.
func isInvokeHop(h grade.Hop) bool { return strings.HasPrefix(h.Why, "records of") }

// hopsBeforeInvoke reports whether a partitioner ran between the event "since" and the next Invoke.
func hopsBeforeInvoke(t *grade.T, since int64) bool {
	partitioned := false
	for _, h := range t.Hops() {
		if h.Event <= since {
			continue
		}
		if isInvokeHop(h) {
			return partitioned
		}
		partitioned = partitioned || strings.HasSuffix(h.Why, "Partition")
	}
	return false
}

// diagnoseNestedInvoke reports whether an Invoke has run too often in the microbatches after the event "since". A
// correct Invoke hops to each task once per attempt at a microbatch.
func diagnoseNestedInvoke(t *grade.T, since int64, microbatches int) bool {
	if t.Retried() {
		return false
	}
	hops := map[string]int{}
	for _, h := range t.Hops() {
		if h.Event <= since || !isInvokeHop(h) {
			continue
		}
		hops[h.At]++
		if hops[h.At] > tasks*microbatches {
			t.DiagnoseAt(h.At, h.Event, "invoked-inside", "An Invoke ran more than once in a microbatch, and emitted all "+
				"the records each time.")
			return true
		}
	}
	return false
}
