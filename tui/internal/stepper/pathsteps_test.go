package stepper

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// TestStepLines checks that the summary of a path does not exceed the given width and height.
func TestStepLines(t *testing.T) {
	long := value.NewList(strings.Repeat("x", 500))
	lines := NewTravel([]*journal.Entry{{ID: 1, Kind: journal.Select, Steps: []path.Step{
		{Nav: "All", Visited: 1, First: []any{long}}, {Nav: "All", Visited: 1, First: []any{"x"}}, {Nav: "Stay"}, {Nav: "Stay"},
	}}}).StepLines(40, 4)
	if len(lines) != 4 || !strings.Contains(tuitest.PlainLines(lines), "… 2 more steps") || draw.Width(lines[1]) > 40 {
		t.Errorf("got\n%s", tuitest.PlainLines(lines))
	}
}
