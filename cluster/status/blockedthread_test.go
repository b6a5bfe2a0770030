package status

import (
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/placement"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

func TestOnlyOneLongEventBlocksAThread(t *testing.T) {
	event := func(offset int64, elapsed time.Duration) []task.Busy {
		return []task.Busy{{Task: 1, Topology: "s", Depot: "*in", Offset: offset, For: elapsed}}
	}
	for name, c := range map[string]struct {
		first, last []task.Busy
		blocked     bool
	}{
		"an event that has just begun to block": {event(1, time.Second), event(1, task.BlockedAfter), true},
		"a long event after a slow one":         {event(1, time.Second), event(2, task.BlockedAfter), true},
		"slow events":                           {event(1, time.Second), event(2, time.Second), false},
		"slow events of a microbatch":           {event(0, time.Second), event(0, time.Second), false},
		"a long event that has ended":           {event(1, time.Minute), nil, false},
		"a slow event after a long one":         {event(1, time.Minute), event(2, time.Second), false},
	} {
		var h Health
		h.setBusy(placement.Layout{Tasks: 2, Threads: 1, Workers: 1}, c.first, c.last)
		if blocked := len(h.Busy) > 0; blocked != c.blocked || len(h.Busy)+len(h.advancing) != 1 {
			t.Errorf("%s: the blocked threads are %v, and the slow ones %v", name, h.Busy, h.advancing)
		}
	}
}
