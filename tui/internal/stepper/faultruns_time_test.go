package stepper

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
)

func TestLaterTimestampIsNotDamage(t *testing.T) {
	const start, later = int64(sched.SimStart), int64(sched.SimStart) + 60_000
	base := countsRun(t, false, "")
	writing := func(now int64, values ...int64) Ran {
		entries := append(Entries{}, base.Journal...)
		for _, v := range values {
			entries = append(entries, &journal.Entry{
				ID: int64(len(entries) + 1), Kind: journal.Write, Millis: now, Module: "Counts", Topology: "count",
				Object: "$$counts", Path: []any{"at"}, New: v,
			})
		}
		return Ran{Journal: entries, Repeat: &Repeat{}}
	}
	for name, c := range map[string]struct {
		original, faulty Ran
		survived         bool
	}{
		"a later timestamp":   {writing(start, start), writing(later, later), true},
		"a count":             {writing(start, 1), writing(later, 2), false},
		"not a clock reading": {writing(start, start), writing(later, later-7), false},
		"a lost update":       {writing(start, start, start), writing(later, later), false},
		"a missing timestamp": {writing(start, start), writing(later), false},
	} {
		f := NewFaultRuns(c.original, c.faulty, sched.Fault{Kind: sched.Lose, N: 1}, 0)
		text := strings.Join(f.Outcome, " ")
		if strings.HasPrefix(text, "The data survived.") != c.survived || (len(f.Differences) == 0) != c.survived ||
			strings.Contains(text, `The timestamp $$counts["at"] is later`) != c.survived {
			t.Errorf("%s: %s", name, text)
		}
	}
}
