package stepper

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// TestPStateRows checks that PStates of every shape are drawn, with the latest write or removal highlighted.
func TestPStateRows(t *testing.T) {
	t.Parallel()
	r := journal.NewRecorder(0, nil)
	add := func(e journal.Entry) { e.Module = "M"; r.Add(e) }
	add(journal.Entry{Kind: journal.Launch, To: 4, Partition: 1, Vals: []any{"*d", "$$m", "$$s", "$$l", "$$v"}})
	add(journal.Entry{Kind: journal.Write, Task: 2, Object: "$$m", Path: []any{"bob", "age"}, New: int64(7)})
	add(journal.Entry{Kind: journal.Write, Task: 2, Object: "$$m", Path: []any{"bob", "name"}, New: "Bob"})
	add(journal.Entry{Kind: journal.Write, Task: 2, Object: "$$m", Path: []any{"al", "age"}, New: int64(1)})
	add(journal.Entry{Kind: journal.Write, Task: 2, Object: "$$m", Path: []any{"bob", "age"}, Old: int64(7), New: int64(8)})
	add(journal.Entry{Kind: journal.Write, Task: 2, Object: "$$m", Path: []any{"bob", "age"}, Old: int64(8), Removed: true})
	add(journal.Entry{Kind: journal.Write, Task: 0, Object: "$$s", Path: []any{"x"}, Container: journal.InSet})
	add(journal.Entry{Kind: journal.Write, Task: 0, Object: "$$s", Path: []any{"x"}, Container: journal.InSet, Removed: true})
	add(journal.Entry{Kind: journal.Write, Task: 1, Object: "$$l", Path: []any{int64(0)}, Container: journal.InList, New: "a"})
	add(journal.Entry{Kind: journal.Write, Task: 3, Object: "$$v", Container: journal.AtTop, New: 2.0})
	add(journal.Entry{Kind: journal.Write, Task: 3, Object: "$$v", Container: journal.AtTop, Old: 2.0, New: 3.0})
	add(journal.Entry{Kind: journal.Select, Task: 1, Object: "$$m", Text: `Key("bob")`})
	add(journal.Entry{Kind: journal.Write, Task: 0, Object: "$$s", Path: []any{"y"}, Container: journal.InSet})
	add(journal.Entry{Kind: journal.Write, Task: 0, Object: "$$s", Path: []any{"y"}, Old: "y", Container: journal.InSet})
	want := map[int]string{
		2:  "task 2 · uncommitted\n  \"bob\"\n▸ └─ \"age\": nil → 7",
		5:  "task 2 · uncommitted\n  \"al\":  {\"age\": 1}\n  \"bob\"\n▸ ├─ \"age\":  7 → 8\n  └─ \"name\": \"Bob\"",
		6:  "▸ ├─ \"age\": removed, was 8\n  └─ \"name\": \"Bob\"",
		7:  "▸ \"x\"  + new",
		8:  "▸ \"x\"  removed",
		9:  "▸ 0: nil → \"a\"",
		10: "▸ nil → 2.0",
		11: "▸ 2.0 → 3.0",
		12: "task 1 · read by a client\n  empty",
		13: "▸ \"y\"  + new",
		14: "▸ \"y\"  already present",
	}
	tr := NewTravel(r.Entries())
	for n := range len(r.Entries()) + 1 {
		tr.GoTo(n)
		var v PStatesView
		v.ShowCurrent(tr)
		if got := tuitest.PlainLines(v.Render(60, 30, tr)); !strings.Contains(got, want[n]) {
			t.Errorf("at %d:\n%s\nlacks\n%s", n, got, want[n])
		}
	}
}

