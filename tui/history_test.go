package tui

import (
	"os"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// filteredRun is a run of n records for the key "漢 字". All but the last are counted.
func filteredRun(n int) []*journal.Entry {
	const key = "漢 字"
	var es []journal.Entry
	for i := range int64(n) {
		id := int64(len(es)) + 2 // after the launch
		last := journal.Entry{Kind: journal.Write, Object: "$$p", Path: []any{key}, Old: i, New: i + 1, At: "main.go:3:1"}
		if i == int64(n-1) {
			last = journal.Entry{Kind: journal.Stop, Why: "Filter", Text: "*ok", At: "main.go:2:1"}
		}
		last.Event = id + 1
		es = append(es,
			journal.Entry{Kind: journal.Append, Object: "*d", Offset: i, New: value.NewList(key, "\x1b[2J")},
			journal.Entry{Kind: journal.Event, Cause: id, Offset: i}, last)
	}
	return tuitest.Journal(2, es...)
}

func TestHistoryOfValue(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	h.record(stepper.NewTravel(filteredRun(3)), nil, "")
	h.press("5", "v").has("Trail of *d #2", "main.go:2  stopped: Filter(*ok) is false", `\x1b[2J`).press("esc")
	h.press("{", "4", "v").has(`History of $$p["漢 字"] on task 0`, "main.go:3  changed 1 to 2")
	h.fits()
	h.press("/", "x", "enter").has(`History of $$p["x"]`, `none mentions "x"`).press("esc")
	h.press("v", "up", "up", "enter").has("entry 4 of 10")

	travel := stepper.NewTravel(filteredRun(250))
	travel.Truncated = "The journal was cut."
	got := travel.HistoryOfKeys(travel.Module(""), "$$p", `"漢 字"`)[0].String()
	if !strings.Contains(got, "… 150 records not shown") || !strings.HasSuffix(got, "first.\n  The journal was cut.") {
		t.Error(got)
	}
}

func TestPlainHistory(t *testing.T) {
	f, env := newFolder(t)
	e := f.Catalog.Find(countsID)
	if err := os.WriteFile(f.File(e), e.Solution, 0o644); err != nil {
		t.Fatal(err)
	}
	got := transcript(t, f, env, "open "+countsID, "check", "first", "write", "history", "history $$counts nobody",
		"history $$nope")
	for _, want := range []string{`History of $$counts["a"] on task`, "wrote 1", `none mentions "nobody"`, "has no PState"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is not in\n%s", want, got)
		}
	}
}
