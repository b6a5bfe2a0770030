package tui

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// TestStepsOfPaths checks that the stepper shows which values each navigator of a path visited. The values must appear
// in the PStates pane, and below the journal entry of a write or select.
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
	h.record(stepper.NewTravel(r.Entries()), nil, "")
	h.press("4").has(`Must("x") → nothing`, `wrote nothing to $$p on task 0: Must("x") found nothing`)
	h.press("left").has("MapVals → 3 values: 1, 2, 4", "Pred(even) → 2 of 3 match: 2, 4", "None → 2 values removed")
	h.press("5", "enter").has("- MapVals → 3 values", "0: 1", "None → 2 values removed").press("esc")
}
