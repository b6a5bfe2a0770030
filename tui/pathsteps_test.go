package tui

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// What each navigator visits is seen beside the PState, and below the entry of a write or a select.
func TestStepsOfPaths(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	h.save(countsID, solution(h)).press("4", "0", "}").has(
		"values visited by the path", `Key("a") → nil`, "NilToVal(0) → 0", "Term(ops.Inc) → writes 1")
	h.press("right", "5", "enter").has("*count = 1", "- path", `Key("a") → 1`).press("esc")

	r := journal.NewRecorder(0, nil)
	r.Add(journal.Entry{Kind: journal.Launch, Module: "M", To: 1, Partition: 1, Vals: []any{"$$p"}})
	places := []any{int64(1), int64(2), int64(4)}
	for i, k := range []string{"a", "b"} {
		e := journal.Entry{Kind: journal.Write, Module: "M", Object: "$$p", At: "main.go:3:1", Path: []any{k}, New: int64(i)}
		if i == 0 {
			e.Steps = []path.Step{
				{Nav: "MapVals", Visited: 3, First: places}, {Nav: "Pred(even)", Visited: 2, First: places[1:]},
				{Nav: "None", Visited: 2, First: []any{"removed", "removed"}},
			}
		}
		r.Add(e)
	}
	r.Add(journal.Entry{
		Kind: journal.Unchanged, Module: "M", Object: "$$p", At: "main.go:4:1",
		Steps: []path.Step{{Nav: `Must("x")`}, {Nav: "TermVal(1)"}},
	})
	h.bench.record(newTravel(r.Entries()), nil, "")
	h.press("4").has(`Must("x") → nothing`, "no change: the path matches nothing in $$p")
	h.press("left").has("MapVals → 3 values: 1, 2, 4", "Pred(even) → 2 of 3 match: 2, 4", "None → 2 values removed")
	h.press("5", "enter").has("- MapVals → 3 values", "0: 1", "None → 2 values removed").press("esc")

	long := value.NewList(strings.Repeat("x", 500))
	lines := stepLines(newTravel([]*journal.Entry{{ID: 1, Kind: journal.Select, Steps: []path.Step{
		{Nav: "All", Visited: 1, First: []any{long}}, {Nav: "All", Visited: 1, First: []any{"x"}}, {Nav: "Stay"}, {Nav: "Stay"},
	}}}), 40, 4)
	if len(lines) != 4 || !strings.Contains(plainLines(lines), "… 2 more steps") || width(lines[1]) > 40 {
		t.Errorf("got\n%s", plainLines(lines))
	}
}

// A write is told with what has changed in a value, however much stands beside it.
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
		if got := (story{e}).describe(e); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}

// The events of a query are called that, also behind hops; what an event comes from stands first, where it is not cut.
func TestEventsOfQueries(t *testing.T) {
	t.Parallel()
	s := story(run(2,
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
		if got := s.describe(s.entry(id)); got != want {
			t.Errorf("entry %d: got %q, want %q", id, got, want)
		}
	}
}
