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
