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

// invokedInside detects a learner's mistake: one Invoke nested in another, which makes a microbatch emit its records
// repeatedly. The symptom is too many hops, because a correct Invoke needs only one per task in each microbatch.
//
// The function counts the hops after the journal ID "since". It returns the source position and journal ID of the first
// excess hop, or "" and 0.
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
