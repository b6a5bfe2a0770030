package stepper

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// TestDescribe checks that every kind of entry has a one-line description.
func TestDescribe(t *testing.T) {
	for k := journal.Launch; k <= journal.Rewritten; k++ {
		s := Entries{{ID: 1, Kind: k, Module: "M", Object: "$$p", Topology: "t", Text: "a\nb", Why: "HashPartition", Key: "k"}}
		if got := s.Describe(s[0]); strings.Contains(got, "\n") || got == "" && k != journal.Bind {
			t.Errorf("%s: %q", k, got)
		}
	}
	h := &journal.Entry{Why: "HashPartition", Key: "a", Names: []string{"*k1", "*k2"}, Vals: []any{"a", "b"}, Task: 3, To: 11}
	if got := (Describer{}).hop(h); got != `HashPartition *k1 = "a" → task 11` {
		t.Errorf("got %q", got)
	}
	// Make both variables equal to the partition key. The description must then name neither variable, because the key
	// could have come from either.
	h.Vals[1], h.To = "a", 3
	if got := (Describer{}).hop(h); got != `HashPartition "a" → task 3 (same task)` {
		t.Errorf("got %q", got)
	}
}

// TestSetWrites checks the descriptions of writes to a set, including the addition of an existing element.
func TestSetWrites(t *testing.T) {
	e := journal.Entry{Kind: journal.Write, Object: "$$s", Path: []any{"x"}, Container: journal.InSet}
	joins, again, leaves := e, e, e
	again.Old, leaves.Old, leaves.Removed = "x", "x", true
	for want, e := range map[string]*journal.Entry{
		`$$s › "x" added to the set`: &joins, `$$s › "x" is already in the set`: &again, `$$s › "x" removed from the set`: &leaves,
	} {
		if got := (Entries{e}).Describe(e); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// TestChangedWithin checks that the description of a write shows the changed part of a value, even if the value is
// large.
func TestChangedWithin(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ old, now, want string }{
		{`{"at": 5}`, `{"at": 5, "n": 1}`, `$$p › "k" › "n": nil → 1`},
		{`{"at": 5, "n": {"a": 1, "b": 2}}`, `{"at": 5, "n": {"a": 1, "b": 3}}`, `$$p › "k" › "n" › "b": 2 → 3`},
		{`Item{id: "x", n: 1}`, `Item{id: "x", n: 2}`, `$$p › "k" › "n": 1 → 2`},
		{`{"a": 1, "b": 2}`, `{"a": 2, "b": 3}`, `$$p › "k": {"a": 1, "b": 2} → {"a": 2, "b": 3}`},
		{`{"a": 1, "b": 2}`, `{"a": 1}`, `$$p › "k": {"a": 1, "b": 2} → {"a": 1}`},
		{`{"a": 1}`, `{"b": 1}`, `$$p › "k": {"a": 1} → {"b": 1}`},
		{`{"a": 1}`, `{"a": 1}`, `$$p › "k": {"a": 1} → {"a": 1}`},
		{`nil`, `{"a": 1}`, `$$p › "k": nil → {"a": 1}`},
		{`[1]`, `[1 2]`, `$$p › "k": [1] → [1 2]`},
	} {
		old, err := value.Parse(c.old)
		now, err2 := value.Parse(c.now)
		if err != nil || err2 != nil {
			t.Fatal(err, err2)
		}
		e := &journal.Entry{Kind: journal.Write, Object: "$$p", Path: []any{"k"}, Old: old, New: now}
		if got := (Entries{e}).Describe(e); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}

// TestEventsOfQueries checks that the events of a query are labelled as query events, even after a hop. Each
// description must start with the event's cause, because narrow panes truncate the end.
func TestEventsOfQueries(t *testing.T) {
	t.Parallel()
	s := Entries(tuitest.Journal(2,
		journal.Entry{Kind: journal.Ask, Topology: "q", Vals: []any{"a"}},
		journal.Entry{Kind: journal.Event, Topology: "q", Cause: 2},
		journal.Entry{Kind: journal.Hop, Topology: "q", Event: 3, To: 1},
		journal.Entry{Kind: journal.Event, Topology: "q", Cause: 4, Task: 1},
		journal.Entry{Kind: journal.Append, Object: "*d"},
		journal.Entry{Kind: journal.Event, Topology: "s", Cause: 6},
		journal.Entry{Kind: journal.Hop, Topology: "s", Event: 7},
		journal.Entry{Kind: journal.Event, Topology: "s", Cause: 8},
	))
	for id, want := range map[int64]string{
		3: "query q starts here", 5: "from task 0: query q continues here", 7: "topology s starts processing *d #0",
		9: "topology s continues on the same task",
	} {
		if got := s.Describe(s.ByID(id)); got != want {
			t.Errorf("entry %d: got %q, want %q", id, got, want)
		}
	}
}
