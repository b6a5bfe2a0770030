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

// invokedInside detects an Invoke that is wrongly nested in another Invoke. A correct Invoke hops to each task at most
// once per microbatch.
//
// The results identify the first hop beyond that limit, or are zero if there is none. Only hops after the event "since"
// are counted.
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