// TestTightPStates checks the PStates pane when it is too short for all partitions. Every task except the current one
// must collapse to a single row.
func TestTightPStates(t *testing.T) {
	t.Parallel()
	r := journal.NewRecorder(0, nil)
	r.Add(journal.Entry{Kind: journal.Launch, Module: "M", To: 16, Partition: 1, Vals: []any{"$$m"}})
	for i := range 12 {
		for _, k := range []any{"a", "bb"} {
			r.Add(journal.Entry{Kind: journal.Write, Module: "M", Task: i, Object: "$$m", Path: []any{k}, New: int64(i)})
		}
	}
	tr := NewTravel(r.Entries())
	var v PStatesView
	const opened = "task 11 · uncommitted\n  \"a\":  11\n▸ \"bb\": nil → 11"
	for h, want := range map[int]string{
		40: "task 10 · uncommitted\n  \"a\":  10\n  \"bb\": 10\n" + opened,
		20: "task 10 · uncommitted  {\"a\": 10, \"bb\": 10}\n" + opened,
	} {
		if got := tuitest.PlainLines(v.Render(60, h, tr)); !strings.Contains(got, want) {
			t.Errorf("on %d lines:\n%s", h, got)
		}
	}
}

// TestLongMap checks that a long map is abbreviated, but still shows the entry that was just written. The whole map
// must be shown on request.
func TestLongMap(t *testing.T) {
	t.Parallel()
	r := journal.NewRecorder(0, nil)
	r.Add(journal.Entry{Kind: journal.Launch, Module: "M", To: 1, Partition: 1, Vals: []any{"$$m"}})
	for i := range 60 {
		r.Add(journal.Entry{Kind: journal.Write, Module: "M", Object: "$$m", Path: []any{int64(i)}, New: int64(i)})
	}
	r.Add(journal.Entry{Kind: journal.Write, Module: "M", Object: "$$m", Path: []any{int64(30)}, Old: int64(30), New: int64(0)})
	tr := NewTravel(r.Entries())
	v := PStatesView{}
	if got := tuitest.PlainLines(v.Render(60, 40, tr)); !strings.Contains(got, "43 more") ||
		!strings.Contains(got, "▸ 30: 30 → 0") || strings.Contains(got, "  29: 29") {
		t.Errorf("got\n%s", got)
	}
	v.All = true
	if got := tuitest.PlainLines(v.Render(60, 80, tr)); strings.Contains(got, "more") || !strings.Contains(got, "  29: 29") {
		t.Errorf("got\n%s", got)
	}
}

// BenchmarkPStates draws large PStates: many keys on one task, and a few keys on many tasks.
func BenchmarkPStates(b *testing.B) {
	for _, c := range []struct{ tasks, keys int }{{1, 100_000}, {5_000, 20}} {
		b.Run(fmt.Sprintf("%d-tasks", c.tasks), func(b *testing.B) {
			r := journal.NewRecorder(0, nil)
			r.Add(journal.Entry{Kind: journal.Launch, Module: "M", To: c.tasks, Partition: 1, Vals: []any{"$$m"}})
			for i := range c.tasks * c.keys {
				k := fmt.Sprint("user ", i)
				r.Add(journal.Entry{Kind: journal.Hop, Module: "M", Task: i % c.tasks, To: i % c.tasks, Key: k})
				r.Add(journal.Entry{
					Kind: journal.Write, Module: "M", Task: i % c.tasks, Object: "$$m", Path: []any{k}, New: int64(i),
				})
			}
			tr := NewTravel(r.Entries())
			var v PStatesView
			for b.Loop() {
				v.Render(60, 30, tr)
			}
		})
	}
}

// TestCrowdedPStates checks that, with 300 tasks, the PStates pane expands only the current task.
func TestCrowdedPStates(t *testing.T) {
	r := journal.NewRecorder(0, nil)
	r.Add(journal.Entry{Kind: journal.Launch, Module: "M", To: 300, Partition: 1, Vals: []any{"$$m"}})
	for i := range 300 {
		for _, k := range []any{"a", "b"} {
			r.Add(journal.Entry{Kind: journal.Write, Module: "M", Task: i, Object: "$$m", Path: []any{k}, New: int64(i)})
		}
	}
	tr := NewTravel(r.Entries())
	tr.GoTo(2 + 2*200)
	var v PStatesView
	got := tuitest.PlainLines(v.Render(60, 8, tr))
	want := "task 199 · uncommitted  {\"a\": 199, \"b\": 199}\ntask 200 · uncommitted\n▸ \"a\": nil → 200"
	if !strings.Contains(got, want) {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
