package grade

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// TestReason checks that the grader's failure message starts with the topology's error, unless a retry has since
// succeeded.
func TestReason(t *testing.T) {
	launch := journal.Entry{Kind: journal.Launch, Module: "M"}
	fails := journal.Entry{Kind: journal.Phase, Topology: "mb", Why: journal.PhaseFailed, At: "main.go:7:3", Text: "no number"}
	stops := journal.Entry{Kind: journal.Phase, Topology: "mb", Why: journal.PhaseFailed, Text: "a thread has died"}
	works := journal.Entry{Kind: journal.Phase, Topology: "mb", Why: journal.PhaseDone}
	record := journal.Entry{Kind: journal.Fail, Topology: "s", Object: "*in", Offset: 3, Key: int64(9), At: "main.go:8:3", Text: "too long"}
	dropped := journal.Entry{Kind: journal.Fail, Topology: "s", Object: "*in", Offset: 3, Text: "it took too long"}
	late := journal.Entry{Kind: journal.Ack, Object: "*in", Offset: 3}
	const nothing = "Nothing is there."
	for _, c := range []struct {
		name     string
		entries  []journal.Entry
		want, at string
	}{
		{"a microbatch that fails again and again", []journal.Entry{launch, fails, fails},
			"The topology mb keeps failing and retrying its microbatch: no number.\n" + nothing, "main.go:7:3"},
		{"one that went well", []journal.Entry{launch, fails, works}, nothing, ""},
		{"one whose thread has died", []journal.Entry{launch, stops}, nothing, ""},
		{"another cluster", []journal.Entry{launch, fails, launch}, nothing, ""},
		{"a record", []journal.Entry{launch, record}, "The topology s failed to process a record: too long.\n" + nothing, "main.go:8:3"},
		{"one that was processed later", []journal.Entry{launch, record, late}, nothing, ""},
		{"one that was given up", []journal.Entry{launch, dropped},
			"The topology s got no confirmation that a record was fully processed. It abandoned the record because its source " +
				"uses NoRetry.\n" + nothing, ""},
	} {
		g := &T{journal: journal.NewRecorder(0, nil)}
		for _, e := range c.entries {
			g.journal.Add(e)
		}
		if got, at := g.withReason(nothing, "", nil); got != c.want || at != c.at {
			t.Errorf("%s: %q at %q, want %q at %q", c.name, got, at, c.want, c.at)
		}
	}
}
