//go:build exercise

package main

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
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

// invokedInside detects an Invoke nested in another Invoke, which makes a microbatch emit its records repeatedly.
//
// A correct Invoke hops at most once to each task per microbatch. invokedInside returns the source position and journal
// ID of the first hop beyond that limit, or "" and 0. It ignores hops with IDs up to the argument "since".
func invokedInside(t *grade.T, since int64, microbatches int) (at string, event int64) {
	times := map[string]int{}
	for _, h := range t.Hops() {
		if h.Event <= since || !strings.HasPrefix(h.Why, "records of") {
			continue
		}
		if times[h.At]++; times[h.At] > tasks*microbatches {
			return h.At, h.Event
		}
	}
	return "", 0
}
