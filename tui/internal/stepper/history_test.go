package stepper

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

func TestTypedKeys(t *testing.T) {
	const id = "0194f000-0000-7000-8000-0000000000ab"
	upper := strings.ToUpper(id)
	travel := NewTravel(tuitest.Journal(1,
		journal.Entry{Kind: journal.Write, Object: "$$p", Path: []any{"a", []byte{0xab}}, New: true}))
	travel.GoTo(2)
	for text, want := range map[string]string{
		"a nil": `["a"]["nil"]`, "b 0xab": `["b"]["0xab"]`, "a 0xab": `["a"][0xab]`, "1, NaN": `[1]["NaN"]`,
		`null 1.50 "x y" [1,2]`: `[nil][1.5]["x y"][[1 2]]`, id: "[" + id + "]", upper: `["` + upper + `"]`,
	} {
		if got := travel.HistoryOfKeys(travel.Module(""), "$$p", text)[0].Title; got != "History of $$p"+want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

// TestHistoryTimes checks that a record shows the time of its append, even if it was processed later and out of order.
func TestHistoryTimes(t *testing.T) {
	travel := NewTravel(tuitest.Journal(2,
		journal.Entry{Kind: journal.Append, Object: "*d", New: "a", Millis: 1000},
		journal.Entry{Kind: journal.Append, Object: "*d", New: "a", Millis: 1250, Partition: 1},
		journal.Entry{Kind: journal.Event, Cause: 3, Task: 1, Millis: 5000},
		journal.Entry{Kind: journal.Read, Object: "*d", New: "a", Millis: 6000},
		journal.Entry{Kind: journal.Read, Object: "*mirror", New: "a", Millis: 7000}))
	travel.GoTo(6)
	rest := travel.HistoryOfKeys(travel.Module(""), "$$p", "a")[0].String()
	for _, want := range []string{
		"task 1, appended at 250ms\n", "task 0, appended at 0s\n", "*mirror on task 0\n", "In order of processing",
	} {
		_, after, found := strings.Cut(rest, want)
		if !found {
			t.Fatalf("%q is not in\n%s", want, rest)
		}
		rest = after
	}
}
