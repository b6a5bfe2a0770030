package stepper

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// TestSummary checks the table of per-task counts in a PartitionsView. The record "alice" is appended on task 0 and
// causes a write on task 1, so the table must show "alice" ▶ 1. A launch resets the counts, but a module update does
// not.
func TestSummary(t *testing.T) {
	t.Parallel()
	objects := []any{"*d", "$$p"}
	tr := NewTravel(tuitest.Journal(2,
		journal.Entry{Kind: journal.Append, Object: "*d", New: "earlier"},
		journal.Entry{Kind: journal.Launch, To: 2, Partition: 1, Vals: objects},
		journal.Entry{Kind: journal.Append, Object: "*d", New: "alice"},
		journal.Entry{Kind: journal.Event, Cause: 4},
		journal.Entry{Kind: journal.Hop, Event: 5, To: 1},
		journal.Entry{Kind: journal.Event, Task: 1, Cause: 6},
		journal.Entry{Kind: journal.Write, Task: 1, Event: 7, Object: "$$p", New: "x"},
		journal.Entry{Kind: journal.Hop, Task: 1, Event: 7, To: 1},
		journal.Entry{Kind: journal.Updated, To: 2, Partition: 1, Vals: objects},
	))
	v := PartitionsView{Table: true}
	v.Summarize(tr)
	const want = `task  appends  hops  writes  record ▶ written on task
   0        1     1       ·  "alice" ▶ 1
   1        ·     ·       1`
	if got := tuitest.PlainLines(v.Render(56, 3, tr)); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	if got := v.Totals(); got != "1 record, 1 hop to other tasks, 1 write" {
		t.Errorf("got %q", got)
	}
}

// TestLanesWithoutEvents covers a run that only appends records. The Partitions pane must hide its unused columns to
// make space for the records. An old record that does not fit must be left out, not shown in part.
func TestLanesWithoutEvents(t *testing.T) {
	t.Parallel()
	run := tuitest.Clicks(1, 9)
	run[0].Vals = []any{"*clicks", "*settings"}
	got := tuitest.PlainLines((&PartitionsView{Table: true}).Render(48, 2, NewTravel(run)))
	if strings.Contains(got, "queue") || !strings.HasSuffix(got, `0    #8 "x"  #7 "x"  #6 "x" …`) {
		t.Errorf("got\n%s", got)
	}
}
