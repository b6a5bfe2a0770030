package tui

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// openOutline shows an outline on top of the current screen.
func (h *harness) openOutline(o *valueview.Outline) *harness {
	h.lay(&overlay{kind: scope.Whole, title: "X", wide: true, outline: o, find: o.Find})
	h.draw()
	return h
}

func users(n int) *value.Map {
	es := make([]value.Entry, n)
	for i := range es {
		es[i] = value.Entry{K: fmt.Sprintf("user%06d", i), V: value.MapOf("age", int64(i%90), "name", fmt.Sprint("Name ", i))}
	}
	return value.NewMap(es...)
}

// TestOutline checks that a value opens fully expanded if it fits on the screen. It also checks that the user can
// collapse the value.
func TestOutline(t *testing.T) {
	v := value.MapOf("a", value.MapOf("long", strings.Repeat("word ", 30), "n", int64(1)), "b", value.NewList(int64(1), "x"))
	h := newHarness(t, 80, 24).openOutline(&valueview.Outline{Roots: []valueview.Branch{
		{Key: valueview.Caption("it: "), Value: v},
	}})
	h.has("▸ - it: 2 elements", `- "a": 2 elements`, `+ "long": "word word`, `"n": 1`, `"b": [1 "x"]`)
	h.press("down", "down", "enter").has(`- "long": 150 characters`, "    word word word").press("left", "left")
	h.has(`▸   - "a": 2 elements`).press("enter").has(`+ "a": {"long"`)
	if strings.Contains(h.text(), `"n": 1`) && strings.Contains(h.text(), "characters") {
		t.Errorf("it is not folded:\n%s", h.text())
	}
	h.press("esc")
	if h.over != nil {
		t.Error("esc does not close it")
	}
}

// TestOutlineFinds checks that a search matches keys and values, even in collapsed branches. Pressing the enter key
// must jump to the match.
func TestOutlineFinds(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	h := newHarness(t, 80, 24).openOutline(&valueview.Outline{Roots: []valueview.Branch{
		{Key: valueview.Caption("users: "), Value: users(100_000)},
	}})
	h.press("/").typed("name 7777").has("find: name 7777▏ · 11 found", `users › "user007777" › "name"`)
	h.press("enter").has("X · “name 7777”: 11 found").press("down", "enter").has(`▸       "name": "Name 77770"`, `"user077770": 2 elements`)
	h.press("/").typed(`USER09999`).has("· 10 found").press("esc").has(`"user077770"`)
	h.press("/").typed("nobody").has("· 0 found").press("enter", "enter", "esc", "esc")
	if h.over != nil {
		t.Error("esc does not close it")
	}
}

// TestOutlineOfLongThings checks that a very long string can be expanded, scrolled and searched.
func TestOutlineOfLongThings(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	text := strings.Repeat("0123456789 漢字 and so on\n", 40_000) + "the end"
	h := newHarness(t, 80, 24).openOutline(&valueview.Outline{Roots: []valueview.Branch{
		{Key: valueview.Caption("text: "), Value: text}, {Key: valueview.Caption("n: "), Value: int64(1)},
	}})
	h.has("▸ + text: ", "n: 1").press("enter").has("- text: 960007 characters", "0123456789 漢字 and so on")
	h.press("G", "up").has(`▸     "the end"`).press("/").typed("the end").press("enter", "enter").has(`▸     "the end"`)
}

// TestRowSelection checks the selection in the Partitions and PStates panes. The up and down keys move it, and enter
// opens the selected row. Stepping moves the selection to the current entry's row.
func TestRowSelection(t *testing.T) {
	h := newHarness(t, 120, 40).open(countsID)
	h.save(countsID, solution(h)).press("T", "0", "]", "]")
	e := h.bench().Travel.Current()
	if e.Kind != journal.Append || h.bench().Partitions.SelectedTask() != e.Task {
		t.Fatalf("selected is task %d at %+v", h.bench().Partitions.SelectedTask(), e)
	}
	h.press("up")
	if got := h.bench().Partitions.SelectedTask(); got != e.Task-1 {
		t.Errorf("up selects task %d from %d", got, e.Task)
	}
	h.has(draw.EntryGlyph).press("enter").has(fmt.Sprintf("▸ - task %d · ", e.Task-1)).press("esc", "right", "left")
	if got := h.bench().Partitions.SelectedTask(); got != e.Task {
		t.Errorf("after a step task %d is selected, and the entry is on %d", got, e.Task)
	}
	h.press("4", "$", "{", "enter").has("$$counts", "▸ ", "esc back")
	w := h.bench().Travel.Current()
	if got, _ := h.bench().Entries.Selected(); !value.Equal(got.Place.Keys[0], w.Path[0]) {
		t.Errorf("opened at %v, and written was %v", got.Place, w.Path)
	}
}

// TestManyPartitions checks that an outline of 5,000 partitions opens at the selected task, and can be searched.
func TestManyPartitions(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	r := journal.NewRecorder(0, nil)
	r.Add(journal.Entry{Kind: journal.Launch, Module: "M", To: 5000, Partition: 4, Vals: []any{"*d", "*e"}})
	for i := range 5000 {
		r.Add(journal.Entry{Kind: journal.Append, Module: "M", Task: i, Object: "*d", New: value.MapOf("id", int64(i))})
	}
	r.Add(journal.Entry{Kind: journal.Append, Module: "M", Task: 4000, Object: "*e", New: "other"})
	h := newHarness(t, 80, 24).open(countsID)
	h.record(stepper.NewTravel(r.Entries()), nil, "")
	h.press("3", "enter").has("▸ - task 4000 · 2 records", "- *d · 1 record", `#0   {"id": 4000}`, `#0   "other"`, "row 4001 of")
	h.press("/").typed("4321").has("· 2 found", `task 4321 › *d › #0 › "id": 4321`).press("enter", "down", "enter").has(`▸         "id": 4321`)
}
