package stepper

import (
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// TestTail checks how the last records of a depot partition are shortened in a narrow column. The newest record's
// status must stay visible.
func TestTail(t *testing.T) {
	one := journal.Record{Entry: 1, Offset: 0, Value: "abcdefghijklmnop", Done: true}
	two := journal.Record{Entry: 2, Offset: 1, Value: "abcdefghijklmnop", Failed: "no"}
	at := func(id int64) *journal.Entry { return &journal.Entry{ID: id} }
	for _, c := range []struct {
		rs   []journal.Record
		e    *journal.Entry
		w    int
		want string
	}{
		{[]journal.Record{one}, at(9), 30, `#0 "abcdefghijklmnop" ✓`},
		{[]journal.Record{one}, at(9), 16, `#0 "abcdefgh"… ✓`},
		{[]journal.Record{one}, at(1), 16, `+ #0 "abcdefgh"…`},
		{[]journal.Record{one, two}, at(9), 16, `#1 ✗ "abcdef"… …`},
	} {
		if got := strings.TrimSpace(ansi.Strip(draw.Fit(tail(c.rs, c.e, nil, c.w), c.w))); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}

// TestPartitionRows checks how three hops are drawn: to a task further down, to one further up, and to the same task.
// It also checks that a long list of tasks is collapsed.
func TestPartitionRows(t *testing.T) {
	t.Parallel()
	r := journal.NewRecorder(0, nil)
	add := func(e journal.Entry) { e.Module = "M"; r.Add(e) }
	add(journal.Entry{Kind: journal.Launch, To: 64, Partition: 4, Vals: []any{"*d"}})
	add(journal.Entry{Kind: journal.Hop, Task: 3, To: 40, Why: "GlobalPartition"})
	add(journal.Entry{Kind: journal.Hop, Task: 40, To: 3, Why: "GlobalPartition"})
	add(journal.Entry{Kind: journal.Hop, Task: 40, To: 40, Why: "GlobalPartition"})
	add(journal.Entry{Kind: journal.Event, Task: 40, Cause: 2})
	want := map[int][]string{
		1: {"   …    no activity on 3 tasks\n   3\n   …    no activity on 36 tasks\n  40\n"},
		2: {"▸  3 ┐\n   … │  no activity on 36 tasks\n  40 └▶ ▤"},
		3: {"   3 ┌▶ ▤", "▸ 40 ┘  ▤"},
		4: {"▸ 40 ↺  ▤▤"},
		5: {"   3 ┐", "▸ 40 └▶ ▤ "},
	}
	tr := NewTravel(r.Entries())
	for n := 1; n <= len(r.Entries()); n++ {
		tr.GoTo(n)
		v := PartitionsView{Table: true}
		got := tuitest.PlainLines(v.Render(60, 30, tr))
		for _, w := range want[n] {
			if !strings.Contains(got, w) {
				t.Errorf("at %d:\n%s\nlacks\n%s", n, got, w)
			}
		}
	}
}

// TestGutter checks the arrows that connect the row of a message's sender to the rows of all its receivers.
func TestGutter(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		msg  crossing
		want string
	}{
		{crossing{1, []int{3}}, " |┐|│|└▶| "},
		{crossing{3, []int{1}}, " |┌▶|│|┘| "},
		{crossing{2, []int{2}}, " | |↺| | "},
		{crossing{2, []int{0, 1, 2, 3, 4}}, "┌▶|├▶|┤▶|├▶|└▶"},
		{crossing{0, []int{0, 2, 4}}, "┐▶|│|├▶|│|└▶"},
		{crossing{-1, []int{3}}, " | | |─▶| "},
		{crossing{9, []int{8}}, " | | | | "},
		{crossing{}, " | | | | "},
	} {
		got := strings.ReplaceAll("|"+strings.Join(gutter([]int{0, 1, 2, 3, 4}, c.msg), "|")+"|", "||", "| |")
		if got = strings.Trim(strings.ReplaceAll(got, "||", "| |"), "|"); got != c.want {
			t.Errorf("%v: got %s, want %s", c.msg, got, c.want)
		}
	}
}

// TestFarLanes checks that a message's destination task is shown even if the task's row is scrolled out of view.
func TestFarLanes(t *testing.T) {
	t.Parallel()
	all := make([]int, 5000)
	for i := range all {
		all[i] = i
	}
	for _, c := range []struct {
		msg  crossing
		want []int
	}{
		{crossing{102, []int{4000}}, []int{100, 101, 102, 103, 104, 105, 106, 4000}},
		{crossing{102, []int{7}}, []int{7, 101, 102, 103, 104, 105, 106, 107}},
		{crossing{102, []int{104}}, []int{100, 101, 102, 103, 104, 105, 106, 107}},
		{crossing{102, all}, []int{0, 1, 102, 103, 104, 105, 108, 109}},
	} {
		if got := inView(all, 100, 8, c.msg); !slices.Equal(got, c.want) {
			t.Errorf("to %d: got %v, want %v", c.msg.to[0], got, c.want)
		}
	}
}

// TestFills checks that the gauges for microbatch progress and for buffered rows fill and empty as the run advances.
func TestFills(t *testing.T) {
	t.Parallel()
	phase := func(why string) journal.Entry {
		return journal.Entry{Kind: journal.Phase, Topology: "count", Offset: 2, Partition: 9, Why: why}
	}
	rows := func(task, n int) journal.Entry {
		return journal.Entry{
			Kind: journal.Rows, Task: task, Topology: "count", At: "main.go:3:1", Object: "join 1 by *user", To: n,
		}
	}
	tr := NewTravel(tuitest.Journal(4, phase(journal.PhaseWorks), rows(0, 1), rows(3, 2), rows(3, 40),
		journal.Entry{Kind: journal.Hop, Topology: "count", At: "main.go:3:1", Why: "round 2 of the Batch, over join 1"},
		phase(journal.PhaseCommits), phase(journal.PhaseDone), phase(journal.PhaseFailed)))
	const works = "▰▱▱    microbatch 2 of topology count starts with 9 records"
	for n, want := range map[int]string{
		1: "",
		2: works,
		3: works + "\n▪      join 1 by *user: 1 row on 1 task",
		4: works + "\n▪▪▪    join 1 by *user: 3 rows on 2 tasks",
		5: works + "\n▪▪▪▪▪▪ join 1 by *user: 41 rows on 2 tasks",
		6: works,
		7: "▰▰▱    microbatch 2 of topology count commits: its writes become visible on all tasks",
		8: "▰▰▰    microbatch 2 of topology count is complete",
		9: "✗      microbatch 2 of topology count fails, rolls back and is retried:",
	} {
		tr.GoTo(n)
		if got := tuitest.PlainLines(fills(tr.Module(""), 100, 5)); got != want {
			t.Errorf("at %d: got\n%s\nwant\n%s", n, got, want)
		}
	}
	tr.GoTo(5)
	if got := tuitest.PlainLines(fills(tr.Module(""), 36, 3)); !strings.HasSuffix(got, "\n…") || strings.Count(got, "\n") != 2 {
		t.Errorf("on three short lines:\n%s", got)
	}
}

// TestVisibleLanes checks that a task that has scrolled out of view stays hidden, unless a message is being sent to it.
func TestVisibleLanes(t *testing.T) {
	t.Parallel()
	tr := NewTravel(tuitest.Clicks(64, 64))
	v := PartitionsView{Table: true}
	v.Selection.Focused = true
	v.Render(78, 17, tr)
	v.Selection.Move(1000)
	v.Render(78, 17, tr)
	rows := v.drawTable(10, -1, tr.Module(""), tr, nil, columns{number: 2, waits: 5, bar: 4})
	if strings.Contains(tuitest.PlainLines(rows), "  0 ") || !slices.ContainsFunc(rows, func(r string) bool { return strings.Contains(r, "54") }) {
		t.Errorf("task 0 stands above those that are seen:\n%s", tuitest.PlainLines(rows))
	}
}
