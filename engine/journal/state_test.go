package journal_test

import (
	"reflect"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// TestEntriesOfState checks that a Fold can be rebuilt from its Entries at every point of a run.
func TestEntriesOfState(t *testing.T) {
	record := func(k journal.Kind, offset int64, text string, attempts int) journal.Entry {
		return journal.Entry{Kind: k, Task: 1, Partition: 1, Object: "*d", Offset: offset, New: offset * 10, Text: text, To: attempts}
	}
	es := story(
		record(journal.Append, 0, "", 0), record(journal.Append, 1, "", 0), record(journal.Append, 2, "", 0),
		journal.Entry{Kind: journal.Event, Task: 1, Topology: "t"},
		journal.Entry{Kind: journal.Hop, Task: 1, To: 2, Topology: "t"},
		journal.Entry{Kind: journal.Write, Task: 1, Topology: "t", Object: "$$p", Path: []any{"a"}, New: int64(1)},
		journal.Entry{Kind: journal.Commit, Task: 1, Topology: "t", Names: []string{"$$p"}},
		journal.Entry{Kind: journal.Write, Task: 1, Topology: "t", Object: "$$p", Path: []any{"b"}, New: int64(2)},
		journal.Entry{Kind: journal.Hop, Task: 1, To: 3, Topology: "t"},
		record(journal.Fail, 1, "why", 1), record(journal.Ack, 0, "", 0),
		journal.Entry{Kind: journal.Phase, Topology: "m", Why: journal.PhaseWorks, Offset: 4},
	)
	rest := []*journal.Entry{
		{ID: 14, Kind: journal.Discard, Module: "M", Task: 1, Topology: "t", Names: []string{"$$p"}},
		{ID: 15, Kind: journal.Event, Module: "M", Task: 2, Cause: 6, Topology: "t"},
	}
	for n := range len(es) + 1 {
		f := journal.At(es, n)
		rebuilt := journal.At(f.Entries(100), 1000)
		checkSameState(t, n, rebuilt, f)
		if n == len(es) {
			for _, e := range rest {
				f.Apply(e)
				rebuilt.Apply(e)
				checkSameState(t, int(e.ID), rebuilt, f)
			}
		}
	}
	last := journal.At(journal.At(es, len(es)).Entries(2), 1000).Modules["M"].Depots["*d"]
	if rs := last.Records[1]; len(rs) != 2 || rs[0].Offset != 1 || last.Count(1) != 3 {
		t.Errorf("of three records the last two are %v, and there are %d", rs, last.Count(1))
	}
}

// TestForgottenRecordsCount checks that a depot's Count includes the records that Forget has dropped, even after the
// Fold is rebuilt from its Entries.
func TestForgottenRecordsCount(t *testing.T) {
	var es []journal.Entry
	for i := range 10 {
		es = append(es, journal.Entry{Kind: journal.Append, Object: "*d", Task: 1, Partition: 1, Offset: int64(i)})
	}
	all := story(es...)
	f := journal.At(all, len(all))
	check := func(what string, f *journal.Fold, kept, count int) {
		t.Helper()
		d := f.Modules["M"].Depots["*d"]
		if len(d.Records[1]) != kept || d.Count(1) != count || d.Count(0) != 0 {
			t.Errorf("%s: %d kept of %d, want %d of %d", what, len(d.Records[1]), d.Count(1), kept, count)
		}
	}
	f.Modules["M"].Depots["*d"].Forget(1, 20)
	check("with room for all", f, 10, 10)
	f.Modules["M"].Depots["*d"].Forget(1, 6)
	check("six are kept", f, 6, 10)
	f = journal.At(f.Entries(4), 1000)
	check("a state with four", f, 4, 10)
	f.Remember()
	dropped := journal.Entry{Kind: journal.Rewritten, Module: "M", Object: "*d", Task: 1, Offset: 2, Removed: true}
	f.Apply(&dropped)
	check("a migration drops one of those before", f, 4, 9)
	f.Back()
	check("taken back", f, 4, 10)
}

func checkSameState(t *testing.T, n int, got, want *journal.Fold) {
	t.Helper()
	if len(got.Modules) != len(want.Modules) {
		t.Fatalf("at %d there are %d modules, want %d", n, len(got.Modules), len(want.Modules))
	}
	for name, w := range want.Modules {
		g := got.Modules[name]
		for _, part := range [][2]any{
			{g.Tasks, w.Tasks}, {g.Threads, w.Threads}, {g.Waiting, w.Waiting}, {g.Failing, w.Failing}, {g.Batches, w.Batches},
			{g.Objects(), w.Objects()}, {g.Depots, w.Depots},
		} {
			if !reflect.DeepEqual(part[0], part[1]) {
				t.Errorf("at %d: got %+v, want %+v", n, part[0], part[1])
			}
		}
		for name, p := range w.PStates {
			for task, v := range p.Tasks {
				other := g.PStates[name]
				if !value.Equal(other.Tasks[task], v) || other.Uncommitted(task) != p.Uncommitted(task) {
					t.Errorf("at %d: task %d has %v, want %v", n, task, other.Tasks[task], v)
				}
			}
		}
	}
}
