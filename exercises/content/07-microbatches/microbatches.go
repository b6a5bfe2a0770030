//go:build exercise

package main

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// notDropped is the finding for a count that becomes wrong only after a microbatch has failed and been retried.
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

// invokedInside detects an Invoke statement inside another Invoke. Such nesting makes a microbatch emit its records
// repeatedly. A correct Invoke causes at most one hop to each task in each microbatch.
//
// invokedInside counts each Invoke's hops, starting after the journal ID since. It returns the source position and
// journal ID of the first excess hop, or "" and 0 if there is none.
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
