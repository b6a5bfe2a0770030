package stepper

import (
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

func wantText(t *testing.T, lines []string, wants ...string) {
	t.Helper()
	got := tuitest.PlainLines(lines)
	for _, want := range wants {
		if !strings.Contains(strings.Join(strings.Fields(got), " "), want) {
			t.Errorf("no %q in\n%s", want, got)
		}
	}
}

func TestLiveGridIsFixed(t *testing.T) {
	t.Parallel()
	run := append(friendRun(), &journal.Entry{ID: 7, Kind: journal.Phase, Module: "M", Why: journal.PhaseDone})
	labels := regexp.MustCompile(`┌ (▸ )?task`)
	for _, size := range [][2]int{{78, 12}, {78, 11}, {56, 14}, {36, 24}} {
		first := ""
		for n := 1; n <= len(run); n++ {
			for _, tr := range []*Travel{NewTravel(run[:n]), NewTravelFrom(run[:n], nil)} {
				tr.Live = true
				lines := new(PartitionsView).Render(size[0], size[1], tr)
				wantText(t, lines, "task 0", "task 1", "task 2", "task 3", "*d", "$$p")
				shape := ""
				for _, line := range strings.Split(tuitest.PlainLines(lines), "\n") {
					shape += strings.Repeat("x", len(labels.FindAllString(line, -1))) + " "
				}
				shape = strings.TrimSpace(shape)
				if first == "" {
					first = shape
				}
				if shape != first || len(lines) > size[1] {
					t.Errorf("%v: the boxes moved at entry %d:\n%s", size, n, tuitest.PlainLines(lines))
				}
			}
		}
	}
}

func TestRecentChangesStayMarked(t *testing.T) {
	t.Parallel()
	write := func(task int, n int64) journal.Entry {
		return journal.Entry{Kind: journal.Write, Task: task, Object: "$$p", Path: []any{"zoe"}, New: n}
	}
	commit := journal.Entry{Kind: journal.Commit, Task: 2, Names: []string{"$$p"}}
	tr := NewTravel(tuitest.Journal(4,
		write(2, 1), commit,
		journal.Entry{Kind: journal.Append, Task: 3, Object: "*d", New: "zoe"}, write(2, 2), write(2, 3), commit,
		write(2, 4), journal.Entry{Kind: journal.Discard, Task: 2, Names: []string{"$$p"}},
	))
	tr.Live, tr.MarkFrom = true, 3
	wantText(t, new(PartitionsView).Render(78, 12, tr), `~ "zoe": 1 → 3`, `+ #0 "zoe"`)
	wantText(t, new(PStatesView).Render(78, 12, tr), `~ "zoe": 3`)
}

func TestMatchesAreShown(t *testing.T) {
	t.Parallel()
	var data *value.Map
	for i := range int64(1000) {
		data = data.Set(i, value.MapOf("n", -i, "tags", value.NewSet("a", "b")))
	}
	for module, inPartitions := range map[string]string{"M": `» $$p[500]["tags"]["b"]`, "TestPState 1": `» └─ "b"`} {
		tr := NewTravel([]*journal.Entry{
			{ID: 1, Kind: journal.Launch, Module: module, To: 64, Vals: []any{"$$other", "$$p"}},
			{ID: 2, Kind: journal.Write, Module: module, Task: 40, Object: "$$p", New: data},
			{ID: 3, Kind: journal.Launch, Module: "Other", To: 1},
		})
		tr.Live = true
		tr.Matches = &journal.Matches{Module: module, PState: "$$p", Task: 40, Locations: [][]any{{int64(500), "tags", "b"}}}
		wantText(t, new(PartitionsView).Render(78, 12, tr), inPartitions)
		wantText(t, new(PStatesView).Render(78, 12, tr), "500", `» └─ "b"`)
	}
}
